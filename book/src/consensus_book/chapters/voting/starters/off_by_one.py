from consensus_lab import Message, Node, NodeId


class VoteFor(Message):
    value: str
    caption = "vote for {value}!"


class Voted(Message):
    value: str
    caption = "I voted {value}"


class TidyVote(Node):
    """Vote for the first value heard. More than half of the votes win."""

    vote: str | None = None
    votes: dict[NodeId, str] = {}  # node -> value

    def propose(self, value):
        self.broadcast(VoteFor(value))

    def receive(self, sender, message):
        match message:
            case VoteFor(value) if self.vote is None:
                self.vote = value
                self.broadcast(Voted(value))
            case Voted(value):
                self.votes[sender] = value
                votes = list(self.votes.values()).count(value)
                majority = 2 * votes >= len(self.nodes)
                if majority:
                    self.decide(value)
