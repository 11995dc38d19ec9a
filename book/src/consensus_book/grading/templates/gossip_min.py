"""Gossip: forward the smallest value seen, and decide once no smaller one can arrive. When is that?"""

from consensus_lab import Message, Node, NodeId


class Smallest(Message):
    value: str
    caption = "the smallest value I've seen is {value}"


class GossipMin(Node):
    smallest: str | None = None
    senders: set[NodeId] = set()

    def propose(self, value):
        self.learn(value)

    def receive(self, sender, message):
        self.senders.add(sender)
        self.learn(message.value)
        if len(self.senders) == len(self.nodes):
            self.decide(self.smallest)  # everybody has told me something

    def learn(self, value):
        if self.smallest is None or value < self.smallest:
            self.smallest = value
            self.broadcast(Smallest(value))
