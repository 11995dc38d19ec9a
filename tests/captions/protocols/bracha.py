"""Bracha's reliable broadcast with n = 4, f = 1 and a silent traitor, a correct simulated run.

A reader should see three phases (Init, Echo, Ready), a node sending Ready after three Echoes, and all three honest
nodes delivering after three Readys.
"""

from consensus_lab import Message, Node, NodeId, System, simulate
from consensus_lab.widgets import Figure


class Init(Message):
    value: str


class Echo(Message):
    value: str


class Ready(Message):
    value: str


class Honest(Node):
    decides = False
    echoes: set[NodeId] = set()
    readies: set[NodeId] = set()
    sent_ready: bool = False
    delivered: str | None = None

    def propose(self, value):
        self.broadcast(Init(value))

    def receive(self, sender, message):
        match message:
            case Init(value):
                self.broadcast(Echo(value))
            case Echo():
                self.echoes.add(sender)
            case Ready():
                self.readies.add(sender)
        if not self.sent_ready and (len(self.echoes) >= 3 or len(self.readies) >= 2):
            self.sent_ready = True
            self.broadcast(Ready(message.value))
        if len(self.readies) >= 3:
            self.delivered = message.value


class Traitor(Node):
    decides = False

    def receive(self, sender, message):
        pass


def figure():
    return Figure(
        simulate(System([Honest, Honest, Honest, Traitor], proposals={0: "attack"}), seed=0), "Bracha broadcast"
    )
