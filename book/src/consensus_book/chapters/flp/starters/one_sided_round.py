from consensus_lab import Message, Node


class Voted(Message):
    value: str


class Round(Node):
    votes: list = []
    has_voted: bool = False

    def propose(self, value):
        if not self.has_voted:
            self.has_voted = True
            self.broadcast(Voted(value))

    def receive(self, sender, message):
        if len(self.votes) == self.majority:
            return
        self.votes.append(message.value)
        self.votes.sort()
        if len(self.votes) == self.majority:
            value = self.winner(self.votes)
            if value:
                self.decide(value)

    def winner(self, votes):
        return max(votes, key=votes.count)
