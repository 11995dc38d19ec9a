"""Unusual class definitions and arguments either work or fail early."""

import json
from math import inf, nan

import pytest

from consensus_lab import (
    Crash,
    Deliver,
    Message,
    Node,
    Partition,
    Propose,
    ProtocolError,
    Restart,
    Run,
    System,
    constant,
    explore,
    exponential,
    simulate,
    uniform,
)
from consensus_lab.protocols import Coordinator, MajorityVote
from tests.model.small import explore_naively


class Hello(Message):
    number: int = 0


class Receiver(Node):
    count: int = 0

    def receive(self, sender, message):
        self.count += 1


def test_node_slots_are_rejected():
    with pytest.raises(ProtocolError, match="Bad must not define __slots__"):

        class Bad(Receiver):
            __slots__ = ("hidden",)


def test_async_and_generator_handlers_are_rejected():
    async def coroutine(self, sender, message):
        pass

    async def asynchronous(self, sender, message):
        yield

    def generator(self, sender, message):
        yield

    for name in ("receive", "timeout", "propose", "start", "restart"):
        for handler in (coroutine, asynchronous, generator):
            with pytest.raises(ProtocolError, match=rf"Bad\.{name} is async or a generator"):
                type("Bad", (Receiver,), {name: handler})


def test_timers_require_timeout_but_not_receive():
    class NoTimeout(Receiver):
        def start(self):
            self.set_timer("patience")

    with pytest.raises(ProtocolError, match="requires a timeout handler"):
        System(NoTimeout, 2).initial()

    class Clock(Node):
        ticks: int = 0

        def start(self):
            self.set_timer("tick")

        def timeout(self, name):
            self.ticks += 1

    assert simulate(System(Clock, 1)).last.state(0)["ticks"] == 1
    assert len(explore(System(Clock, 2, timeouts=None), reduce=False)) == 4


def test_fields_follow_method_resolution_order():
    class Counts(Receiver):
        durable = ("low",)
        low: int = 1
        high: int = 0

    class Logs(Receiver):
        durable = ("log",)
        low: int = 5
        log: tuple = ()

    class Both(Counts, Logs):
        high = 9

    class Deep(Both):
        own: str = "x"

    assert Both.state_defaults == {"count": 0, "low": 1, "log": (), "high": 9}
    assert set(Both.durable) == {"low", "log"}
    assert System(Deep, 1).initial().state(0) == {**Both.state_defaults, "own": "x", "decided": None}
    system = System(Both, 2, crashes=1, restarts=1)
    c = system.step(system.initial(), Crash(0))
    assert system.step(c, Restart(0)).state(0)["low"] == 1


def test_message_can_call_super():
    class Named(Message):
        name: str

        def __str__(self):
            return "named " + super().__str__()

    class More(Named):
        number: int

        def __str__(self):
            return super().__str__() + "!"

    assert str(Named("x")) == "named Named x" and str(More("x", 1)) == "named More(name=x, number=1)!"
    assert Named("x") == Named("x") != More("x", 1)


def test_infinite_choice_loop_gives_short_error():
    class Endless(Receiver):
        def propose(self, value):
            self.send(self.id, Hello())

        def receive(self, sender, message):
            self.choose((1, 2))
            self.send(self.id, message)

    with pytest.raises(ProtocolError, match="made 100 choices in one step; check for an infinite loop") as caught:
        explore(System(Endless, 2, {0: "go"}))
    assert caught.value.__cause__ is None or "_Branch" not in repr(caught.value.__cause__)
    assert len(str(caught.getrepr(style="native"))) < 10_000


# -- times, seeds and serialization --


@pytest.mark.parametrize("after", [inf, nan, 0, -1, "1", 10**400])
def test_set_timer_rejects_invalid_delay(after):
    class SetsTimer(Receiver):
        def start(self):
            self.set_timer("t", after=after)

        def timeout(self, name):
            pass

    with pytest.raises(ProtocolError, match="'after' must be above 0"):
        System(SetsTimer, 1).initial()


