"""Message cost and latency of the replication protocols."""

import pytest

from consensus_book.chapters.deeper.replication_cost import Costs, measure_costs
from consensus_book.protocols import Register
from consensus_lab.protocols import CoordinatedMachine, MultiPaxos, ReplicatedLog


@pytest.mark.parametrize("protocol, messages, latency", [
    (CoordinatedMachine, 2, 2),  # request and reply
    (MultiPaxos, 2 + 3 * 2, 4),  # plus one round trip and a commit notice per follower
    (Register, 2 + 4 * 2, 6),  # plus two round trips
    (ReplicatedLog, 2 + 5 * 2, 6),  # plus two round trips and a commit notice
])  # fmt: skip
def test_single_client_cost(protocol, messages, latency):
    assert measure_costs(protocol, clients=1) == Costs(messages, latency, latency, 1 / latency, messages)


@pytest.mark.ci
def test_contention_slows_register_but_not_leader():
    leader, register = measure_costs(MultiPaxos, clients=3), measure_costs(Register, clients=3)
    assert leader.latency == 4 and leader.throughput == pytest.approx(0.75, abs=0.01)
    assert register.latency > 3 * measure_costs(Register, clients=1).latency


def test_more_servers_add_messages_but_not_latency():
    three, five = measure_costs(MultiPaxos, clients=1), measure_costs(MultiPaxos, clients=1, n=5)
    assert five.messages == 2 + 3 * 4 and five.latency == three.latency
