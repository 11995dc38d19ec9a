"""Time limits, state limits and resuming a search."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from consensus_lab import Agreement, ProtocolError, System, always, explore, leads_to, verdict
from consensus_lab.protocols import MajorityVote, TieBreakVote
from tests.checker.clock import set_clock
from tests.checker.exhaustive.reference_paxos import COUNTS, paxos_system
from tests.model.small import Spy, catch_interrupt, systems

MAX_STATES = 800
PROPOSALS = {0: "red", 1: "blue"}


@pytest.fixture
def clock(monkeypatch):
    """Install a fake clock that advances one second per reading."""
    set_clock(monkeypatch)


@pytest.mark.slow
@given(systems(), st.sampled_from((True, False)), st.integers(1, 60))
@settings(max_examples=60)
def test_resumed_search_matches_uninterrupted_search(system, reduce, step):
    full = explore(system, reduce=reduce, max_states=MAX_STATES)
    graph = explore(system, reduce=reduce, max_states=step)
    while not graph.complete and len(graph) < MAX_STATES:
        assert graph.resume(max_states=min(MAX_STATES, 2 * len(graph) + step)) is graph
    assert (len(graph), graph.complete) == (len(full), full.complete)
    if full.complete:
        assert str(graph) == str(full)
        assert set(graph) == set(full)


def test_search_resumes_after_time_limit(clock):
    system = paxos_system(1, 1, "lossy")
    graph = explore(system, reduce=False, seconds=60, properties=[Agreement()])
    assert not graph.complete and 1 < len(graph) < COUNTS[1, 1, "lossy"]
    assert "raise seconds" in str(graph) and f"every run of up to {graph.explored_depth} steps" in str(graph)
    assert len(graph.run_to(next(iter(graph)))) == 0 and not graph.violations, "handlers can still be called"
    before = len(graph)
    while not graph.complete:
        graph.resume(seconds=600)
        assert graph.complete or "raise seconds" in str(graph)
    assert before < len(graph) == COUNTS[1, 1, "lossy"]
    assert graph.results


def test_interrupted_property_check_does_not_blame_the_time_limit():
    calls = Spy()

    def interrupt_once(c):
        if len(c.decisions) == 2 and not calls:
            calls.append(None)
            raise KeyboardInterrupt
        return True

    properties = [leads_to(interrupt_once, interrupt_once, "P"), leads_to(lambda c: c.proposed, interrupt_once, "Q")]
    graph = catch_interrupt(explore, System(MajorityVote, 2, {0: "red"}), properties=properties)
    assert {result.reason for result in graph.results} == {"search interrupted; call resume() to continue"}


@pytest.mark.parametrize("seconds, max_states, limit", [(600, 30, "max_states"), (0, 10**6, "seconds")])
def test_verdict_names_the_limit_that_stopped_it(seconds, max_states, limit):
    report = verdict(MajorityVote, crashes=0, seconds=seconds, max_states=max_states, schedules=1)
    assert report["Agreement"].reason == f"search incomplete; raise {limit}"


@pytest.mark.ci
@pytest.mark.parametrize("kind", ["always", "leads_to", "reads messages"])
@pytest.mark.parametrize("search", ["explore", "verdict"])
def test_time_limit_covers_property_checks(kind, search, monkeypatch):
    calls = Spy()  # only evaluating the property takes time: one second per call
    set_clock(monkeypatch, lambda: len(calls))

    def slow(c):
        calls.append([node.votes for node in c])
        return kind != "reads messages" or len(calls) < 15 or c.in_flight is not None

    properties = [leads_to(slow, slow, "P") if kind == "leads_to" else always(slow, "P")]
    if search == "verdict":
        found = verdict(MajorityVote, proposals=PROPOSALS, crashes=0, properties=properties, seconds=20)
    else:
        found = explore(System(MajorityVote, 3, PROPOSALS), properties=properties, seconds=20)
    assert found.results["P"].summary == "inconclusive: search incomplete; raise seconds"
    assert len(calls) <= (45 if search == "verdict" else 30)  # fuzzing finishes the schedule that it has started
    assert search == "verdict" or not found.complete and found.resume().results


def test_violation_found_at_the_deadline_is_kept_without_a_rescan(monkeypatch):
    late_calls = Spy()  # time runs out when the violation is found
    set_clock(monkeypatch, lambda: 100 * len(late_calls))

    def has_few_votes(c):
        if len(c[2].votes) == 2 or late_calls:
            late_calls.append(c)
        return len(c[2].votes) < 2

    system, properties = System(MajorityVote, 3, PROPOSALS), [always(has_few_votes, "P")]
    result = explore(system, properties=properties, seconds=20, stop_on_violation=True).results["P"]
    assert result.status == "violated"
    assert len(late_calls) == 1 + len(result.run.configurations), "only the replay may follow"
    assert len(result.run) == len(explore(system, properties=properties).violations["P"])


def test_unreached_time_limit_has_no_effect():
    system = System(TieBreakVote, 3, PROPOSALS, timeouts=1)
    assert str(explore(system, seconds=600)) == str(explore(system))


def test_search_resumes_after_violation():
    system = System(TieBreakVote, 3, PROPOSALS, timeouts=2)
    graph = explore(system, stop_on_violation=True, reduce=False)
    assert "stopped at the first violation" in str(graph)
    assert len(graph.resume()) == len(explore(system, reduce=False)) and graph.complete


@pytest.mark.parametrize("seconds", [-1, "10", True, float("nan")])
def test_invalid_time_limit_is_rejected(seconds):
    system = System(MajorityVote, 2, PROPOSALS)
    for search in (lambda **bound: explore(system, **bound), explore(system).resume):
        with pytest.raises(ProtocolError, match="seconds must be a non-negative number"):
            search(seconds=seconds)
