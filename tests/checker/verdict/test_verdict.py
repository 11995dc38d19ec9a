"""Tests for the verdicts of the book's protocols and of other flawed ones."""

import signal

import pytest

from consensus_book.chapters.voting import Failover
from consensus_book.protocols import BenOr
from consensus_lab import (
    Crash,
    Deliver,
    Message,
    Node,
    Property,
    ProtocolError,
    System,
    Termination,
    Timeout,
    Validity,
    explore,
    never,
    verdict,
)
from consensus_lab.protocols import Coordinator, MajorityVote, RotatingCoordinator, TieBreakVote
from tests.checker.verdict.invented import INVENTED, Commit, Waverer
from tests.checker.verdict.published import AtomicCommit
from tests.model.shared_memory import CheckThenAct, LockThenAct, Memory
from tests.model.small import Spy, catch_interrupt
from tests.protocols.variants import AlwaysRed, FirstHeard

PROPOSALS = {0: "red", 1: "blue"}
CLIENTS = {1: "red", 2: "blue"}
QUICK = {"max_states": 3_000, "schedules": 25}

BOOK = {
    "coordinator": (Coordinator, 3, {}, "Termination"),
    "coordinator, no crash": (Coordinator, 3, {"crashes": 0}, None),
    "majority": (MajorityVote, 3, {}, "Termination"),
    "majority, no crash": (MajorityVote, 3, {"crashes": 0}, None),
    "majority, even, no crash": (MajorityVote, 2, {"crashes": 0}, "Termination"),
    "majority of 4, no crash": (MajorityVote, 4, {"crashes": 0, "proposals": PROPOSALS} | QUICK, "Termination"),
    "tie-break": (TieBreakVote, 3, QUICK, "Agreement"),
    "tie-break of 4": (TieBreakVote, 4, {"proposals": PROPOSALS, "max_states": 1_000}, "Agreement"),
    "first heard": (FirstHeard, 3, {}, "Agreement"),
    "constant": (AlwaysRed, 3, {}, "Validity"),
    "failover": (Failover, 3, QUICK, "Agreement"),
    "check then act": ([Memory, CheckThenAct, CheckThenAct], 3, {"crashes": 0}, "Agreement"),
    "lock then act": ([Memory, LockThenAct, LockThenAct], 3, {"crashes": 0, "proposals": CLIENTS}, None),
    "lock then act, a crash": ([Memory, LockThenAct, LockThenAct], 3, {"proposals": CLIENTS}, "Termination"),
    "lock then act, an idle client": ([Memory, LockThenAct, LockThenAct], 3, {"crashes": 0}, "Termination"),
}


def assert_first_violation(report, name, crashes):
    """Assert which property is the first to be violated, and that every counterexample replays within the budget."""
    assert next(iter(report.counterexamples), None) == name and bool(report) == (name is None)
    for violated, run in report.counterexamples.items():
        assert violated in run.rewind(0).then(*run.events).violations
        assert sum(isinstance(event, Crash) for event in run.events) <= crashes


@pytest.mark.ci
@pytest.mark.parametrize("name", BOOK)
def test_verdicts_of_book_protocols(name):
    protocol, n, options, violated = BOOK[name]
    assert_first_violation(verdict(protocol, n, **options), violated, options.get("crashes", 1))


@pytest.mark.ci
@pytest.mark.parametrize("protocol", INVENTED, ids=lambda protocol: protocol.__name__)
def test_verdicts_of_flawed_protocols(protocol):
    assert_first_violation(verdict(protocol, **QUICK), protocol.violates, 1)


def test_only_proposer_may_crash():
    class Leader(Node):
        value: str | None = None

        def propose(self, value):
            self.value = value
            self.send(1, Ball())
            self.send(2, Ball())

        def receive(self, sender, message):
            if isinstance(message, Ball) and self.decided is None:
                self.decide(self.value)
                self.broadcast(Commit(self.value))

    class Follower(Node):
        def receive(self, sender, message):
            if isinstance(message, Ball):
                self.send(sender, message)
            else:
                self.decide(message.value)

    assert verdict([Leader, Follower, Follower], crashes=0)
    assert verdict([Leader, Follower, Follower])["Termination"].run.last.crashed == {0}


@pytest.mark.ci
@pytest.mark.parametrize("protocol, name", [(MajorityVote, "Termination"), (TieBreakVote, "Agreement")])
def test_counterexample_is_shortest(protocol, name):
    result = verdict(protocol, proposals=PROPOSALS)[name]
    assert len(result.run) == len(explore(System(protocol, 3, PROPOSALS, crashes=1, timeouts=None)).violations[name])


def test_every_assignment_is_checked():
    only_blue = never(lambda c: not c.pending and c.system.proposals == {0: "blue", 2: "blue"}, "P")
    report = verdict(Coordinator, crashes=0, properties=[only_blue])
    assert report["P"].system.proposals == {0: "blue", 2: "blue"} and list(report.counterexamples) == ["P"]
    assert "no crashes; 26 of 26 proposal assignments explored completely" in report.scope


@pytest.mark.ci
def test_sampled_assignments_prove_nothing():
    report = verdict(Coordinator, 2, values=range(9), crashes=0)
    assert {result.summary.partition(";")[0] for result in report} == {
        "inconclusive: some proposal assignments were skipped"
    }
    assert not report and "of 99 proposal assignments" in report.scope
    assert verdict(Coordinator, 2, values=range(8), crashes=0)


