"""The same changes of leader in Raft and in Multi-Paxos, which treat an entry from an earlier leader differently.

A stores red and then B stores blue, both in the first slot and without reaching anyone else. A leads again, copies red
to C and crashes. Finally, B takes over. The terms 1 to 4 correspond to the ballots 1A, 2B, 3A and 4B.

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
        Whether the no-op also reaches C before A crashes.

    Returns
    -------
    Run
        A run of A, B and C. It ends with B's election if B loses.
    """
    script = RaftScript(protocol, "ABC")
    for leader, bystander, command in [(A, B, "red"), (B, A, "blue")]:
        script.elect(leader, C)
        script.deliver(leader, bystander, RequestVote)
        script.drop()
        script.propose(leader, command)
        script.drop()
    script.elect(A, C)
    script.deliver(A, B, RequestVote)
    script.drop(RequestVoteReply)
    script.crash(B)
    _send_first_entry(script, A)
    script.deliver(C, A, AppendEntriesReply)
    if send_no_op:
        script.replicate(A, C)
    script.drop()
    script.crash(A)
    script.restart(B)
    script.elect(B, C)
    if script.last[B].role == "leader":
        _send_first_entry(script, B)
    return script.run


def inherit_in_multi_paxos() -> Run:
    """Build the run in which red gets a new ballot, and B adopts it."""
    script = Script(System(MultiPaxos, 3, **FAULTS))
    script.propose(A, "red")
    _prepare(script, A, B)
    script.drop()
    script.propose(B, "blue")
    script.fire(B, "retry")
    _prepare(script, B, A)
    script.drop()
    script.fire(A, "retry")
    _prepare(script, A, B)
    script.crash(B)
    script.exchange(A, C, Accept)
    script.drop()
    script.crash(A)
    script.restart(B)
    script.fire(B, "sync")  # B campaigns once it finds that C doesn't know the slot's outcome either.
    script.exchange(B, C, Missing)
    script.drop(Missing)
    _prepare(script, B)
    script.deliver(B, C, Accept)
    return script.run


def _send_first_entry(script: RaftScript, leader: int) -> None:
    """Let C reject a new leader's heartbeat, and deliver the retry."""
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
