"""The compiled engine and the Python engine build the same graph.

Set ``EXAMPLES=20000`` to compare that many random systems, and every combination of protocol, network and reduction.
"""

from functools import cache
from itertools import product

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

import consensus_lab.protocols as protocols
from consensus_lab import Agreement, Message, Node, Property, ProtocolError, Sometimes, System, explore
from consensus_lab.checker.exploration.engine import selection, wasm_engine, wasm_host
from consensus_lab.model.network import NETWORK_NAMES
from tests.catalog import PROTOCOLS
from tests.checker.exploration.gossip import gossip_systems
from tests.checker.exploration.reference_paxos import COUNTS, paxos_system
from tests.model.small import Spy, catch_interrupt, examples, make_book_systems, systems, weekly

MAX_STATES = 1_500
REDUCE = True, False
VOTERS = "Coordinator", "MajorityVote", "TieBreakVote", "BenOr", "RotatingCoordinator", "Failover"
SYNODS = "Synod", "AcceptAlways", "PromiseAgain", "SharedRounds", "SharedBallots", "ForgetsPromise", "ForgetsVote"
DRAFTS = "HalfIsEnough", "GiveUp", "VoteAsBefore", "AskAnyone", "AskEverybody", "AdoptAny", "AdoptEarliest"
LOGS = "Raft", "ElectsByHalf", "VotesAgain", "ForgetsItsVote", "ForgetsItsLog", "MultiPaxos", "Register"
PROPOSALS = {0: "red", 1: "blue"}


