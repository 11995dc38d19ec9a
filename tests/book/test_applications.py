"""The order and the bank account do what chapters 4 and 5 say, with other seeds and after a reader's edits."""

import time
from contextlib import nullcontext, redirect_stdout
from io import StringIO
from random import Random, randrange

import pytest

from consensus_lab import Agreement, Crash, ProtocolError, System, explore, exponential, simulate
from consensus_lab.protocols import Add, Machine, MultiPaxos, TieBreakVote
from consensus_lab.runtime import SimulatedCluster
from tests.book.variables import load_variables, read_cells, read_payloads
from tests.viz.scene.services import Deposit, Withdraw, replicate
from tools.cells import run_cell

A, B, C = range(3)
ANSWERS = ["Add(100): ok", "Add(-70): ok", "Add(-50): declined"]
SEEDS = [range(2), pytest.param(range(200), marks=pytest.mark.slow)]


class Chapter:
    """A chapter's definitions, in which one of its cells can be edited and run."""

    def __init__(self, page, names):
        self.sources = {cell.id: cell.source for cell in read_cells(page)}
        self.variables = load_variables(page, names)

    def run(self, cell, *edits):
        """Return the lines that a cell prints after each (old, new) edit."""
        source = self.sources[cell]
        for old, new in edits:
            assert old in source, f"this test quotes {old!r}, which the cell {cell} no longer has; update the quotation"
            source = source.replace(old, new)
        with redirect_stdout(StringIO()) as output:
            run_cell(source, cell, vars(self.variables))
        return output.getvalue().splitlines()


@pytest.fixture(scope="module")
def paxos():
    return Chapter("04_paxos", "Order, Paxos, A")


@pytest.fixture(scope="module")
def replication():
    return Chapter("05_replication", "Account, Replica")


def test_order_is_that_of_chapter_1(paxos):
    assert any(paxos.sources["paxos-order"] in cell.source for cell in read_cells("01_consensus"))


@pytest.mark.parametrize("seeds", SEEDS)
def test_only_paxos_settles_the_order(paxos, seeds):
    for seed in seeds:
        reseed = "seed=1", f"seed={seed}"
        lines = paxos.run("paxos-order-run", reseed)
        assert lines == ["Coordinator: pending pending", "MajorityVote: pending pending", "Paxos: canceled canceled"]
        assert "MajorityVote: shipped shipped" in paxos.run("paxos-order-run", reseed, ("customer.try_cancel()", ""))


@pytest.mark.parametrize("seeds", SEEDS)
def test_tie_break_answers_too_and_the_higher_ballot_wins(paxos, seeds):
    paxos.variables.TieBreakVote = TieBreakVote
    for seed in seeds:
        tie_break, _ = paxos.run("paxos-order-run", ("seed=1", f"seed={seed}"), ("Coordinator, Majority", "TieBreak"))
        assert tie_break in ("TieBreakVote: canceled canceled", "TieBreakVote: shipped shipped")
        run = paxos.variables.cluster.to_run()
        ballots = {getattr(record.envelope.message, "ballot", None) for record in run.message_records}
        assert (1, A) in ballots and run.last[A].accepted == ((1, B), "canceled")


def test_tie_break_can_disagree_without_a_crash():
    system = System(TieBreakVote, 3, {A: "shipped", B: "canceled"}, timeouts=None)
    assert "Agreement" in explore(system, properties=[Agreement()], stop_on_violation=True).violations


@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.parametrize("delay", ["", ", delay=exponential(1)"])
@pytest.mark.parametrize(
    ("edits", "answers"),
    [
        ([], ["Slot 2: ok, balance 30", "Slot 3: declined, balance 30"]),
        ([("-70", "-30")], ["Slot 2: ok, balance 70", "Slot 3: ok, balance 40"]),
        ([("slot.crash(C)", "slot.crash(C); slot.crash(B)")], ["No answer without a majority"] * 2),
    ],
    ids=["unchanged", "smaller withdrawals", "two crashes"],
)
def test_answers_to_the_withdrawals(replication, edits, answers, delay, seeds):
    replication.variables.exponential = exponential
    for seed in seeds:
        lines = replication.run("replication-withdrawals", (", seed)", f", seed + {20 * seed}{delay})"), *edits)
        assert [line.strip() for line in lines if "submits" not in line] == ["Slot 1: ok, balance 100", *answers]


@pytest.mark.parametrize("crashes", ["slot.crash(C)", "slot.crash(C); slot.crash(B)"])
def test_retry_withdraws_twice_whatever_ran_before(replication, crashes):
    replication.run("replication-withdrawals", ("slot.crash(C)", crashes))
    for _ in range(2):
        answers = [line.strip() for line in replication.run("replication-retry") if "submits" not in line]
        assert answers == ["Slot 1: ok, balance 100", "Slot 2: ok, balance 70", "Slot 3: ok, balance 40"]


