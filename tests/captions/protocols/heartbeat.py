"""A heartbeat failure detector in an asynchronous network (a counterexample).

A reader should see that the server is alive and its heartbeat is still on its way when the monitor times out and
suspects it.
"""

from consensus_lab import Message, Node, NodeId, System, explore, never
from consensus_lab.widgets import Figure


class Heartbeat(Message):
    pass


class Server(Node):
    decides = False

    def start(self):
        self.timeout("beat")

    def timeout(self, name):
        self.send(1, Heartbeat())
        self.set_timer("beat", after=1)

    def receive(self, sender, message):
        pass


class Monitor(Node):
    decides = False
    suspected: set[NodeId] = set()

    def start(self):
        self.set_timer("silence", after=3)

    def receive(self, sender, message):
        self.suspected.discard(sender)
        self.set_timer("silence", after=3)

    def timeout(self, name):
        self.suspected.add(0)


def figure():
    system = System([Server, Monitor], names=["Server", "Monitor"], crashes=1, timeouts=3)
    accuracy = never(lambda c: 0 in c[1].suspected and c[0].up, name="Strong accuracy")
    return Figure(explore(system, properties=[accuracy]).results[accuracy.name].run, "A false suspicion")
