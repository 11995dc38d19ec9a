"""Small protocols for the cluster tests."""

from consensus_lab import Message, Node
from consensus_lab.protocols.replication.clients import Client
from tests.model.nesting import nest


class Note(Message):
    text: object


class Recorder(Node):
    """Records each message in one durable and one volatile field."""

    persisted: tuple = ()
    volatile: tuple = ()
    restarts: int = 0

    durable = ("persisted", "restarts")

    def propose(self, value):
        self.broadcast(Note(value))

    def receive(self, sender, message):
        self.persisted += (message.text,)
        self.volatile += (message.text,)

    def restart(self):
        self.restarts += 1


class Dice(Node):
    """Rolls a die on each proposal and broadcasts the result."""

    seen: tuple = ()

    def propose(self, value):
        self.broadcast(Note(self.choose(range(1, 7))))

    def receive(self, sender, message):
        self.seen += (message.text,)


class Clock(Node):
    """Counts how often its timer has fired, up to three times."""

    ticks: int = 0

    def start(self):
        self.set_timer("tick", after=1)

    def timeout(self, name):
        self.ticks += 1
        if self.ticks < 3:
            self.set_timer("tick", after=1)

    def receive(self, sender, message):
        pass


class FailsOnBoo(Node):
    """Raises an exception on receiving "boo"."""

    def propose(self, value):
        self.broadcast(Note(value))

    def receive(self, sender, message):
        if message.text == "boo":
            raise ValueError("handler failed")
        self.decide(message.text)


class VolatileClient(Client):
    """A client without durable state, which avoids disk syncs."""

    durable = ()


class FailsOnStart(Node):
    """Raises an exception in `start`."""

    def start(self):
        raise ValueError("not today")

    def receive(self, sender, message):
        pass


class Hangs(Node):
    """Never returns from `propose`."""

    def propose(self, value):
        while True:
            pass

    def receive(self, sender, message):
        pass


class Orderly(Node):
    """Records the order in which it sees its dict, its set and the messages that it sends itself."""

    table: dict = {}
    members: set = set()
    seen: list = []

    def propose(self, value):
        self.send(self.id, Note(value))
        self.seen.append((*self.table, *self.members))
        self.table, self.members = {value: 1, **self.table}, {value, *self.members}
        print("proposed", value)

    def receive(self, sender, message):
        self.seen.append(message.text)


class ListsSet(Node):
    """Records the order of a set of strings that it has just built."""

    order: list = []

    def propose(self, value):
        self.order = list(set(value))

    def receive(self, sender, message):
        pass


class Evaluator(Node):
    """Builds a deep or a long value, and sends it to node 1, which decides the first kind and measures the second."""

    length: int = 0

    def propose(self, value):
        kind, size = value
        self.send(1, Note(nest(size) if kind == "deep" else "x" * size))

    def receive(self, sender, message):
        if isinstance(message.text, str):
            self.length = len(message.text)
        else:
            self.decide(message.text)


class Imaginary(Recorder):
    """Has a field that JSON can't hold."""

    root: complex = 1j
