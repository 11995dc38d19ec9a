"""Short schedules that illustrate publicly reported Raft failures.

Where the failure is a bug, the function takes a protocol, so that the same schedule can be tried with the fix.
The comments describe what happens with the default protocol, which has the bug.

`RaftScript` defines the steps ``elect``, ``replicate`` and ``heartbeat``, and its base class `Script` the others. A
message arrives only if a step delivers it. ``settle()`` delivers everything in flight, and ``drop()`` loses it.
"""

from consensus_book.chapters.replication.raft_bugs import CommitsOldTerms, ForgetsItsLog
from consensus_book.chapters.replication.raft_script import RaftScript
from consensus_book.protocols.raft_extensions import LocalReadRaft, PreVote, PreVoteRequest
from consensus_lab import Message, Run
from consensus_lab.protocols import Client, Get, Put, Raft
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote

NAMES = ("A", "B", "C")
A, B, C = range(3)


class RollingUpgrade(PreVote):
    """Raft that enables pre-vote when it restarts."""

    upgraded: bool = False

    def restart(self) -> None:
        self.upgraded = True
        super().restart()

    def start_pre_vote(self) -> None:
        if self.upgraded:
            super().start_pre_vote()
        else:
            self.campaign()


class IgnoresOldPreVotes(RollingUpgrade):
    """A server that drops pre-vote requests from earlier terms instead of rejecting them."""

    def receive(self, sender: int, message: Message) -> None:
        if not (isinstance(message, PreVoteRequest) and message.next_term < self.current_term):
            super().receive(sender, message)


def overwrite_old_entry(protocol: type[Raft] = CommitsOldTerms) -> Run:
    """Copy an entry from an earlier term to a majority, and then overwrite it."""
    script = RaftScript(protocol, NAMES)
    # A leads term 1 and C leads term 2. Each appends an entry at index 1, which reaches nobody else.
    for leader, command in (A, "x"), (C, "y"):
        script.elect(leader, B)
        script.propose(leader, command)
        script.drop()
    # A leads again in term 3, and copies x to B, but not the no-op of its own term. A majority now has x, so A commits
    # it. That is the bug, because x is from an earlier term.
    script.heartbeat(A, B)  # B's rejection makes A step down.
    script.elect(A, B)
    script.replicate(A, B)  # The first attempt fails the consistency check.
    script.deliver(A, B, AppendEntries)
    script.drop(RequestVote, AppendEntries)
    script.deliver(B, A, AppendEntriesReply)
    script.drop()
    script.crash(A)
    # C learns of term 3 from B's rejection, and steps down. It then wins term 4, because its last entry has a later
    # term than B's, and replaces the committed x with y.
    script.fire(C, "heartbeat")
    script.settle()
    script.fire(C, "election")
    script.settle()
    return script.run


def read_from_old_leader(protocol: type[Raft] = LocalReadRaft) -> Run:
    """Return a run in which a client reads from a leader that is cut off, after another client wrote to a new one."""
    reader, writer = 3, 4
    script = RaftScript([protocol] * 3 + [Client] * 2, [*NAMES, "reader", "writer"])
    script.elect(A, B, C)
    script.settle()
    # B becomes the leader of term 2, while A still believes that it leads.
    script.partition({A, reader}, {B, C, writer})
    script.fire(B, "election")
    script.settle()
    # B commits the write. A then answers the read from its own state, which doesn't have that write.
    for client, command in (writer, Put("x", "foo")), (reader, Get("x")):
        script.propose(client, command)
        script.settle()
    return script.run


def restart_follower(protocol: type[Raft] = ForgetsItsLog) -> Run:
    """Restart the only follower that has a committed entry, and then elect it."""
    script = RaftScript(protocol, NAMES)
    script.elect(A, B)
    script.settle()
    script.propose(A, "x")
    script.replicate(A, B)  # A and B have x, so A commits it.
    script.drop()  # C never gets it.
    script.reboot(B)  # B loses its log.
    script.elect(B, C)  # Both logs are empty, so C votes for B, which now leads without x.
    return script.run


def upgrade_to_pre_vote(protocol: type[Raft] = IgnoresOldPreVotes) -> Run:
    """Upgrade one server with a higher term and one with a longer log, and then crash the leader."""
    script = RaftScript(protocol, NAMES)
    script.propose(A, "x")
    script.elect(A, C)
    script.replicate(A, C)  # A and C have x, in term 1.
    # B campaigns without being heard, and reaches term 3 with an empty log.
    for _ in range(3):
        script.fire(B, "election")
    script.drop()
    # Restarting turns on pre-vote; see `RollingUpgrade`.
    for server in (B, C):
        script.reboot(server)
    script.crash(A)
    # Neither survivor can win. C refuses B, whose log is behind. B ignores C, whose term is behind, so C never learns
    # of term 3. A rejection would have told it.
    for server in (B, C, B, C):
        script.fire(server, "election")
        script.settle()
    return script.run


def disrupt_leader() -> Run:
    """Let a server that can't reach the leader depose it twice."""
    script = RaftScript(Raft, NAMES, links=[{A, B}, {B, C}])
    script.propose(A, "x")
    for _ in range(2):
        script.elect(A, B)
        script.settle()
        script.fire(C, "election")  # This only brings C up to A's term.
        script.drop()
        # C loses, because its log lacks x, but its request raises B's term. B then rejects A's heartbeat, so A steps
        # down.
        script.elect(C, B)
        script.heartbeat(A, B)
    return script.run


REAL_FAILURES = {
    "LogCabin": overwrite_old_entry,
    "etcd": read_from_old_leader,
    "dqlite": restart_follower,
    "CockroachDB": upgrade_to_pre_vote,
    "Cloudflare": disrupt_leader,
}
