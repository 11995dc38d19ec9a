"""Vector clocks on a space-time diagram (a correct run).

A reader should see a question go from A to everyone and an answer from B to everyone, each message with its vector
timestamp, such as (1, 0, 0), and each node's final clock.
"""

from consensus_lab import Message, Node, System, simulate
from consensus_lab.widgets import Figure


class Post(Message):
    text: str
    stamp: tuple


class Process(Node):
    decides = False

    def __init__(self):
        self.clock = [0] * len(self.nodes)

    def post(self, text):
        self.clock[self.id] += 1
        for node in self.nodes:
            if node != self.id:
                self.send(node, Post(text, tuple(self.clock)))

    def propose(self, text):
        self.post(text)

    def receive(self, sender, message):
        self.clock = [max(mine, theirs) for mine, theirs in zip(self.clock, message.stamp)]
        self.clock[self.id] += 1
        if self.id == 1 and message.text == "lunch?":
            self.post("yes")


def figure():
    run = simulate(System(Process, n=3, proposals={0: "lunch?"}), seed=2)
    return Figure(run, "Vector clocks", view="spacetime")
