"""Raft with leadership transfer, so that a leader can be shut down without waiting for an election timeout.

The leader stops accepting commands, brings its successor's log up to date, and tells it to campaign immediately. If the
successor does not take over in time, the leader resumes. Safety is unaffected, since any server may always campaign.
"""

from consensus_lab import Message, NodeId
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import AppendEntriesReply
from consensus_lab.protocols.raft.messages import InTerm


class HandOver(Message):
    """A request that the leader transfer leadership to `server`. It is not logged."""

    server: NodeId


class TimeoutNow(InTerm):
    """An instruction from the leader to start an election immediately."""

    caption = "start an election now"
    label = "T{term}"


class TransferRaft(Raft):
    """Raft with transfer of leadership.

    References
    ----------
    Ongaro, Consensus: bridging theory and practice (PhD thesis, 2014), section 3.10,
    https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.
    """

    transfer_target: NodeId | None = None  # the target of the transfer in progress

    def propose(self, command):
        match command:
            case HandOver(to):
                if self.role == "leader" and to in self.others():
                    self.transfer_target = to
                    self.set_timer("transfer", after=max(self.timeouts))
                    self.replicate(to)
            case _:
                super().propose(command)

    def submit(self, entry):
        if self.transfer_target is None:
            super().submit(entry)

    def receive(self, sender, message):
        super().receive(sender, message)
        match message:
            case AppendEntriesReply(term, True) if self.is_leader_of(term) and sender == self.transfer_target:
                if self.match_index[sender] == self.last_index():
                    self.send(sender, TimeoutNow(self.current_term))
            case TimeoutNow(term) if term == self.current_term and self.role == "follower":
                self.campaign()

    def become(self, role, leader):
        super().become(role, leader)
        self.transfer_target = None
        self.clear_timer("transfer")

    def timeout(self, name):
        super().timeout(name)
        if name == "transfer":
            self.transfer_target = None
            self.submit_pending()
