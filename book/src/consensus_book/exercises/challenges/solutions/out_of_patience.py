from consensus_lab import Message, Node


class Vote(Message):
    value: object

    caption = "I vote {value}"


class Ask(Message):
    value: object

    caption = "I vote {value}, and what do you vote?"


class OutOfPatience(Node):
    """On a timeout, ask again instead of guessing."""

    vote: str | None = None
    votes: dict = {}  # node -> value

    def propose(self, value):
        if self.vote is None:
            self.vote = value
            self.ask()

    def ask(self):
        self.broadcast(Ask(self.vote))
        self.set_timer("again", after=5.0)

    def timeout(self, name):
        self.ask()

    def receive(self, sender, message):
        if self.vote is None:
            self.vote = message.value
            self.set_timer("again", after=5.0)
        if isinstance(message, Ask) and sender != self.id:
            self.send(sender, Vote(self.vote))
        self.votes[self.id] = self.vote
        self.votes[sender] = message.value
        values = list(self.votes.values())
        winners = [value for value in values if values.count(value) >= self.majority]
        if winners:
            self.decide(winners[0])
            self.clear_timer("again")
