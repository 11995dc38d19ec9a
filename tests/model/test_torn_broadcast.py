"""Tests for non-atomic broadcast, where a crashed node's messages may reach only some receivers."""

import pytest

from consensus_lab import Crash, Drop, ProtocolError, Run, System, explore
from consensus_lab.protocols import MajorityVote
from tests.model.small import explore_naively

PROPOSALS = {0: "red", 1: "blue"}


def test_only_crashed_senders_lose_messages():
    system = System(MajorityVote, 3, PROPOSALS, crashes=1, atomic_broadcast=False)
    run = Run(system).then(*system.enabled_events(system.initial())[:2])  # both nodes propose and broadcast
    assert not any(isinstance(event, Drop) for event in system.enabled_events(run.last))
    torn = run.then(Crash(0))
    lost = [event for event in system.enabled_events(torn.last) if isinstance(event, Drop)]
    assert lost and {event.envelope.sender for event in lost} == {0}
    torn = torn.then(lost[0])
    assert Run.from_json(torn.to_json(), MajorityVote) == torn and '"atomic_broadcast":false' in torn.to_json()
    with pytest.raises(ProtocolError, match="does not drop messages"):
        run.then(lost[0])
    atomic = System(MajorityVote, 3, PROPOSALS, crashes=1)
    with pytest.raises(ProtocolError, match="does not drop messages"):
        Run(atomic, torn.events[:-1]).then(lost[0])


@pytest.mark.ci
@pytest.mark.parametrize("network", ["reliable", "fifo"])
def test_searches_agree_with_torn_broadcasts(network):
    system = System(MajorityVote, 3, {0: "red"}, network=network, crashes=1, atomic_broadcast=False)
    naive = explore_naively(system, max_states=50_000)
    assert set(explore(system, reduce=False)) == set(naive)
    result = [
        {name: len(run) for name, run in explore(system, reduce=reduce).violations.items()} for reduce in (False, True)
    ]
    assert result[0] == result[1]


def test_atomic_broadcast_must_be_bool():
    with pytest.raises(ProtocolError, match="atomic_broadcast must be True or False, got 1"):
        System(MajorityVote, 3, atomic_broadcast=1)
