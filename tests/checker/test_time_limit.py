"""Searches keep to `seconds` however many nodes there are. Here, the clock counts work instead of time."""

from concurrent.futures import Executor, Future
from contextlib import suppress
from itertools import count

import pytest

from consensus_lab import Node, ProtocolError, System, always, explore, fuzz, verdict
from consensus_lab.checker.fuzzing import workers
from consensus_lab.model.engine.handlers import Handlers
from consensus_lab.model.engine.memo import MemoizedHandlers
from consensus_lab.protocols import MajorityVote
from tests.checker.clock import set_clock

N = 100
SECONDS = 5 * N  # starting the nodes takes more than half of this


class Inline(Executor):
    """Runs each task at once."""

    def submit(self, function, /, *arguments):
        future = Future()
        future.set_result(function(*arguments))
        return future


@pytest.fixture
def calls(monkeypatch):
    """Return a list with one item per call of a handler so far. Its length is the time."""
    calls = []
    call = Handlers.call
    monkeypatch.setattr(Handlers, "call", lambda *arguments: calls.append(None) or call(*arguments))
    set_clock(monkeypatch, lambda: len(calls))
    return calls


def build_vote(**options):
    return System(MajorityVote, N, {node: node % 2 for node in range(N)}, **options)


@pytest.mark.parametrize("network", ["reliable", "lossy"])
def test_explore_stops_within_a_configuration(network, calls):
    graph = explore(build_vote(network=network), seconds=SECONDS)
    assert len(calls) <= 1.25 * SECONDS + 2 and "search incomplete" in graph.results["Agreement"].reason


def test_explore_stops_among_successors_that_call_no_handler(monkeypatch):
    system = build_vote(network="fifo")
    set_clock(monkeypatch)
    assert 1 < len(explore(system, seconds=1.5 * N)) < N


def test_explore_stops_among_the_outcomes_of_one_event(calls):
    class Flips(Node):
        decides = False

        def propose(self, value):
            for _ in range(12):
                self.choose([False, True])

        def receive(self, sender, message):
            pass

    graph = explore(System(Flips, 1, {0: "x"}), seconds=SECONDS, properties=[always(lambda c: True)])
    assert len(calls) <= 1.25 * SECONDS + 2 and graph.results.status == "inconclusive"


def test_verdict_starts_no_search_after_its_limit(calls):
    report = verdict(MajorityVote, N, seconds=SECONDS)
    assert len(calls) <= 2 * SECONDS and report.status == "inconclusive"


def test_assignments_that_were_not_searched_keep_a_property_from_holding(calls):
    def search(seconds):
        calls.clear()
        return verdict(MajorityVote, 1, crashes=0, seconds=seconds)

    assert search(10**6)
    results = [search(seconds) for seconds in range(30)]
    assert all("2 of 2" in report.coverage for report in results if report) and not results[0]


def test_fuzz_stops_within_a_schedule(monkeypatch):
    steps = []  # those that are taken, and the proposals that a scheduler only tries
    sample = System.sample
    monkeypatch.setattr(System, "sample", lambda *arguments: steps.append(None) or sample(*arguments))
    set_clock(monkeypatch, lambda: len(steps))
    with suppress(ProtocolError):  # nothing was tested
        fuzz(build_vote(), seconds=5)
    assert len(steps) == 5


def test_worker_stops_within_a_batch(calls, monkeypatch):
    monkeypatch.setattr(workers, "_name_interpreter", map(str, count()).__next__)  # so that it acts as another process
    monkeypatch.setattr(workers, "_memo", workers.ExitStack())
    with suppress(ProtocolError):
        fuzz(build_vote(), seconds=SECONDS, executor=Inline())
    assert len(calls) <= 2 * SECONDS


def test_default_fields_of_all_nodes_take_linear_work(monkeypatch):
    starts = []
    start = MemoizedHandlers.start
    monkeypatch.setattr(MemoizedHandlers, "start", lambda memo, node: starts.append(node) or start(memo, node))
    system = build_vote()
    assert all("votes" in system.default_fields(node) for node in system.nodes) and len(starts) == N