def test_replica_runs_on_the_variable_of_chapter_1_and_catches_up_when_it_submits(replication):
    chapter = replication.variables
    write_once = load_variables("01_consensus", "WriteOnce").WriteOnce
    log = [write_once(), write_once()]
    first, second = (chapter.Replica(chapter.Account(), log) for _ in range(2))
    first.submit(Add(5))
    assert (first.state, second.state) == (5, 0)
    second.submit(Add(5))
    assert (first.state, second.state) == (5, 10)
    with pytest.raises(RuntimeError, match="The log is full"):
        first.submit(Add(5))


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
        replicas = [chapter.Replica(History(), [slot.write_once(node) for slot in slots]) for node in (A, B, C)]
        commands = random.choices([Deposit(1), Withdraw(1)], k=len(slots))
        for count, command in enumerate(commands, 1):
            replica = random.choice(replicas)
            replica.submit(command)
            assert replica.state == commands[:count]


@pytest.mark.parametrize("seeds", SEEDS)
def test_bank_survives_the_crash_of_its_leader(replication, seeds):
    for seed in seeds:
        lines = replication.run("replication-bank", ("seed=1", f"seed={seed}"), ("until=66", "until=200"))
        assert lines == ANSWERS
        run = replication.variables.run
        assert [balance for balance, _ in (run.last[B].state, run.last[C].state)] == [30, 30]
        assert not run.violations


@pytest.mark.parametrize("seeds", SEEDS)
def test_bank_stops_answering_after_two_crashes(replication, seeds):
    second_crash = "Crash(A))", "Crash(A)), (26, Crash(B))"
    for seed in seeds:
        *answers, last = replication.run("replication-bank", ("seed=1", f"seed={seed}"), second_crash)
        assert answers == ANSWERS[: len(answers)]
        assert last == f"Stopped at time 66, with {len(ANSWERS) - len(answers)} unanswered"


def test_bank_counts_the_commands_that_it_has_no_time_for(replication):
    *answers, last = replication.run("replication-bank", ("(Add(100), Add(-70), Add(-50))", "(Add(1),) * 100"))
    assert last == f"Stopped at time 66, with {100 - len(answers)} unanswered"


def test_figure_of_the_bank_tells_who_finished_the_withdrawal():
    (figure,) = read_payloads(
        [cell for cell in read_cells("05_replication") if cell.id == "replication-bank"], "figure"
    )
    [[moments]] = figure["moments"]
    captions = [moment["text"] for moment in moments]
    assert captions[captions.index("A crashes.") - 1] == "B and C hear AppendEntries from A and add T1 Add -70 to log."
    assert "B commits Add -70 and a no-op, and answers D with ok." in captions
    assert "B commits Add -50, and answers D with declined." in captions and len(captions) <= 13


@pytest.mark.parametrize(
    ("pick", "is_rejected"), [(lambda: time.time(), True), (lambda: randrange(9), True), (lambda: {*"xy"}.pop(), False)]
)
def test_checks_reject_the_clock_and_random_numbers_but_not_the_order_of_a_set(pick, is_rejected):
    class Picker(Machine):
        def apply(self, state, command):
            return pick(), "ok"

    with pytest.raises(ProtocolError) if is_rejected else nullcontext():
        assert explore(System(replicate(Picker(), MultiPaxos), 2, {A: "pick"}, timeouts=0))


def test_leader_crashes_in_the_middle_of_the_withdrawal(replication):
    assert replication.run("replication-bank") == ANSWERS
    run = replication.variables.run
    leader = run.configurations[run.events.index(Crash(A))][A]
    assert leader.role == "leader" and leader.commit_index == 1
    assert [entry.command for _, entry in leader.log] == [Add(100), Add(-70)]


def test_withdrawal_is_committed_before_the_crash_although_nobody_knows(replication):
    replication.run("replication-bank")
    run = replication.variables.run
    before_crash = run.configurations[run.events.index(Crash(A))]
    for server in before_crash.nodes(replication.variables.Bank):
        assert [(term, entry.command) for term, entry in server.log] == [(1, Add(100)), (1, Add(-70))]
        assert (server.current_term, server.commit_index) == (1, 1)


def test_checker_counts_an_early_crash_against_termination(paxos):
    run = simulate(System(paxos.variables.Paxos, 3, {A: "red"}), faults=[(0.1, Crash(A))])
    assert list(run.violations) == ["Termination"]
