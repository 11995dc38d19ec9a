"""Guarantees and counterexamples for the coordinator, voting and shared-memory protocols."""

import pytest

from consensus_lab import (
    Agreement,
    Crash,
    Deliver,
    Duplicate,
    Envelope,
    Propose,
    Run,
    System,
    Validity,
    explore,
    simulate,
)
from consensus_lab.protocols import Coordinator, MajorityVote, TieBreakVote
from consensus_lab.protocols.voting.coordinator import bully
from consensus_lab.protocols.voting.majority import Voted, VoteFor
from tests.model.shared_memory import CheckThenAct, LockThenAct, Memory

TWO = {0: "red", 1: "blue"}
THREE = {0: "red", 1: "blue", 2: "green"}
NETWORKS = ("reliable", "lossy")


def violated_properties(graph):
    return set(graph.violations)


# -- the coordinator ------------------------------------------------------------------------------------------


@pytest.mark.parametrize("n, proposals", [(1, {0: "red"}), (2, TWO), (3, TWO), (3, THREE), (4, THREE)])
def test_coordinator_always_decides(n, proposals):
    graph = explore(System(Coordinator, n, proposals))
    assert graph.complete and not graph.violations and not graph.stuck
    assert graph.valency(graph.system.initial()) == set(proposals.values())


def test_coordinator_keeps_first_value():
    system = System(Coordinator, 3, TWO)
    graph = explore(system)
    run = Run(system).then(Propose(0, "red"), Propose(1, "blue"))
    assert graph.valency(run.last) == {"red", "blue"}
    (blue,) = [envelope for envelope in run.last.in_flight if envelope.sender == 1]
    assert graph.valency(run.then(Deliver(blue)).last) == {"blue"}


def test_coordinator_is_safe_under_faults():
    graph = explore(System(Coordinator, 3, TWO, network="lossy", crashes=2))
    assert graph.complete and violated_properties(graph) == {"Termination"}


def test_coordinator_crash_blocks_all_nodes():
    graph = explore(System(Coordinator, 3, TWO, crashes=1))
    assert violated_properties(graph) == {"Termination"}
    witness = graph.violations["Termination"]
    assert Crash(bully(range(3))) in witness.events and witness.last.crashed == {2}
    assert witness.violations["Termination"].nodes == (0, 1)


def test_other_crashes_do_not_block():
    for run in explore(System(Coordinator, 3, {0: "red"}, crashes=1)).stuck:
        assert Crash(2) in run.events


def test_bully_picks_highest_id():
    assert bully(range(5)) == 4


def test_coordinator_restart_violates_agreement():
    graph = explore(System(Coordinator, 3, TWO, crashes=1, restarts=1))
    assert "Agreement" in violated_properties(graph)  # its value is not durable


# -- majority voting ------------------------------------------------------------------------------------------


@pytest.mark.parametrize("network", NETWORKS)
@pytest.mark.parametrize("n, proposals", [(2, TWO), (3, TWO), pytest.param(3, THREE, marks=pytest.mark.slow)])
def test_majority_vote_is_safe(network, n, proposals):
    graph = explore(System(MajorityVote, n, proposals, network=network))
    assert graph.complete and violated_properties(graph) <= {"Termination"}
    assert graph.valency(graph.system.initial()) == set(proposals.values())


def test_majority_vote_is_safe_with_crash():
    graph = explore(System(MajorityVote, 3, TWO, crashes=1))
    assert graph.complete and violated_properties(graph) == {"Termination"}


def test_odd_cluster_decides_between_two_values():
    graph = explore(System(MajorityVote, 3, TWO))
    assert graph.complete and not graph.violations


def test_two_nodes_split_the_vote_in_six_events():
    graph = explore(System(MajorityVote, 2, TWO))
    assert len(graph.violations["Termination"]) == 6  # two proposals; each VoteFor and each Voted arrives once
    votes = [graph.stuck[0].last.state(i)["vote"] for i in range(2)]
    assert votes == ["red", "blue"]


@pytest.mark.slow
def test_four_nodes_split_two_against_two():
    assert violated_properties(explore(System(MajorityVote, 4, TWO, network="lossy"))) == {"Termination"}
    graph = explore(System(MajorityVote, 4, TWO))  # without losses, a tie is the only way to get stuck
    assert graph.complete and violated_properties(graph) == {"Termination"}
    for run in graph.stuck:
        votes = [run.last.state(i)["vote"] for i in range(4)]
        assert sorted(votes) == ["blue", "blue", "red", "red"]
    assert graph.stuck


def test_three_candidates_split_an_odd_vote():
    graph = explore(System(MajorityVote, 3, THREE))
    assert graph.complete and violated_properties(graph) == {"Termination"}
    assert graph.valency(graph.system.initial()) == set(THREE.values())
    assert {tuple(run.last.state(i)["vote"] for i in range(3)) for run in graph.stuck} == {("red", "blue", "green")}


