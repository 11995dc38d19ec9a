"""Once a guard or a refusal has fired, the check fails whatever the code then does."""

import random
from contextlib import suppress

import pytest

from consensus_lab import Message, Node, ProtocolError, System, explore, never, simulate


class Ping(Message):
    pass


def do_quietly(action):
    class Quiet(Node):
        def start(self):
            with suppress(BaseException):
                action(self)
            self.broadcast(Ping())

        def receive(self, sender, message):
            self.decide(0)

    return System(Quiet, 2)


@pytest.mark.parametrize(("action", "message"), [
    (lambda node: random.random(), "uses random numbers"),
    (lambda node: node.set_timer("tick"), "requires a timeout handler"),
    (lambda node: setattr(node, "decided", 1), "read-only"),
])  # fmt: skip
def test_handler_cannot_catch_a_refusal(action, message):
    for check in simulate, explore:
        with pytest.raises(ProtocolError, match=message):
            check(do_quietly(action))


def test_property_cannot_catch_a_refusal():
    def has_ping(c):
        try:
            return any(isinstance(envelope, Ping) for envelope in c.in_flight)
        except ValueError:
            return False

    with pytest.raises(ProtocolError, match=r"test envelope\.message"):
        explore(do_quietly(len), properties=[never(has_ping)])


def test_code_can_catch_its_own_errors():
    def refuse(node):
        raise ProtocolError("my own")

    for action in refuse, lambda node: node.choose([]):
        assert simulate(do_quietly(action)).decisions == {0: 0, 1: 0}
