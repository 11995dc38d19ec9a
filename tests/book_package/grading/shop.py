"""An exercise with two roles, whose given client uses every kind of definition."""

from consensus_book.exercises import Case, Exercise
from consensus_lab import always

STARTER = '''
import enum
import logging
from dataclasses import dataclass
from functools import partial
from operator import attrgetter
from typing import NamedTuple

from consensus_lab import Message, Node

log = logging.getLogger(__name__)
TRIES = 2
PRICES = {"tea": [3]}
PRICES["tea"].append(4)
UNUSED = 1


class Kind(enum.Enum):
    CASH = "cash"
    CARD = "card"


class Item(NamedTuple):
    name: str = "tea"


@dataclass(frozen=True)
class Wallet:
    coins: int = 5


class Pay(Message):
    amount: int
    notes: list = []
    kind: Kind = Kind.CASH


def add(first, second=0):
    return first + second


WALLET = Wallet()
SEEN = {Kind.CASH, Kind.CARD}
add_tip = partial(add, 1)


class Server(Node):
    decides = False
    paid: int = 0
    limit = 10

    def receive(self, sender, message):
        self.paid += 1


LIMIT = Server.limit * 2


class Base(Node):
    decides = False

    def receive(self, sender, message):
        pass


class Client(Base):
    """Pays twice."""

    sent: int = 0
    durable = ("sent",)
    count = property(attrgetter("sent"))

    @property
    def price(self):
        return min(LIMIT, Server.limit, WALLET.coins, add_tip(max(each for each in PRICES[Item().name])))

    def start(self):
        log.debug("starting")
        while self.sent < TRIES and Kind.CASH in SEEN:
            self.sent += 1
            self.send(0, Pay(self.price))
'''
RIGHT = STARTER.replace("self.paid += 1", "self.paid = 1")
ONCE = always(lambda c: c[0].paid < 2, name="Once")
CASE = Case(n=2, proposals=(), classes=("Server", "Client"), properties=(ONCE,), sometimes=())
PAY = Exercise("pay", "Pay", "Fix Server.", "Server", (CASE,), starter=STARTER)
