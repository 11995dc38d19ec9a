from consensus_lab import Message, Node


class Ask(Message):
    value: str

    caption = "can we use {value}?"


class Final(Message):
    value: str

    caption = "it is {value}"


class TwoVoices(Node):
    """Node 0 accepts the first proposal it receives and announces it."""

    value: str | None = None

    def propose(self, value):
        self.send(0, Ask(value))

    def receive(self, sender, message):
        match message:
            case Ask(value) if self.value is None:
                self.value = value
                self.broadcast(Final(value))
            case Final(value):
                self.decide(value)
