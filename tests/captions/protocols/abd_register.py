"""The ABD register without its write-back phase, on a space-time diagram (a counterexample).

A reader should see that the write (1, 101) has reached one replica and is still on its way to the other two, that the
first read returns 101, and that the second returns the older 100.
"""

from consensus_lab import Message, Node, System, explore, never
from consensus_lab.widgets import Figure


class Write(Message):
    pair: tuple


class Read(Message):
    number: int


class Reply(Message):
    number: int
    pair: tuple


class Replica(Node):
    decides = False
    stored: tuple = (0, 100)  # (timestamp, value)

    def receive(self, sender, message):
        match message:
            case Write(pair):
                self.stored = max(self.stored, pair)
            case Read(number):
                self.send(sender, Reply(number, self.stored))


class Client(Node):
    client = True
    decides = False
    replies: dict = {}
    results: list = []

    def propose(self, operation):
        self.broadcast(Write((1, 101)) if operation == "write" else Read(0))

    def receive(self, sender, reply):
        if reply.number == len(self.results):
            self.replies[sender] = reply.pair
            if len(self.replies) == self.majority:
                self.results.append(max(self.replies.values())[1])
                self.replies = {}
                if len(self.results) == 1:
                    self.broadcast(Read(1))


def figure():
    names = ["R1", "R2", "R3", "Writer", "Reader"]
    system = System([Replica] * 3 + [Client] * 2, proposals={3: "write", 4: "read"}, names=names)
    inversion = never(lambda c: c[4].results == [101, 100], name="No new-old inversion")
    run = explore(system, properties=[inversion]).results[inversion.name].run
    return Figure(run, "ABD without write-back", view="spacetime")
