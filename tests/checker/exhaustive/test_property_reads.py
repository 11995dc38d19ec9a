"""What a property reads is inferred, so neither caching nor discarding messages changes its result."""

import pytest

from consensus_lab import (
    Agreement,
    Message,
    Node,
    Property,
    System,
    Termination,
    every_step,
    explore,
    fuzz,
    leads_to,
    never,
)


class Note(Message):
    text: str


class Chatty(Node):
    """Node 0 tells the others to decide. Each then sends it a note, which it ignores."""

    def start(self):
        if self.id == 0:
            self.broadcast(Note("decide"))

    def receive(self, sender, message):
        if message.text == "decide":
            self.decide("done")
            self.send(0, Note("thanks"))


class BDecidesFirst(Agreement):
    def check(self, configuration):
        return ((2,), "C was first") if 2 in configuration.decisions and 1 not in configuration.decisions else None


class NothingLeft(Property):
    eventual = True

    def check(self, configuration):
        is_left = configuration.in_flight and configuration.system.is_quiescent(configuration)
        return ((), "a note is left") if len(configuration.decisions) == 3 and is_left else None


class AllNotesRead(Termination):
    def undecided(self, configuration):
        return tuple(e.sender for e in configuration.in_flight) if len(configuration.decisions) == 3 else ()


def after_deciding(condition):
    return never(lambda c: len(c.decisions) == 3 and condition(c), "P")


PROPERTIES = {
    "subclass of Agreement": BDecidesFirst(),
    "in_flight": after_deciding(lambda c: c.in_flight),
    "in_flight_count": after_deciding(lambda c: c.in_flight_count),
    "text": after_deciding(lambda c: "2 in flight" in str(c)),
    "quiescence": after_deciding(lambda c: not c.system.is_quiescent(c)),
    "trigger": leads_to(lambda c: len(c.decisions) == 3 and c.in_flight, lambda c: False),
    "step": every_step(lambda before, after: len(before.decisions) < 3 or len(before.in_flight) < 2),
    "eventual": NothingLeft(),
    "subclass of Termination": AllNotesRead(),
}


@pytest.mark.parametrize("stop_on_violation", [False, True])
@pytest.mark.parametrize("prop", PROPERTIES.values(), ids=PROPERTIES)
def test_violation_is_found(prop, stop_on_violation):
    graph = explore(System(Chatty, 3, crashes=1), properties=[prop], stop_on_violation=stop_on_violation)
    assert graph.results[prop.name].status == "violated"


def test_messages_are_discarded_unless_a_property_reads_them():
    system = System(Chatty, 3)
    assert len(explore(system, properties=[after_deciding(lambda c: False)])) < len(explore(system, reduce=False))


def test_fuzz_checks_steps_that_change_only_the_network():
    one_left = after_deciding(lambda c: [e.sender for e in c.in_flight] == [1])
    assert fuzz(System(Chatty, 3), properties=[one_left], schedules=25).run
