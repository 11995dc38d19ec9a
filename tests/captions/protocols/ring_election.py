"""Chang and Roberts's election on a ring of ten (a correct run).

A reader should see each node's unique ID, that the largest (97, at E) goes all the way round, and that every node
ends up knowing that 97 is the leader. The field `leader` holds a unique ID, not a position on the ring.
"""

from consensus_lab import Message, Node, System, simulate
from consensus_lab.widgets import Figure

UIDS = [31, 4, 58, 26, 97, 9, 73, 15, 62, 40]


class Candidate(Message):
    uid: int


class Elected(Message):
    uid: int


class ChangRoberts(Node):
    decides = False

    def __init__(self):
        self.uid = UIDS[self.id]
        self.status = "non-participant"
        self.leader = None

    def forward(self, message):
        self.send((self.id + 1) % len(self.nodes), message)

    def start(self):
        if self.id == 0:
            self.status = "participant"
            self.forward(Candidate(self.uid))

    def receive(self, sender, message):
        match message:
            case Candidate(uid) if uid == self.uid:
                self.status, self.leader = "elected", uid
                self.forward(Elected(uid))
            case Candidate(uid) if uid > self.uid or self.status == "non-participant":
                self.status = "participant"
                self.forward(Candidate(max(uid, self.uid)))
            case Elected(uid) if uid != self.uid:
                self.status, self.leader = "non-participant", uid
                self.forward(message)


def figure():
    return Figure(simulate(System(ChangRoberts, n=10, network="fifo"), seed=0), "Chang and Roberts")
