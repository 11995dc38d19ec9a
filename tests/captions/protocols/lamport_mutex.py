"""Lamport's mutual exclusion on channels that aren't FIFO (a counterexample).

A reader should see each node's queue of (timestamp, node) requests, that an acknowledgment overtakes an earlier
request, and that A and B are then both in the critical section.
"""

from consensus_lab import Message, Node, System, at_most_one, explore
from consensus_lab.widgets import Figure


class Request(Message):
    time: int


class Ack(Message):
    time: int


class Lamport(Node):
    decides = False
    clock: int = 0
    request: tuple | None = None
    queue: list = []
    last_seen: dict = {}
    in_critical_section: bool = False

    def others(self):
        return [node for node in self.nodes if node != self.id]

    def propose(self, value):
        self.clock += 1
        self.request = (self.clock, self.id)
        self.queue = sorted([*self.queue, self.request])
        for node in self.others():
            self.send(node, Request(self.clock))

    def receive(self, sender, message):
        self.clock = max(self.clock, message.time) + 1
        self.last_seen[sender] = max(message.time, self.last_seen.get(sender, 0))
        if isinstance(message, Request):
            self.queue = sorted([*self.queue, (message.time, sender)])
            self.send(sender, Ack(self.clock))
        if self.request and self.queue[0] == self.request:
            self.in_critical_section = all((self.last_seen.get(n, 0), n) > self.request for n in self.others())


def figure():
    system = System(Lamport, n=2, proposals={0: "lock", 1: "lock"})
    mutex = at_most_one(lambda node: node.in_critical_section, name="Mutual exclusion")
    run = explore(system, properties=[mutex]).results["Mutual exclusion"].run
    return Figure(run, "Lamport's mutex needs FIFO channels", show=[mutex])
