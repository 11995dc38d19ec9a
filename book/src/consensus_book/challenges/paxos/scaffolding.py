"""The parts of Paxos that the exercises provide, as base classes.

A reader who writes the acceptor subclasses `Proposer`, and one who writes the proposer subclasses `Acceptor`. Each has
the `receive` of the chapter's `Paxos`, with the reader's half replaced by a call. `Ballots` has what they share.

A failed run shows the text of these classes beside the reader's code, so anything else is attached to them at the end.
"""

# pyright: reportAttributeAccessIssue=false

from typing import Any

from consensus_lab import Node, NodeId
from consensus_lab.protocols.paxos import NO_BALLOT, Accept, Accepted, Ballot, Decided, Prepare, Promise


class Ballots(Node):
    """A node that starts ballots, each numbered (round, node) and higher than any it has seen."""

    promised: tuple[int, NodeId] = NO_BALLOT  # the acceptor ignores earlier ballots
    accepted: tuple[Ballot, object] | None = None  # its last vote: (ballot, value)
    client_value: Any = None  # the value this node's client proposed
    ballot: tuple[int, NodeId] = NO_BALLOT  # the ballot that this node runs
    promises: dict[NodeId, tuple[Ballot, object] | None] = {}  # acceptor -> its vote
    proposal: Any = None  # the value picked for this ballot
    votes: set[NodeId] = set()  # the acceptors that have accepted the proposal

    durable = ("promised", "accepted")

    def propose(self, value: Any) -> None:
        if self.client_value is None and self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name: str) -> None:
        self.start_ballot()

    def start_ballot(self) -> None:
        """Start a new ballot and set a retry timer."""
        round, _ = max(self.ballot, self.promised)
        self.ballot, self.proposal = (round + 1, self.id), None
        self.promises, self.votes = {}, set()
        self.set_timer("retry", after=8.0 + 3.0 * self.id)
        self.broadcast(Prepare(self.ballot))

    def finish(self, value: Any) -> None:
        """Stop the ballot and decide the chosen value."""
        self.ballot, self.promises, self.votes = NO_BALLOT, {}, set()
        self.clear_timer("retry")
        self.decide(value)


class Proposer(Ballots):
    def receive(self, sender, message):
        match message:
            # Acceptor
            case Prepare() | Accept():
                self.answer(sender, message)

            # Proposer: these only match replies to our current ballot
            case Promise(self.ballot, vote) if self.proposal is None:
                self.promises[sender] = vote
                if len(self.promises) >= self.majority:
                    reported = [v for v in self.promises.values() if v]
                    self.proposal = max(reported)[1] if reported else self.client_value
                    self.promises = {}
                    self.broadcast(Accept(self.ballot, self.proposal))
            case Accepted(self.ballot) if self.proposal is not None:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.broadcast(Decided(self.proposal))

            # Learner
            case Decided(value):
                self.finish(value)


class Acceptor(Ballots):
    def receive(self, sender, message):
        match message:
            # Acceptor
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised = ballot
                self.accepted = (ballot, value)
                self.send(sender, Accepted(ballot))

            # Proposer
            case Promise() | Accepted():
                self.count(sender, message)

            # Learner
            case Decided(value):
                self.finish(value)


def answer(self, sender: int, message: Any) -> None:
    """Handle a `Prepare` or `Accept` as an acceptor."""
    raise NotImplementedError("your class must define answer(self, sender, message)")


def count(self, sender: int, message: Any) -> None:
    """Handle a `Promise` or `Accepted` as a proposer."""
    raise NotImplementedError("your class must define count(self, sender, message)")


Proposer.__doc__ = "A complete Paxos proposer. Subclasses implement the acceptor in `answer`."
Proposer.card_fields = ("promised", "accepted")
Proposer.answer = answer

Acceptor.__doc__ = "A complete Paxos acceptor. Subclasses implement the proposer in `count`."
Acceptor.card_fields = ("accepted", "ballot", "proposal", "votes")
Acceptor.count = count
