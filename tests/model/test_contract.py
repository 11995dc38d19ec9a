"""Run a typical user script and check the public API on its results."""

import pytest

from consensus_lab import Run, simulate
from tests.model.contract import PROTOCOL, USE

NAMES = {"__name__": __name__}
exec(PROTOCOL, NAMES)
VoteFor, Voted, MajorityVote = NAMES["VoteFor"], NAMES["Voted"], NAMES["MajorityVote"]


@pytest.fixture(scope="module")
def namespace():
    """Run the example and return its globals."""
    names = dict(NAMES)
    exec(USE, names)
    return names


@pytest.fixture
def system(namespace):
    return namespace["system"]


@pytest.fixture
def graph(namespace):
    return namespace["graph"]


@pytest.mark.slow
def test_some_seeds_decide_and_others_split(system, namespace):
    runs = [simulate(system, seed) for seed in range(20)]
    assert namespace["run"] == runs[7]
    assert {frozenset(run.decisions.values()) for run in runs} == {
        frozenset(), frozenset({"red"}), frozenset({"blue"})
    }  # fmt: skip
    for run in runs:
        assert len(run.decisions) in (0, 4)
        assert run.violations.keys() == (set() if run.decisions else {"Termination"})


@pytest.mark.slow
def test_search_is_complete(graph):
    assert graph.complete
    assert len(graph) > 1000


@pytest.mark.ci
def test_stuck_runs_are_sorted_by_length(graph):
    assert graph.stuck
    lengths = [len(run) for run in graph.stuck]
    assert lengths == sorted(lengths)
    for run in graph.stuck:
        assert isinstance(run, Run)
        assert not run.system.enabled_events(run.last)
        assert len(run.decisions) < 4


@pytest.mark.ci
def test_only_termination_is_violated(graph):
    assert graph.violations.keys() == {"Termination"}
    assert len(graph.violations["Termination"]) == len(graph.stuck[0])


@pytest.mark.ci
def test_initial_configuration_is_bivalent(graph, system):
    assert graph.valency(system.initial()) == frozenset({"red", "blue"})


def test_messages_of_different_classes_are_unequal():
    assert VoteFor("red") != Voted("red")
    assert len({VoteFor("red"), Voted("red"), VoteFor("red")}) == 2


def test_messages_are_immutable():
    with pytest.raises(AttributeError):
        VoteFor("red").value = "blue"


@pytest.mark.ci
def test_run_public_attributes(system):
    run = simulate(system, seed=7)
    assert run.system is system
    assert len(run.events) == len(run.times) == len(run.configurations) - 1
    assert run.configurations[0] == system.initial()
    assert list(run.times) == sorted(run.times)
    assert Run.from_json(run.to_json(), MajorityVote) == run
    assert str(run).count("\n") >= len(run.events)


@pytest.mark.ci
def test_configuration_public_attributes(system):
    run = simulate(system, seed=7)
    middle = run.configurations[len(run) // 2]
    assert set(middle.state(0)) == {"vote", "ballots", "decided"}
    assert middle.in_flight and middle.crashed == frozenset()
    assert hash(middle) == hash(run.rewind(len(run) // 2).last)
    envelope = middle.in_flight[0]
    assert {envelope.sender, envelope.receiver} <= {0, 1, 2, 3}
    assert isinstance(envelope.message, (VoteFor, Voted))
