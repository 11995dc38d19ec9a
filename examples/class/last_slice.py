from consensus_lab import Message, Node


class MayI(Message):
    caption = "may I have the last slice?"


class Yes(Message):
    caption = "it is yours"


class Kitchen(Node):
    """Node 0 has the slice, and the others ask for it."""

    eats: bool = False

    decides = False
    durable = ("eats",)

    def start(self):
        if self.id != 0:
            self.send(0, MayI())

    def receive(self, sender, message):
        match message:
            case MayI():
                self.send(sender, Yes())
            case Yes():
                self.eats = True
