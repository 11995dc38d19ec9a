"""`fuzz` gets through a long workload, or says that it didn't."""

from functools import partial

import pytest

from consensus_lab import Node, ProtocolError, System, always, fuzz, sometimes
from consensus_lab.checker import Linearizable
from consensus_lab.protocols import Client, KeyValue, Put, Raft
from tests.checker.fuzzing.workloads import LINEARIZABLE, Stonewaller, build_workload

search = partial(fuzz, properties=[LINEARIZABLE], schedules=20, seconds=600)


@pytest.mark.ci
@pytest.mark.parametrize("network", ["reliable", *(pytest.param(n, marks=pytest.mark.slow) for n in ("lossy", "fifo"))])
def test_bug_at_the_end_of_a_workload_is_found(network):
    assert len(search(build_workload(20, network=network)).run) > 200


@pytest.mark.ci
@pytest.mark.parametrize("faults", [{}, {"network": "lossy"}, {"crashes": 2}, {"losses": 2}])
def test_unfinished_workload_is_an_error(faults):
    with pytest.raises(ProtocolError, match="Linearizable: .*operation pending.*set max_events"):
        search(build_workload(2, Stonewaller, **faults))


def test_chosen_limit_is_reported_instead():
    found = search(build_workload(20), max_events=15)
    assert found.run is None and found.events <= 20 * 15
    assert found.cut_off == 20 and "20 of them cut off" in str(found)


def test_history_without_a_response_tests_nothing():
    with pytest.raises(ProtocolError, match="no operation ever returns"):
        search(build_workload(0, Stonewaller), max_events=30)


class Clock(Node):
    ticks: int = 0

    def start(self):
        self.set_timer("tick")

    def timeout(self, name):
        self.ticks += 1
        self.start()


@pytest.mark.ci
@pytest.mark.parametrize("ticks, options", [(300, {"schedules": 100}), (2_500, {"max_events": 2_500})])
def test_timers_alone_can_make_a_long_schedule(ticks, options):
    late = sometimes(lambda c: c[0].ticks == ticks, "late")
    found = search(System(Clock, 1, timeouts=None), properties=[late, always(lambda c: c[0].ticks <= 2_500)], **options)
    assert found.run is None and len(found.results["late"].run) == ticks


@pytest.mark.ci
def test_raft_finishes_a_workload_although_it_never_stops():
    commands = tuple(Put("x", value) for value in range(20))
    system = System([Raft, Raft, Raft, Client], proposals={3: commands}, network="lossy", timeouts=None)
    finishes = sometimes(lambda c: len(c[3].answers) == 20)
    found = search(system, properties=[Linearizable(KeyValue()), finishes])
    assert found.run is None and found.cut_off == 20
