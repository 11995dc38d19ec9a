from consensus_lab import Message, Node, NodeId


class Vote(Message):
    value: str

    caption = "I vote {value}"


class SplitVote(Node):
    """Vote for the first value you hear. A majority decides."""

    vote: str | None = None
    votes: dict[NodeId, str] = {}  # node -> value

    def propose(self, value):
        self.cast(value)

    def cast(self, value):
        if self.vote is None:
            self.vote = value
            self.broadcast(Vote(value))

    def receive(self, sender, message):
        self.cast(message.value)
        self.votes[sender] = message.value
        agreed = list(self.votes.values()).count(message.value)
        if agreed >= self.majority:
            self.decide(message.value)
