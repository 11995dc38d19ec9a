"""Raft's safety properties, model checked in small systems and simulated in larger ones."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from consensus_book.chapters.flp.adversary import play_adversary
from consensus_book.chapters.flp.fairness import find_round_boundaries
from consensus_lab import (
    Agreement,
    Crash,
    Partition,
    ProtocolError,
    Restart,
    Sometimes,
    System,
    Validity,
    explore,
    simulate,
)
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft.history import with_history
from consensus_lab.protocols.raft.properties import FIGURE_3
from consensus_lab.protocols.raft.raft import within
from consensus_lab.protocols.state_machines import Entry, Put
from consensus_lab.runtime.simulated_cluster import SimulatedCluster
from tests.runtime.examples import Order, OrderState

ALL = (Agreement(), Validity(), *FIGURE_3)
SAFETY = {prop.name for prop in ALL}
A, B, C = ({i} for i in range(3))


def search(*candidates, protocol=Raft, proposals=None, properties=(), **budgets):
    max_states = budgets.pop("max_states", 1_000_000)
    protocol = within(with_history(protocol), *map(frozenset, candidates))
    system = System(protocol, 3, proposals or {0: "x"}, **{"network": "lossy", **budgets})
    return explore(system, reduce=False, max_states=max_states, properties=(*ALL, *properties))


# -- every schedule -------------------------------------------------------------------------------------------


@pytest.mark.ci
@pytest.mark.parametrize(
    "candidates, budgets",
    [
        ([A | B | C], {"timeouts": None, "crashes": 1, "restarts": 1}),
        ([A, B], {"timeouts": 2}),
        pytest.param([A | B, A | B], {"timeouts": 2}, marks=pytest.mark.slow),
    ],
)
def test_safety_holds_in_every_schedule(candidates, budgets):
    graph = search(*candidates, **budgets)
    assert graph.complete and not graph.violations


@pytest.mark.slow
def test_search_is_not_vacuous():
    goals = [
        Sometimes(
            "there is a leader of term 2", lambda c: any(state["history_leader_log"][:1] == (2,) for state in states(c))
        ),
        Sometimes(
            "two servers act as leader", lambda c: sum(bool(state["history_leader_log"]) for state in states(c)) == 2
        ),
        Sometimes("logs differ", lambda c: len({tuple(state["log"][:1]) for state in states(c)} - {()}) == 2),
        Sometimes(
            "an old entry is committed with a no-op",
            lambda c: any(has_committed_two_terms(state) for state in states(c)),
        ),
        Sometimes("all decide", lambda c: len(c.decisions) == 3),
    ]
    graph = search(A, B, proposals={0: "x", 1: "y"}, properties=goals, timeouts=2, max_states=200_000)
    assert not set(graph.violations) & SAFETY and not {prop.name for prop in goals} & set(graph.violations)
    reached = {prop.name for prop in goals if any(prop.happens(c) for c in graph)}
    assert reached == {prop.name for prop in goals}


def states(configuration):
    return map(configuration.state, configuration.system.nodes)


def has_committed_two_terms(state):
    return state["commit_index"] == 2 and [term for term, _ in state["log"]] == [1, 2]


# -- simulation ----- ------------------------------------------------------------------------------------------


@pytest.mark.parametrize("n", [1, 2, 3, 4, 5])
def test_all_nodes_decide(n):
    system = System(Raft, n, {0: "red", n - 1: "blue"})
    for seed in range(3):
        run = simulate(system, seed, until=40)
        assert len(run.decisions) == n and not run.violations


FIVE = System(with_history(Raft), 5, {i: f"x{i}" for i in range(5)}, network="lossy")


@pytest.mark.ci
@pytest.mark.parametrize("seed", [*range(4), *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(4, 20))])
def test_safety_holds_under_crashes_and_loss(seed):
    faults = [
        (12 + seed % 5, Crash(0)), (30, Restart(0)), (35, Crash(1)), (36, Crash(2)), (50, Restart(1)), (70, Restart(2)),
        Partition(55, 80, [{0, 1}, {2, 3, 4}]), Partition(90, 110, [{0, 2}, {1, 3}]),
    ]  # fmt: skip
    run = simulate(FIVE, seed, loss=0.1, duplication=0.1, faults=faults, until=150)
    assert not run.check(ALL)
    assert len(run.decisions) == 5 and len({run.last.state(i)["state"] for i in range(5)}) == 1


TIMES = st.floats(1, 100).map(lambda time: round(time, 1))


@pytest.mark.slow
@settings(max_examples=20)
@given(
    st.integers(0, 10**6),
    st.lists(st.tuples(st.integers(0, 4), TIMES, TIMES), max_size=5),
    st.lists(st.tuples(TIMES, TIMES, st.sets(st.integers(0, 4))), max_size=2),
    st.sampled_from([0.0, 0.1, 0.3]),
)
def test_safe_and_live_after_random_faults(seed, outages, partitions, loss):
    """Each server is down once at most, and in the end all are up and connected."""
    faults = []
    for node, (start, length) in {node: (start, length) for node, start, length in outages}.items():
        faults += [(start, Crash(node)), (start + length, Restart(node))]
    faults += [Partition(start, start + length, [group]) for start, length, group in partitions if group]
    run = simulate(FIVE, seed, loss=loss, faults=faults, until=330)
    assert not run.check([*FIGURE_3, Agreement()])
    logged = {entry.command for _, entry in run.last.state(0)["log"] if isinstance(entry, Entry)}
    assert len(run.decisions) == (5 if logged else 0)


def test_configuration_check_requires_history():
    run = simulate(System(Raft, 3, {0: "x"}), until=30)
    assert not run.check(FIGURE_3)
    with pytest.raises(ProtocolError, match="has no history variables"):
        FIGURE_3[0].check(run.last)


@pytest.mark.ci
def test_timeouts_are_determined_by_seed():
    def leaders(seed):
        run = simulate(System(Raft, 5, {4: "x"}), seed, faults=[(20.0, Crash(0)), (60.0, Crash(1))], until=120)
        return [
            (i, c.state(i)["current_term"])
            for c in run.configurations
            for i in range(5)
            if c.state(i)["role"] == "leader"
        ]

    assert leaders(1) == leaders(1) and len({tuple(leaders(seed)) for seed in range(8)}) > 1


def test_follower_forwards_command():
    for seed in range(5):
        run = simulate(System(Raft, 3, {2: "x"}), seed, until=40)
        assert run.decisions == {0: "x", 1: "x", 2: "x"}


@pytest.mark.ci
def test_termination_is_not_guaranteed():
    run = play_adversary(System(Raft, 3, {0: "red", 1: "blue"}, timeouts=None), rounds=2)
    assert len(find_round_boundaries(run)) > 2 and not run.decisions


# -- the problems of the first chapter, unchanged -------------------------------------------------------------


def test_order_survives_leader_crash():
    running = SimulatedCluster(System(Raft, 3), seed=3)
    here, there = (Order(running.write_once(node)) for node in (1, 2))
    here.try_ship()
    assert here.state() is OrderState.SHIPPED
    running.crash(find_leader(running))
    there.try_cancel()
    assert there.state() is OrderState.SHIPPED


def find_leader(running):
    last = running.to_run().last
    return next(i for i in last.system.nodes if last.state(i)["role"] == "leader")


def test_log_replay_is_linear():
    """A restarted server applies its whole log in one handler, and can't respond until it has finished."""

    class CountingList(list):
        reads = 0

        def __getitem__(self, index):
            result = super().__getitem__(index)
            self.reads += len(result) if isinstance(index, slice) else 1
            return result

    class Replaying(Raft):
        reads: int = 0

        def start(self):
            self.log = CountingList((1, Entry(3, serial, Put("x", serial))) for serial in range(1, 101))
            self.learn(100)
            self.reads, self.log = self.log.reads, []

    server = System(Replaying, 1).initial()[0]
    assert server.last_applied == 100
    assert 100 <= server.reads <= 200
