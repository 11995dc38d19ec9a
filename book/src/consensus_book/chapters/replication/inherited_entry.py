"""The same changes of leader in Raft and in Multi-Paxos, which treat an entry from an earlier leader differently.

A stores red and then B stores blue, both in the first slot and without reaching anyone else. A leads again, copies red
to C and crashes. Finally, B takes over. The terms 1 to 4 correspond to the ballots 1A, 2B, 3A and 4B, each of
which is a round and the server that owns it.

A script delivers only the messages that it names, so no `drop` here changes a server's state. The drops show the other
messages as lost, where they would otherwise stay in flight to the end of the figure. What decides the outcome is which
messages are never delivered, and the comments point those out.

See Howard and Mortier, "Paxos vs Raft: have we reached consensus on distributed consensus?" (2020), table 1,
https://doi.org/10.1145/3380787.3393681.
"""

from consensus_book.chapters.replication.raft_script import RaftScript
from consensus_book.grading.adversary import FAULTS
from consensus_lab import Run, Script, System
from consensus_lab.protocols import MultiPaxos, Raft
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from consensus_lab.protocols.replication.multi_paxos import Accept, Forward, Missing, Prepare, Promise

A, B, C = range(3)


def inherit_in_raft(protocol: type[Raft], send_no_op: bool = False) -> Run:
    """Build the run in which red keeps its term, and B overwrites it.

    Parameters
    ----------
    protocol : type
        A Raft variant that sends one entry per message.
    send_no_op : bool, default False
        Whether A's no-op also reaches C before A crashes. This is the empty entry that A appends on winning term 3,
        because it may commit red only along with an entry of its own term. If C has it, red is committed, and C's log
        ends in term 3, so C refuses to vote for B.

    Returns
    -------
    Run
        A run of A, B and C. It ends with B's election if B loses.
    """
    script = RaftScript(protocol, "ABC")
    # Terms 1 and 2. Each leader wins with C's vote, and stores a command that reaches nobody else. The bystander gets
    # the RequestVote only to learn of the term, which in term 2 makes A step down.
    for leader, bystander, command in [(A, B, "red"), (B, A, "blue")]:
        script.elect(leader, C)
        script.deliver(leader, bystander, RequestVote)
        script.drop()
        script.propose(leader, command)
        script.drop()

    # Term 3. A wins with C's vote, and B steps down. B then stays down while A leads. Its log, with blue, is on disk.
    script.elect(A, C)
    script.deliver(A, B, RequestVote)
    script.drop(RequestVoteReply)
    script.crash(B)
    # Red is now on a majority, A and C. But it is from term 1, so A doesn't commit it, and sends its no-op next.
    _send_first_entry(script, A)
    script.deliver(C, A, AppendEntriesReply)
    if send_no_op:
        script.replicate(A, C)
    script.drop()
    script.crash(A)

    # Term 4. Unless C has the no-op, its log ends in term 1 and B's in term 2. So B wins, and blue replaces red on C.
    script.restart(B)
    script.elect(B, C)
    if script.last[B].role == "leader":
        _send_first_entry(script, B)
    return script.run


def inherit_in_multi_paxos() -> Run:
    """Build the run in which red gets a new ballot, and B adopts it."""
    script = Script(System(MultiPaxos, 3, **FAULTS))
    # Ballot 1A. A accepts red itself, and its Accept messages are lost.
    script.propose(A, "red")
    _prepare(script, A, B)
    script.drop()

    # Ballot 2B. B first forwards blue to A, which it takes for the leader, and campaigns when that times out. A's
    # promise would report red, but it is lost. So B is free to propose blue, and only B accepts it.
    script.propose(B, "blue")
    script.fire(B, "retry")
    _prepare(script, B, A)
    script.drop()

    # Ballot 3A. B's promise would report blue, but it is lost. So A proposes red again, now in ballot 3A.
    script.fire(A, "retry")
    _prepare(script, A, B)
    # The crash makes B forget that blue is pending, so it won't propose blue for the second slot when it leads again.
    script.crash(B)
    script.exchange(A, C, Accept)  # A and C have accepted red in the same ballot, so it is chosen. Only A knows.
    script.drop()
    script.crash(A)

    # Ballot 4B. C's promise reports red from 3A, which is later than B's own blue from 2B, so B proposes red.
    script.restart(B)
    script.fire(B, "sync")  # B campaigns once it finds that C doesn't know the slot's outcome either.
    script.exchange(B, C, Missing)
    script.drop(Missing)
    _prepare(script, B)
    script.deliver(B, C, Accept)
    return script.run


def _send_first_entry(script: RaftScript, leader: int) -> None:
    """Get the first entry of a new leader's log to C, and leave C's acknowledgment in flight.

    The leader assumes that C has that entry already, so it starts with a heartbeat, which ``entries=()`` selects. C
    rejects it. The leader backs up, and its retry carries the entry.
    """
    script.deliver(leader, C, AppendEntries, entries=())
    script.drop(RequestVote, AppendEntries)
    script.deliver(C, leader, AppendEntriesReply)
    script.deliver(leader, C, AppendEntries)


def _prepare(script: Script, leader: int, *bystanders: int) -> None:
    """Finish phase 1 with C's promise. The bystanders hear of the ballot, but their replies are lost."""
    for server in bystanders:
        script.deliver(leader, server, Prepare)
    script.exchange(leader, C, Prepare)
    script.drop(Prepare, Promise, Forward)