@pytest.mark.parametrize("delay", [lambda rng: inf, lambda rng: -1.0, lambda rng: nan, lambda rng: "1"])
def test_invalid_delay_sample_is_rejected(delay):
    with pytest.raises(ProtocolError, match="delay must return a finite, non-negative number"):
        simulate(System(Coordinator, 2, {1: "red"}), delay=delay)


@pytest.mark.parametrize("make", [
    lambda: constant(inf), lambda: constant("1"), lambda: uniform(0, inf), lambda: uniform(None, 1),
    lambda: exponential(inf), lambda: exponential(nan), lambda: exponential("x"),
])  # fmt: skip
def test_delay_constructors_validate_eagerly(make):
    with pytest.raises(ProtocolError, match="requires .*finite.* delay"):
        make()


@pytest.mark.parametrize("arguments, expected", [
    ({"seed": None}, "seed .* got None"), ({"seed": 1.5}, "seed .* got 1.5"), ({"delay": 3}, "delay .* got 3"),
    ({"until": "x"}, "'until' .* got 'x'"), ({"max_events": -1}, "max_events .* got -1"),
    ({"max_events": 1.5}, "max_events .* got 1.5"), ({"loss": "x"}, "loss .* got 'x'"),
    ({"faults": 3}, "faults .* got 3"), ({"faults": [(inf, Crash(0))]}, "each fault must be"),
    ({"after": "x"}, "'after' .* got 'x'"),
])  # fmt: skip
def test_simulate_rejects_invalid_arguments(arguments, expected):
    with pytest.raises(ProtocolError, match=expected):
        simulate(System(Coordinator, 2, {1: "red"}), **arguments)


def test_resume_requires_same_system():
    run = simulate(System(Coordinator, 2, {1: "red"}), max_events=1)
    with pytest.raises(ProtocolError, match="a run of the same system"):
        simulate(System(Coordinator, 2, {1: "blue"}), after=run)
    assert simulate(System(Coordinator, 2, {1: "red"}), after=run).decisions


def test_permanent_partition_holds_messages():
    run = simulate(System(Coordinator, 2, {1: "red"}), faults=[Partition(0.0, inf, [{0}, {1}])])
    assert run.last.in_flight and Run.from_json(run.to_json()) == run


@pytest.mark.parametrize("seed", [1_796_104_413_559_383_240, -(2**70), 7, "a word"])
def test_seed_round_trips_through_json(seed):
    run = simulate(System(MajorityVote, 3, {0: "red"}), seed=seed)
    assert Run.from_json(run.to_json()).seed == seed


@pytest.mark.parametrize("time", [int("9" * 401), -int("9" * 401), inf, True])
def test_from_json_rejects_invalid_time(time):
    data = json.loads(simulate(System(MajorityVote, 3, {0: "red"})).to_json())
    data["events"][0][1] = time
    with pytest.raises(ProtocolError):
        Run.from_json(json.dumps(data))


@pytest.mark.slow
def test_from_json_does_linear_work(monkeypatch):
    class Ball(Message):
        number: int

    class Player(Node):
        number: int = 0

        def propose(self, value):
            self.send(1 - self.id, Ball(0))

        def receive(self, sender, message):
            self.number = message.number
            self.send(sender, Ball(message.number + 1))

    calls = []
    run = simulate(System(Player, 2, {0: "red"}), max_events=400)
    text = run.to_json()
    monkeypatch.setattr(Ball, "__eq__", lambda self, other: calls.append(self) or self.number == other.number)
    assert Run.from_json(text, Player).last.state(0)["number"] == run.last.state(0)["number"]
    assert len(calls) < 5 * len(run)


def test_explore_supports_multiple_inheritance():
    class Other(Node):
        seen: frozenset = frozenset()

    class Both(Receiver, Other):
        def propose(self, value):
            self.broadcast(Hello())

        def receive(self, sender, message):
            self.seen |= {sender}
            self.count += 1

    system = System(Both, 2, {0: "go"})
    assert len(explore_naively(system)) == len(explore(system, reduce=False)) == 3
    c = system.step(system.initial(), Propose(0, "go"))
    assert system.step(c, Deliver(c.in_flight[0])).state(1)["seen"] == {0}
