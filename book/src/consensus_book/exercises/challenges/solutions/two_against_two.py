from consensus_lab import Message, Node


class Vote(Message):
    value: str

    caption = "I vote {value}"


class TwoAgainstTwo(Node):
    """Majority voting. Once all the votes are in, break a tie alphabetically."""

    vote: str | None = None
    votes: dict = {}  # node -> value

    def propose(self, value):
        self.cast(value)

    def cast(self, value):
        if self.vote is None:
            self.vote = value
            self.broadcast(Vote(value))

    def receive(self, sender, message):
        self.cast(message.value)
        self.votes[sender] = message.value
        values = list(self.votes.values())
        winners = [value for value in values if values.count(value) >= self.majority]
        if winners or len(values) == len(self.nodes):
            self.decide(min(winners or values))
