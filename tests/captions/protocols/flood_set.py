"""Flooding consensus with one round too few (a counterexample).

A reader should see that A and B both stop waiting before they hear from each other, and that they therefore decide
different values.
"""

from consensus_lab import Message, Node, System, explore
from consensus_lab.widgets import Figure


class Flood(Message):
    value: str


class FloodSet(Node):
    known: set = set()

    def propose(self, value):
        self.broadcast(Flood(value))
        self.set_timer("end of round", after=3)

    def receive(self, sender, message):
        self.known.add(message.value)

    def timeout(self, name):
        self.decide(min(self.known))


def figure():
    system = System(FloodSet, n=3, proposals={0: "blue", 1: "red", 2: "red"}, timeouts=3)
    return Figure(explore(system).results["Agreement"].run, "One round of flooding", show=["Agreement"])
