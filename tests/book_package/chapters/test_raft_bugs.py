"""Each buggy Raft variant violates a safety property, in a search or a scripted scenario."""

import pytest

from consensus_book.chapters.replication.raft_bugs import (
    AlwaysTruncates,
    AppendsBlindly,
    CommitsOldTerms,
    ElectsByHalf,
    ForgetsItsLog,
    ForgetsItsTerm,
    ForgetsItsVote,
    OneByOne,
    VotesAgain,
    VotesBlindly,
)
from consensus_book.chapters.replication.raft_scenarios import SCENARIOS, Section5, figure_7, figure_8
from consensus_lab import Propose, System, explore, simulate
from consensus_lab.protocols.raft.history import with_history
from consensus_lab.protocols.raft.properties import FIGURE_3
from consensus_lab.protocols.raft.raft import within
from tests.known_bugs import BUGS

A, B = ({i} for i in range(2))
RIVALS, IN_TURN = (A | B,), (A, B)
BOTH = {"proposals": {0: "x", 1: "y"}}
RESTART = {"crashes": 1, "restarts": 1}


@pytest.mark.ci
@pytest.mark.parametrize(
    "protocol, candidates, faults, expected, max_states",
    [
        (ElectsByHalf, RIVALS, {}, {"ElectionSafety": 2}, 10_000),
        (VotesAgain, RIVALS, {}, {"ElectionSafety": 6}, 25_000),
        (VotesBlindly, IN_TURN, {}, {"LeaderCompleteness": 9}, 30_000),
        (ForgetsItsVote, RIVALS, RESTART, {"ElectionSafety": 8}, 20_000),
        (ForgetsItsTerm, RIVALS, RESTART, {"ElectionSafety": 8}, 20_000),
        pytest.param(ForgetsItsLog, IN_TURN, RESTART, {"LeaderCompleteness": 11}, 100_000, marks=pytest.mark.slow),
        (AlwaysTruncates, IN_TURN, {}, {"LeaderCompleteness": 10}, 30_000),
        pytest.param(
            AppendsBlindly,
            IN_TURN,
            BOTH,
            {"LogMatching": 13, "StateMachineSafety": 13},
            200_000,
            marks=pytest.mark.slow,
        ),
    ],
)
def test_search_finds_shortest_counterexample(protocol, candidates, faults, expected, max_states):
    faults = {"proposals": {0: "x"}, "network": "lossy", "timeouts": 2, **faults}
    system = System(within(with_history(protocol), *map(frozenset, candidates)), 3, **faults)
    graph = explore(system, reduce=False, max_states=max_states, properties=FIGURE_3)
    assert {name: len(run) for name, run in graph.violations.items()} == expected


@pytest.mark.parametrize("protocol", BUGS)
def test_scenario_fails_only_with_bug(protocol):
    scenario, correct = SCENARIOS[protocol], protocol.__base__
    assert scenario(with_history(protocol)).check(FIGURE_3) and not scenario(with_history(correct)).check(FIGURE_3)


def test_every_bug_has_a_scenario():
    assert SCENARIOS.keys() == set(BUGS)


# -- Figure 7 -------------------------------------------------------------------------------------------------


def terms(run):
    return {run.system.names[i]: [term for term, _ in run.last.state(i)["log"]] for i in run.system.nodes}


def test_figure_7_matches_paper():
    assert terms(figure_7()) == {
        "L": [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
        "a": [1, 1, 1, 4, 4, 5, 5, 6, 6],
        "b": [1, 1, 1, 4],
        "c": [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        "d": [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        "e": [1, 1, 1, 4, 4, 4, 4],
        "f": [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    }


def test_figure_7_logs_converge():
    run = figure_7(with_history(Section5)).then(Propose(0, "an entry of its own"))
    leader_terms = terms(run)["L"]
    run = simulate(run.system, 1, after=run, until=run.times[-1] + 60)
    assert run.last.state(0)["role"] == "leader" and len(set(map(tuple, terms(run).values()))) == 1
    assert terms(run)["L"][: len(leader_terms)] == leader_terms and not run.check(FIGURE_3)


# -- Figure 8 -------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("protocol", [OneByOne, CommitsOldTerms])
@pytest.mark.parametrize(
    "end, logs",
    [
        ("a", ([1, 2], [1, 2], [1], [1], [1])),
        ("b", ([1, 2], [1, 2], [1], [1], [1, 3])),
        ("c", ([1, 2, 4], [1, 2], [1, 2], [1], [1, 3])),
        ("d", ([1, 2, 4], [1, 3, 5], [1, 3, 5], [1, 3, 5], [1, 3, 5])),
        ("e", ([1, 2, 4], [1, 2, 4], [1, 2, 4], [1], [1, 3])),
    ],
)
def test_figure_8_matches_paper(protocol, end, logs):
    assert tuple(terms(figure_8(protocol, end)).values()) == logs


def test_figure_8_old_entry_on_majority_is_not_committed():
    assert figure_8(OneByOne, "c").last.state(0)["commit_index"] == 0
    assert not figure_8(with_history(OneByOne), "d").check(FIGURE_3)


def test_figure_8_loses_entry_without_commit_rule():
    committed = figure_8(CommitsOldTerms, "c").last.state(0)
    assert committed["commit_index"] == 2 and committed["log"][1][1].command == "y"
    lost = figure_8(with_history(CommitsOldTerms), "d")
    assert lost.check(FIGURE_3).keys() == {"LeaderCompleteness", "StateMachineSafety"}


def test_figure_8e_current_term_entry_blocks_rival():
    run = figure_8(with_history(OneByOne), "e")
    assert any(c.state(0)["commit_index"] == 3 for c in run.configurations)
    assert run.last.state(4)["role"] == "candidate" and run.last.state(4)["votes"] == {4, 3}
    assert not run.check(FIGURE_3)
