from consensus_book.exercises.challenges.scaffolding import Holds, Put
from consensus_lab import Node


class OneLog(Node):
    """Always try slot 1, and execute commands in the order they arrive."""

    executed: list = []  # the commands executed so far, in order

    def propose(self, command):
        self.send(0, Put(1, command))

    def receive(self, sender, message):
        match message:
            case Holds(slot, command):
                self.executed.append(command)
