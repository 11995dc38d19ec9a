"""The bully algorithm after the highest node crashes (a correct run).

A reader should see that D is down, that A starts an election, that C bullies A and B, and that every live node ends up
deciding on C. Nothing is violated.
"""

from consensus_lab import Crash, Message, Node, System, simulate
from consensus_lab.widgets import Figure


class Election(Message):
    pass


class Alive(Message):
    pass


class Victory(Message):
    winner: int


class Bully(Node):
    electing: bool = False
    leader: int | None = None

    def start(self):
        if self.id == 0:
            self.set_timer("suspect", after=1)

    def call_election(self):
        if not self.electing and self.leader is None:
            self.electing = True
            for higher in self.nodes[self.id + 1 :]:
                self.send(higher, Election())
            self.set_timer("no answer", after=4)

    def timeout(self, name):
        if name == "suspect":
            self.call_election()
        else:
            self.broadcast(Victory(self.id))

    def receive(self, sender, message):
        match message:
            case Election():
                self.send(sender, Alive())
                self.call_election()
            case Alive():
                self.clear_timer("no answer")
            case Victory(winner):
                self.leader, self.electing = winner, False
                self.decide(winner)


def figure():
    return Figure(simulate(System(Bully, n=4), seed=1, faults=[(0.5, Crash(3))]), "The bully algorithm")
