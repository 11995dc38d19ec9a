"""Chandra-Toueg consensus, limited to two rounds, with a coordinator that adopts the oldest estimate."""

from consensus_lab import Message, Node


class Estimate(Message):
    round: int
    value: str
    stamp: int


class Proposal(Message):
    round: int
    value: str


class Reply(Message):
    round: int
    ack: bool


class Decide(Message):
    value: str


class AdoptsOldest(Node):
    round: int = 0
    value: str | None = None
    stamp: int = 0
    estimates: frozenset = frozenset()  # (round, sender, stamp, value)
    replies: frozenset = frozenset()
    early: frozenset = frozenset()  # proposals of later rounds
    chosen: tuple = ()  # (round, value) proposed by me

    limit = 2

    def propose(self, value):
        self.value = value
        self.enter(1)

    def enter(self, round):
        if self.limit and round > self.limit:
            return
        self.round = round
        self.send(round % len(self.nodes), Estimate(round, self.value, self.stamp))
        self.set_timer("suspect", after=5)
        for value in [v for r, v in self.early if r == round]:
            self.adopt(round % len(self.nodes), value)
            break

    def adopt(self, coordinator, value):
        round = self.round
        self.value, self.stamp = value, round
        self.send(coordinator, Reply(round, True))
        self.enter(round + 1)

    def timeout(self, name):
        if self.decided is None:
            self.send(self.round % len(self.nodes), Reply(self.round, False))
            self.enter(self.round + 1)

    def receive(self, sender, message):
        if self.decided is not None:
            return
        match message:
            case Estimate(round, value, stamp):
                self.estimates |= {(round, sender, stamp, value)}
                got = [(t, v) for r, _, t, v in self.estimates if r == round]
                if len(got) >= self.majority and round not in [r for r, _ in self.chosen]:
                    value = min(got)[1]  # the bug: should be max
                    self.chosen += ((round, value),)
                    self.broadcast(Proposal(round, value))
            case Proposal(round, value):
                if round == self.round:
                    self.adopt(sender, value)
                elif round > self.round:
                    self.early |= {(round, value)}
            case Reply(round, ack):
                self.replies |= {(round, sender, ack)}
                if sum(a and r == round for r, _, a in self.replies) >= self.majority:
                    self.broadcast(Decide(dict(self.chosen)[round]))
            case Decide(value):
                self.clear_timer("suspect")
                self.decide(value)
                for node in self.nodes:  # reliable broadcast
                    if node != self.id:
                        self.send(node, message)
