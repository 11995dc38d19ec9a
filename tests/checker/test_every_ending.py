"""Every way that a search can end gives a report, whatever kind of value the nodes hold and send."""

from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass
from enum import Enum, Flag
from typing import NamedTuple

import pytest

from consensus_lab import Message, Node, System, always, explore, fuzz, verdict
from tests.checker.clock import set_clock
from tests.model.small import Spy


class Color(Enum):
    RED, BLUE = 0, 1


class Access(Flag):
    READ, WRITE = 1, 2


class Pair(NamedTuple):
    first: object
    second: object


class Note(Message):
    content: object


@dataclass(frozen=True)
class Ballot:
    number: object


@dataclass
class Stats:
    ticks: object


class Plain:
    def __init__(self, content):
        self.content = content


class Slotted:
    __slots__ = ("content",)

    def __init__(self, content):
        self.content = content


class Log(Plain):
    def __len__(self):
        return self.content


class Unsized(Plain):
    def __len__(self):
        raise NotImplementedError


VALUES = {
    "None": lambda k: None,
    "bool": lambda k: k % 2 == 0,
    "int": lambda k: k,
    "float": lambda k: k / 2,
    "str": lambda k: "x" * k,
    "bytes": bytes,
    "tuple": lambda k: tuple(range(k)),
    "list": lambda k: list(range(k)),
    "deque": lambda k: deque(range(k), maxlen=3),
    "set": lambda k: set(range(k)),
    "frozenset": lambda k: frozenset(range(k)),
    "dict": lambda k: dict.fromkeys(range(k)),
    "Counter": lambda k: Counter(red=k),
    "defaultdict": lambda k: defaultdict(list, red=[k]),
    "OrderedDict": lambda k: OrderedDict(red=k),
    "enum": lambda k: Color(k % 2),
    "flag": lambda k: Access(k % 4),
    "named tuple": lambda k: Pair(k, [k]),
    "message": Note,
    "frozen dataclass": Ballot,
    "dataclass": Stats,
    "object": Plain,
    "object with slots": Slotted,
    "object with a length": Log,
    "object whose length fails": Unsized,
    "containers in an object": lambda k: Stats({"red": [Plain({k}), Ballot((k,))]}),
    "objects in containers": lambda k: {Color.RED: [Stats(k), (Slotted(k), Note(Log(k)))]},
}
HOLDS, FAILS = always(lambda c: c[0].ticks >= 0, "P"), always(lambda c: c[0].ticks < 2, "P")
FEW = 40


def build_clock(make, on_tick=lambda ticks: None):
    """Return a protocol in which A stores and sends ``make(ticks)`` each time its timer fires."""

    class Clock(Node):
        decides = False

        def __init__(self):
            self.ticks, self.value = 0, make(0)

        def start(self):
            if self.id == 0:
                self.set_timer("tick")

        def timeout(self, name):
            self.ticks += 1
            on_tick(self.ticks)
            self.value = make(self.ticks)
            self.send(1, Note(make(self.ticks % 2)))
            self.set_timer("tick")

        def receive(self, sender, message):
            self.value = message.content

    return Clock


def fail(ticks):
    assert ticks < 3


def interrupt_once():
    calls = Spy()

    def interrupt(ticks):
        if ticks == 3 and not calls:
            calls.append(ticks)
            __import__("signal").raise_signal(2)

    return interrupt


def catch_interrupt(check, *arguments, **options):
    with pytest.raises(KeyboardInterrupt) as caught:
        check(*arguments, **options)
    return caught.value.result


def assert_prints(found, status, text):
    """Assert that a result has `status`, and that it prints with its counterexamples and mentions `text`."""
    assert found.results.status == status
    assert text in found.results.transcript() and str(found) and repr(found)


@pytest.fixture
def clock(monkeypatch):
    """Install a fake clock that advances one second per reading."""
    set_clock(monkeypatch)


@pytest.mark.ci
@pytest.mark.parametrize("kind", VALUES)
def test_explore(kind, clock):
    def search(prop=HOLDS, timeouts=None, on_tick=lambda ticks: None, **options):
        system = System(build_clock(VALUES[kind], on_tick), 2, timeouts=timeouts)
        return explore(system, properties=[prop], **options)

    assert_prints(search(timeouts=3), "holds", "configurations explored")
    assert_prints(search(max_states=FEW), "inconclusive", "search incomplete")
    assert_prints(search(seconds=0), "inconclusive", "search incomplete")
    assert_prints(search(seconds=60), "inconclusive", "search incomplete")
    assert_prints(search(FAILS, stop_on_violation=True, max_states=FEW), "violated", "stopped after")
    assert_prints(search(FAILS), "violated", "because every result was known")
    assert_prints(search(bound=lambda c: c[0].ticks < 3), "holds", "bounded by")
    assert_prints(search(timeouts=3, capacity=1), "holds", "1 message per channel")
    assert_prints(search(on_tick=fail), "violated", "Assertion")

    interrupted = catch_interrupt(search, timeouts=4, on_tick=interrupt_once())
    assert_prints(interrupted, "inconclusive", "search interrupted")
    assert_prints(interrupted.resume(max_states=len(interrupted) + 1), "inconclusive", "search incomplete")
    assert_prints(interrupted.resume(), "holds", "configurations explored")


@pytest.mark.ci
@pytest.mark.parametrize("kind", VALUES)
def test_verdict(kind, clock):
    def search(prop=HOLDS, on_tick=lambda ticks: None, **options):
        options = {"crashes": 0, "timeouts": 4, "schedules": 2} | options
        return verdict(build_clock(VALUES[kind], on_tick), 2, properties=[prop], **options)

    assert_prints(search(), "holds", "1 of 1")
    assert_prints(search(max_states=3), "inconclusive", "search incomplete")
    assert_prints(search(seconds=0), "inconclusive", "search incomplete")
    assert_prints(search(FAILS), "violated", "in 2 steps")
    assert_prints(search(bound=lambda c: c[0].ticks < 3), "holds", "bounded by")
    assert_prints(search(capacity=1), "holds", "1 message per channel")
    assert_prints(search(on_tick=fail), "violated", "Assertion")
    assert_prints(catch_interrupt(search, on_tick=interrupt_once()), "inconclusive", "search interrupted")


@pytest.mark.ci
@pytest.mark.parametrize(
    "kind", [kind if "object" in kind else pytest.param(kind, marks=pytest.mark.slow) for kind in VALUES]
)
def test_fuzz(kind, clock):
    def search(prop=HOLDS, on_tick=lambda ticks: None, seconds=10**6):
        system = System(build_clock(VALUES[kind], on_tick), 2, timeouts=4)
        return fuzz(system, properties=[prop], schedules=20, seconds=seconds)

    assert_prints(search(), "inconclusive", "20 random schedules")
    assert_prints(search(FAILS), "violated", "in 2 steps")
    assert_prints(search(on_tick=fail), "violated", "Assertion")
    assert_prints(catch_interrupt(search, on_tick=interrupt_once()), "inconclusive", "schedule")
