"""Every check runs the current code, drops nothing that a handler returns, and merges no values it can tell apart."""

import datetime as dt
from collections import deque
from dataclasses import dataclass
from decimal import Decimal

import pytest

from consensus_lab import (
    Agreement,
    Message,
    Node,
    Propose,
    ProtocolError,
    Run,
    System,
    always,
    explore,
    fuzz,
    simulate,
    verdict,
)
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets.requests.dispatch import handle_request


class Note(Message):
    content: object


class Base(Node):
    def receive(self, sender, message):
        pass


def pick(value):
    return "red"


class Picker(Base):
    is_selfish: bool = False

    def propose(self, value):
        self.decide(value if self.is_selfish else pick(value))


CHECKS = {
    "explore": lambda system, run: explore(system).violations,
    "explore after": lambda system, run: explore(system, after=run).violations,
    "replace": lambda system, run: explore(system.replace(crashes=1)).violations,
    "verdict": lambda system, run: verdict(Picker, 2).counterexamples,
    "fuzz": lambda system, run: fuzz(system, schedules=5).results.counterexamples,
    "simulate": lambda system, run: simulate(system).violations,
    "replay": lambda system, run: Run(system, run.events).violations,
}


@pytest.mark.parametrize("name", CHECKS)
@pytest.mark.parametrize("from_graph", [False, True])
def test_edited_helper_is_rechecked(name, from_graph, monkeypatch):
    system = System(Picker, 2, {0: "red", 1: "blue"})
    system, run = explore(system).system if from_graph else system, simulate(system)
    assert "Agreement" not in CHECKS[name](system, run)
    monkeypatch.setitem(globals(), "pick", lambda value: value)
    assert "Agreement" in CHECKS[name](system, run)


@pytest.mark.parametrize("name", CHECKS)
def test_edited_default_is_rechecked(name, monkeypatch):
    run = simulate(system := System(Picker, 2, {0: "red", 1: "blue"}))
    assert "Agreement" not in CHECKS[name](system, run)
    monkeypatch.setattr(Picker, "is_selfish", True)
    assert "Agreement" in CHECKS[name](system, run)


def test_defaults_are_looked_up_like_any_class_attribute():
    class Parent(Base):
        quorum: int = 2
        log: list = []

    class Child(Parent):
        def __init__(self, extra=0):
            self.total = self.quorum + extra

    class Mixin:
        quorum = 7

    system = System([Parent, Child, Child(extra=10), type("Mixed", (Mixin, Parent), {})])
    Parent.log.append("x")
    Child.quorum = 1
    initial = system.initial()
    assert [(node.quorum, node.log) for node in initial] == [(2, ["x"]), (1, ["x"]), (1, ["x"]), (7, ["x"])]
    assert initial[2].total == 11


def test_widget_runs_the_edited_helper(monkeypatch):
    request = {"type": "continue", "at": 0, "run": build_scene(Run(System(Picker, 1, {0: "red"})))["run"], "seed": 1}
    assert "green" not in str(handle_request(request, Picker))
    monkeypatch.setitem(globals(), "pick", lambda value: "green")
    assert "green" in str(handle_request(request, Picker))


def generate():
    yield


async def wait():
    pass


@pytest.mark.parametrize("handler", ["start", "propose", "receive", "timeout", "restart"])
@pytest.mark.parametrize(
    "make, error",
    [(lambda: Note(1), r"Note\(1\).*self.send"), (bool, "False"), (generate, "a generator"), (wait, "a coroutine")],
)
def test_handler_must_return_none(handler, make, error):
    handlers = {
        "start": lambda self: self.set_timer("t"),
        "propose": lambda self, value: self.broadcast(Note(value)),
        "timeout": lambda self, name: None,
        handler: lambda self, *arguments: make(),
    }
    with pytest.raises(ProtocolError, match=f"{handler} must return None, got {error}"):
        explore(System(type("Returns", (Base,), handlers), 1, {0: "red"}, timeouts=1, crashes=1, restarts=1))


