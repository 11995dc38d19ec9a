"""Buggy replicated logs violate the replication properties, and correct ones do not."""

import pytest

from consensus_book.chapters.replication import PicksWhenApplied
from consensus_book.chapters.replication.log_bugs import Pick
from consensus_lab import Partition, Propose, System, explore, exponential, simulate
from consensus_lab.checker import Linearizable
from consensus_lab.protocols import Client, MultiPaxos, ReplicatedLog
from consensus_lab.protocols.paxos.synod import within
from consensus_lab.protocols.replication.properties import SameStates
from consensus_lab.protocols.state_machines import Add, Entry, Get, KeyValue, Put, PutIfAbsent
from tests.protocols import delivery
from tests.protocols.log_properties import REPLICATION, AnswersStand, NothingTwice, SameLog
from tests.protocols.soak import with_counter
from tests.protocols.variants import AppliesPastGaps, RenumbersRetries

ALL = (*REPLICATION, NothingTwice())


def counterexample_lengths(system):
    graph = explore(system, reduce=False, properties=ALL)
    assert graph.complete
    return {name: len(run) for name, run in graph.violations.items()}


def test_nondeterministic_command_diverges_replicas():
    picks = {0: Pick("today", ("Ada", "Grace"))}
    assert counterexample_lengths(System(within(PicksWhenApplied, 1), 2, picks)) == {"SameStates": 6}
    assert not counterexample_lengths(System(within(ReplicatedLog, 1), 2, {0: PutIfAbsent("today", "Ada")}))


@pytest.mark.ci
@pytest.mark.parametrize("protocol, expected", [(AppliesPastGaps, {"SameStates": 13}), (ReplicatedLog, {})])
def test_applying_past_gap_violates_same_states(protocol, expected):
    proposals = {3: (Put("x", 1), Put("x", 2))}
    assert counterexample_lengths(System([within(protocol, 1)] * 3 + [Client], proposals=proposals)) == expected


@pytest.mark.ci
def test_applying_past_gaps_diverges_final_states():
    def finals(protocol):
        system = System([protocol] * 3 + [Client], proposals={3: tuple(Put(key, 1) for key in "uvwxyz")})
        runs = [simulate(system, seed, delay=exponential(1.0)) for seed in range(20)]
        return [{run.last.state(i)["state"][0] for i in range(3)} for run in runs]

    assert {len(states) for states in finals(AppliesPastGaps)} == {1, 2}
    assert {len(states) for states in finals(ReplicatedLog)} == {1}


@pytest.mark.parametrize("client, expected", [(RenumbersRetries, {"NothingTwice": 13}), (Client, {})])
def test_renumbered_retry_runs_twice(client, expected):
    system = System([within(with_counter(ReplicatedLog), 1)] * 2 + [client], proposals={2: Add(1)}, timeouts=1)
    assert counterexample_lengths(system) == expected


# -- the properties themselves --------------------------------------------------------------------------------


@pytest.mark.parametrize("prop", [SameLog(), SameStates(), AnswersStand(), NothingTwice()])
def test_properties_hold_initially(prop):
    assert prop.check(System([MultiPaxos] * 3 + [Client], proposals={3: "red"}).initial()) is None


def with_fields(system, **fields):
    """Return the initial configuration with fields overridden. Each keyword gives one value per node."""
    classes = []
    for i, cls in enumerate(system.classes):
        own = {name: values[i] for name, values in fields.items() if i < len(values) and name in cls.state_defaults}
        classes.append(delivery.with_fields(cls, own))
    return system.replace(protocol=classes).initial()


SYSTEM = System([ReplicatedLog] * 2 + [Client], proposals={2: "red"})
RED, BLUE = Entry(2, 1, "red"), Entry(2, 1, "blue")


def test_same_log_detects_conflict():
    c = with_fields(SYSTEM, log=({2: RED}, {1: RED, 2: BLUE}))
    red, blue = (f"Entry(client=2, serial=1, command={color})" for color in ("red", "blue"))
    assert SameLog().check(c) == ((0, 1), f"in slot 2, A has {red}, and B has {blue}")


def test_same_states_detects_divergence():
    states = (frozenset({("x", 1)}), frozenset()), (frozenset(), frozenset())
    assert SameStates().check(with_fields(SYSTEM, last_applied=(3, 3), state=states)) == (
        (0, 1), "after slot 3, A is in state {(x, 1)}, and B in {}",
    )  # fmt: skip
    assert not SameStates().check(with_fields(SYSTEM, last_applied=(3, 2), state=states))


def test_answers_stand_detects_mismatch():
    sessions = frozenset({(2, 1, "blue")})
    state = (frozenset(), sessions)
    answers = (None, None, ((1, "put", "red"),))
    c = with_fields(SYSTEM, state=(state, state), answers=answers)
    assert AnswersStand().check(c) == ((2, 0), "C received red for put, but A stored blue")


# -- reads that take no slot ----------------------------------------------------------------------------------


def read_behind_a_partition(protocol, seed):
    """D writes 1 and is partitioned with the leader A. E writes 2 on the other side, and then D reads."""
    faults = [
        Partition(20.0, 60.0, [{0, 3}, {1, 2, 4}]),
        (0.0, Propose(3, Put("x", 1))), (21.0, Propose(4, Put("x", 2))), (50.0, Propose(3, Get("x"))),
    ]  # fmt: skip
    run = simulate(System([protocol] * 3 + [Client] * 2, network="lossy"), seed, faults=faults, until=200)
    write_time = [time for time, c in zip(run.times, run.configurations[1:]) if c.state(4)["answers"]][0]
    assert write_time < 50
    return run


def test_read_is_not_stale_behind_partition():
    for seed in range(10):
        run = read_behind_a_partition(MultiPaxos, seed)
        assert run.last.state(3)["answers"][-1] == (2, Get("x"), 2)
        assert not run.check([Linearizable(KeyValue())])
