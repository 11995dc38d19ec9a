"""Correct implementations of Paxos that have little in common but their messages."""

from dataclasses import dataclass, field
from typing import NamedTuple

from consensus_lab import Message, Node
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise


class IntegerBallots(Node):
    """Never messages itself, sends Accept only to those who promised, backs off, and resumes after a restart."""

    attempts: int = 0
    wish: object = None
    floor: int = -1
    voted_in: int = -1
    voted_for: object = None
    durable = ("attempts", "wish", "floor", "voted_in", "voted_for")

    phase: str = "idle"
    heard: list = []
    best: tuple = (-1, None)

    @property
    def number(self):
        return self.attempts * len(self.nodes) + self.id

    def propose(self, value):
        self.wish = value
        self.restart()

    def timeout(self, name):
        self.restart()

    def restart(self):
        if self.wish is None or self.decided is not None:
            return
        self.attempts = max(self.attempts, self.floor // len(self.nodes)) + 1
        self.floor, self.phase, self.heard = self.number, "asking", [self.id]
        self.best = self.voted_in, self.wish if self.voted_in < 0 else self.voted_for
        self.set_timer("backoff", after=self.choose([5, 9]))
        self.tell(self.nodes, Prepare(self.number))

    def tell(self, nodes, message):
        for node in nodes:
            if node != self.id:
                self.send(node, message)

    def receive(self, sender, message):
        if isinstance(message, Decided):
            self.decide(message.value)
        elif isinstance(message, (Prepare, Accept)):
            if message.ballot >= self.floor:
                self.answer(sender, message)
        elif message.ballot == self.number and sender not in self.heard:
            self.count(sender, message)

    def answer(self, sender, message):
        if message.ballot > self.floor:
            self.floor, self.phase, self.heard = message.ballot, "idle", []
        if isinstance(message, Prepare):
            self.send(sender, Promise(message.ballot, None if self.voted_in < 0 else (self.voted_in, self.voted_for)))
        else:
            self.voted_in, self.voted_for = message.ballot, message.value
            self.send(sender, Accepted(message.ballot))

    def count(self, sender, message):
        if isinstance(message, Promise) and self.phase == "asking":
            self.heard.append(sender)
            if message.accepted and message.accepted[0] > self.best[0]:
                self.best = message.accepted
            if len(self.heard) == self.majority:
                self.voted_in, self.voted_for = self.number, self.best[1]
                self.tell(self.heard, Accept(self.number, self.voted_for))
                self.phase, self.heard = "voting", [self.id]
        elif isinstance(message, Accepted) and self.phase == "voting":
            self.heard.append(sender)
            if len(self.heard) == self.majority:
                self.phase = "idle"
                self.decide(self.voted_for)
                self.tell(self.nodes, Decided(self.voted_for))


class EveryoneLearns(Node):
    """Broadcasts its votes, keeps every ballot's replies, takes over, and answers with Decided once it knows."""

    def __init__(self):
        self.highest, self.history = (0, 0), {}
        self.goal, self.reports, self.values, self.tallies = None, {}, {}, {}

    durable = ("highest", "history")

    def propose(self, value):
        self.goal = value
        self.timeout("watchdog")

    def timeout(self, name):
        if self.decided is None:
            ballot = self.highest[0] + 1, self.id
            self.reports[ballot] = {}
            self.set_timer(name, after=10)
            self.broadcast(Prepare(ballot))

    def receive(self, sender, message):
        if self.decided is None:
            getattr(self, f"on_{type(message).__name__.lower()}")(sender, message)
        elif isinstance(message, Prepare):
            self.send(sender, Decided(self.decided))

    def on_prepare(self, sender, message):
        if message.ballot > self.highest:
            self.highest = message.ballot
            self.send(sender, Promise(message.ballot, max(self.history.items(), default=None)))

    def on_promise(self, sender, message):
        if (reports := self.reports.get(message.ballot)) is not None:
            reports[sender] = message.accepted
            if 2 * len(reports) > len(self.nodes):
                del self.reports[message.ballot]
                _, value = max(filter(None, reports.values()), default=(None, self.goal))
                self.broadcast(Accept(message.ballot, value))

    def on_accept(self, sender, message):
        self.values[message.ballot] = message.value
        if self.goal is None:
            self.goal = message.value
            self.set_timer("watchdog", after=20)
        if message.ballot >= self.highest:
            self.highest, self.history[message.ballot] = message.ballot, message.value
            self.broadcast(Accepted(message.ballot))

    def on_accepted(self, sender, message):
        self.tallies.setdefault(message.ballot, set()).add(sender)
        if 2 * len(self.tallies[message.ballot]) > len(self.nodes) and message.ballot in self.values:
            self.on_decided(sender, Decided(self.values[message.ballot]))

    def on_decided(self, sender, message):
        self.clear_timer("watchdog")
        self.decide(message.value)


class Number(NamedTuple):
    round: int
    node: int


class Rejected(Message):
    promised: Number


@dataclass
class Disk:
    promised: Number = Number(0, 0)
    vote: tuple | None = None
    last_round: int = 0


@dataclass
class Attempt:
    number: Number
    reports: dict = field(default_factory=dict)
    request: Accept | None = None
    voters: set = field(default_factory=set)


class RoleObjects(Node):
    """Keeps its state in objects, waits before each ballot, names timers after rounds, and rejects low ballots."""

    disk: Disk = Disk()
    durable = ("disk",)
    attempt: Attempt | None = None
    queue: list = []
    rival: int = 0

    def propose(self, value):
        self.queue.append(value)
        self.set_timer(("after", self.disk.last_round))

    def timeout(self, name):
        if self.decided is None:
            self.disk.last_round = max(self.disk.last_round, self.rival) + 1
            self.attempt = Attempt(Number(self.disk.last_round, self.id))
            self.set_timer(("after", self.disk.last_round), after=2**self.disk.last_round)
            self.broadcast(Prepare(self.attempt.number))

    def receive(self, sender, message):
        disk, attempt = self.disk, self.attempt
        match message:
            case Prepare(number) | Accept(number) if number < disk.promised:
                self.send(sender, Rejected(disk.promised))
            case Prepare(number):
                disk.promised = number
                self.send(sender, Promise(number, disk.vote))
            case Accept(number, value):
                disk.promised, disk.vote = number, (number, value)
                self.send(sender, Accepted(number))
            case Rejected(number):
                self.rival = max(self.rival, number.round)
            case Promise(number, vote) if attempt and number == attempt.number and not attempt.request:
                attempt.reports[sender] = vote
                if len(attempt.reports) >= self.majority:
                    votes = sorted(vote for vote in attempt.reports.values() if vote is not None)
                    attempt.request = Accept(number, votes[-1][1] if votes else self.queue[0])
                    self.broadcast(attempt.request)
            case Accepted(number) if attempt and attempt.request and number == attempt.number:
                attempt.voters.add(sender)
                if len(attempt.voters) >= self.majority:
                    self.broadcast(Decided(attempt.request.value))
            case Decided(value):
                self.attempt = None
                self.decide(value)
