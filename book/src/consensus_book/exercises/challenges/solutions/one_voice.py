from consensus_lab import Message, Node


class Say(Message):
    value: str

    caption = "it is {value}"


class OneVoice(Node):
    """The proposer tells everybody, itself included."""

    def propose(self, value):
        self.broadcast(Say(value))

    def receive(self, sender, message):
        self.decide(message.value)