def assert_engines_agree(system, **options):
    """Assert that both engines' graphs give the same answers."""
    python, compiled = (explore(system, engine=engine, **options) for engine in ("python", "compiled"))
    assert (python.engine, compiled.engine) == ("python", "compiled")
    assert (len(compiled), compiled.complete) == (len(python), python.complete)
    if python.complete:
        assert str(compiled) == str(python) and repr(compiled) == repr(python)
        assert lengths(compiled.violations) == lengths(python.violations)
        assert lengths(compiled.witnesses) == lengths(python.witnesses)
        assert [len(run) for run in compiled.stuck] == [len(run) for run in python.stuck]
        assert {run.last.local_states for run in compiled.stuck} == {run.last.local_states for run in python.stuck}
        assert len(compiled.two_way_steps()) == len(python.two_way_steps())
        assert set(compiled) == set(python)
    configurations = list(python)
    for c in configurations[:: len(configurations) // 12 + 1]:
        if python.complete:
            assert valency(compiled, c) == valency(python, c)
        if python.complete or c in compiled:  # the order within a level may differ
            assert len(compiled.run_to(c)) == len(python.run_to(c))


def lengths(runs):
    return {name: len(run) for name, run in runs.items()}


def valency(graph, c):
    try:
        return graph.valency(c)
    except ProtocolError:
        return None


@pytest.mark.sample(every=8)
@pytest.mark.parametrize("batch", range(8))  # Hypothesis draws other examples for each.
@given(st.one_of(systems(), gossip_systems()), st.sampled_from(REDUCE), st.sampled_from((MAX_STATES, 40)))
@settings(max_examples=examples(120) // 8 or 1)
def test_engines_agree_on_random_systems(batch, system, reduce, max_states):
    assert_engines_agree(system, reduce=reduce, max_states=max_states)


@cache  # shares the handler cache between networks
def make_book_system(name):
    return System(PROTOCOLS[name], 3, PROPOSALS, crashes=1, restarts=1, timeouts=1)


NAMES = *VOTERS, *SYNODS, *DRAFTS, *LOGS
ALL_CASES = [*product(NAMES, NETWORK_NAMES, REDUCE)]
# Covers each protocol once, and every pair of network and reduction.
SAMPLE_CASES = [(name, NETWORK_NAMES[i % 3], REDUCE[i % 2]) for i, name in enumerate(NAMES)]


@pytest.mark.sample(every=3)
@pytest.mark.parametrize("name, network, reduce", weekly(*ALL_CASES) or SAMPLE_CASES)
def test_engines_agree_on_book_protocols(name, network, reduce):
    assert_engines_agree(make_book_system(name).replace(network=network), reduce=reduce, max_states=300)


@pytest.mark.parametrize("name", ["CheckThenAct", "LockThenAct"])
def test_engines_agree_on_shared_memory(name):
    assert_engines_agree(make_book_systems(crashes=1)[name], reduce=True, max_states=5_000)


@pytest.mark.parametrize("network", ["lossy", *weekly("reliable")])
def test_compiled_engine_matches_reference_counts(network):
    graph = explore(paxos_system(1, 1, network), reduce=False, engine="compiled", properties=[Agreement()])
    assert graph.complete and len(graph) == COUNTS[1, 1, network] and not graph.violations


# Edge cases that random systems rarely reach.


class Sleeper(Node):
    """Arms a timer when it proposes, and never decides."""

    def propose(self, value):
        self.set_timer("wake")

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        pass


@pytest.mark.parametrize("engine", ["python", "compiled"])
@pytest.mark.parametrize("node", [0, 1])
@pytest.mark.parametrize("timeouts, stuck_lengths", [(0, []), (1, [2])])
def test_node_with_armed_timer_is_not_quiescent(engine, node, timeouts, stuck_lengths):
    graph = explore(System(Sleeper, 2, {node: "red"}, timeouts=timeouts), engine=engine)
    assert [len(run) for run in graph.stuck] == stuck_lengths
    # Termination rechecks quiescence, which would hide a false positive from `stuck`.
    assert len(list(graph._analysis.scanner.iter_quiescent_states())) == len(stuck_lengths)


@pytest.mark.parametrize("engine", ["python", "compiled"])
def test_state_limit_is_exact_and_resumable(engine):
    system = System(protocols.MajorityVote, 2, PROPOSALS)
    full = explore(system, reduce=False, engine="python")
    for limit in range(1, len(full)):
        graph = explore(system, reduce=False, engine=engine, max_states=limit)
        assert len(graph) == limit and not graph.complete
        is_expanded = [all(successor in graph for _, successor in system.successors(c)) for c in graph]
        frontier = is_expanded.index(False)
        assert graph._analysis.expanded == frontier
        assert graph.explored_depth == len(graph.run_to(list(graph)[frontier]))
        assert all(valency(graph, c) in (None, full.valency(c)) for c in graph)
        assert len(graph.resume(max_states=limit + 1)) == limit + 1
        assert graph.resume(max_states=len(full)).complete and set(graph) == set(full)


class ManyValues(Sleeper):
    """Decides one of `value` different integers."""

    def propose(self, value):
        self.decide(self.choose(range(value)))


@pytest.mark.parametrize("count", [40, 100])
def test_engines_agree_with_more_than_32_decision_values(count):
    last_wins = Sometimes("last value wins", lambda c: c.decisions.get(0) == count - 1)
    assert_engines_agree(System(ManyValues, 1, {0: count}), reduce=False, properties=[last_wins, Agreement()])


# Key width and memory.


class Numbered(Message):
    number: int


class Wide(Node):
    """Sends more than 128 distinct messages, which forces the keys to widen during the search."""

    last: int = 0

    def propose(self, value):
        self.send(1 - self.id, Numbered(1))

    def receive(self, sender, message):
        if self.last < message.number < 140:
            self.last = message.number
            self.send(sender, Numbered(message.number + 1))


@pytest.mark.parametrize("network", NETWORK_NAMES)
def test_keys_widen_during_search(network):
    system = System(Wide, 2, {0: "red"}, network=network)
    python, compiled = (explore(system, reduce=False, engine=engine) for engine in ("python", "compiled"))
    assert compiled._space.size > 2 * 64
    assert set(compiled) == set(python)


class ManyTimers(Node):
    """Has a configuration with more successors than the engine's initial array holds."""

    fired: tuple = ()

    def start(self):
        for number in range(300):
            self.set_timer(f"timer {number}")

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        if not self.fired:
            self.fired = (name, self.choose(range(20)))


def test_successor_array_grows():
    system = System(ManyTimers, 1, timeouts=1)
    python, compiled = (explore(system, reduce=False, engine=engine) for engine in ("python", "compiled"))
    assert len(compiled) == len(python) == 6_001 and set(compiled) == set(python)


@pytest.mark.parametrize("reduce", [True, False])
def test_out_of_memory_returns_partial_graph(monkeypatch, reduce):
    monkeypatch.setattr(wasm_engine, "MAX_PAGES", 100)
    system = System(protocols.Synod, 5, PROPOSALS, timeouts=0) if reduce else paxos_system(2, 1, "reliable")
    graph = explore(system, reduce=reduce, engine="compiled", properties=[Agreement()])
    assert not graph.complete and len(graph) > 2_000
    assert "the engine's memory is full" in str(graph)
    assert not graph.violations
    assert all(c in graph for c in [*graph][::1_000])


# Stopping early, and engine selection.


def test_auto_switches_to_compiled_engine(monkeypatch):
    monkeypatch.setattr(selection, "SWITCH_THRESHOLD", 500)
    small, large = (
        explore(paxos_system(1, 1, "lossy"), reduce=False, max_states=max_states) for max_states in (500, 20_000)
    )
    assert small.engine == "python" and large.engine == "compiled"
    python = explore(paxos_system(1, 1, "lossy"), reduce=False, max_states=20_000, engine="python")
    assert set(large) == set(python) and len(large._parents) == len([*large._parents.items()])
    assert all(large._parents[key] == parent for key, parent in [*large._parents.items()][::500])


def test_compiled_engine_stops_on_violation(monkeypatch):
    monkeypatch.setattr(selection, "MONITOR_INTERVAL", 50)

    class AtMostTwoVotes(Property):
        def check(self, configuration):
            voters = tuple(i for i in configuration.system.nodes if configuration.state(i)["vote"] is not None)
            return (voters, "all have voted") if len(voters) == 3 else None

    system = System(protocols.MajorityVote, 3, PROPOSALS)
    full = explore(system, properties=[AtMostTwoVotes()], engine="python")
    graph = explore(system, properties=[AtMostTwoVotes()], engine="compiled", stop_on_violation=True)
    assert len(graph) < len(full) and graph._analysis.state.stop_reason == "violation"
    assert f"stopped after {len(graph)} configurations" in str(graph)
    assert lengths(graph.violations) == lengths(full.violations)


def test_engines_agree_on_witnesses():
    blue = Sometimes("blue wins", lambda c: "blue" in c.decisions.values())
    three = Sometimes("three vote", lambda c: all(c.state(i)["vote"] for i in c.system.nodes))
    four = Sometimes("four in flight", lambda c: len(c.in_flight) >= 4)
    for reduce in REDUCE:
        assert_engines_agree(
            System(protocols.MajorityVote, 3, PROPOSALS), reduce=reduce, properties=[blue, three, four]
        )


def test_interrupt_returns_partial_graph():
    calls = Spy()

    class Stops(protocols.MajorityVote):
        def receive(self, sender, message):
            calls.append(message)
            if len(calls) == 60:
                __import__("signal").raise_signal(2)
            super().receive(sender, message)

    graph = catch_interrupt(explore, System(Stops, 3, PROPOSALS), reduce=False, engine="compiled")
    assert not graph.complete and len(graph) > 1 and "search interrupted" in str(graph)
    assert all(graph.run_to(c).last == c for c in graph)
    assert graph.stuck is not None and graph.violations is not None


def test_compiled_engine_reports_progress(monkeypatch):
    monkeypatch.setattr(selection, "REPORT_INTERVAL", 1_000)
    monkeypatch.setattr(selection, "BATCH_SIZE", 500)
    reports, system = [], paxos_system(1, 1, "lossy")
    explore(
        system, reduce=False, engine="compiled", progress=lambda found, remaining: reports.append((found, remaining))
    )
    assert len(reports) > 5 and reports == sorted(reports, key=lambda pair: pair[0])


def test_model_error_propagates():
    class Fails(protocols.MajorityVote):
        def receive(self, sender, message):
            return message

    with pytest.raises(ProtocolError, match="Fails.*return"):
        explore(System(Fails, 3, PROPOSALS), reduce=False, engine="compiled")


def test_send_to_unknown_node_has_counterexample():
    class Fails(protocols.MajorityVote):
        def receive(self, sender, message):
            self.send(99, message)

    graph = explore(System(Fails, 3, PROPOSALS), reduce=False, engine="compiled")
    assert len(graph.violations["Assertion"]) == 1 and "99" in graph.results["Assertion"].summary


def test_missing_wasm_falls_back_unless_required(monkeypatch, tmp_path):
    monkeypatch.setattr(wasm_host, "WASM_PATH", tmp_path / "engine.wasm")
    monkeypatch.setattr(selection, "SWITCH_THRESHOLD", 500)
    wasm_host._compile_with_wasmtime.cache_clear()
    try:
        graph = explore(paxos_system(1, 1, "lossy"), reduce=False)
        assert graph.engine == "python" and len(graph) == COUNTS[1, 1, "lossy"]
        with pytest.raises(ProtocolError, match='engine="compiled": .*run: python tools/build_engine.py'):
            explore(paxos_system(1, 1, "lossy"), engine="compiled")
    finally:
        wasm_host._compile_with_wasmtime.cache_clear()


def test_unknown_engine_is_rejected():
    with pytest.raises(ProtocolError, match="engine must be .* got 'gpu'"):
        explore(System(protocols.MajorityVote, 3, PROPOSALS), engine="gpu")
