"""Majority voting: no node is special, and a value with more than half of the votes wins.

It is safe because each node votes once, so two values cannot both have a majority. It can end in a split vote: with
an even number of nodes even without faults, and with an odd number if one crashes.
"""

from consensus_lab import Message, Node, NodeId


class VoteFor(Message):
    """A request to vote for `value`, unless the receiver has already voted."""

    value: object

    caption = "vote for {value}!"


class Voted(Message):
    """The sender's vote, broadcast to all nodes."""

    value: object

    caption = "I voted {value}"


class MajorityVote(Node):
    """Vote for the first value heard. A value with more than half the votes wins.

    References
    ----------
    Majority quorums are from Thomas, A majority consensus approach to concurrency control for multiple copy
    databases (1979), https://doi.org/10.1145/320071.320076.
    """

    vote: object = None
    votes: dict[NodeId, object] = {}  # node -> value

    def propose(self, value):
        self.broadcast(VoteFor(value))

    def receive(self, sender, message):
        match message:
            case VoteFor(value) if self.vote is None:
                self.vote = value
                self.broadcast(Voted(value))
            case Voted(value):
                self.votes[sender] = value
                if list(self.votes.values()).count(value) >= self.majority:
                    self.decide(value)