@pytest.mark.ci
@pytest.mark.parametrize("protocol, n", [(MajorityVote, 3), (RotatingCoordinator, 3), (BenOr, 3), (MajorityVote, 7)])
def test_incomplete_search_is_inconclusive(protocol, n):
    report = verdict(protocol, n, crashes=0, max_states=100, schedules=1)
    assert report["Agreement"].summary.startswith("inconclusive") and not report and not report.results
    assert "; 0 of" in report.scope and "random schedules" in report.scope


def test_reported_cycle_is_closed_and_fair():
    run = verdict(Waverer, 2, proposals={0: "red"}, crashes=0)["Termination"].run
    begin = run.configurations.index(run.last)
    cycle, states = run.events[begin:], run.configurations[begin:]
    always = set(states[0].in_flight).intersection(*(c.in_flight for c in states))
    assert always <= {event.envelope for event in cycle if isinstance(event, Deliver)}
    assert any(isinstance(event, Timeout) for event in cycle) and not run.decisions


def test_cycle_that_starves_a_message_is_ignored():
    class Patient(Waverer):
        """Node 1's timer still cycles, but it accepts the first request that arrives."""

        def receive(self, sender, message):
            self.willing = True
            super().receive(sender, message)

    assert verdict(Patient, 2, proposals={0: "red"}, crashes=0)


@pytest.mark.ci
def test_verdict_is_deterministic():
    first, second = (verdict(Failover, max_states=50) for _ in range(2))
    assert first.transcript() == second.transcript() and "random schedules" in first.scope


class Enter(Message):
    pass


class Ball(Message):
    pass


class Resource(Node):
    decides = False
    inside: frozenset = frozenset()

    def receive(self, sender, message):
        self.inside |= {sender}


class User(Node):
    decides = False

    def start(self):
        self.send(0, Enter())

    def receive(self, sender, message):
        pass


class AtMost(Property):
    def __init__(self, limit):
        self.limit = limit

    def check(self, configuration):
        inside = tuple(sorted(configuration.state(0)["inside"]))
        return (inside, f"{len(inside)} are inside") if len(inside) > self.limit else None


class Pingpong(Node):
    """Two nodes pass a ball forever without deciding."""

    def propose(self, value):
        self.send(1 - self.id, Ball())

    def receive(self, sender, message):
        self.send(sender, Ball())


NO_DECIDERS = [Resource, User, User]


def test_verdict_requires_deciders_or_properties():
    with pytest.raises(
        ProtocolError, match=r"needs a node class that decides.* verdict\(\.\.\., properties=\[\.\.\.\]\)"
    ):
        verdict(NO_DECIDERS)


def test_verdict_checks_custom_properties_without_deciders():
    failing, passing = (verdict(NO_DECIDERS, properties=[AtMost(limit)]) for limit in (1, 2))
    assert list(failing.counterexamples) == ["AtMost"] and "2 are inside" in str(failing)
    assert passing.headline == "“AtMost” holds"


@pytest.mark.ci
def test_property_replaces_the_one_with_its_name():
    options = {"values": ("commit", "abort"), "schedules": 25}
    assert "Validity" in verdict(AtomicCommit, **options).counterexamples
    report = verdict(AtomicCommit, properties=[Validity(also=["abort"])], **options)
    assert list(report.counterexamples) == ["Termination"] and report["Validity"]


def test_livelock_violates_termination():
    result = verdict(Pingpong, 2, crashes=0)["Termination"]
    assert result.status == "violated" and "can repeat forever" in result.reason


def test_verdict_accepts_single_value():
    assert verdict(MajorityVote, 2, values=("go",), crashes=0)


@pytest.mark.parametrize("options, message", [
    ({"values": ()}, "values"), ({"values": ("red", "red")}, "values"), ({"values": ([1], [1])}, "values"),
    ({"values": "red"}, "values"), ({"values": 7}, "values"), ({"max_states": 0}, "max_states"),
    ({"max_states": 1.5}, "max_states"), ({"schedules": 0}, "schedules"), ({"n": 0}, "at least one"),
    ({"crashes": -1}, "crashes"), ({"crashes": "x"}, "crashes"), ({"proposals": {7: "red"}}, "no node 7"),
    ({"properties": AtMost(1)}, "properties"), ({"network": 3}, "network"),
])  # fmt: skip
def test_verdict_rejects_invalid_arguments(options, message):
    with pytest.raises(ProtocolError, match=message):
        verdict(MajorityVote, **options)


@pytest.mark.parametrize("stop", [5, 100])
def test_interrupt_in_handler_stops_search(stop):
    calls = Spy()

    class Stops(MajorityVote):
        def receive(self, sender, message):
            calls.append(sender)
            if len(calls) == stop:
                signal.raise_signal(signal.SIGINT)
            super().receive(sender, message)

    report = catch_interrupt(verdict, Stops, 3, crashes=0)
    assert len(calls) < stop + 100 and {result.summary for result in report} == {"inconclusive: search interrupted"}


def test_verdict_that_is_interrupted_while_fuzzing_keeps_partial_results():
    class Interrupts(Termination):
        def check(self, configuration):
            return None

        def violation(self, run):  # Only the fuzzer checks a run that isn't a counterexample.
            signal.raise_signal(signal.SIGINT)

    report = catch_interrupt(verdict, Coordinator, max_states=500, properties=[Interrupts()])
    assert report["Termination"].status == "violated" and report["Agreement"].reason == "search interrupted"
