# Compare and set
#
# Where the task says to press Check, run: consensus-lab grade compare_and_set.py
#
# A lock makes a read and a write atomic, but if its holder crashes, every other thread
# is stuck. Processors have something better: a single instruction, *compare-and-set*,
# that says "if the value is this, change it to that, and tell me what it is now".
# Here's a memory that supports it.
#
# Write the thread without using a lock. The memory is node 0. Both threads must end up
# with the same user, and if one crashes, the other must not wait for it.

from consensus_lab import Message, Node


class CompareAndSet(Message):
    expected: str | None
    new: str
    caption = "if it is {expected}, make it {new}"


class Holds(Message):
    value: str | None
    caption = "it is {value}"


class CasMemory(Node):
    """Node 0: one variable."""

    value: str | None = None
    decides = False

    def receive(self, sender, message):
        match message:
            case CompareAndSet(expected, new):
                if self.value == expected:
                    self.value = new
                self.send(sender, Holds(self.value))


class CasThread(Node):
    """Every other node: decide the variable's final value."""

    def propose(self, value):
        pass  # your code here

    def receive(self, sender, message):
        pass  # your code here
