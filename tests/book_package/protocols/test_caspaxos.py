"""CASPaxos applies each change exactly once, in a single order."""

from collections import Counter

import pytest

from consensus_book.chapters.flp.adversary import play_adversary
from consensus_book.chapters.flp.fairness import find_round_boundaries
from consensus_book.protocols import Register
from consensus_lab import Agreement, Crash, Restart, System, Validity, explore, fuzz, simulate
from consensus_lab.checker import Linearizable, extract_history
from consensus_lab.protocols.paxos.synod import within
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Add, CompareAndSet, KeyValue, Read, Write
from consensus_lab.runtime.simulated_cluster import SimulatedCluster
from tests.model.small import examples
from tests.protocols.log_properties import AnswersStand
from tests.protocols.soak import is_sequential, outstanding, run_soak, with_counter

SAFETY = [Agreement(), Validity(), AnswersStand()]


def answers(run, client):
    return [answer for *_, answer in run.last.state(client)["answers"]]


@pytest.mark.ci
@pytest.mark.parametrize("rounds, options", [
    (1, {"crashes": 1, "restarts": 1, "timeouts": None}),
    pytest.param(2, {"timeouts": 1}, marks=pytest.mark.slow),
])  # fmt: skip
def test_two_proposers_are_safe(rounds, options):
    system = System(within(Register, rounds), 3, {0: "red", 1: "blue"}, network="lossy", **options)
    graph = explore(system, reduce=False, properties=SAFETY)
    assert graph.complete and not graph.violations
    assert graph.valency(system.initial()) == {"red", "blue"}


@pytest.mark.ci
def test_concurrent_compare_and_set_has_one_winner():
    system = System(
        [within(Register, 2)] * 3 + [Client] * 2,
        proposals={3: CompareAndSet(None, "shipped"), 4: CompareAndSet(None, "canceled")},
        network="lossy",
    )
    outcomes = set()
    graph = explore(system, reduce=False, properties=SAFETY)
    for c in graph:
        outcomes.add(tuple(c.state(client)["answers"][0][2] for client in (3, 4) if c.state(client)["answers"]))
    assert graph.complete and not graph.violations
    assert outcomes == {(), ("shipped",), ("canceled",), ("shipped", "shipped"), ("canceled", "canceled")}


@pytest.mark.ci
@pytest.mark.parametrize("commands", [(CompareAndSet(None, 1), CompareAndSet(None, 2)), (Write(1), Read())])
def test_histories_are_linearizable(commands):
    system = System([within(Register, 1)] * 3 + [Client] * 2, proposals=dict(enumerate(commands, 3)), network="lossy")
    found = fuzz(system.replace(timeouts=2), properties=[Linearizable(Register.machine)], schedules=200, seconds=600)
    assert found.run is None and found.schedules == 200
    assert any(op.returned for op in extract_history(simulate(system, until=50))), "there is something to check"


@pytest.mark.ci
def test_changes_apply_once_under_faults():
    for seed in range(examples(5)):
        run = run_soak(with_counter(Register), seed)
        assert not run.check(SAFETY) and not outstanding(run) and is_sequential(run)


def test_soak_detects_duplicate_changes():
    """Without deduplication, the same faults make the counter too high."""

    class NoDeduplication(with_counter(Register)):
        def change(self, state, first):
            (inner, sessions), entry = state, self.pending[0]
            return super().change((inner, frozenset(s for s in sessions if s[0] != entry.client)), first)

    assert not all(is_sequential(run_soak(NoDeduplication, seed)) for seed in range(20))


@pytest.mark.parametrize("n", [1, 2, 3, 4, 5])
def test_all_nodes_decide_first_command(n):
    for seed in range(5):
        run = simulate(System(Register, n, {0: "red", n - 1: "blue"}), seed)
        assert len(run.decisions) == n and not run.violations


@pytest.mark.ci
def test_termination_is_not_guaranteed():
    run = play_adversary(System(Register, 3, {0: "red", 1: "blue"}, timeouts=None), rounds=2)
    assert len(find_round_boundaries(run)) > 2 and not run.decisions


def test_read_returns_last_write():
    commands = Read(), Write(1), CompareAndSet(1, 2), CompareAndSet(1, 3), Read()
    run = simulate(System([Register] * 3 + [Client], proposals={3: commands}), seed=1)
    assert answers(run, 3) == [None, 1, 2, 2, 2] and not run.violations


def test_value_survives_writer_crash():
    system = System([Register] * 3 + [Client], proposals={3: (Write(1), Read())})
    for seed in range(20):
        run = simulate(system, seed, faults=[(5.0, Crash(0)), (200.0, Restart(0)), (201.0, Crash(1))])
        assert answers(run, 3) == [1, 1] and not run.check(SAFETY)


def test_supports_other_state_machines():
    class Map(Register):
        machine = KeyValue()

    running = SimulatedCluster(System([Map] * 3 + [Client] * 2), seed=1)
    for client, key, value in ((3, "order 7", "shipped"), (4, "order 7", "canceled"), (4, "order 8", "canceled")):
        running.write_once(client, key=key).try_initialize(value)
        running.write_once(client, key=key).final_value()
    finals = [running.write_once(3, key=key).final_value().result(timeout=0) for key in ("order 7", "order 8")]
    assert finals == ["shipped", "canceled"]


def test_command_costs_two_round_trips():
    run = simulate(System(with_counter(Register), 3, {0: Add(1)}))
    kinds = [type(flight.envelope.message).__name__ for flight in run.message_records]
    assert Counter(kinds) == dict.fromkeys(("Prepare", "Promise", "Accept", "Accepted", "First"), 2)
