"""Four deliberately flawed protocols.

`FirstHeard` and `ImpatientCoordinator` let several nodes decide independently, which violates Agreement.
`AlwaysRed` satisfies Agreement and Termination but is useless; Validity exists to rule it out.
`CountsMessages` behaves like majority voting until a message is duplicated.
"""

from consensus_lab.model.node import Message, Node
from consensus_lab.protocols.voting.majority import MajorityVote, Voted, VoteFor


class Proposal(Message):
    """A client's proposal, broadcast to all nodes."""

    value: object

    caption = "somebody wants {value}"


class FirstHeard(Node):
    """Decide the first value received, which may differ from node to node."""

    def propose(self, value):
        self.broadcast(Proposal(value))

    def receive(self, sender, message):
        if self.decided is None:
            self.decide(message.value)


class AlwaysRed(Node):
    """Whatever is proposed, decide red."""

    def propose(self, value):
        self.broadcast(Proposal(value))

    def receive(self, sender, message):
        self.decide("red")


class Ask(Message):
    """A client's proposal, sent to a coordinator."""

    value: object

    caption = "can we use {value}?"


class Decision(Message):
    """A coordinator's decision, broadcast to all nodes."""

    value: object

    caption = "it is {value}"


class ImpatientCoordinator(Node):
    """Ask a coordinator. On timeout, ask the next one, even though the first may only be slow."""

    client_value: object = None
    coordinator: int = -1  # the node asked last
    value: object = None

    retry_timeout = 3.0  # in units of virtual time

    def propose(self, value):
        self.client_value = value
        self.ask_next()

    def ask_next(self):
        """Send the proposal to the next coordinator, and start the timer."""
        self.coordinator = (self.coordinator + 1) % len(self.nodes)
        self.set_timer("coordinator", after=self.retry_timeout)
        self.send(self.coordinator, Ask(self.client_value))

    def timeout(self, name):
        self.ask_next()

    def receive(self, sender, message):
        match message:
            case Ask(value):
                if self.value is None:
                    self.value = value
                    self.broadcast(Decision(value))
            case Decision(value):
                if self.decided is None:
                    self.decide(value)
                self.clear_timer("coordinator")


class CountsMessages(MajorityVote):
    """Majority voting that counts messages instead of voters, so a duplicate counts twice."""

    counts: dict = {}  # value -> number of messages

    def receive(self, sender, message):
        match message:
            case Voted(value) if self.decided is None:
                self.counts[value] = self.counts.get(value, 0) + 1
                if self.counts[value] >= self.majority:
                    self.decide(value)
            case VoteFor():
                super().receive(sender, message)
