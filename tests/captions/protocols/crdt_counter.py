"""A grow-only counter whose replicas converge (a correct run).

A reader should see that A adds 2 and C adds 1, that each replica keeps one count for each node, and that all three
end with the total 3.
"""

from consensus_lab import Message, Node, System, simulate
from consensus_lab.widgets import Figure


class Merge(Message):
    counts: dict


class GCounter(Node):
    decides = False
    total: int = 0

    def __init__(self):
        self.counts = {node: 0 for node in self.nodes}

    def propose(self, amount):
        self.counts[self.id] += amount
        self.broadcast(Merge(self.counts))

    def receive(self, sender, message):
        for node, count in message.counts.items():
            self.counts[node] = max(self.counts[node], count)
        self.total = sum(self.counts.values())


def figure():
    return Figure(simulate(System(GCounter, n=3, proposals={0: 2, 2: 1}), seed=0), "A grow-only counter")
