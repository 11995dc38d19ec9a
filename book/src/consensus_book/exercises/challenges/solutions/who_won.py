from consensus_lab import Node


class WhoWon(Node):
    """A value is chosen once a majority has voted for it in one ballot."""

    voters: dict = {}  # ballot -> the nodes that voted in it

    client = True  # doesn't vote: self.nodes and self.majority count only the voters

    def receive(self, sender, vote):
        voters = self.voters.setdefault(vote.ballot, set())
        voters.add(sender)
        if len(voters) >= self.majority:
            self.decide(vote.value)
