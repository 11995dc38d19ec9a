"""An orchestrated saga with compensation, a correct simulated run.

A reader should see the flight and hotel get booked, the car fail, and the hotel and then the flight get cancelled, in
reverse order.
"""

from consensus_lab import Message, Node, NodeId, System, simulate
from consensus_lab.widgets import Figure


class Book(Message):
    pass


class Booked(Message):
    pass


class Failed(Message):
    pass


class Cancel(Message):
    pass


class Cancelled(Message):
    pass


class Orchestrator(Node):
    decides = False
    status: str = "booking"
    done: list[NodeId] = []

    def start(self):
        self.send(1, Book())

    def receive(self, sender, message):
        match message:
            case Booked():
                self.done.append(sender)
                if sender == 3:
                    self.status = "committed"
                else:
                    self.send(sender + 1, Book())
            case Failed() | Cancelled():
                self.status = "compensating"
                if self.done:
                    self.send(self.done.pop(), Cancel())
                else:
                    self.status = "aborted"


class Service(Node):
    decides = False
    booking: str | None = None

    def __init__(self, available=True):
        self.available = available

    def receive(self, sender, message):
        match message:
            case Book() if self.available:
                self.booking = "booked"
                self.send(sender, Booked())
            case Book():
                self.send(sender, Failed())
            case Cancel():
                self.booking = "cancelled"
                self.send(sender, Cancelled())


def figure():
    system = System(
        [Orchestrator, Service, Service, Service(available=False)], names=["Trip", "Flight", "Hotel", "Car"]
    )
    return Figure(simulate(system), "A saga compensates")
