from consensus_lab import Message, Node


class Vote(Message):
    value: str

    caption = "I vote {value}"


class WithoutABoss(Node):
    """Vote for the first value you hear. A majority decides."""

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
        agreed = list(self.votes.values()).count(message.value)
        if agreed >= self.majority:
            self.decide(message.value)


class FewerMessages(WithoutABoss):
    """Non-proposers reply only to the proposer: with three nodes, those two are a majority."""

    asked: bool = False

    def propose(self, value):
        self.asked = self.vote is None
        super().propose(value)

    def receive(self, sender, message):
        if not self.asked:
            self.vote = self.vote or message.value
            self.votes[self.id] = self.vote
            self.send(sender, Vote(self.vote))
        super().receive(sender, message)
