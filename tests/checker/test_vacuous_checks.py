"""A check doesn't pass just because the interesting thing can't happen."""

import pytest

from consensus_book.exercises import Case, Exercise
from consensus_lab import (
    Agreement,
    Message,
    Node,
    ProtocolError,
    Run,
    System,
    Termination,
    Timeout,
    Validity,
    always,
    at_most_one,
    every_step,
    explore,
    fuzz,
    leads_to,
    sometimes,
    verdict,
)
from consensus_lab.protocols import MajorityVote
from consensus_lab.protocols.raft import with_history


class Update(Message):
    value: str


class NeverResends(Node):
    decides = False
    value: str | None = None

    def propose(self, value):
        self.broadcast(Update(value))

    def receive(self, sender, message):
        self.value = message.value


def agree(c):
    return c[0].value == c[1].value


SYSTEM = System(NeverResends, 2, {0: "red"})
AT_REST = [
    always(lambda c: c.in_flight or agree(c)),
    always(lambda c: c.in_flight_count or agree(c)),
    always(lambda c: agree(c) or not c.system.is_quiescent(c)),
    every_step(lambda _, after: after.in_flight or agree(after)),
    leads_to(lambda c: not c.in_flight, agree),
]


@pytest.mark.parametrize("prop", AT_REST)
def test_lossy_search_refuses_a_property_of_the_messages_and_its_advice_works(prop):
    lossy = SYSTEM.replace(network="lossy")
    for reduce in True, False:
        with pytest.raises(ProtocolError, match="losses=1"):
            explore(lossy, properties=[prop], reduce=reduce)
    with pytest.raises(ProtocolError, match="losses=1"):
        verdict(**lossy.arguments, properties=[prop])
    assert explore(SYSTEM.replace(losses=1), properties=[prop]).results.status == "violated"


def test_fuzz_refuses_it_too():
    with pytest.raises(ProtocolError, match="losses=1"):
        fuzz(SYSTEM.replace(network="lossy"), properties=AT_REST[0], schedules=1)


@pytest.mark.parametrize("fault", [{"restarts": 1}, {"restarts": None}, {"atomic_broadcast": False}])
def test_fault_that_needs_a_crash_is_inconclusive_without_one(fault):
    properties = [always(lambda c: c[1].value != "blue"), sometimes(lambda c: c.crashed)]
    results = explore(SYSTEM.replace(**fault), properties=properties).results
    assert all(result.status == "inconclusive" and "raise crashes" in result.reason for result in results)
    assert explore(SYSTEM.replace(crashes=1, **fault), properties=properties).results


def test_bound_cannot_count_the_messages_of_a_lossy_network():
    with pytest.raises(ProtocolError, match="bound: .*losses=1"):
        explore(SYSTEM.replace(network="lossy"), bound=lambda c: len(c.in_flight) <= 3)


class LateTimer(MajorityVote):
    def decide(self, value):
        super().decide(value)
        self.set_timer("late")

    def timeout(self, name):
        self.decide("green")


class NeverDecides(Node):
    def propose(self, value):
        self.set_timer("tick")

    def timeout(self, name):
        self.set_timer("tick")


class Ticker(NeverResends):
    def start(self):
        self.set_timer("tick")

    def timeout(self, name):
        pass


class MayTick(Ticker):
    def start(self):
        if self.id == 1 and self.choose([False, True]):
            super().start()


class Server(Ticker):
    role: str = "follower"
    current_term: int = 0
    log: list = []
    commit_index: int = 0