def test_one_crash_splits_an_odd_vote():
    graph = explore(System(MajorityVote, 3, TWO, crashes=1))
    witness = graph.violations["Termination"]
    assert sum(isinstance(event, Crash) for event in witness.events) == 1


def test_duplicate_vote_counts_once():
    system = System(MajorityVote, 3, {0: "red"}, network="lossy")
    vote = Envelope(0, 1, Voted("red"))
    run = Run(system).then(Propose(0, "red"), Duplicate(vote), *[Deliver(vote)] * 3)
    assert run.last.state(1) == {"vote": None, "votes": {0: "red"}, "decided": None}
    run = run.then(Deliver(Envelope(0, 1, VoteFor("red"))))
    assert run.decisions == {1: "red"}  # its own vote is the second of three


def test_node_votes_once():
    system = System(MajorityVote, 3, TWO)
    run = Run(system).then(Propose(0, "red"), Propose(1, "blue"), Deliver(Envelope(0, 1, VoteFor("red"))))
    assert [run.last.state(i)["vote"] for i in range(3)] == ["red", "blue", None]


@pytest.mark.parametrize("n", [2, 3, 4, 5])
def test_single_candidate_wins(n):
    for seed in range(10):
        run = simulate(System(MajorityVote, n, {n - 1: "red"}), seed)
        assert run.decisions == dict.fromkeys(range(n), "red") and not run.violations


# -- the tie-break --------------------------------------------------------------------------------------------


def test_tie_break_resolves_split_vote():
    graph = explore(System(TieBreakVote, 2, TWO))
    assert graph.complete and "Agreement" not in violated_properties(graph) and not graph.stuck


def test_tie_break_tolerates_crash_before_voting():
    for seed in range(20):
        run = simulate(System(TieBreakVote, 4, TWO), seed, faults=[(0.0, Crash(3))])
        assert set(run.decisions) == {0, 1, 2} and len(set(run.decisions.values())) == 1


def test_tie_break_disagrees_on_delayed_vote():
    graph = explore(System(TieBreakVote, 3, TWO, timeouts=1))
    assert {"Agreement"} <= violated_properties(graph) and "Validity" not in violated_properties(graph)
    witness = graph.violations["Agreement"]
    assert not any(isinstance(event, Crash) for event in witness.events)
    assert len(set(witness.decisions.values())) == 2
    assert len(witness) == len(explore(System(TieBreakVote, 3, TWO, timeouts=2)).violations["Agreement"])


def test_tie_break_is_safe_without_timeouts():
    graph = explore(System(TieBreakVote, 3, TWO, timeouts=0))
    assert graph.complete and not graph.violations


@pytest.mark.parametrize("votes, favorite", [
    ({(0, "red"), (1, "blue")}, "blue"), ({(0, "red"), (1, "blue"), (2, "red")}, "red"), ({(0, 10), (1, 9)}, 10),
])  # fmt: skip
def test_most_popular_breaks_ties_alphabetically(votes, favorite):
    node = System(TieBreakVote, 4).initial()[0]
    node.votes = dict(votes)
    assert node.most_popular() == favorite


# -- threads and a shared memory ------------------------------------------------------------------------------


def make_threads(kind, count=2, **options):
    users = dict(enumerate(("Ada", "Grace", "Mary")[:count], 1))
    return System([Memory, *[kind] * count], proposals=users, **options)


def test_check_then_act_is_a_race():
    graph = explore(make_threads(CheckThenAct))
    assert graph.complete and violated_properties(graph) == {"Agreement"}
    witness = graph.violations["Agreement"]
    assert set(witness.decisions.values()) == {"Ada", "Grace"}
    reads = [event for event in witness.events if isinstance(event, Deliver) and event.node == 0][:2]
    assert {event.envelope.sender for event in reads} == {1, 2}, "both check before either acts"


@pytest.mark.parametrize("count", [2, 3])
def test_lock_ensures_consensus(count):
    graph = explore(make_threads(LockThenAct, count), reduce=False)
    assert graph.complete and not graph.violations
    assert graph.valency(graph.system.initial()) == set(graph.system.proposals.values())


def test_lock_holder_is_not_waiting():
    for c in explore(make_threads(LockThenAct), reduce=False):
        memory = c.state(0)
        assert memory["holder"] is None or memory["holder"] not in memory["waiting"]


def test_crashed_lock_holder_blocks_others():
    graph = explore(make_threads(LockThenAct, crashes=1), reduce=False)
    assert violated_properties(graph) == {"Termination"}
    holders = {run.last.state(0)["holder"] for run in graph.stuck if run.last.crashed != {0}}
    assert holders & {1, 2}


def test_single_thread_needs_no_lock():
    graph = explore(make_threads(CheckThenAct, 1))
    assert graph.complete and not graph.violations


@pytest.mark.parametrize("kind", [CheckThenAct, LockThenAct])
def test_threads_satisfy_validity(kind):
    graph = explore(make_threads(kind), reduce=False, properties=[Agreement(), Validity()])
    assert graph.complete and violated_properties(graph) == ({"Agreement"} if kind is CheckThenAct else set())
