"""Majority voting with a tie-break: if the last vote takes too long, decide without it.

This resolves a split vote, and tolerates one node that crashes before voting. It is not safe: one node may time out
and decide without a vote that another node receives. A missing vote and a delayed vote look the same.
"""

from consensus_lab.protocols.voting.majority import MajorityVote, VoteFor


class TieBreakVote(MajorityVote):
    """Majority voting that falls back on the most popular value among the votes received."""

    tie_timeout = 2.0  # how long to wait for the last vote, in units of virtual time

    def receive(self, sender, message):
        if isinstance(message, VoteFor):
            super().receive(sender, message)
        elif self.decided is None:  # Decisions are final, so stop counting after one.
            super().receive(sender, message)
            self.check_for_tie()

    def check_for_tie(self):
        """Decide if all votes are in, or start the timer if only one is missing."""
        missing = len(self.nodes) - len(self.votes)
        if self.decided is None and missing == 0:
            self.decide(self.most_popular())
        if self.decided is not None:
            self.clear_timer("tie")
        elif missing == 1:
            self.set_timer("tie", after=self.tie_timeout)

    def timeout(self, name):
        self.decide(self.most_popular())

    def most_popular(self):
        """Return the value with the most votes, breaking ties alphabetically."""
        votes = sorted(self.votes.values(), key=str)
        return max(votes, key=votes.count)
