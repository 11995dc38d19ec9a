"""The alternating bit protocol over a lossy network, a correct simulated run.

A reader should see a frame or an ack get lost, the sender time out and resend, and the receiver ignore the duplicate,
so that a, b, c are delivered once each.
"""

from consensus_lab import Message, Node, System, simulate
from consensus_lab.widgets import Figure


class Frame(Message):
    bit: int
    data: str


class Ack(Message):
    bit: int


class Sender(Node):
    decides = False
    bit: int = 0
    queue: list = ["a", "b", "c"]

    def start(self):
        self.transmit()

    def transmit(self):
        if self.queue:
            self.send(1, Frame(self.bit, self.queue[0]))
            self.set_timer("resend", after=4)
        else:
            self.clear_timer("resend")

    def timeout(self, name):
        self.transmit()

    def receive(self, sender, ack):
        if ack.bit == self.bit and self.queue:
            self.queue.pop(0)
            self.bit = 1 - self.bit
            self.transmit()


class Receiver(Node):
    decides = False
    expected: int = 0
    delivered: list = []

    def receive(self, sender, frame):
        if frame.bit == self.expected:
            self.delivered.append(frame.data)
            self.expected = 1 - self.expected
        self.send(sender, Ack(frame.bit))


def figure():
    system = System([Sender, Receiver], names=["Sender", "Receiver"], network="lossy")
    return Figure(simulate(system, seed=1, loss=0.25), "Alternating bit")
