from consensus_lab import Message, Node


class Ask(Message):
    value: str

    caption = "can we use {value}?"


class Final(Message):
    value: str

    caption = "it is {value}"


class FirstValue(Node):
    """Two nodes get proposals. Every node must decide the same value."""

    value: str | None = None

    def propose(self, value):
        self.broadcast(Final(value))

    def receive(self, sender, message):
        match message:
            case Ask(value):
                pass
            case Final(value):
                if self.decided is None:
                    self.decide(value)
