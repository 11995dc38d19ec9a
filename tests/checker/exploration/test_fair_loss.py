"""Liveness on a lossy network: only a message that is sent infinitely often must be delivered."""

import random
from itertools import combinations

import networkx
import pytest

from consensus_lab import (
    Deliver,
    Drop,
    Message,
    Node,
    Run,
    System,
    Termination,
    Timeout,
    explore,
    fuzz,
    leads_to,
    simulate,
    verdict,
)
from consensus_lab.model.events import FAULTS, Envelope, without_choices
from tests.model.small import TooManyStates, examples, explore_naively


class Note(Message):
    kind: int


def make_system(seed, network="lossy"):
    """Return a random table-driven protocol that sends, resends and ignores two kinds of message."""
    rng = random.Random(seed)
    n, resend_rate = rng.choice([2, 2, 2, 3]), rng.choice([0.3, 0.9, 1])

    def draw_rule(trigger):
        if isinstance(trigger, int) and rng.random() < 0.25:
            return None
        phases = rng.sample(range(3), rng.choice([1, 1, 1, 1, 2]))
        kinds = [kind for kind in range(2) if rng.random() < (0.4 if isinstance(trigger, int) else 0.7)]
        arms = rng.random() < (0.15 if isinstance(trigger, int) else resend_rate)
        return phases, kinds, arms, rng.random() < (0.7 if isinstance(trigger, int) else 0.1)

    triggers = 0, 1, "propose", "timeout", "restart"
    rules = {(i, phase, trigger): draw_rule(trigger) for i in range(n) for phase in range(3) for trigger in triggers}

    class Player(Node):
        phase: int = 0

        def follow(self, trigger):
            if rule := rules[self.id, self.phase, trigger]:
                phases, kinds, arms, decides = rule
                self.phase = self.choose(phases) if len(phases) > 1 else phases[0]
                for kind in kinds:
                    self.send((self.id + 1) % n, Note(kind))
                if arms:
                    self.set_timer("resend")
                if decides:
                    self.decide("red")

        def propose(self, value):
            self.follow("propose")

        def receive(self, sender, message):
            self.follow(message.kind)

        def timeout(self, name):
            self.follow("timeout")

        def restart(self):
            self.follow("restart")

    crashes, timeouts = rng.choice([0, 0, 1]), rng.choice([None, None, None, 2])
    options = {"crashes": crashes, "restarts": rng.choice([0, crashes]), "timeouts": timeouts}
    return System(Player, n, {0: "red"}, network=network, **options)


def list_waiting(system, configurations, trigger, response):
    """Return the configurations that some run reaches after `trigger` and before `response`."""
    waiting = [c for c in configurations if trigger(c) and not response(c)]
    seen = set(waiting)
    for c in waiting:
        new = {after for _, after in system.successors(c) if not response(after)} - seen
        seen |= new
        waiting += new
    return waiting


def is_losable(system, event):
    return system.network.faulty and isinstance(event, Deliver)


def naive_status(system, waiting, cut=()):
    """Try every set of messages as the ones sent infinitely often, and look for a place where a fair run can stay.

    The result is inconclusive if a run can stay only because a timer can't fire or an event leads into `cut`.
    """
    steps, status, possible = [], "holds", {c: set() for c in waiting}
    for c in waiting:
        for event, after in system.successors(c):
            if not isinstance(event, FAULTS):
                reaction = system.react(c, event)[0]
                sent = {Deliver(Envelope(event.node, to, message)) for to, message in reaction.sent}
                served = {without_choices(event), *(Timeout(event.node, name) for name, _ in reaction.timer_updates)}
                steps.append((c, after, sent, served))
                possible[c] |= set() if after in cut else {without_choices(event)}
    messages = set().union(*(sent for _, _, sent, _ in steps)) if system.network.faulty else set()
    enabled = {c: set(system.non_fault_events(c)) for c in waiting}
    timers = {c: {Timeout(node.id, name) for node in c for name in node.timers} for c in waiting}
    for resent in (set(subset) for size in range(len(messages) + 1) for subset in combinations(messages, size)):
        graph = networkx.MultiDiGraph()
        graph.add_nodes_from(waiting)
        graph.add_edges_from(
            (c, d, {"served": e}) for c, d, sent, e in steps if d in enabled and not sent & messages - resent
        )
        for component in networkx.strongly_connected_components(graph):
            served = set().union(*(events for _, _, events in graph.subgraph(component).edges(data="served")))
            always_enabled = set.intersection(*(enabled[c] for c in component))
            owed = {event for event in always_enabled if event in resent or not is_losable(system, event)}
            if owed | set.intersection(*(timers[c] for c in component)) <= served:
                return "violated"
            if owed.intersection(*(possible[c] for c in component)) <= served:
                status = "inconclusive"
    return status


