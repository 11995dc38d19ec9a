"""Base classes and helper nodes that the challenges provide to the student."""

from typing import Any

from consensus_lab.model.node import Message, Node
from consensus_lab.protocols.paxos.synod import NO_BALLOT, Accept, Accepted, Decided, Prepare, Promise
from consensus_lab.protocols.paxos.synod_learners import Vote

MAX_ROUNDS = 2  # keeps the state space finite


class Ballots(Node):
    """A node that starts ballots, each numbered (round, node) and higher than any it has seen."""

    promised: tuple[int, int] = NO_BALLOT  # the acceptor ignores earlier ballots
    accepted: tuple | None = None  # its last vote: (ballot, value)
    client_value: Any = None  # the value this node's client proposed
    ballot: tuple[int, int] = NO_BALLOT  # the ballot that this node runs
    promises: dict = {}  # acceptor -> its last vote
    proposal: Any = None  # the value picked for this ballot
    votes: set = set()  # the acceptors that have accepted the proposal

    def propose(self, value: Any) -> None:
        if self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name: str) -> None:
        self.start_ballot()

    def start_ballot(self) -> None:
        """Start a new ballot and set a retry timer."""
        round, _ = max(self.ballot, self.promised)
        if round < MAX_ROUNDS:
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
    """A complete Paxos proposer. Subclasses implement the acceptor in `answer`."""

    def receive(self, sender: int, message: Any) -> None:
        match message:
            case Promise(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.promises[sender] = accepted
                if len(self.promises) >= self.majority:
                    votes = [vote for vote in self.promises.values() if vote]
                    self.proposal = max(votes)[1] if votes else self.client_value
                    self.promises = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.broadcast(Decided(self.proposal))
            case Decided(value):
                self.finish(value)
            case Prepare() | Accept():
                self.answer(sender, message)

    def answer(self, sender: int, message: Any) -> None:
        """Handle a `Prepare` or `Accept` as an acceptor."""
        raise NotImplementedError("your class must define answer(self, sender, message)")


class Acceptor(Ballots):
    """A complete Paxos acceptor. Subclasses implement the proposer in `count`."""

    def receive(self, sender: int, message: Any) -> None:
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised, self.accepted = ballot, (ballot, value)
                self.vote(sender, ballot, value)
            case Decided(value):
                self.finish(value)
            case Promise() | Accepted():
                self.count(sender, message)

    def vote(self, proposer: int, ballot: tuple[int, int], value: Any) -> None:
        """Tell the proposer of a ballot that its value is accepted."""
        self.send(proposer, Accepted(ballot))

    def count(self, sender: int, message: Any) -> None:
        """Handle a `Promise` or `Accepted` as a proposer."""
        raise NotImplementedError("your class must define count(self, sender, message)")


class Voter(Acceptor):
    """A Paxos node that sends its votes only to a separate learner, the reporter."""

    decides = False

    def vote(self, proposer: int, ballot: tuple[int, int], value: Any) -> None:
        """Send the vote to the reporter instead of the proposer."""
        self.send(len(self.nodes), Vote(ballot, value))

    def count(self, sender: int, message: Any) -> None:
        """Ask for votes once a majority has promised."""
        if message.ballot == self.ballot and self.proposal is None:
            self.promises[sender] = message.accepted
            if len(self.promises) >= self.majority:
                votes = [vote for vote in self.promises.values() if vote]
                self.proposal = max(votes)[1] if votes else self.client_value
                self.promises = {}
                self.broadcast(Accept(self.ballot, self.proposal))


class Put(Message):
    """Asks the shelf to store a command in a slot."""

    slot: int
    command: Any

    caption = "put {command} into slot {slot}, if it is free"


class Holds(Message):
    """Announces a slot's final command."""

    slot: int
    command: Any

    caption = "slot {slot} has {command}"


class Shelf(Node):
    """An array of write-once slots, standing in for one synod per slot."""

    slots: dict = {}  # slot -> command

    decides = False

    def receive(self, sender: int, message: Any) -> None:
        if message.slot in self.slots:
            self.send(sender, Holds(message.slot, self.slots[message.slot]))
        else:
            self.slots[message.slot] = message.command
            for node in self.nodes[1:]:
                self.send(node, Holds(message.slot, message.command))
