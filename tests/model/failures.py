"""Build a protocol around one mistake, and check the error that it gets."""

from contextlib import contextmanager

import pytest

from consensus_lab import (
    Node,
    Propose,
    ProtocolError,
    System,
    explore,
    simulate,
)


class Idle(Node):
    """A node whose handlers do nothing."""

    def propose(self, value):
        pass

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        pass


@contextmanager
def expect_error(*fragments):
    """Expect a ProtocolError whose message contains every fragment."""
    with pytest.raises(ProtocolError) as error:
        yield
    for fragment in fragments:
        assert fragment in str(error.value)


def make_protocol(action, fields=None, base=Idle, name="Faulty"):
    """Build a protocol whose `propose` calls `action(node)`."""
    annotations = {field: object for field in fields or {}}
    body = {"__annotations__": annotations, **(fields or {}), "propose": lambda self, value: action(self)}
    return type(name, (base,), body)


def assert_proposal_fails(protocol, *fragments, n=2):
    """Assert that step, simulate and explore all report the error when node 1 proposes."""
    system = System(protocol, n, {1: "x"})
    with expect_error(*fragments):
        system.step(system.initial(), Propose(1, "x"))
    with expect_error(*fragments):
        simulate(System(protocol, n, {1: "x"}))
    with expect_error(*fragments):
        explore(System(protocol, n, {1: "x"}))
