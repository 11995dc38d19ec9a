from consensus_lab import Node


class WhoWon(Node):
    """A reporter. It hears every vote, sooner or later, and believes the first."""

    voters: dict = {}

    client = True  # doesn't vote: self.nodes and self.majority count only the voters

    def receive(self, sender, vote):
        # vote.ballot, vote.value
        if self.decided is None:
            self.decide(vote.value)
