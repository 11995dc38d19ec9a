"""Scripted runs: Figures 7 and 8 of the Raft paper, and one scenario per known bug.

Each scenario takes a protocol. The buggy variant violates a safety property in it, and correct Raft does not. The
figures are from Ongaro and Ousterhout, "In search of an understandable consensus algorithm (extended version)" (2014),
sections 5.3 and 5.4.2, https://raft.github.io/raft.pdf.

`RaftScript` defines `elect`, `replicate` and `heartbeat`, and inherits the other calls from `consensus_lab.Script`. A
message arrives only if a call delivers it. `settle` delivers all that are in flight, and `drop` loses them.
"""

from consensus_book.chapters.replication import raft_bugs as bugs
from consensus_book.chapters.replication.raft_script import RaftScript
from consensus_book.protocols.raft_extensions import AddServer, RemoveServer
from consensus_lab import Run
from consensus_lab.protocols import Client, Raft, Read, Write
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote
from consensus_lab.protocols.raft.messages import NoOp

A, B, C = range(3)


class Section5(bugs.OneByOne):
    """Raft as described in section 5 of the paper: a new leader does not append a no-op."""

    def append(self, entry):
        if entry != NoOp():
            super().append(entry)


def figure_7(protocol: type[Raft] = Section5, repaired: bool = False) -> Run:
    """Reproduce Figure 7: the divergent logs of six followers when the leader of term 8 takes over.

    The paper does not specify the votes and crashes that lead there. This is one possible history.

    Parameters
    ----------
    protocol : type
        A Raft variant that sends one entry per message.
    repaired : bool
        Whether to continue until the log of follower f matches the leader's.

    Returns
    -------
    Run
        A run of seven servers. The first is the leader.
    """
    leader, a, b, c, d, e, f = range(7)
    script = RaftScript(protocol, "Labcdef")

    def append_entries(server: int, *rounds: tuple[int, ...]) -> None:
        """Append one entry per round, and replicate it to that round's followers. With (), nobody else gets it."""
        for followers in rounds:
            index = len(script.last[server].log) + 1
            script.propose(server, f"command {index}")
            script.replicate(server, *followers)

    all_followers = (a, b, c, d, e, f)
    script.elect(leader, a, b, c)  # term 1
    append_entries(leader, all_followers, all_followers, all_followers)
    script.heartbeat(leader, *all_followers)
    script.elect(f, a, b, c)  # term 2
    append_entries(f, (), (), ())
    script.reboot(f)  # A leader has no election timer, so it has to restart as a follower to campaign again.
    script.elect(f, a, b, c)  # term 3
    append_entries(f, (), (), (), (), ())
    script.elect(e, leader, a, b)  # term 4
    append_entries(e, (leader, a, b, c, d), (leader, a, c, d), (), ())
    script.elect(leader, a, c, d)  # term 5
    append_entries(leader, (a, c, d), (a, c, d))
    script.elect(c, leader, a, d)  # term 6
    append_entries(c, (leader, a, d), (leader, a, d), (leader, d), ())
    script.elect(d, leader, a, b)  # term 7
    append_entries(d, (), ())
    # These three haven't heard of a later term, so they still act as leaders. A restart makes them followers.
    for former in (c, d, f):
        script.reboot(former)
    script.drop()
    script.elect(leader, a, b, e)  # term 8
    script.drop(RequestVote)
    for follower in (a, b, e, c, d):
        script.deliver(leader, follower, AppendEntries)
    script.drop(AppendEntriesReply)
    script.deliver(leader, f, AppendEntries)
    while repaired and script.last[leader].log != script.last[f].log:
        script.deliver(f, leader, AppendEntriesReply)
        script.deliver(leader, f, AppendEntries)
    return script.run


