"""Successive drafts of `Synod`, each fixing a flaw in the previous one.

The duplication is deliberate. Each draft is written out in full with the same layout, so that the book can show it as
a short diff. `consensus_book.paxos.derivation` lists the drafts with their counterexamples.
"""

from consensus_lab.model.node import Message, Node
from consensus_lab.protocols.paxos.synod import NO_BALLOT, Accept, Accepted, Decided, Prepare, Promise

# The type checker cannot tell that `reset_proposer` has set `self.ballot` by the time `start_ballot` sends it.
# pyright: reportArgumentType=false


class LastVote(Message):
    """A reply to `Prepare` that reports the last vote but makes no promise."""

    ballot: tuple[int, int]
    accepted: tuple | None

    caption = "for your ballot {ballot}: my last vote is {accepted}"


class OneBallot(Node):
    """Each ballot has one candidate, and each node votes in only one ballot."""

    # acceptor
    voted: tuple[int, int] = NO_BALLOT  # the last ballot it voted in
    # proposer
    client_value: object = None  # what the client wants
    ballot: tuple[int, int] = NO_BALLOT  # the ballot it is running
    votes: set = set()  # the acceptors that voted in it

    def propose(self, value):
        if self.client_value is None and self.decided is None:
            self.client_value = value
            self.start_ballot()

    def start_ballot(self):
        round, _ = self.ballot
        self.ballot, self.votes = (round + 1, self.id), set()
        self.broadcast(Accept(self.ballot, self.client_value))

    def receive(self, sender, message):
        match message:
            case Accept(ballot, value) if self.voted == NO_BALLOT:
                self.voted = ballot
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot:
                self.votes.add(sender)
                if self.is_chosen():
                    self.broadcast(Decided(self.client_value))
            case Decided(value):
                self.decide(value)

    def is_chosen(self):
        return len(self.votes) >= self.majority


class ManyBallots(Node):
    """A proposer retries with a new ballot, and a node votes in any ballot later than its last."""

    # acceptor
    voted: tuple[int, int] = NO_BALLOT  # the last ballot it voted in
    # proposer
    client_value: object = None  # what the client wants
    ballot: tuple[int, int] = NO_BALLOT  # the ballot it is running
    votes: set = set()  # the acceptors that voted in it

    retry_timeout = 6.0  # how long to wait for a ballot before trying the next

    def propose(self, value):
        if self.client_value is None and self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        round, _ = self.ballot
        self.ballot, self.votes = (round + 1, self.id), set()
        self.set_timer("retry", after=self.retry_timeout)
        self.broadcast(Accept(self.ballot, self.client_value))

    def receive(self, sender, message):
        match message:
            case Accept(ballot, value) if ballot > self.voted:
                self.voted = ballot
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot:
                self.votes.add(sender)
                if self.is_chosen():
                    self.broadcast(Decided(self.client_value))
            case Decided(value):
                self.clear_timer("retry")
                self.decide(value)

    def is_chosen(self):
        return len(self.votes) >= self.majority


