"""Protocols that use every kind of mutable value."""

from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field
from enum import Enum
from typing import NamedTuple

from consensus_lab import Message, Node

Color = Enum("Color", "RED BLUE")


class Tag(NamedTuple):
    number: int
    notes: object


@dataclass
class Slot:
    votes: set = field(default_factory=set)


@dataclass(frozen=True)
class Entry:
    payload: object


class Box:
    __slots__ = ("item",)

    def __init__(self, item):
        self.item = item


VALUES = [
    [1], [True], (1,), {1}, frozenset({1}), deque([1]), deque([1], 2), b"1", {"a": 1}, Counter("a"),
    defaultdict(int, a=1), defaultdict(lambda: [0], a=1), OrderedDict(a=1, b=2), OrderedDict(b=2, a=1), Color.RED,
    Tag(1, []), Slot({1}), Entry(1), Entry([1]), Box(1), Box(True),
    {Color.BLUE: [Box({Tag(1, None): Slot()})], Entry(2): {frozenset("ab")}},
]  # fmt: skip


class Parcel(Message):
    items: list = []


class Courier(Node):
    """Passes a proposal through a message, a timer name, a choice and a durable field, and then decides it."""

    durable = ("log",)
    log: list = field(default_factory=list)

    def __init__(self, label=None):
        self.label, self.peer = label, 1 - self.id

    def start(self):
        self.counts = Counter()

    def restart(self):
        self.counts = Counter()

    def propose(self, value):
        items = [value]
        self.send(self.peer, Parcel(items))
        items.clear()

    def receive(self, sender, message):
        self.counts[sender] = 1
        self.set_timer(message.items.pop())

    def timeout(self, name):
        self.log.append(self.choose([name]))
        self.decide(name)


class CoinCourier(Courier):
    coin: int | None = None

    def start(self):
        super().start()
        self.coin = self.choose([0, 1])
