from consensus_book.exercises.challenges.scaffolding import Put
from consensus_lab import Node


class OneLog(Node):
    """Execute the slots in order. Keep trying the next slot until our command gets one."""

    executed: list = []  # the commands executed so far, in order
    chosen: dict = {}  # slot -> command
    command: str | None = None
    slot: int = 0  # the slot we last tried to claim

    def propose(self, command):
        self.command = command
        self.ask(1)

    def ask(self, slot):
        self.slot = slot
        self.send(0, Put(slot, self.command))

    def receive(self, sender, message):
        self.chosen[message.slot] = message.command
        while len(self.executed) + 1 in self.chosen:
            self.executed.append(self.chosen[len(self.executed) + 1])
        if message.slot == self.slot and message.command != self.command:
            self.ask(self.slot + 1)
