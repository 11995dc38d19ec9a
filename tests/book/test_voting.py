"""Check the claims in the Voting chapter."""

from math import sqrt

import pytest

from consensus_book.chapters.rates import compute_interval
from consensus_book.question_catalog import QUESTIONS
from consensus_lab import Crash, System, explore, simulate
from consensus_lab.protocols import MajorityVote
from tests.book.variables import evaluate, read_experiment

A, B, C, D, E = range(5)


def list_votes(run):
    return [node.vote for node in run.last]


def test_captions_report_the_votes():
    clear, split, stalled = evaluate("02_voting", "clear, split, stalled")
    assert list_votes(clear) == ["red", "red", None, "blue", "red"] and list(clear.decisions.values()) == ["red"] * 4
    assert sorted(list_votes(split)) == ["blue", "blue", "red", "red"]
    assert list_votes(stalled) == ["red", "red", None, "blue", "blue"]
    assert set(split.violations) == set(stalled.violations) == {"Termination"}


def test_majority_vote_is_safe_despite_crashes_losses_and_duplicates():
    three = evaluate("02_voting", "three")
    assert explore(three).results
    assert explore(three.replace(network="lossy", crashes=None)).results["Agreement"]
    assert str(simulate(three, 1)) == str(simulate(System(MajorityVote, 3, three.proposals), 1))


def test_three_proposals_can_split_five_healthy_nodes():
    system = System(MajorityVote, 5, {A: "red", B: "blue", C: "amber"})
    assert any(not simulate(system, seed).decisions for seed in range(10))


def test_sleeping_node_looks_dead():
    stalled, dead, nap, awake = evaluate("02_voting", "stalled, dead, nap, awake")
    assert dead.events[: len(stalled)] == stalled.events
    assert dead.decisions == dict.fromkeys((A, B, D, E), "blue")
    assert all(nap.last.state(i) == dead.last.state(i) for i in (A, B, D, E))
    assert awake.decisions == dead.decisions | {C: "red"} and not awake.last.crashed


def test_tie_break_terminates_despite_a_crash():
    system = System(evaluate("02_voting", "TieBreakVote"), 3, {A: "red", B: "blue"}, crashes=1, timeouts=None)
    assert explore(system).results["Termination"]


def test_longer_timeout_only_hides_the_bug():
    try_timeout = read_experiment("02_voting", "try_timeout")  # by timeout and mean delay
    (short,), (long,) = try_timeout(1, 1), try_timeout(8, 1)
    assert long == 0 and compute_interval(long, 100)[1] < compute_interval(short, 100)[0]
    assert try_timeout(8, 8) == (short,)


def test_bigger_clusters_still_split():
    count_splits = read_experiment("02_voting", "count_splits")  # by nodes and colors
    assert QUESTIONS["how-many-splits"].answer == f"About {count_splits(4, 2)[0]:.0f}."
    assert all(count_splits(nodes, 2)[0] == 0 for nodes in (5, 7, 9)) and round(count_splits(9, 2)[1]) == 31
    assert all(percent > 50 for nodes in range(4, 10) for percent in count_splits(nodes, 3))


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "colors"), [(4, 2), (5, 3), (6, 3), (9, 2)])
def test_exact_split_rates_match_simulations(nodes, colors):
    system, runs = System(MajorityVote, nodes, dict(enumerate(["red", "blue", "amber"][:colors]))), 1000
    exact = evaluate("02_voting", f"count_splits({nodes}, {colors})").values()
    for percent, faults in zip(exact, ([], [(0, Crash(nodes - 1))]), strict=True):
        splits = sum(not simulate(system, seed, faults=faults).decisions for seed in range(runs))
        standard_error = sqrt(percent * (100 - percent) / runs)
        assert abs(100 * splits / runs - percent) <= 3 * standard_error
