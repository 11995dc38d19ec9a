"""The rotating coordinator: when one coordinator takes too long, it is the next node's turn.

The round number determines the coordinator, and a node that times out moves to the next round. It is adapted from
Chandra and Toueg, with a timer in place of their failure detector, ◇S. In round r

1. every node sends its estimate to the coordinator, with its stamp (the round in which the estimate was adopted);
2. the coordinator waits for a majority of estimates and asks everyone to adopt the one with the latest stamp;
3. a node adopts it and acknowledges, or times out and moves to round r + 1;
4. when a majority has adopted the estimate, the coordinator decides it and tells everyone.

Why it is safe: once a majority has adopted v in round r, every later coordinator also collects a majority of
estimates, so it sees v with a stamp of at least r. By induction, no other value has such a stamp. (A node ignores
messages from earlier rounds.) A minority of crashes cannot block the protocol, because timeouts eventually lead to a
live coordinator. It terminates once timeouts are long enough, and can run forever if they keep firing too early.

The original's negative acknowledgment (nack) is left out, because a coordinator's own timer ends a failed round. With
◇S instead of timers, a live coordinator could wait forever for a node that has moved on.
"""

from consensus_lab import Message, Node
from consensus_lab.model.values.node_ids import NodeName


class InRound(Message):
    """Base class for messages tagged with a round number."""

    round: int


class Estimate(InRound):
    """The sender's estimate and its stamp, the round in which it was adopted."""

    value: object
    stamp: int

    caption = "round {round}: my estimate is {value} from round {stamp}"
    label = "round {round} {value}"


class Adopt(InRound):
    """The coordinator's request to adopt its choice."""

    value: object

    caption = "round {round}: please adopt {value}"
    label = "round {round} {value}"


class Adopted(InRound):
    """An acknowledgment of `Adopt`."""

    caption = "round {round}: adopted"
    label = "round {round}"


class Decision(Message):
    """An announcement that a majority has adopted `value`."""

    value: object

    caption = "{value} it is"


class RotatingCoordinator(Node):
    """Nodes take turns as coordinator until a majority adopts one coordinator's value.

    References
    ----------
    Adapted from Chandra and Toueg, Unreliable failure detectors for reliable distributed systems (1996), section
    6.2, https://doi.org/10.1145/226643.226647.
    """

    round: int = 0
    role: str | None = None  # "coordinator" in the rounds that this node leads
    value: object = None  # the estimate
    stamp: int = 0  # the round in which it was adopted
    received: set = set()  # the coordinator: (node, message) of this round
    choice: object = None  # the coordinator: what it asks everyone to adopt in this round

    card_fields = ("round", "value", "stamp")
    retry_timeout = 5.0  # how long to wait for one coordinator, in units of virtual time

    def propose(self, value):
        if self.value is None:
            self.value = value
        if self.round == 0:
            self.start_round(1)

    def start_round(self, round):
        """Start a round: send the estimate to its coordinator and set the timer."""
        self.round, self.received, self.choice = round, set(), None
        self.role = "coordinator" if self.coordinator() == self.id else None
        self.set_timer("retry", after=self.retry_timeout)
        self.send(self.coordinator(), Estimate(round, self.value, self.stamp))

    def coordinator(self):
        """Return the ID of this round's coordinator."""
        return self.round % len(self.nodes)

    def timeout(self, name):
        self.start_round(self.round + 1)

    def receive(self, sender, message):
        if isinstance(message, Decision):
            self.decide(message.value)
            self.role = None
            self.clear_timer("retry")
        elif self.decided is None:
            self.handle_round_message(sender, message)

    def handle_round_message(self, sender, message):
        """Handle a message from this round or a later one, and ignore older ones."""
        if message.round > self.round:
            self.start_round(message.round)
        if message.round < self.round:
            return
        match message:
            case Adopt(round, value):
                self.value, self.stamp = value, round
                self.send(sender, Adopted(round))
            case Estimate():
                self.received.add((sender, message))
                self.ask()
            case Adopted():
                self.received.add((sender, message))
                if len(self.messages_of_type(Adopted)) >= self.majority:
                    self.broadcast(Decision(self.choice))

    def ask(self):
        """Broadcast the estimate with the latest stamp, once a majority has reported."""
        estimates = self.messages_of_type(Estimate)
        candidates = [(e.stamp, -sender, e.value) for sender, e in estimates if e.value is not None]
        if self.choice is None and candidates and len(estimates) >= self.majority:
            self.choice = max(candidates, key=lambda estimate: estimate[:2])[2]
            self.broadcast(Adopt(self.round, self.choice))

    def messages_of_type(self, kind):
        """Return this round's (sender, message) pairs of one message type."""
        return [(sender, message) for sender, message in self.received if isinstance(message, kind)]

    @staticmethod
    def format_field(name, value):
        """Show `received` as each sender's estimate, or as "adopted"."""
        if name == "received":
            return {NodeName(i): "adopted" if (i, Adopted(m.round)) in value else m.value for i, m in value}
        return value
