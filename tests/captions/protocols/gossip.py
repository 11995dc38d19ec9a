"""Push gossip among eight nodes (a correct run).

A reader should see the rumor spread from A until every node is infected, and from which node each one heard it.
"""

from consensus_lab import Message, Node, System, simulate
from consensus_lab.widgets import Figure


class Rumor(Message):
    hops: int


class Gossiper(Node):
    decides = False
    infected: bool = False
    parent: int | None = None

    def spread(self, hops):
        self.infected = True
        others = [node for node in self.nodes if node != self.id]
        for _ in range(3):
            target = self.choose(others)
            others.remove(target)
            self.send(target, Rumor(hops + 1))

    def propose(self, value):
        self.spread(0)

    def receive(self, sender, rumor):
        if not self.infected:
            self.parent = sender
            self.spread(rumor.hops)


def figure():
    return Figure(simulate(System(Gossiper, n=8, proposals={0: "rumor"}), seed=3), "Push gossip")
