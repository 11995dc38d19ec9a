"""Raft variants in which the leader serves reads without appending to the log.

A read that goes through the log is linearizable, but costs as much as a write. Reading the leader's state machine can
return stale data for two reasons: the leader may have been replaced without knowing it, and a new leader may not yet
know which of its entries are committed.

1. `LocalReadRaft` ignores both problems.
2. `QuorumReadRaft` first asks the other servers to confirm its term. If a majority does, no later leader had been
   elected at that time, so its log held every committed entry. It answers once that whole log is applied. This
   variant of ReadIndex costs a round trip but no disk write.
3. `LeaseReadRaft` avoids most round trips. A server that confirms a leader promises not to vote for a while, and the
   leader skips confirmation for a slightly shorter time. Safety now depends on bounded clock drift, and the
   promise must outlast a restart.
"""

from consensus_book.protocols.raft_extensions.confirmed_reads import ConfirmedReads
from consensus_book.protocols.raft_extensions.read_only import apply_read
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import RequestVote
from consensus_lab.protocols.raft.messages import InTerm


class ConfirmLeader(InTerm):
    """A numbered request to confirm that the sender's term is still current."""

    number: int

    caption = "check {number}: is term {term} still current?"
    label = "T{term} check {number}"


class LeaderConfirmed(InTerm):
    """The reply to `ConfirmLeader`: the sender knows of no later term."""

    number: int

    caption = "check {number}: term {term} is still current"
    label = "T{term} check {number}"


class LocalReadRaft(Raft):
    """The leader answers reads immediately from its own state, which may be stale."""

    def submit(self, entry):
        if self.role == "leader" and entry.client not in self.nodes and self.machine.is_read_only(entry.command):
            self.read(entry)
        else:
            super().submit(entry)

    def read(self, entry):
        """Handle a read request as the leader."""
        self.answer_read(entry)

    def answer_read(self, entry):
        """Answer a read from the local state machine."""
        state, _sessions = self.state
        self.reply(entry, apply_read(self.machine, state, entry.command))


class QuorumReadRaft(LocalReadRaft, ConfirmedReads):
    """The leader answers a read after a majority confirms its leadership and its log is applied.

    References
    ----------
    Ongaro, Consensus: bridging theory and practice (PhD thesis, 2014), section 6.4,
    https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.

    Ongaro and Ousterhout, In search of an understandable consensus algorithm (extended version, 2014), section 8,
    https://raft.github.io/raft.pdf.
    """

    def read(self, entry):
        self.postpone(entry, self.last_index())
        self.confirm(self.id, self.last_request)
        for to in self.others():
            self.send(to, ConfirmLeader(self.current_term, self.last_request))

    def receive(self, sender, message):
        super().receive(sender, message)
        match message:
            case ConfirmLeader(term, number) if term == self.current_term:
                self.send(sender, LeaderConfirmed(term, number))
            case LeaderConfirmed(term, number) if self.is_leader_of(term):
                self.confirm(sender, number)

    def learn(self, index):
        super().learn(index)
        self.answer_reads()

    def become(self, role, leader):
        super().become(role, leader)
        self.clear_reads()


class LeaseReadRaft(QuorumReadRaft):
    """Each confirmation grants the leader a lease, during which reads need no further confirmation.

    References
    ----------
    Ongaro, Consensus: bridging theory and practice (PhD thesis, 2014), section 6.4,
    https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.
    """

    lease_request: int = 0  # the confirmation request that started the current lease, or 0
    lease_granted: bool = False  # whether it has promised a leader not to vote

    lease = 8.0  # lease duration, from when the request is sent
    grant_duration = 9.0  # promise duration, from when the request arrives; shorter than any election timeout

    def read(self, entry):
        if self.lease_request and self.is_confirmed(self.lease_request):
            self.reads.append((self.lease_request, entry, self.last_index()))
            self.answer_reads()
        else:
            super().read(entry)
            self.lease_request = self.last_request
            self.set_timer("lease", after=self.lease)

    def receive(self, sender, message):
        if self.lease_granted and isinstance(message, RequestVote):
            return
        super().receive(sender, message)
        match message:
            case ConfirmLeader(term) if term == self.current_term:
                self.grant_lease()

    def restart(self):
        super().restart()
        self.grant_lease()  # it may have confirmed a leader just before the crash

    def grant_lease(self):
        """Neither vote nor campaign until any lease that this server granted has expired."""
        self.lease_granted = True
        self.set_timer("grant", after=self.grant_duration)
        self.reset_election_timer()

    def timeout(self, name):
        match name:
            case "lease":
                self.lease_request = 0
            case "grant":
                self.lease_granted = False
            case _:
                super().timeout(name)
