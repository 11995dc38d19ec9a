from consensus_lab import Message, Node, NodeId

B, C = 1, 2


class Initialize(Message):
    value: str
    caption = "please initialize to {value}"


class Final(Message):
    value: str
    caption = "the value is {value}"


class Moved(Message):
    caption = "ask B from now on"


class Handover(Node):
    """The chapter's coordinator, which moves from C to B."""

    coordinator: NodeId = C
    request: str | None = None  # what this node's client proposed
    value: str | None = None  # what this node picked as coordinator

    def start(self):
        if self.id == C:
            self.set_timer("maintenance", after=3)

    def timeout(self, name):
        self.broadcast(Moved())

    def propose(self, value):
        self.request = value
        self.send(self.coordinator, Initialize(value))

    def receive(self, sender, message):
        match message:
            case Moved():
                self.coordinator = B
                if self.request is not None:  # C may never answer
                    self.send(B, Initialize(self.request))
            case Initialize(value) if self.value is None:
                self.value = value
                self.broadcast(Final(value))
            case Final(value):
                self.decide(value)
