from consensus_lab import Message, Node


class Say(Message):
    value: str

    caption = "it is {value}"


class OneVoice(Node):
    """One node gets a proposal. Every node must decide that value."""

    def propose(self, value):
        self.decide(value)

    def receive(self, sender, message):
        pass
