"""The order and the bank account do what chapters 4 and 5 say, with other seeds and after a reader's edits."""

from contextlib import redirect_stdout
from io import StringIO
from random import Random

import pytest

from consensus_lab import Agreement, Crash, System, Validity, explore, exponential, simulate
from consensus_lab.protocols import Add, Machine
from consensus_lab.runtime import SimulatedCluster
from tests.book.variables import load_variables, read_cells
from tools.cells import run_cell

A, B, C = range(3)
SEEDS = [range(3), pytest.param(range(3, 30), marks=pytest.mark.ci), pytest.param(range(200), marks=pytest.mark.slow)]


class Chapter:
    """A chapter's definitions, in which one of its cells can be edited and run."""

    def __init__(self, page, names):
        self.sources = {cell.id: cell.source for cell in read_cells(page)}
        self.variables = load_variables(page, names)

    def run(self, cell, *edits):
        """Return the lines that a cell prints after each (old, new) edit."""
        source = self.sources[cell]
        for old, new in edits:
            assert old in source
            source = source.replace(old, new)
        with redirect_stdout(StringIO()) as output:
            run_cell(source, cell, vars(self.variables))
        return output.getvalue().splitlines()


@pytest.fixture(scope="module")
def paxos():
    return Chapter("paxos", "Order, Paxos, A")


@pytest.fixture(scope="module")
def replication():
    return Chapter("replication", "Account, Replica")


def test_order_is_that_of_chapter_1(paxos):
    assert any(paxos.sources["paxos-order"] in cell.source for cell in read_cells("consensus"))


@pytest.mark.parametrize("seeds", SEEDS)
def test_only_paxos_settles_the_order(paxos, seeds):
    for seed in seeds:
        reseed = "seed=1", f"seed={seed}"
        lines = paxos.run("paxos-order-run", reseed)
        assert lines == ["Coordinator: pending pending", "MajorityVote: pending pending", "Paxos: canceled canceled"]
        assert "MajorityVote: shipped shipped" in paxos.run("paxos-order-run", reseed, ("customer.try_cancel()", ""))


@pytest.mark.parametrize("seeds", SEEDS)
def test_survivors_agree_on_the_race(replication, seeds):
    for seed in seeds:
        assert replication.run("replication-race", (", seed)", f", seed + {20 * seed})")) == [
            "Slot 1: C's Add(100), ok",
            "Slot 2: B's Add(-70), ok",
            "Slot 3: A's Add(-70), declined",
            "Balance: 30 on A, 30 on B",
        ]
        _, contested, *_ = replication.variables.slots
        assert contested.to_run().last.proposed == {(A, Add(-70)), (B, Add(-70))}


@pytest.mark.ci
def test_withdrawals_wait_for_a_majority(replication):
    lines = replication.run("replication-race", ("slot.crash(C)", "slot.crash(C); slot.crash(B)"))
    assert lines == ["Slot 1: C's Add(100), ok", "Balance: 100 on A, 100 on B"]
    chapter = replication.variables
    for slot in chapter.slots:
        slot.restart(B)
    for replica in chapter.a, chapter.b, chapter.a:
        replica.catch_up()
    assert chapter.a.state == chapter.b.state == 30
    assert chapter.a.applied == chapter.b.applied == 3
    assert chapter.Replica(B, chapter.Account(), chapter.slots).state == 30


def test_every_slot_can_be_used_and_no_more(replication):
    assert replication.run("replication-race", ("range(20)", "range(3)"))[-1] == "Balance: 30 on A, 30 on B"
    with pytest.raises(RuntimeError, match="All 2 slots are full"):
        replication.run("replication-race", ("range(20)", "range(2)"))


def test_mutable_command_is_refused_before_it_reaches_a_slot(replication):
    with pytest.raises(TypeError, match="must be immutable"):
        replication.run("replication-race", ("Add(100)", "[100]"))
    assert not replication.variables.c.waiting


class History(Machine):
    initial = []

    def apply(self, state, command):
        state.append(command)
        return state, "ok"


@pytest.mark.parametrize("seeds", SEEDS)
def test_replicas_apply_each_command_once_with_random_delays(replication, seeds):
    chapter = replication.variables
    for seed in seeds:
        random = Random(seed)
        slots = [SimulatedCluster(System(chapter.Paxos, 3), 8 * seed + i, delay=exponential(1)) for i in range(8)]
        replicas = [chapter.Replica(node, History(), slots) for node in (A, B, C)]
        commands = random.choices("xy", k=len(slots))
        for command in commands:
            random.choice(replicas).submit(command)
            random.choice(replicas).catch_up()
        for replica in replicas * 2:
            replica.catch_up()
        a, b, c = replicas
        assert a.state == b.state == c.state and sorted(a.state) == sorted(commands)


@pytest.mark.parametrize("seeds", SEEDS)
def test_bank_survives_the_crash_of_its_leader(replication, seeds):
    for seed in seeds:
        lines = replication.run("replication-bank", ("seed=1", f"seed={seed}"))
        assert lines == ["Add(100): ok", "Add(-70): ok", "Add(-50): declined", "Balance: 30 on B", "Balance: 30 on C"]
        assert not replication.variables.run.violations


def test_leader_crashes_in_the_middle_of_the_withdrawal(replication):
    replication.run("replication-bank")
    run = replication.variables.run
    leader = run.configurations[run.events.index(Crash(A))][A]
    assert leader.role == "leader" and leader.commit_index == 1
    assert [entry.command for _, entry in leader.log] == [Add(100), Add(-70)]


@pytest.mark.ci
@pytest.mark.parametrize("durable", [("promised", "accepted"), ("promised",), ("accepted",)])
def test_suggested_search_tests_durable(paxos, durable):
    protocol = type("Edited", (paxos.variables.Paxos,), {"durable": durable})
    system = System(protocol, 3, {A: "red", B: "blue"}, network="lossy", timeouts=0, crashes=1, restarts=1)
    graph = explore(system, properties=[Agreement(), Validity()], stop_on_violation=True)
    assert graph.results.status == ("holds" if len(durable) == 2 else "violated")


def test_checker_counts_an_early_crash_against_termination(paxos):
    run = simulate(System(paxos.variables.Paxos, 3, {A: "red"}), faults=[(0.1, Crash(A))])
    assert list(run.violations) == ["Termination"]
