from consensus_lab import Message, Node


class CompareAndSet(Message):
    expected: str | None
    new: str
    caption = "if it is {expected}, make it {new}"


class Holds(Message):
    value: str | None
    caption = "it is {value}"


class CasMemory(Node):
    """Node 0: one variable."""

    value: str | None = None
    decides = False

    def receive(self, sender, message):
        match message:
            case CompareAndSet(expected, new):
                if self.value == expected:
                    self.value = new
                self.send(sender, Holds(self.value))


class CasThread(Node):
    """Every other node: decide the variable's final value."""

    def propose(self, value):
        pass  # your code here

    def receive(self, sender, message):
        pass  # your code here
