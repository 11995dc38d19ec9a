"""Check the claims in the reference's page on the system model."""

import pytest

from consensus_lab import Agreement, Message, Node, System, Termination, explore, never
from consensus_lab.protocols import MajorityVote, TieBreakVote
from consensus_lab.protocols.voting import Voted, VoteFor

PROPOSALS = {0: "red", 1: "blue"}


class Liar(MajorityVote):
    decides = False

    def receive(self, sender, message):
        if isinstance(message, VoteFor):
            self.send(sender, Voted(message.value))


class Announcement(Message):
    value: object


class Announcer(Node):
    def propose(self, value):
        self.broadcast(Announcement(value))

    def receive(self, sender, message):
        self.decide(message.value)


class Display(Node):
    price: int = 0
    went_down: bool = False

    def propose(self, prices):
        for price in prices:
            self.send(1, Announcement(price))

    def receive(self, sender, message):
        self.went_down, self.price = message.value < self.price, message.value


@pytest.mark.ci
@pytest.mark.parametrize(
    "protocol, faults, prop, length",
    [
        (MajorityVote, {"crashes": 1}, Termination(), 7),
        (MajorityVote, {"crashes": 1, "restarts": 1}, Agreement(), 8),
        (MajorityVote, {"links": [{0, 1}, {1, 2}]}, Termination(), 9),
        (MajorityVote, {"losses": 1}, Termination(), 12),
        ([MajorityVote, MajorityVote, Liar], {}, Agreement(), 6),
        (TieBreakVote, {"timeouts": 1}, Agreement(), 6),
    ],
)
def test_each_fault_breaks_majority_voting(protocol, faults, prop, length):
    assert explore(System(MajorityVote, 3, PROPOSALS), properties=[prop])
    graph = explore(System(protocol, 3, PROPOSALS, **faults), properties=[prop], stop_on_violation=True)
    assert len(graph.violations[prop.name]) == length


def test_crash_can_interrupt_only_a_broadcast_that_is_not_atomic():
    system = System(Announcer, 3, {0: "red"}, crashes=1)
    assert explore(system)
    assert len(explore(system.replace(atomic_broadcast=False)).violations["Termination"]) == 4


def test_lossy_network_can_lose_a_single_message_unless_it_is_to_the_sender():
    graph = explore(System(Announcer, 3, {0: "red"}, network="lossy"))
    assert graph.complete and len(graph.violations["Termination"]) == 3
    assert all(c[0].decided == "red" for c in graph if c.proposed)
    assert not any(envelope.sender == envelope.receiver for c in graph for envelope in c.in_flight)


@pytest.mark.parametrize("network, status", [("fifo", "holds"), ("reliable", "violated"), ("lossy", "violated")])
def test_only_a_fifo_network_keeps_the_order(network, status):
    system = System(Display, 2, {0: [100, 120]}, network=network)
    assert explore(system, properties=[never(lambda c: c[1].went_down)]).results.status == status
