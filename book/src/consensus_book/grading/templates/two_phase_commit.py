"""Two-phase commit: commit a value only if nobody objects. Between phases, everyone depends on node A."""

from consensus_lab import Message, Node, NodeId, always


class Prepare(Message):
    value: str
    caption = "can you commit {value}?"


class Yes(Message):
    value: str
    caption = "I can commit {value}"


class Commit(Message):
    value: str
    caption = "{value} it is"


class Want(Message):
    value: str
    caption = "I would like {value}"


class TwoPhaseCommit(Node):
    """Node 0 asks all of the others, and commits when all have said yes."""

    asked: str | None = None
    agreed: set[NodeId] = set()
    prepared: bool = False

    durable = ("prepared",)

    def propose(self, value):
        self.send(0, Want(value))

    def receive(self, sender, message):
        match message:
            case Want(value) if self.asked is None:
                self.asked = value
                self.broadcast(Prepare(value))
            case Prepare(value):
                self.prepared = True
                self.send(sender, Yes(value))
            case Yes(value):
                self.agreed.add(sender)
                if len(self.agreed) == len(self.nodes):
                    self.broadcast(Commit(value))
            case Commit(value):
                self.decide(value)


def commits_only_if_all_said_yes(c):
    return not c.decisions or all(node.prepared for node in c)


properties = [always(commits_only_if_all_said_yes, name="Unanimity")]
