"""Best-effort broadcast isn't reliable broadcast, on a space-time diagram (a counterexample).

A reader should see that A sends to both B and C and crashes, that one copy arrives and the other is lost, and that
one correct node has therefore delivered a message that the other never will.
"""

from consensus_lab import Message, Node, System, explore, leads_to
from consensus_lab.widgets import Figure


class Data(Message):
    origin: int
    text: str


class BestEffort(Node):
    decides = False
    delivered: set = set()

    def propose(self, text):
        self.broadcast(Data(self.id, text))

    def receive(self, sender, message):
        self.delivered.add((message.origin, message.text))


def figure():
    system = System(BestEffort, n=3, proposals={0: "hello"}, crashes=1, atomic_broadcast=False)
    all_or_none = leads_to(
        lambda c: any(node.delivered for node in (c[1], c[2]) if node.up),
        lambda c: all(node.delivered for node in c if node.up),
        name="All or none",
    )
    run = explore(system, properties=[all_or_none]).results["All or none"].run
    return Figure(run, "Best-effort broadcast", view="spacetime")
