from consensus_lab import Message, Node, NodeId


class VoteFor(Message):
    value: str
    caption = "vote for {value}!"


class Voted(Message):
    value: str
    caption = "I vote {value}"


class SwitchingVote(Node):
    """Majority voting. A red voter that sees a tie switches to blue."""

    vote: str | None = None
    votes: dict[NodeId, str] = {}  # node -> value

    def propose(self, value):
        self.broadcast(VoteFor(value))

    def receive(self, sender, message):
        match message:
            case VoteFor(value) if self.vote is None:
                self.vote = value
                self.broadcast(Voted(value))
            case Voted(value) if self.decided is None:
                if self.votes.get(sender) != "blue":  # blue is final
                    self.votes[sender] = value
                votes = list(self.votes.values())
                if votes.count(self.votes[sender]) >= self.majority:
                    self.decide(self.votes[sender])
                elif self.vote == "red" and self.should_switch(votes):
                    self.vote = "blue"
                    self.broadcast(Voted("blue"))

    def should_switch(self, votes):
        return votes.count("red") == votes.count("blue")
