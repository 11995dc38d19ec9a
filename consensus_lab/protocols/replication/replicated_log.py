"""A replicated log built from one synod per slot.

A write-once variable holds a single decision, so use one per command: the servers agree on the first command in slot 1,
on the second in slot 2, and so on. A server proposes its command in the first slot whose outcome it does not know. If
another command wins that slot, it tries the next.

Why it is safe: each slot is an independent synod, so no two servers learn different entries for it. All servers apply
entries in slot order, so their states agree: see `replicas`.

Each command costs two round trips, and servers can compete for every slot. A server that misses an announcement
stays behind until it has a command of its own. `multi_paxos` avoids all three problems.
"""

from consensus_lab import Message, NodeId
from consensus_lab.model.values.snapshots import copy_value
from consensus_lab.protocols.paxos.synod import NO_BALLOT, Ballot
from consensus_lab.protocols.replication.clients import Request
from consensus_lab.protocols.replication.replicas import Replica
from consensus_lab.protocols.state_machines import Entry


class Prepare(Message):
    """Phase 1a of the synod in a slot."""

    slot: int
    ballot: tuple[int, NodeId]

    caption = "slot {slot}: will you take part in ballot {ballot}?"
    label = "slot {slot} {ballot}"


class Promise(Message):
    """Phase 1b; `accepted` is the sender's last vote in that slot, a pair of ballot and entry."""

    slot: int
    ballot: tuple[int, NodeId]
    accepted: tuple[Ballot, Entry] | None

    caption = "slot {slot}: I promise to ignore all ballots before {ballot}; my last vote: {accepted}"
    label = "slot {slot} {ballot} accepted {accepted}"


class Accept(Message):
    """Phase 2a: a proposer asks the acceptors to vote for an entry in one slot."""

    slot: int
    ballot: tuple[int, NodeId]
    entry: Entry

    caption = "slot {slot}: in ballot {ballot}, accept {entry}!"
    label = "slot {slot} {ballot} {entry}"


class Accepted(Message):
    """Phase 2b: an acceptor reports that it voted in this ballot."""

    slot: int
    ballot: tuple[int, NodeId]

    caption = "slot {slot}: I accept it in ballot {ballot}"
    label = "slot {slot} {ballot}"


class Chosen(Message):
    """An announcement that `entry` was chosen in `slot`."""

    slot: int
    entry: Entry

    caption = "slot {slot}: {entry} is chosen"
    label = "slot {slot} {entry}"


class ReplicatedLog(Replica):
    """One synod per slot. Each server runs one ballot at a time, in the first slot it has not learned.

    References
    ----------
    Lamport, The part-time parliament (1998), section 3, https://doi.org/10.1145/279227.279229.
    """

    # acceptor, per slot
    ballots: dict = {}  # slot -> the promised ballot: earlier ballots are ignored
    accepted: dict = {}  # slot -> its last vote: (ballot, entry)
    # proposer
    ballot: tuple[int, NodeId] | None = None  # the ballot it is running
    promises: dict[NodeId, tuple[Ballot, Entry] | None] = {}  # acceptor -> its vote
    proposal: Entry | None = None  # the entry proposed in phase 2
    votes: set[NodeId] = set()  # the acceptors that have accepted it

    durable = (*Replica.durable, "ballots", "accepted")
    card_fields = ("log", "state")
    retry_timeout = 8.0  # how long to wait for a ballot before trying the next

    @property
    def slot(self):
        """The first slot whose outcome this node has not learned."""
        return self.last_applied + 1

    @property
    def promised(self):
        """The ballot promised in the current slot."""
        return self.ballots.get(self.slot, NO_BALLOT)

    def replicate_pending(self):
        if self.ballot is None:
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        """Start a ballot in the current slot, higher than any promised there."""
        round, _ = self.promised
        ballot = round + 1, self.id
        self.reset_proposer(ballot)
        self.set_timer("retry", after=self.retry_timeout + self.id)  # stagger retries
        self.broadcast(Prepare(self.slot, ballot))

    def reset_proposer(self, ballot):
        """Switch to `ballot` (or None) and clear the proposer state."""
        self.ballot, self.proposal = ballot, None
        self.promises, self.votes = {}, set()

    def receive(self, sender, message):
        match message:
            case Request(serial, command):
                self.submit(Entry(sender, serial, command))
            case Prepare(slot) if slot in self.log:
                self.send(sender, Chosen(slot, self.log[slot]))
            case Prepare(slot, ballot) if ballot > self.ballots.get(slot, NO_BALLOT):
                self.ballots[slot] = ballot
                self.send(sender, Promise(slot, ballot, self.accepted.get(slot)))
            case Promise(slot, ballot, accepted) if (slot, ballot) == (self.slot, self.ballot) and not self.proposal:
                self.promises[sender] = accepted
                if len(self.promises) >= self.majority:
                    entry = self.select_value()
                    self.proposal = copy_value(entry)  # `pending` may hold it too
                    self.promises = {}
                    self.broadcast(Accept(slot, ballot, entry))
            case Accept(slot, ballot, entry) if ballot >= self.ballots.get(slot, NO_BALLOT):
                self.ballots[slot] = ballot
                self.accepted[slot] = (ballot, entry)
                self.send(sender, Accepted(slot, ballot))
            case Accepted(slot, ballot) if (slot, ballot) == (self.slot, self.ballot) and self.proposal:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.broadcast(Chosen(slot, self.proposal))
            case Chosen(slot, entry):
                before = self.slot
                self.learn(slot, entry)
                if self.slot > before:
                    self.finish_ballot()

    def select_value(self):
        """Return the entry of the latest vote, or the oldest pending entry if nobody has voted."""
        voted = [accepted for accepted in self.promises.values() if accepted]
        return max(voted)[1] if voted else self.pending[0]

    def finish_ballot(self):
        """End the current ballot, and start another if entries are still pending."""
        self.reset_proposer(None)
        self.clear_timer("retry")
        if self.pending:
            self.start_ballot()
