# A coordinator that keeps a promise
#
# Where the task says to press Check, run: consensus-lab grade keep_promise.py
#
# Once the coordinator has told anyone *shipped*, it must never tell anyone *canceled*.
# This one answers, crashes, and restarts with no memory. Press Check and watch.
#
# Then fix it. Fields stored on disk survive a crash: list their names in the tuple
# `durable`. A node's decision is already on disk.

from consensus_lab import Message, Node


class Initialize(Message):
    value: str
    caption = "please initialize to {value}"


class Final(Message):
    value: str
    caption = "the value is {value}"


class Promise(Node):
    """Ask the highest-numbered node. It announces the first value it gets."""

    value: str | None = None

    def propose(self, value):
        self.send(max(self.nodes), Initialize(value))

    def receive(self, sender, message):
        match message:
            case Initialize(value) if self.value is None:
                self.value = value
                self.broadcast(Final(value))
            case Final(value):
                self.decide(value)
