"""Flawed protocols that do not appear in the book. `violates` names the most serious violation."""

from consensus_lab import Message, Node


class Value(Message):
    value: object


class Request(Message):
    value: object


class Yes(Message):
    value: object


class Commit(Message):
    value: object


class Ballot(Message):
    round: int
    value: object


class GossipMin(Node):
    """Wait for every node's value and decide the minimum."""

    violates = "Termination"
    known: frozenset = frozenset()
    max_missing = 0

    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        self.known |= {(sender, message.value)}
        if len(self.known) >= len(self.nodes) - self.max_missing and self.decided is None:
            self.decide(min(value for _, value in self.known))


class QuorumMin(GossipMin):
    """Wait for all values but one and decide the minimum."""

    violates = "Agreement"
    max_missing = 1


class TwoPhaseCommit(Node):
    """Node 0 asks everyone to agree to the first value it hears, and waits for all."""

    violates = "Termination"
    first: object = None
    agreed: frozenset = frozenset()

    def propose(self, value):
        self.send(0, Value(value))

    def receive(self, sender, message):
        match message:
            case Value(value) if self.first is None:
                self.first = value
                self.broadcast(Request(value))
            case Request(value):
                self.send(sender, Yes(value))
            case Yes(value):
                self.agreed |= {sender}
                if len(self.agreed) == len(self.nodes):
                    self.broadcast(Commit(value))
            case Commit(value):
                self.decide(value)


class Lease(Node):
    """Node 0 leads, and node 1 takes over when its lease timer expires."""

    violates = "Agreement"
    proposal: object = None

    def propose(self, value):
        self.proposal = value
        if self.id == 0:
            self.broadcast(Commit(value))
        else:
            self.set_timer("lease", after=5)

    def timeout(self, name):
        if self.id == 1:
            self.broadcast(Commit(self.proposal))

    def receive(self, sender, message):
        if self.decided is None:
            self.decide(message.value)
        self.clear_timer("lease")


class Token(Node):
    """Pass a token along the nodes. The first writes its value on it, and the last broadcasts that value."""

    violates = "Termination"
    proposal: object = None
    token: tuple = ()

    def start(self):
        if self.id == 0:
            self.token = (None,)

    def propose(self, value):
        self.proposal = value
        self.pass_on()

    def receive(self, sender, message):
        match message:
            case Commit(value):
                self.decide(value)
            case Value(value):
                self.token = (value,)
                self.pass_on()

    def pass_on(self):
        if self.token and self.proposal is not None:
            value = self.proposal if self.token == (None,) else self.token[0]
            self.token = ()
            if self.id == self.nodes[-1]:
                self.broadcast(Commit(value))
            else:
                self.send(self.id + 1, Value(value))


class LastWriter(Node):
    """Wait for every node's value and decide the last one received."""

    violates = "Agreement"
    heard: int = 0

    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        self.heard += 1
        if self.heard == len(self.nodes):
            self.decide(message.value)


class VoteAgain(Node):
    """Vote in rounds. On a split majority, start a new round with the smallest value received."""

    violates = "Agreement"
    round: int = 0
    vote: object = None
    heard: frozenset = frozenset()

    def propose(self, value):
        self.enter(0, value)

    def enter(self, round, value):
        self.round, self.vote = round, value
        self.broadcast(Ballot(round, value))

    def receive(self, sender, message):
        self.heard |= {(sender, message)}
        votes = [m.value for _, m in self.heard if m.round == self.round]
        if self.decided is None and self.vote is not None and len(votes) >= self.majority:
            best = max(sorted(votes), key=votes.count)
            if votes.count(best) >= self.majority:
                self.decide(best)
            else:
                self.enter(self.round + 1, min(votes))


class Failover(Node):
    """Ask node 2, and on a timeout fail over to node 1, which shares no state with it."""

    violates = "Agreement"
    proposal: object = None

    def propose(self, value):
        self.proposal = value
        self.send(2, Value(value))
        self.set_timer("answer", after=4)

    def timeout(self, name):
        self.send(1, Value(self.proposal))

    def receive(self, sender, message):
        match message:
            case Value(value):
                self.broadcast(Commit(value if self.decided is None else self.decided))
            case Commit(value) if self.decided is None:
                self.decide(value)


class Unanimous(Node):
    """Decide only if all proposals are equal."""

    violates = "Termination"
    known: frozenset = frozenset()

    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        self.known |= {(sender, message.value)}
        if len(self.known) == len(self.nodes) and len({value for _, value in self.known}) == 1:
            self.decide(message.value)


class AskAgain(Node):
    """Retransmit to node 2 until it responds."""

    violates = "Termination"
    proposal: object = None
    value: object = None

    def propose(self, value):
        self.proposal = value
        self.timeout("again")

    def timeout(self, name):
        if self.decided is None:
            self.send(2, Value(self.proposal))
            self.set_timer("again", after=2)

    def receive(self, sender, message):
        match message:
            case Value(value) if self.value is None:
                self.value = value
                self.broadcast(Commit(value))
            case Commit(value):
                self.decide(value)


class Mute(Node):
    """Never decide."""

    violates = "Termination"

    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        pass


class DecidesSender(Node):
    """Decide the first sender's name instead of its value."""

    violates = "Agreement"

    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        if self.decided is None:
            self.decide(f"node {sender}")


class Greeter(Node):
    """Always decide "hello"."""

    violates = "Validity"

    def propose(self, value):
        self.broadcast(Value(value))

    def receive(self, sender, message):
        self.decide("hello")


INVENTED = (
    AskAgain,
    GossipMin,
    Greeter,
    LastWriter,
    Lease,
    DecidesSender,
    Mute,
    QuorumMin,
    Failover,
    Token,
    TwoPhaseCommit,
    Unanimous,
    VoteAgain,
)


class Waverer(Node):
    """Node 0 asks node 1 until it says yes; node 1 changes its mind whenever its timer fires."""

    proposal: object = None
    willing: bool = False

    def start(self):
        if self.id == 1:
            self.set_timer("mind", after=1)

    def propose(self, value):
        if self.id == 0:
            self.proposal = value
            self.send(1, Request(value))

    def timeout(self, name):
        self.willing = not self.willing
        self.set_timer("mind", after=1)

    def receive(self, sender, message):
        match message:
            case Request(value) if self.willing:
                self.broadcast(Commit(value))
            case Request(value):
                self.send(0, Yes(value))
            case Yes(value):
                self.send(1, Request(value))
            case Commit(value):
                self.decide(value)
                self.clear_timer("mind")
