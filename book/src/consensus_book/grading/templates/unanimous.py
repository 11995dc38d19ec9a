"""Unanimous: decide when everybody wants the same value. With different proposals, that never happens."""

from consensus_lab import Message, Node, NodeId


class Say(Message):
    value: str
    caption = "I propose {value}"


class Unanimous(Node):
    heard: dict[NodeId, str] = {}  # node -> value

    def propose(self, value):
        if self.id not in self.heard:
            self.broadcast(Say(value))

    def receive(self, sender, message):
        self.heard[sender] = message.value
        wanted = set(self.heard.values())
        if len(self.heard) == len(self.nodes) and len(wanted) == 1:
            self.decide(message.value)
