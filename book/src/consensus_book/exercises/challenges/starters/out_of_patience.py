from consensus_lab import Message, Node


class Vote(Message):
    value: str

    caption = "I vote {value}"


class OutOfPatience(Node):
    """Vote for the first value you hear. On a timeout, decide using the votes so far."""

    vote: str | None = None
    votes: dict = {}  # node -> value

    def propose(self, value):
        self.cast(value)

    def cast(self, value):
        if self.vote is None:
            self.vote = value
            self.broadcast(Vote(value))
            self.set_timer("enough", after=5.0)

    def receive(self, sender, message):
        self.cast(message.value)
        self.votes[sender] = message.value
        values = list(self.votes.values())
        winners = [value for value in values if values.count(value) >= self.majority]
        if winners or len(values) == len(self.nodes):
            self.decide(min(winners or values))

    def timeout(self, name):
        if self.decided is None:
            self.decide(min(self.votes.values()))