def figure_8(protocol: type[Raft] = bugs.OneByOne, end: str = "d", *, strict: bool = True) -> Run:
    """Reproduce Figure 8: an entry is overwritten even though a majority has stored it.

    In (a) S1 leads term 2 and replicates an entry to S2. In (b) it has crashed and S5 leads term 3. In (c) S1 leads
    term 4 and replicates its old entry to S3. In (d) S5 leads term 5 and overwrites that entry. In the alternative (e),
    S1 replicates an entry from term 4 to a majority before crashing, so S5 cannot be elected.

    Parameters
    ----------
    protocol : type
        A Raft variant that sends one entry per message.
    end : {"a", "b", "c", "d", "e"}
        The panel at which the run ends.
    strict : bool
        Whether a step that isn't possible is an error; see `Script`.

    Returns
    -------
    Run
        A run of five servers, S1 to S5.
    """
    s1, s2, s3, s4, s5 = range(5)
    script = RaftScript(protocol, ("S1", "S2", "S3", "S4", "S5"), strict=strict)
    # Before the figure begins, every server commits x at index 1.
    script.elect(s2, s1, s3)  # term 1
    script.propose(s2, "x")
    script.settle()
    script.heartbeat(s2, s1, s3, s4, s5)

    # (a) S1 stores y at index 2, on itself and S2.
    script.fire(s1, "election")  # term 2
    script.settle()
    script.propose(s1, "y")
    script.replicate(s1, s2)
    script.drop()
    if end == "a":
        return script.run

    # (b) S5 wins with the votes of the servers that lack y, and stores z at index 2, only on itself.
    script.crash(s1)
    script.elect(s5, s3, s4)  # term 3
    script.drop()
    script.propose(s5, "z")
    script.drop()
    if end == "b":
        return script.run

    # (c) S1 learns that S2 has y, and copies y to S3. That makes a majority, but no follower has S1's no-op of term 4.
    script.crash(s5)
    script.restart(s1)
    script.elect(s1, s2, s3)  # term 4
    script.replicate(s1, s2, entries=())
    script.deliver(s1, s3, AppendEntries, entries=())  # rejected, as S3 lacks the entry of term 2
    script.drop(RequestVote, AppendEntries)
    script.deliver(s3, s1, AppendEntriesReply)
    script.replicate(s1, s3)
    if end == "c":
        return script.run

    # (e) The no-op reaches S3 and S2, which commits y. They will refuse to vote for S5.
    if end == "e":
        script.replicate(s1, s3)
        script.heartbeat(s1, s2)

    # S5 campaigns in both endings. In (d), its z from term 3 beats y from term 2, so it wins and overwrites y.
    script.drop()
    script.crash(s1)
    script.restart(s5)
    script.fire(s5, "election")  # term 4 already has a leader
    script.drop()
    script.elect(s5, s2, s3, s4)  # term 5
    script.drop()
    if end == "d":
        for follower in (s2, s3, s4):
            script.heartbeat(s5, follower)  # rejected
            script.deliver(s5, follower, AppendEntries)  # the entry of term 3
            script.drop(AppendEntries)
            script.settle()
    return script.run


def later_term(protocol: type[Raft] = bugs.OneByOne) -> Run:
    """Illustrate the second case of the proof in section 5.4.3: the candidate's log ends in a later term.

    A commits an entry in term 1 without B. C leads term 2 and sends B a new entry, which B can store only after A's.
    B then wins the vote of A, whose log ends in the earlier term.

    Parameters
    ----------
    protocol : type
        A Raft variant that sends one entry per message.

    Returns
    -------
    Run
        A run of A, B and C that ends with B leading term 3.
    """
    script = _commit_one_entry(protocol)
    script.drop()
    script.elect(C, B)
    script.replicate(C, B)  # rejected
    script.deliver(C, B, AppendEntries)  # the entry of term 1
    script.drop(RequestVote, AppendEntries)
    script.deliver(B, C, AppendEntriesReply)
    script.replicate(C, B)  # the entry of term 2
    script.elect(B, A)
    return script.run


def read_during_partition(protocol: type[Raft]) -> Run:
    """Cut off Alice and the leader after she writes red. Then Bob writes blue, and Alice reads."""
    alice, bob = 3, 4  # the clients come after the three servers
    script = RaftScript([protocol] * 3 + [Client] * 2, [*"ABC", "Alice", "Bob"])
    script.elect(A, B, C)
    script.settle()
    script.propose(alice, Write("red"))
    script.deliver(alice, A)
    script.replicate(A, B, C)
    script.heartbeat(A, B, C)
    script.settle()
    script.partition({A, alice}, {B, C, bob})
    script.fire(B, "election")
    script.settle()
    script.propose(bob, Write("blue"))
    script.settle()
    script.propose(alice, Read())
    script.settle()
    return script.run


# One scenario per known bug


def _start_two_candidates(protocol: type[Raft]) -> RaftScript:
    """Make A and B both campaign in term 1."""
    script = RaftScript(protocol, "ABC")
    script.fire(A, "election")
    script.fire(B, "election")
    return script