REBOOT = {"crashes": 1, "restarts": 1, "timeouts": 2}
ANYTHING = always(lambda c: len(c.decisions) <= 2, "P")
# A protocol, a property, the system's options, and part of the reason that every check must give.
EMPTY_CHECKS = {
    "no agreement": (NeverDecides, Agreement(), {"timeouts": None}, "no node ever decides"),
    "no validity": (NeverDecides, Validity(), {"timeouts": 0}, "no node ever decides"),
    "no decider": (NeverResends, Termination(), {}, "no node is required to decide"),
    "no match": (NeverResends, at_most_one(lambda node: node.value == "rde", "P"), {}, "no node ever satisfies"),
    "no trigger": (NeverResends, leads_to(lambda c: c[0].value == "rde", agree, "P"), {}, "trigger never occurs"),
    "no witness": (NeverResends, sometimes(lambda c: c[0].value == "rde", "P"), {}, "never"),
    "no end": (NeverDecides, Termination(), {"timeouts": 2}, "timeouts"),
    "no response": (NeverDecides, leads_to(lambda c: True, lambda c: c.decisions, "P"), {"timeouts": 2}, "timeouts"),
    "no crash": (MajorityVote, ANYTHING, {"restarts": 1}, "raise crashes"),
    "no proposal": (MajorityVote, ANYTHING, {"proposals": {}, "crashes": 1}, "nothing is proposed"),
    "no timeout": (LateTimer, Agreement(), {}, "timers never fired"),
    "no restart": (Ticker, ANYTHING, REBOOT, "define restart"),
    "no restart after a choice": (MayTick, ANYTHING, REBOOT, "define restart"),
    "no restart with history": (with_history(Server), ANYTHING, REBOOT, "define restart"),
}
# These checks supply what the system leaves out, so they do test the property.
SUPPLIED = {
    ("no proposal", "verdict"): "holds",
    ("no timeout", "verdict"): "violated",
    ("no timeout", "Check"): "violated",
}


@pytest.mark.parametrize("check", ["explore", "fuzz", "verdict", "Check"])
@pytest.mark.parametrize("name", EMPTY_CHECKS)
def test_empty_check_does_not_pass(name, check):
    protocol, prop, options, reason = EMPTY_CHECKS[name]
    options = {"n": 2, "proposals": {0: "red"}, "crashes": 0} | options
    match check:
        case "fuzz":
            with pytest.raises(ProtocolError, match=f"  {prop.name}: .*{reason}"):
                fuzz(System(protocol, **options), properties=[prop], schedules=20, seconds=600)
            return
        case "explore":
            report = explore(System(protocol, **options), properties=[prop]).results
        case "verdict":
            report = verdict(protocol, properties=[prop], **options)
        case "Check":
            options["proposals"] = tuple(options["proposals"].items())
            outcome = Exercise("empty", "", "", "", (Case(properties=(prop,), sometimes=(), **options),)).check(
                protocol
            )
            assert not outcome.passed
            report = outcome.results
    result = report[prop.name]
    if (name, check) in SUPPLIED:
        assert result.status == SUPPLIED[name, check]
    else:
        assert not result and result.run is None and reason in result.reason


class StaysQuiet(Ticker):
    def restart(self):
        pass


class TicksLater(NeverDecides):
    def start(self):
        self.choose([False, True])


@pytest.mark.parametrize("protocol, restarts", [(StaysQuiet, 1), (TicksLater, 1), (Ticker, 0)])
def test_restart_is_required_only_for_a_timer_that_start_sets(protocol, restarts):
    assert explore(System(protocol, 2, {0: "red"}, crashes=1, restarts=restarts, timeouts=2), properties=[ANYTHING])


def test_missing_restart_does_not_hide_a_violation():
    assert explore(System(Ticker, 2, {0: "red"}, **REBOOT), properties=[always(agree)]).results.status == "violated"


def test_missing_restart_is_noticed_after_the_timer_has_fired():
    system = System(Ticker, 1, {0: "red"}, **REBOOT)
    graph = explore(system, properties=[ANYTHING], after=Run(system, [Timeout(0, "tick")]))
    assert "define restart" in graph.results["P"].reason


def test_fuzz_gives_a_shared_reason_once():
    with pytest.raises(ProtocolError, match="Agreement, Validity: timers never fired.*timeouts=None") as caught:
        fuzz(System(LateTimer, 2, {0: "red"}), properties=[Agreement(), Validity()], schedules=5, seconds=600)
    assert str(caught.value).count("never fired") == 1
