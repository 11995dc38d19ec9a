"""A reference model of single-decree Paxos whose state counts are known from other model checkers.

There are two proposers and three acceptors. Proposer p proposes the value p+1, and its k-th attempt uses ballot
2(k-1)+p+1. A timer lets it retry at any time until it decides or runs out of attempts. P(a, b) is the model in which
the proposers have a and b attempts. Spin, TLC, Stateright, Murphi and two Python implementations agree on `COUNTS`.
"""

from consensus_lab import Message, Node, System

PROPOSERS, ACCEPTORS, MAJORITY = (0, 1), (2, 3, 4), 2
IDLE, PREPARING, ACCEPTING, DECIDED = range(4)

COUNTS = {  # (tries of proposer 0, tries of proposer 1, network): distinct configurations
    (1, 1, "lossy"): 14_265,
    (1, 1, "reliable"): 101_408,
    (2, 1, "lossy"): 600_921,
    (2, 1, "reliable"): 35_053_424,
    (2, 2, "lossy"): 24_924_025,
}


class Prepare(Message):  # 1a
    ballot: int


class Promise(Message):  # 1b
    ballot: int
    accepted_ballot: int
    accepted_value: int


class Accept(Message):  # 2a
    ballot: int
    value: int


class Accepted(Message):  # 2b
    ballot: int


class Acceptor(Node):
    promised: int = 0
    accepted_ballot: int = 0
    accepted_value: int = 0

    decides = False

    def receive(self, sender, message):
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted_ballot, self.accepted_value))
            case Accept(ballot, value) if ballot >= self.promised and ballot != self.accepted_ballot:
                self.promised = self.accepted_ballot = ballot
                self.accepted_value = value
                self.send((ballot - 1) % 2, Accepted(ballot))


class Proposer(Node):
    tries: int = 0
    phase: int = IDLE
    heard: frozenset[int] = frozenset()
    best_ballot: int = 0
    best_value: int = 0

    max_tries = 0  # set by subclasses

    def start(self):
        self.set_timer("try")

    def timeout(self, name):
        self.tries += 1
        self.phase, self.heard, self.best_ballot, self.best_value = PREPARING, frozenset(), 0, 0
        if self.tries < self.max_tries:
            self.set_timer("try")
        for acceptor in ACCEPTORS:
            self.send(acceptor, Prepare(self.ballot()))

    def ballot(self):
        return 2 * (self.tries - 1) + self.id + 1

    def receive(self, sender, message):
        if message.ballot != self.ballot() or sender in self.heard:
            return
        match message:
            case Promise(_, accepted_ballot, accepted_value) if self.phase == PREPARING:
                self.heard |= {sender}
                if accepted_ballot > self.best_ballot:
                    self.best_ballot, self.best_value = accepted_ballot, accepted_value
                if len(self.heard) == MAJORITY:
                    self.phase, self.heard, self.best_ballot = ACCEPTING, frozenset(), 0
                    self.best_value = self.best_value or self.id + 1
                    for acceptor in ACCEPTORS:
                        self.send(acceptor, Accept(self.ballot(), self.best_value))
            case Accepted(_) if self.phase == ACCEPTING:
                self.heard |= {sender}
                if len(self.heard) == MAJORITY:
                    self.phase, self.heard = DECIDED, frozenset()
                    self.clear_timer("try")
                    self.decide(self.best_value)


def make_node_classes(*tries):
    """Return the five node classes, giving proposer p `tries[p]` attempts."""
    proposers = [type(f"Proposer{max_tries}", (Proposer,), {"max_tries": max_tries}) for max_tries in tries]
    return [*proposers, *[Acceptor] * len(ACCEPTORS)]


def paxos_system(tries_0, tries_1, network):
    return System(make_node_classes(tries_0, tries_1), network=network, timeouts=None)
