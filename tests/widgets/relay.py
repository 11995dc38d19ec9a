"""A protocol in which every node passes a value on."""

from consensus_lab import Message, Node


class Token(Message):
    holder: int


class Relay(Node):
    """Forwards every message and never decides."""

    def propose(self, value):
        self.send((self.id + 1) % 3, Token(self.id))

    def receive(self, sender, message):
        self.send((self.id + 1) % 3, message)
