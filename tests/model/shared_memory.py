"""Threads and shared memory modeled as nodes, to reproduce the check-then-act race.

The memory is a node that serves reads and writes one at a time. Each thread is a node that accesses it by sending
messages, so thread interleavings correspond to delivery orders.
"""

from consensus_lab import Message, Node, NodeId

MEMORY = 0  # the memory is node 0, the threads are the others


class Read(Message):
    """A request to read the variable."""

    caption = "what is it?"


class Holds(Message):
    """The reply to `Read`."""

    value: object

    caption = "it is {value}"


class Write(Message):
    """A request to set the variable."""

    value: object

    caption = "set it to {value}"


class Written(Message):
    """The reply to `Write`."""

    caption = "done"


class Acquire(Message):
    """A request to acquire the lock."""

    caption = "I want the lock"


class Granted(Message):
    """A notification that the receiver now holds the lock."""

    caption = "the lock is yours"


class Release(Message):
    """A request to release the lock."""

    caption = "I release the lock"


class Memory(Node):
    """One variable and one lock."""

    value: object = None
    holder: NodeId | None = None
    waiting: list[NodeId] = []

    decides = False

    def receive(self, sender, message):
        match message:
            case Read():
                self.send(sender, Holds(self.value))
            case Write(value):
                self.value = value
                self.send(sender, Written())
            case Acquire():
                self.waiting.append(sender)
            case Release():
                self.holder = None
        if self.holder is None and self.waiting:
            self.holder = self.waiting.pop(0)
            self.send(self.holder, Granted())


class CheckThenAct(Node):
    """A thread that sets the variable if it is unset and then reads it, without locking."""

    client_value: object = None

    def propose(self, value):
        self.client_value = value
        self.send(MEMORY, Read())

    def receive(self, sender, message):
        match message:
            case Holds(None):
                self.send(MEMORY, Write(self.client_value))
            case Written():
                self.send(MEMORY, Read())
            case Holds(value):
                self.decide(value)


class LockThenAct(CheckThenAct):
    """The same thread, with a lock around it."""

    def propose(self, value):
        self.client_value = value
        self.send(MEMORY, Acquire())

    def receive(self, sender, message):
        if message == Granted():
            self.send(MEMORY, Read())
        super().receive(sender, message)
        if self.decided is not None:
            self.send(MEMORY, Release())