def has_proposed(c):
    return bool(c.proposed) and c[0].up


def has_moved(c):
    return c[1].phase == 1 or bool(c.crashed)


def check_against_oracle(seed):
    """Assert that every engine and reduction agrees with `naive_status`, and return the statuses."""
    system = make_system(seed)
    try:
        configurations = explore_naively(system, 400)
    except TooManyStates:
        return []
    expected = [
        naive_status(system, list(filter(Termination().is_waiting, configurations))),
        naive_status(system, list_waiting(system, configurations, has_proposed, has_moved)),
    ]
    properties = Termination(), leads_to(has_proposed, has_moved)
    for options in {"reduce": False}, {"engine": "python"}, {"engine": "compiled"}:
        results = explore(system, properties=properties, **options).results
        assert [result.status for result in results] == expected, (seed, options)
        for name, run in results.counterexamples.items():
            assert name in Run(system).then(*run.events).check(properties)
    return expected


def test_liveness_matches_naive_analysis():
    statuses = {status for seed in range(examples(50)) for status in check_against_oracle(seed)}
    assert statuses == {"holds", "violated", "inconclusive"}


class Value(Message):
    value: str


class Ack(Message):
    pass


class SendOnce(Node):
    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        self.decide(message.value)


class Resend(Node):
    """Sends its proposal to B until B acknowledges it."""

    value: str | None = None

    def propose(self, value):
        self.value = value
        self.timeout("resend")

    def timeout(self, name):
        self.send(1, Value(self.value))
        self.set_timer("resend")

    def receive(self, sender, message):
        if isinstance(message, Value):
            self.decide(message.value)
            self.send(sender, Ack())
        else:
            self.decide(self.value)
            self.clear_timer("resend")


class AcksOnce(Resend):
    def receive(self, sender, message):
        if self.decided is None:
            super().receive(sender, message)


class AsksOnce(Resend):
    def timeout(self, name):
        self.send(1, Value(self.value))


@pytest.mark.parametrize("protocol, n", [(SendOnce, 3), (AsksOnce, 2)])
def test_every_check_finds_that_a_message_sent_once_can_be_lost(protocol, n):
    system = System(protocol, n, {0: "red"}, network="lossy", timeouts=None)
    checks = [
        explore(system),
        explore(system, stop_on_violation=True),
        explore(system, engine="compiled", stop_on_violation=True),
        verdict(protocol, n, proposals={0: "red"}, network="lossy", crashes=0),
        fuzz(system, schedules=50),
    ]
    for check in checks:
        run = check.results.counterexamples["Termination"]
        assert len(run) == n and isinstance(run.events[-1], Drop)


def test_a_simulation_that_loses_the_reply_does_not_wait_for_a_duplicate_request():
    runs = [simulate(System(AsksOnce, 2, {0: "red"}, network="lossy"), seed, loss=0.5) for seed in range(20)]
    assert {len(run.decisions) for run in runs} == {0, 1, 2}
    assert all(("Termination" in run.violations) == (len(run.decisions) < 2) for run in runs)
    assert not runs[0].rewind(1).violations  # the request is still on its way


def test_a_message_that_is_resent_forever_arrives():
    assert explore(System(Resend, 2, {0: "red"}, network="lossy", timeouts=None)).results


def test_a_reply_that_is_not_resent_is_lost_before_the_cycle():
    result = explore(System(AcksOnce, 2, {0: "red"}, network="lossy", timeouts=None)).results["Termination"]
    assert "can repeat forever" in result.reason
    assert result.run.events[-2:] == (Drop(Envelope(1, 0, Ack())), Timeout(0, "resend"))


def test_a_finite_timeout_budget_cannot_outlast_the_losses():
    result = explore(System(Resend, 2, {0: "red"}, network="lossy", timeouts=3)).results["Termination"]
    assert result.status == "inconclusive" and "timeouts=None" in result.reason


@pytest.mark.parametrize("has_timer", [False, True])
def test_the_signal_that_starts_a_node_is_never_lost(has_timer):
    class Undecided(Node):
        def start(self):
            self.decide(self.choose(["red", "blue"]))
            self.timeout("tick")

        def timeout(self, name):
            if has_timer:  # One node can now cycle while the other waits to start.
                self.set_timer(name)

    assert explore(System(Undecided, 2, network="lossy", timeouts=None), properties=[Termination()]).results
