from consensus_lab.protocols import Synod
from consensus_lab.protocols.paxos import within


class MyPick(within(Synod, 2)):
    """The synod, except for one method."""

    # Two ballots per node, so that the checker can see every schedule.
    # self.client_value  what this node's own client wants
    # self.promises      maps each acceptor that promised to its last vote
    #                    a vote is a pair (ballot, value), or None

    def select_value(self):
        """Return the value to propose in this node's ballot."""
        return self.client_value
