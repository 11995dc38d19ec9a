"""Asynchronous primary-backup replication, drawn as logs (a counterexample).

A reader should see that the primary commits a write before the backup has it, that the backup takes over and commits
another, and that the two logs differ in their first entry. Each entry has a view and a command.
"""

from dataclasses import dataclass

from consensus_lab import Message, Node, System, always, explore
from consensus_lab.widgets import Figure


@dataclass(frozen=True)
class Entry:
    view: int
    command: str


class Replicate(Message):
    entry: Entry


class Server(Node):
    decides = False
    view: int = 0
    log: list = []
    commit_index: int = 0

    def start(self):
        if self.id == 1:
            self.set_timer("take over", after=5)

    def timeout(self, name):
        self.view += 1

    def propose(self, command):
        if self.view % 2 == self.id:
            self.log.append(Entry(self.view, command))
            self.commit_index = len(self.log)
            self.send(1 - self.id, Replicate(self.log[-1]))

    def receive(self, sender, message):
        if message.entry.view >= self.view:
            self.view = message.entry.view
            self.log.append(message.entry)
            self.commit_index = len(self.log)


def figure():
    system = System(Server, 2, {0: "balance=100", 1: "balance=250"}, names=["Primary", "Backup"], timeouts=1)
    same = always(lambda c: all(a == b for a, b in zip(c[0].log, c[1].log)), name="Logs agree")
    return Figure(explore(system, properties=[same]).results["Logs agree"].run, "Split brain", view="logs")
