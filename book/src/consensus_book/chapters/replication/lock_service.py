"""A lock that expires, and hands out a fencing token each time it is granted."""

from consensus_lab import Message, Node, NodeId


class Acquire(Message):
    """A request for the lock."""


class Grant(Message):
    """The lock, with its fencing token."""

    token: int

    label = "token {token}"


class LockService(Node):
    """Grant the lock if it is free, and take it back when it expires."""

    holder: NodeId | None = None
    last_token: int = 0
    durable = ("last_token",)
    decides = False

    def receive(self, sender: int, message: Message) -> None:
        if self.holder is None:
            self.holder = sender
            self.last_token += 1
            self.set_timer("expiry")
            self.send(sender, Grant(self.last_token))

    def timeout(self, name: str) -> None:
        self.holder = None
