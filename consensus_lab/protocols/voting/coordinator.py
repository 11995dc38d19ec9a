"""A distributed write-once variable, stored on a single coordinator.

Every node identifies the coordinator without communicating, by the bully rule: the highest ID wins. (The bully
algorithm also holds elections when that node fails. This protocol does not.)

It is safe because only one node initializes the variable, and only once. It blocks if that node crashes.
"""

from collections.abc import Iterable

from consensus_lab import Message, Node


class Initialize(Message):
    """A request to the coordinator to set the variable."""

    value: object

    caption = "please initialize to {value}"


class Final(Message):
    """The coordinator's announcement of the final value."""

    value: object

    caption = "the value is {value}"


def bully(nodes: Iterable[int]) -> int:
    """Select the coordinator by the bully rule.

    Parameters
    ----------
    nodes : iterable of int
        The IDs of all nodes.

    Returns
    -------
    int
        The highest ID.
    """
    return max(nodes)


class Coordinator(Node):
    """Ask the coordinator. It takes the first value that it hears and tells everyone.

    References
    ----------
    The rule that the highest ID wins is from Garcia-Molina, Elections in a distributed computing system (1982),
    https://doi.org/10.1109/TC.1982.1675885.
    """

    value: object = None

    def propose(self, value):
        self.send(max(self.nodes), Initialize(value))

    def receive(self, sender, message):
        match message:
            case Initialize(value) if self.value is None:
                self.value = value
                self.broadcast(Final(value))
            case Final(value):
                self.decide(value)
