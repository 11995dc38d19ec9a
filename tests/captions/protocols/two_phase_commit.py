"""Two-phase commit with a database that gives up waiting (a counterexample).

A reader should see that both databases voted yes, that the coordinator chose commit, and that one database timed out
and aborted while the other committed. The nodes are called Coordinator, Orders and Inventory.
"""

from consensus_lab import Message, Node, System, explore, never
from consensus_lab.widgets import Figure


class Prepare(Message):
    pass


class Vote(Message):
    yes: bool


class Outcome(Message):
    value: str


class Coordinator(Node):
    decides = False
    votes: dict = {}

    def start(self):
        for database in self.nodes[1:]:
            self.send(database, Prepare())

    def receive(self, sender, vote):
        self.votes[sender] = vote.yes
        if len(self.votes) == len(self.nodes) - 1:
            for database in self.nodes[1:]:
                self.send(database, Outcome("commit" if all(self.votes.values()) else "abort"))


class Database(Node):
    decides = False
    durable = ("state",)
    state: str = "working"

    def receive(self, sender, message):
        match message:
            case Prepare():
                self.state = "prepared"
                self.send(sender, Vote(True))
                self.set_timer("give up", after=5)
            case Outcome(value) if self.state == "prepared":
                self.state = "committed" if value == "commit" else "aborted"
                self.clear_timer("give up")

    def timeout(self, name):
        self.state = "aborted"


def figure():
    system = System([Coordinator, Database, Database], names=["Coordinator", "Orders", "Inventory"], timeouts=1)
    atomic = never(lambda c: {"committed", "aborted"} <= {db.state for db in c.nodes(Database)}, name="Atomicity")
    return Figure(explore(system, properties=[atomic]).results["Atomicity"].run, "A timeout breaks two-phase commit")
