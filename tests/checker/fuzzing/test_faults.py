"""`fuzz` tries every kind of fault that `explore` does."""

import random

import pytest

from consensus_lab import (
    Agreement,
    Message,
    Node,
    ProtocolError,
    System,
    Termination,
    Validity,
    Violation,
    always,
    explore,
    fuzz,
    leads_to,
    never,
)
from consensus_lab.checker.fuzzing.fuzz import search_randomly
from tests.model.small import KINDS, NETWORK_NAMES, STATES, TIMERS, TRIGGERS, VALUES, examples, make_automaton

MAX_STEPS = 5
OPTIONS = {"schedules": 2_000, "seconds": 600}


class Ping(Message):
    pass


class Listener(Node):
    """A sends B one message, and B counts the copies that arrive."""

    copies: int = 0

    def start(self):
        if self.id == 0:
            self.decide("red")
            self.send(1, Ping())

    def receive(self, sender, message):
        self.copies += 1
        self.decide("red")


class Ticker(Node):
    ticks: int = 0

    def start(self):
        self.set_timer("tick")

    def timeout(self, name):
        self.ticks += 1
        self.start()


def test_every_node_can_be_down_at_once():
    somebody_is_up = always(lambda c: len(c.crashed) < 3)
    assert len(fuzz(System(Listener, 3, crashes=None, restarts=None), properties=somebody_is_up, **OPTIONS).run) == 3


@pytest.mark.parametrize("prop", [Termination(), leads_to(lambda c: True, lambda c: not c[0].up and not c[1].up)])
def test_crashing_every_node_does_not_test_liveness(prop):
    with pytest.raises(ProtocolError, match="what it waits for never happens"):
        fuzz(System(Ticker, 2, crashes=2, timeouts=None), properties=prop, schedules=50, max_events=40, seconds=600)


@pytest.mark.parametrize("ticks", [0, pytest.param(45, marks=pytest.mark.slow)])
def test_node_that_may_restart_can_stay_down(ticks):
    class Coordinator(Ticker):
        durable = ("ticks",)

        def restart(self):
            self.start()

        def timeout(self, name):
            if self.ticks < 2 * ticks:
                super().timeout(name)
            else:
                self.send(1, Ping())
                self.decide("red")

    class Follower(Node):
        def receive(self, sender, message):
            self.decide("red")

    system = System([Coordinator, Follower], crashes=1, restarts=1, timeouts=None)
    is_blocked = leads_to(lambda c: c[0].ticks >= ticks, lambda c: c[1].decided or not c[1].up)
    assert fuzz(system, properties=is_blocked, **OPTIONS).run.last.crashed == {0}


def test_nodes_can_restart_in_any_order():
    def has_overtaken(run):
        return [(type(event).__name__, event.node) for event in run.events[:3]] == [
            ("Crash", 0),
            ("Crash", 1),
            ("Restart", 1),
        ]

    class InOrder(Agreement):
        needs_history = True

        def violation(self, run):
            return Violation(3, (), "B restarts first") if has_overtaken(run) else None

    assert search_randomly(System(Listener, 3, crashes=2, restarts=2), [InOrder()], seed=0, **OPTIONS).run


def test_message_can_arrive_many_times():
    assert (
        len(fuzz(System(Listener, 2, network="lossy"), properties=never(lambda c: c[1].copies == 8), **OPTIONS).run)
        == 8
    )


def test_message_can_stay_lost_while_timers_fire():
    class Waiter(Listener):
        def start(self):
            self.set_timer("wait")

        def timeout(self, name):
            self.start()

    run = fuzz(System([Listener, Waiter], network="lossy", timeouts=None), properties=Termination(), **OPTIONS).run
    assert [type(event).__name__ for event in run.events] == ["Drop", "Timeout"]


def draw_system(rng):
    """Return a random protocol, with a random combination of faults."""
    actions = [(operation, kind) for operation in ("send", "broadcast") for kind in KINDS]
    actions += [(operation, timer) for operation in ("set", "clear") for timer in TIMERS]
    actions += [("decide", value) for value in VALUES] + [("choose", None)]
    rules = {}
    for state in STATES:
        for trigger in TRIGGERS:
            if rng.random() < 0.7:
                rules[state, trigger] = rng.choice(STATES), tuple(rng.sample(actions, rng.randint(0, 3)))
    network = rng.choice(NETWORK_NAMES)
    return System(
        make_automaton(rules),
        rng.randint(1, 3),
        dict(enumerate(VALUES[: rng.randint(0, 1)])),
        network=network,
        losses=0 if network == "lossy" else rng.choice((0, 1, 2)),
        atomic_broadcast=rng.random() < 0.5,
        crashes=rng.choice((1, 2, None)),
        restarts=rng.choice((0, 1, 2, None)),
        timeouts=rng.choice((0, 2, None)),
    )


def list_nearby(system):
    """Return the configurations within `MAX_STEPS` steps of the start, nearest first."""
    found = dict.fromkeys([system.initial()])
    for _ in range(MAX_STEPS):
        found |= dict.fromkeys(after for c in found for _, after in system.successors(c))
    return list(found)


def describe_nodes(configuration):
    return tuple((node.up, node.state, node.decided) for node in configuration)


def avoid(target):
    return never(lambda c: describe_nodes(c) == target, name=f"Not {target}")


@pytest.mark.parametrize(
    "seed",
    [pytest.param(seed, marks=pytest.mark.ci if seed < 10 else pytest.mark.slow) for seed in range(examples(60))],
)
def test_fuzz_finds_the_short_counterexamples_that_explore_finds(seed):
    rng = random.Random(seed)
    system = draw_system(rng)
    # Besides the usual properties, forbid some states of the nodes, among them the last that a search reaches.
    states = list(dict.fromkeys(map(describe_nodes, list_nearby(system))))
    targets = dict.fromkeys([states[-1], *rng.choices(states, k=2)])
    properties = [Agreement(), Validity(), Termination(), *map(avoid, targets)]
    violations = explore(system, properties=properties, max_states=5_000).violations
    assert violations
    for prop in properties:
        if prop.name in violations and len(violations[prop.name]) <= MAX_STEPS:
            assert search_randomly(system, [prop], seed=seed, schedules=20_000, seconds=600).run, prop.name
