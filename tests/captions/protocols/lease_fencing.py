"""A lease with fencing tokens that the storage forgets to check (a counterexample).

A reader should see that Alice gets token 1 and Bob token 2 after her lease expires, which of them holds the lease, and
that the storage accepts the write with token 1 after the one with token 2.
"""

from typing import NamedTuple

from consensus_lab import Message, Node, System, always, explore
from consensus_lab.widgets import Figure


class Lease(NamedTuple):
    holder: int
    token: int


class Acquire(Message):
    pass


class Grant(Message):
    lease: Lease


class Write(Message):
    token: int


class LockService(Node):
    decides = False
    durable = ("lease", "issued")
    lease: Lease | None = None
    issued: int = 0

    def receive(self, sender, message):
        if self.lease is None:
            self.issued += 1
            self.lease = Lease(sender, self.issued)
            self.send(sender, Grant(self.lease))
            self.set_timer("expire", after=10)

    def timeout(self, name):
        self.lease = None


class Storage(Node):
    decides = False
    durable = ("tokens",)
    tokens: list = []

    def receive(self, sender, message):
        self.tokens.append(message.token)


class Worker(Node):
    decides = False
    lease: Lease | None = None

    def start(self):
        self.send(0, Acquire())

    def receive(self, sender, message):
        self.lease = message.lease
        self.send(1, Write(self.lease.token))


def figure():
    system = System([LockService, Storage, Worker, Worker], names=["Redis lock", "Storage", "Alice", "Bob"], timeouts=1)
    fenced = always(lambda c: c[1].tokens == sorted(c[1].tokens), name="Tokens never go back")
    return Figure(explore(system, properties=[fenced]).results[fenced.name].run, "A lease is not enough")
