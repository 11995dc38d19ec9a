"""Echo: a value counts once a majority has repeated it. It's safe, but two proposals can get stuck."""

from consensus_lab import Message, Node, NodeId


class Say(Message):
    value: str
    caption = "I say {value}"


class Echo(Message):
    value: str
    caption = "I echo {value}"


class Ready(Message):
    value: str
    caption = "a majority echoed {value}"


class EchoBroadcast(Node):
    """Say, echo, ready: half of Bracha's reliable broadcast."""

    vote: str | None = None  # the value that this node has repeated
    votes: dict[NodeId, str] = {}  # node -> value

    def propose(self, value):
        self.broadcast(Say(value))

    def receive(self, sender, message):
        match message:
            case Say(value) if self.vote is None:
                self.vote = value
                self.broadcast(Echo(value))
            case Echo(value):
                self.votes[sender] = value
                if list(self.votes.values()).count(value) == self.majority:
                    self.broadcast(Ready(value))
            case Ready(value):
                self.decide(value)
