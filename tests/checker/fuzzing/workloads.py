"""Five replicas of a register, and a client that writes many times and then reads."""

from consensus_lab import Message, Node, RecordingNode, System
from consensus_lab.checker import Linearizable
from consensus_lab.protocols import Read, RegisterMachine, Write

LINEARIZABLE = Linearizable(RegisterMachine())


class Ask(Message):
    op: int
    command: object


class Reply(Message):
    op: int
    value: object


class Forgetful(Node):
    decides = False

    def receive(self, sender, message):
        self.send(sender, Reply(message.op, getattr(message.command, "value", None)))


class Stonewaller(Forgetful):
    """Passes a read around forever."""

    def receive(self, sender, message):
        if message.command == Read():
            self.send((self.id + 1) % len(self.nodes), message)
        else:
            super().receive(sender, message)


class Caller(RecordingNode):
    client = True
    decides = False
    commands: tuple = ()
    op: int = 0
    replies: set = set()

    def propose(self, commands):
        self.commands, self.replies, self.op = tuple(commands), set(), 0
        if commands:
            self.op = self.record_call(commands[0])
            self.broadcast(Ask(self.op, commands[0]))

    def receive(self, sender, message):
        if message.op == self.op:
            self.replies.add(sender)
        if len(self.replies) == len(self.nodes):
            self.record_return(message.value)
            self.propose(self.commands[1:])


def build_workload(writes, replica=Forgetful, **faults):
    return System([replica] * 5 + [Caller], proposals={5: [*map(Write, range(writes)), Read()]}, **faults)
