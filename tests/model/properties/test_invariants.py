"""Tests for always, never, sometimes, at_most_one and leads_to."""

import pytest

from consensus_lab import (
    Message,
    Node,
    Property,
    ProtocolError,
    System,
    always,
    at_most_one,
    explore,
    fuzz,
    leads_to,
    never,
    sometimes,
    verdict,
)
from consensus_lab.protocols import Coordinator, MajorityVote

VOTE = System(MajorityVote, 3, {0: "red", 1: "blue"})


class Ball(Message):
    pass


class Player(Node):
    """A node that returns every ball, so a game never ends."""

    throws: int = 0
    decides = False

    def start(self):
        if self.id == 0:
            self.send(1, Ball())

    def receive(self, sender, message):
        self.throws = (self.throws + 1) % 3
        self.send(sender, Ball())


class Spectator(Node):
    """A node with no fields and one timer."""

    decides = False

    def start(self):
        self.set_timer("yawn", after=9)

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        pass


GAME = System([Player, Player, Spectator])


def find_counterexample(system, prop):
    return explore(system, properties=[prop]).violations.get(prop.name)


def test_default_name_comes_from_condition():
    def two_leaders(c):
        return False

    assert never(two_leaders).name == "never two leaders"
    assert (always(lambda c: c), always(lambda c: len(c.decisions) < 2))[1].name == "always len(c.decisions) < 2"
    assert always(lambda c: True, name="one").name == "one"
    assert leads_to(lambda c: c[0].up, lambda c: [n for n in c]).name == "c[0].up leads to [n for n in c]"


def test_invariant_reports_first_violating_step():
    for prop in (always(lambda c: len(c.decisions) < 2), never(lambda c: len(c.decisions) >= 2)):
        run = find_counterexample(VOTE, prop)
        assert len(run.decisions) == 2 and len(run.rewind(len(run) - 1).decisions) == 1
        assert run.violations[prop.name].step == len(run)


def test_never_reports_responsible_nodes():
    prop = never(lambda c: [node for node in c if node.decided == "blue"])
    run = find_counterexample(VOTE, prop)
    assert run.violations[prop.name].nodes == tuple(run.decisions)


@pytest.mark.parametrize(
    "prop, expected",
    [
        (always(lambda c: c[0].trows), "no node has a field trows; declared: throws"),
        (always(lambda c: c["C"].throws), "C, a Spectator, has no field throws"),
        (never(lambda c: 1 / 0, name="Mine"), "Mine: it raised ZeroDivisionError: division by zero"),
        (at_most_one(lambda node: node.throws / 0), "at most one: node.throws / 0: it raised"),
        (leads_to(lambda c: c[7], lambda c: True), "there is no node 7"),
        (sometimes(lambda c: c[0].trows), "no node has a field trows"),
    ],
)
def test_error_names_property_and_configuration(prop, expected):
    with pytest.raises(ProtocolError) as raised:
        explore(GAME, properties=[prop])
    assert str(raised.value).startswith(prop.name) and expected in str(raised.value)
    assert "while checking A(throws=0, decided=none); B(throws=0, decided=none); C(decided=none)" in str(raised.value)


def test_condition_must_be_callable():
    for make in (always, never, sometimes, at_most_one):
        with pytest.raises(ProtocolError, match=f"{make.__name__}.*requires a function, got True"):
            make(True)
    with pytest.raises(ProtocolError, match="requires two functions"):
        leads_to(lambda c: True, "red")


@pytest.mark.parametrize("reduce", [True, False])
def test_late_message_read_is_detected(reduce):
    class Crowded(Property):
        def check(self, configuration):
            if not configuration.decisions:  # early states read only nodes
                return None
            return ((), "four are in flight") if len(configuration.in_flight) >= 4 else None

    crowded, system = Crowded(), System(MajorityVote, 3, {0: "red"})
    graph = explore(system, reduce=reduce, properties=[crowded])
    full = explore(system, reduce=False, properties=[])
    assert len(graph) == len(full)
    assert len(graph.violations["Crowded"]) == len(full.run_to(next(filter(crowded.check, full))))
    assert not vars(crowded), "a search must not modify the property"
    result = verdict(MajorityVote, proposals={0: "red"}, crashes=0, properties=[crowded])
    assert list(result.counterexamples) == ["Crowded"]
    assert fuzz(system, properties=[crowded], schedules=100).run


def test_leads_to_detects_quiescent_counterexample():
    decides = leads_to(lambda c: c.proposed, lambda c: c.decisions, name="decides")
    run = find_counterexample(System(MajorityVote, 2, {0: "red", 1: "blue"}), decides)
    assert "no more progress is possible" in run.violations["decides"].reason
    assert not find_counterexample(System(MajorityVote, 3, {0: "red"}), decides)
    assert fuzz(System(MajorityVote, 2, {0: "red", 1: "blue"}), properties=[decides], schedules=50).run


def test_leads_to_reports_only_fair_cycles():
    players = System([Player, Player])
    rests = leads_to(lambda c: c[0].throws == 1, lambda c: c.decisions, name="rests")
    run = find_counterexample(players, rests)
    assert "can repeat forever" in run.violations["rests"].reason
    assert run.last == run.configurations[2] and len(run) == 2 + 6
    assert not find_counterexample(players, leads_to(lambda c: c[0].throws == 1, lambda c: c[0].throws == 0))
    assert find_counterexample(GAME, rests) is None, "every cycle is unfair to the spectator's timer"
    assert "rests" in explore(GAME.replace(timeouts=1), properties=[rests]).violations
    assert not rests.violation(run.rewind(5)), "the cycle is not closed yet"


@pytest.mark.ci
def test_verdict_checks_all_proposal_assignments():
    blue, green = (sometimes(lambda c, value=value: c[0].decided == value, name=value) for value in ("blue", "green"))
    answered = leads_to(lambda c: c.proposed, lambda c: c.decisions, name="answered")
    report = verdict(Coordinator, properties=[blue, green, answered])
    assert report["blue"] and report["green"].summary == "VIOLATED: never happens in any schedule"
    assert report["answered"].run.violations.keys() == {"answered"}


def test_crowded_message_read_is_detected_after_resume():
    late = never(lambda c: len(c.decisions) == 2 and len(c.in_flight) > 1)
    graph = explore(VOTE, properties=[late], max_states=30)
    assert late.name not in graph.violations
    assert len(graph.resume().violations[late.name]) == len(find_counterexample(VOTE, late))


@pytest.mark.parametrize("join", [lambda p, q: p and q, lambda p, q: p or q, lambda p, q: not p])
def test_property_is_not_a_truth_value(join):
    with pytest.raises(ProtocolError, match="'decides' is neither true nor false.* comma"):
        join(never(lambda c: c.decisions, name="decides"), never(lambda c: c.crashed))