NOON = dt.datetime(2000, 1, 1, 12, tzinfo=dt.UTC)
LOOKALIKES = [
    (1, True),
    (1, 1.0),
    (0.0, -0.0),
    (0j, -0j),
    (Decimal("1.0"), Decimal("1.00")),
    (range(0), range(1, 1)),
    (NOON, NOON.astimezone(dt.timezone(dt.timedelta(hours=1)))),
    ([1], deque([1])),
    ({1}, frozenset({1})),
    ({1: 0}, {True: 0}),
    ([(frozenset({0}),)], [(frozenset({False}),)]),
    ({"a": 1, "b": 1}, {"b": 1, "a": 1}),
]


class Keeper(Node):
    """Store one of two values in `place`. In a later step, decide what it looks like."""

    def __init__(self, place, values):
        self.place, self.values, self.kept = place, list(values), None

    def propose(self, value):
        value = self.values.pop(self.choose([0, 1]))
        self.values = None
        self.kept = {"field": value, "nested": {"key": [value]}}.get(self.place)
        if self.place == "timer":
            self.set_timer(value)
        else:
            self.send(1, Note(value if self.place == "message" else None))

    def receive(self, sender, message):
        if self.id == 1:
            self.send(0, message)
        else:
            self.decide(repr((self.kept, message.content)))

    def timeout(self, name):
        self.decide(repr(name))


@pytest.mark.parametrize("values", LOOKALIKES)
@pytest.mark.parametrize("place", ["field", "nested", "message", "timer"])
def test_values_that_look_alike_stay_apart(values, place):
    graph = explore(System(Keeper(place, values), 2, {0: "go"}, timeouts=1), properties=[Agreement()])
    assert len({c[0].decided for c in graph} - {None}) == 2


class Soloist(Node):
    coin: int | None = None

    def start(self):
        self.coin = self.choose([0, 1])  # the signal that starts a node doesn't reach `receive`

    def propose(self, value):
        self.decide("done")

    def receive(self, sender, message):
        pass


class TalksToItself(Soloist):
    def propose(self, value):
        if value == "blue":
            self.send(self.id, Note(value))

    def restart(self):
        pass


@pytest.mark.parametrize("reduce", [False, True])
def test_handlers_that_never_ran_are_listed_exactly(reduce):
    def list_unused(protocol, **options):
        notes = explore(System(protocol, 1, {0: "blue"}, **options), reduce=reduce).results.notes
        return " ".join(notes).removeprefix("Handlers that never ran: ")

    assert list_unused(Soloist) == "Soloist.receive"
    assert list_unused(TalksToItself, crashes=1) == "TalksToItself.restart"
    assert list_unused(TalksToItself, crashes=1, restarts=1) == ""
    assert verdict(TalksToItself, 1).notes == ("Handlers that never ran: TalksToItself.restart",)


def test_handler_that_ignores_its_message_has_run():
    class Sender(Base):
        def start(self):
            self.send(1 - self.id, Note(None))

    assert explore(System(Sender, 2)).results.notes == ()


@pytest.mark.parametrize("halt_on_error", [False, True])
def test_handler_can_change_a_field_whose_default_is_an_object(halt_on_error):
    @dataclass
    class Disk:
        writes: int = 0

    class Writer(Base):
        disk: Disk = Disk()

        def propose(self, value):
            self.disk.writes += 1

    system = System(Writer, 2, halt_on_error=halt_on_error)
    assert [node.disk.writes for node in system.step(system.initial(), Propose(0, "red"))] == [1, 0]


def test_verdict_checks_decisions_of_nodes_that_need_not_decide():
    class Quiet(Base):
        decides = False

        def propose(self, value):
            pass

    class Hasty(Quiet):
        def propose(self, value):
            self.decide(value)

    properties = [always(lambda c: True, name="true")]
    assert list(verdict(Hasty, 2, properties=properties).counterexamples) == ["Agreement"]
    assert verdict(Quiet, 2, properties=properties).headline == "“true” holds"
