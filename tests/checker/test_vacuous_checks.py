"""A check doesn't pass just because the interesting thing can't happen."""

import pytest

from consensus_lab import (
    Message,
    Node,
    ProtocolError,
    System,
    always,
    every_step,
    explore,
    fuzz,
    leads_to,
    sometimes,
    verdict,
)


class Update(Message):
    value: str


class NeverResends(Node):
    decides = False
    value: str | None = None

    def propose(self, value):
        self.broadcast(Update(value))

    def receive(self, sender, message):
        self.value = message.value


def agree(c):
    return c[0].value == c[1].value


SYSTEM = System(NeverResends, 2, {0: "red"})
AT_REST = [
    always(lambda c: c.in_flight or agree(c)),
    always(lambda c: c.in_flight_count or agree(c)),
    always(lambda c: agree(c) or not c.system.is_quiescent(c)),
    every_step(lambda _, after: after.in_flight or agree(after)),
    leads_to(lambda c: not c.in_flight, agree),
]


@pytest.mark.parametrize("prop", AT_REST)
def test_lossy_search_refuses_a_property_of_the_messages_and_its_advice_works(prop):
    lossy = SYSTEM.replace(network="lossy")
    for reduce in True, False:
        with pytest.raises(ProtocolError, match="losses=1"):
            explore(lossy, properties=[prop], reduce=reduce)
    with pytest.raises(ProtocolError, match="losses=1"):
        verdict(**lossy.arguments, properties=[prop])
    assert explore(SYSTEM.replace(losses=1), properties=[prop]).results.status == "violated"


def test_fuzz_refuses_it_too():
    with pytest.raises(ProtocolError, match="losses=1"):
        fuzz(SYSTEM.replace(network="lossy"), properties=AT_REST[0], schedules=1)


@pytest.mark.parametrize("fault", [{"restarts": 1}, {"restarts": None}, {"atomic_broadcast": False}])
def test_fault_that_needs_a_crash_is_inconclusive_without_one(fault):
    properties = [always(lambda c: c[1].value != "blue"), sometimes(lambda c: c.crashed)]
    results = explore(SYSTEM.replace(**fault), properties=properties).results
    assert all(result.status == "inconclusive" and "raise crashes" in result.reason for result in results)
    assert explore(SYSTEM.replace(crashes=1, **fault), properties=properties).results


def test_bound_cannot_count_the_messages_of_a_lossy_network():
    with pytest.raises(ProtocolError, match="bound: .*losses=1"):
        explore(SYSTEM.replace(network="lossy"), bound=lambda c: len(c.in_flight) <= 3)
