"""On the default network, `fuzz` delays messages for long, but doesn't lose them."""

from random import Random

import pytest

from consensus_book.chapters.paxos import AdoptMostCommon
from consensus_lab import Agreement, System, fuzz
from consensus_lab.checker.fuzzing.schedulers import LeaderScheduler, RandomScheduler
from consensus_lab.protocols import MajorityVote


@pytest.mark.slow
def test_bug_that_needs_a_stale_node_is_usually_found():
    system = System(AdoptMostCommon, 3, {0: "a", 1: "b", 2: "c"}, timeouts=None)
    results = [fuzz(system, properties=[Agreement()], seed=seed, schedules=200, seconds=600) for seed in range(5)]
    assert sum(result.run is not None for result in results) >= 3


@pytest.mark.parametrize("scheduler_class", [RandomScheduler, LeaderScheduler])
def test_schedule_delivers_every_message_before_it_ends(scheduler_class):
    system = System(MajorityVote, 4, {0: "red"}, crashes=1)  # Its longest run fits in the shortest schedule.
    for seed in range(100):
        scheduler = scheduler_class(system, Random(seed), max_events=100)
        while scheduler.step():
            assert scheduler.can_continue() != scheduler.last.is_quiescent()
        assert scheduler.last.is_quiescent()