def _request_vote_twice(protocol: type[Raft], reboots: bool) -> Run:
    """Make A and then B request C's vote in term 1."""
    script = _start_two_candidates(protocol)
    for candidate in (A, B):
        script.exchange(candidate, C, RequestVote).drop(AppendEntries)
        if reboots:
            script.reboot(C)
    return script.run


def _commit_one_entry(protocol: type[Raft]) -> RaftScript:
    """Commit an entry on A and C in term 1, leaving A's first heartbeat in flight."""
    script = RaftScript(protocol, "ABC")
    script.elect(A, C)
    script.propose(A, "x")
    script.replicate(A, C)
    return script


def split_election(protocol: type[Raft]) -> Run:
    """Start two candidates in term 1, each with only its own vote."""
    return _start_two_candidates(protocol).run


def double_vote(protocol: type[Raft]) -> Run:
    """Request C's vote twice in term 1."""
    return _request_vote_twice(protocol, reboots=False)


def vote_after_restart(protocol: type[Raft]) -> Run:
    """Request C's vote twice in term 1, restarting C in between."""
    return _request_vote_twice(protocol, reboots=True)


def stale_candidate(protocol: type[Raft]) -> Run:
    """Make B campaign while it lacks an entry that A has committed."""
    script = _commit_one_entry(protocol)
    script.elect(B, C)
    return script.run


def restarted_voter(protocol: type[Raft]) -> Run:
    """Restart C after it stores a committed entry, then make B, which lacks the entry, request its vote."""
    script = _commit_one_entry(protocol)
    script.reboot(C)
    script.elect(B, C)
    return script.run


def late_heartbeat(protocol: type[Raft]) -> Run:
    """Deliver an old heartbeat to C after it has stored a committed entry."""
    script = _commit_one_entry(protocol)
    script.deliver(A, C, AppendEntries, entries=())
    script.elect(B, C)
    return script.run


def _elect_two_leaders(protocol: type[Raft]) -> RaftScript:
    """Leave A with an unreplicated entry from term 1, and commit B's entry on B and C in term 2."""
    script = RaftScript(protocol, "ABC")
    script.elect(A, C)
    script.propose(A, "x")
    script.elect(B, C)
    script.propose(B, "y")
    script.replicate(B, C)
    return script


def conflicting_entry(protocol: type[Raft]) -> Run:
    """Send B's heartbeat to A, which has a different entry at the committed index."""
    script = _elect_two_leaders(protocol)
    script.heartbeat(B, A)
    return script.run


def former_leader(protocol: type[Raft]) -> Run:
    """Deliver A's entry from term 1 to C after B has committed an entry in term 2."""
    script = _elect_two_leaders(protocol)
    script.replicate(A, C, prev_log_index=0, entries=tuple(script.last[A].log))
    script.elect(A, C)
    return script.run


def concurrent_membership_changes(protocol: type[Raft]) -> Run:
    """Make S1 add S5 without reaching the other members, then make S2 remove S1, and S1 campaign again.

    The cluster starts as S1 to S4. If both changes take effect, there are two majorities with no server in common: S2
    and S3 among S2's three members, and S1, S4 and S5 among S1's five.
    """
    s1, s2, s3, s4, s5 = range(5)
    script = RaftScript(protocol, ("S1", "S2", "S3", "S4", "S5"))
    script.elect(s1, s2, s3)
    script.settle()
    script.propose(s1, AddServer(s5))
    script.heartbeat(s1, s5)
    script.drop()
    script.elect(s2, s1, s3, s4)
    script.replicate(s2, s3)  # its no-op
    script.drop()
    script.propose(s2, RemoveServer(s1))
    script.settle()
    script.drop()
    script.elect(s1, s4, s5)
    return script.run


# For each buggy variant, the scenario in which it fails. The playground shows these as its known failures.
SCENARIOS = {
    bugs.ElectsByHalf: split_election,
    bugs.VotesAgain: double_vote,
    bugs.VotesBlindly: stale_candidate,
    bugs.AppendsBlindly: conflicting_entry,
    bugs.AlwaysTruncates: late_heartbeat,
    bugs.AcceptsStaleTerms: former_leader,
    bugs.CommitsOldTerms: figure_8,
    bugs.ChangesEarly: concurrent_membership_changes,
    bugs.ForgetsItsVote: vote_after_restart,
    bugs.ForgetsItsTerm: vote_after_restart,
    bugs.ForgetsItsLog: restarted_voter,
}