class AskFirst(Node):
    """A proposer first asks a majority how they have voted, and adopts the value of the latest vote."""

    # acceptor
    voted: tuple[int, int] = NO_BALLOT  # the last ballot it voted in
    accepted: tuple | None = None  # the last vote: (ballot, value)
    # proposer
    client_value: object = None  # what the client wants
    ballot: tuple[int, int] = NO_BALLOT  # the ballot it is running
    answers: dict = {}  # acceptor -> its last vote
    proposal: object = None  # the value proposed in phase 2
    votes: set = set()  # the acceptors that have accepted it

    retry_timeout = 6.0  # how long to wait for a ballot before trying the next

    def propose(self, value):
        if self.client_value is None and self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        round, _ = self.ballot
        self.reset_proposer((round + 1, self.id))
        self.set_timer("retry", after=self.retry_timeout)
        self.broadcast(Prepare(self.ballot))

    def reset_proposer(self, ballot):
        self.ballot, self.proposal = ballot, None
        self.answers, self.votes = {}, set()

    def receive(self, sender, message):
        match message:
            case Prepare(ballot):
                self.send(sender, LastVote(ballot, self.accepted))
            case LastVote(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.answers[sender] = accepted
                if self.is_prepared():
                    self.proposal = self.select_value()
                    self.answers = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accept(ballot, value) if ballot > self.voted:
                self.voted, self.accepted = ballot, (ballot, value)
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if self.is_chosen():
                    self.broadcast(Decided(self.proposal))
            case Decided(value):
                self.clear_timer("retry")
                self.decide(value)

    def is_prepared(self):
        return len(self.answers) >= self.majority

    def select_value(self):
        """Return the value of the latest vote, or the client's if nobody has voted."""
        voted = [accepted for accepted in self.answers.values() if accepted]
        return max(voted)[1] if voted else self.client_value

    def is_chosen(self):
        return len(self.votes) >= self.majority


class PromiseOnly(Node):
    """A proposer first asks a majority to promise not to vote in earlier ballots."""

    # acceptor
    promised: tuple[int, int] = NO_BALLOT  # earlier ballots are ignored
    accepted: tuple | None = None  # the last vote: (ballot, value)
    # proposer
    client_value: object = None  # what the client wants
    ballot: tuple[int, int] | None = None  # the ballot it is running
    promises: dict = {}  # acceptor -> its last vote
    proposal: object = None  # the value proposed in phase 2
    votes: set = set()  # the acceptors that have accepted it

    retry_timeout = 6.0  # how long to wait for a ballot before trying the next

    def propose(self, value):
        if self.client_value is None and self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        round, _ = self.promised
        self.reset_proposer((round + 1, self.id))
        self.set_timer("retry", after=self.retry_timeout)
        self.broadcast(Prepare(self.ballot))

    def reset_proposer(self, ballot):
        self.ballot, self.proposal = ballot, None
        self.promises, self.votes = {}, set()

    def receive(self, sender, message):
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.promises[sender] = accepted
                if self.is_prepared():
                    self.proposal = self.select_value()
                    self.promises = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised, self.accepted = ballot, (ballot, value)
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if self.is_chosen():
                    self.broadcast(Decided(self.proposal))
            case Decided(value):
                self.reset_proposer(None)
                self.clear_timer("retry")
                self.decide(value)

    def is_prepared(self):
        return len(self.promises) >= self.majority

    def select_value(self):
        return self.client_value

    def is_chosen(self):
        return len(self.votes) >= self.majority


class PromiseAndAdopt(Node):
    """A majority promises to ignore earlier ballots, and the proposer adopts the latest vote."""

    # acceptor
    promised: tuple[int, int] = NO_BALLOT  # earlier ballots are ignored
    accepted: tuple | None = None  # the last vote: (ballot, value)
    # proposer
    client_value: object = None  # what the client wants
    ballot: tuple[int, int] | None = None  # the ballot it is running
    promises: dict = {}  # acceptor -> its last vote
    proposal: object = None  # the value proposed in phase 2
    votes: set = set()  # the acceptors that have accepted it

    retry_timeout = 6.0  # how long to wait for a ballot before trying the next

    def propose(self, value):
        if self.client_value is None and self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        round, _ = self.promised
        self.reset_proposer((round + 1, self.id))
        self.set_timer("retry", after=self.retry_timeout)
        self.broadcast(Prepare(self.ballot))

    def reset_proposer(self, ballot):
        self.ballot, self.proposal = ballot, None
        self.promises, self.votes = {}, set()

    def receive(self, sender, message):
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.promises[sender] = accepted
                if self.is_prepared():
                    self.proposal = self.select_value()
                    self.promises = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised, self.accepted = ballot, (ballot, value)
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if self.is_chosen():
                    self.broadcast(Decided(self.proposal))
            case Decided(value):
                self.reset_proposer(None)
                self.clear_timer("retry")
                self.decide(value)

    def is_prepared(self):
        return len(self.promises) >= self.majority

    def select_value(self):
        """Return the value of the latest vote, or the client's if nobody has voted."""
        voted = [accepted for accepted in self.promises.values() if accepted]
        return max(voted)[1] if voted else self.client_value

    def is_chosen(self):
        return len(self.votes) >= self.majority
