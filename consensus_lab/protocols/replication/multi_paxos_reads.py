"""Multi-Paxos variants in which the leader serves reads without using a log slot.

A read that goes through the log is linearizable, but costs as much as a write. `LocalReads` reads the leader's state
instead, which is stale if the leader has been replaced or has not yet finished its predecessor's slots.

`QuorumReads` first asks whether the other servers have promised a later ballot. If a majority has not, no later leader
had chosen anything when it asked. Everything chosen before the read is then in slots that this leader has used, and it
waits until those are applied. This costs a round trip but no disk write, as in section 8 of the Raft paper,
https://raft.github.io/raft.pdf. A lease avoids the round trip but relies on clocks: see "Paxos made live", section 5.2,
https://doi.org/10.1145/1281100.1281103.
"""

from consensus_lab.model.message import Message
from consensus_lab.protocols.replication.clients import Answer
from consensus_lab.protocols.replication.confirmed_reads import ConfirmedReads
from consensus_lab.protocols.replication.multi_paxos import Forward, MultiPaxos


class Confirm(Message):
    """A numbered request to confirm that `ballot` is still the latest."""

    ballot: tuple[int, int]
    number: int

    caption = "check {number}: is ballot {ballot} still current?"
    label = "{ballot} check {number}"


class Confirmed(Message):
    """The reply to `Confirm`: the sender has promised no later ballot."""

    ballot: tuple[int, int]
    number: int

    caption = "check {number}: ballot {ballot} is still current"
    label = "{ballot} check {number}"


class LocalReads(MultiPaxos):
    """The leader answers reads immediately from its own state. Other servers forward reads to it."""

    def submit(self, entry):
        if entry.client in self.nodes or not self.machine.is_read_only(entry.command):
            super().submit(entry)
        elif self.is_leader:
            self.read(entry)
        elif self.ballot is None and self.leader is not None:
            self.send(self.leader, Forward(entry))
        else:
            super().submit(entry)

    def read(self, entry):
        """Handle a read request as the leader."""
        self.answer_read(entry)

    def answer_read(self, entry):
        """Answer a read from the local state machine."""
        _, answer = self.machine.apply(self.state[0], entry.command)
        self.send(entry.client, Answer(entry.serial, answer))


class QuorumReads(LocalReads, ConfirmedReads):
    """The leader answers a read after a majority confirms its leadership and all its slots are applied."""

    def read(self, entry):
        assert self.ballot is not None  # a leader always has a ballot
        self.postpone(entry, self.next_slot - 1)
        self.broadcast(Confirm(self.ballot, self.last_request))

    def receive(self, sender, message):
        match message:
            case Confirm(ballot, number) if ballot == self.promised:
                self.send(sender, Confirmed(ballot, number))
            case Confirmed(ballot, number) if ballot == self.ballot:
                self.confirm(sender, number)
            case _:
                super().receive(sender, message)

    def apply(self):
        super().apply()
        self.answer_reads()

    def reset_proposer(self, ballot):
        super().reset_proposer(ballot)
        self.clear_reads()
