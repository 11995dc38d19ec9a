# Whose value?
#
# Where the task says to press Check, run: consensus-lab grade pick_a_value.py
#
# This synod is complete except for the method that picks a ballot's value, which is
# called once a majority has promised. The version below ignores the reported votes and
# always proposes its own client's value.
#
# Write the correct version. The checker tries every schedule of two competing proposers
# with two ballots each.

from consensus_book.paxos import PromiseAndAdopt
from consensus_lab.protocols.paxos import within


class MyPick(within(PromiseAndAdopt, 2)):
    """The synod, except for one method."""

    # Two ballots per node, so that the checker can see every schedule.
    # self.client_value  what this node's own client wants
    # self.promises      maps each acceptor that promised to its last vote
    #                    a vote is a pair (ballot, value), or None

    def select_value(self):
        """Return the value to propose in this node's ballot."""
        return self.client_value
