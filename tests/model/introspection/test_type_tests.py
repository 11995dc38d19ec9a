"""``type(node) is P`` is refused where the node runs a subclass that the library made, and works everywhere else."""

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, System, explore, never, protocols, simulate
from consensus_lab.model.messages import Envelope
from consensus_lab.protocols import Raft
from tests.pyodide import run_in_pyodide


class Hello(Message):
    role: object


class Peer(Node):
    decides = False

    def __init__(self, quorum=1):
        self.quorum = quorum

    def receive(self, sender, message):
        pass


class Child(Peer):
    pass


KINDS = (Raft, Peer)
LARGE = Peer(quorum=2)


def count(cls):
    return lambda c: any(type(node) is cls for node in c)


def check(protocol, condition):
    return explore(System(protocol, 2), properties=[never(condition, name="p")]).results["p"].status


@pytest.mark.parametrize("condition", [
    lambda c: type(c[0]) is Peer,
    lambda c: not type(c[0]) != Peer,  # noqa: E721, SIM202
    lambda c: Peer is type(c[0]),
    lambda c: c[0].__class__ is Peer,
    lambda c: type(c[0]) in (Raft, Peer),
    lambda c: type(c[0]) in KINDS,
    lambda c: len([node for node in c if type(node) is Peer]) > 0,
    count(Peer),
])  # fmt: skip
def test_exact_test_is_refused_only_if_the_node_has_parameters(condition):
    assert check(Peer, condition) == "violated"
    assert check(Child(quorum=2), condition) == "holds"
    with pytest.raises(ProtocolError, match=r"write isinstance\(node, Peer\)"):
        check(LARGE, condition)


@pytest.mark.parametrize("condition", [
    lambda c: isinstance(c[0], Peer),
    lambda c: type(c[0]) is LARGE,
    lambda c: type(c[0]) is type(c[1]),
    lambda c: issubclass(type(c[0]), Peer) is True,
    lambda c: type(Hello(Peer)) is Hello and Hello(Peer).role is Peer,
])  # fmt: skip
def test_test_that_gives_the_right_answer_is_accepted(condition):
    assert check(LARGE, condition) == "violated"


@pytest.mark.parametrize("condition", [count(Raft), lambda c: type(c[0]) is protocols.Raft])
def test_exact_test_is_refused_if_raft_has_history_variables(condition):
    system = System(Raft, 2, timeouts=1)
    with pytest.raises(ProtocolError, match=r"write isinstance\(node, Raft\)"):
        explore(system, properties=[*Run(system).properties, never(condition)])


def test_exact_test_in_a_handler_is_refused():
    class Picky(Peer):
        def start(self):
            self.is_plain = type(self) is Picky

    assert simulate(System(Picky, 1)).last[0].is_plain
    with pytest.raises(ProtocolError, match=r"write isinstance\(node, Picky\)"):
        simulate(System(Picky(quorum=2), 1))


def test_field_has_the_type_that_was_declared():
    class Counts(Peer):
        votes: dict = {}
        seen: set = set()

        def start(self):
            self.votes[0] = "red"

    assert check(Counts, lambda c: type(c[0].votes) is dict and type(c[0].seen) is set) == "violated"


class Greets(Peer):
    def start(self):
        self.broadcast(Hello(None))


@pytest.mark.parametrize("condition", [
    lambda c: any(type(item.message) is Hello for item in c.in_flight),
    lambda c: any(type(item) is Envelope for item in c.in_flight),
    lambda c: any(type(item) not in (list, tuple) for item in c.in_flight),
    lambda c: any(type(item).__name__ == "Envelope" for item in c.in_flight),
    lambda c: any(f"{type(item)}" for item in c.in_flight),
])  # fmt: skip
def test_type_of_an_envelope_is_allowed_if_it_is_expected(condition):
    assert check(Greets, condition) == "violated"


@pytest.mark.parametrize("condition", [
    lambda c: any(type(item) is Hello for item in c.in_flight),
    lambda c: any(type(item).__name__ in ("Hello", "Bye") for item in c.in_flight),
    lambda c: Hello in {type(item) for item in c.in_flight},
    lambda c: any(type(item) in (list, Hello) for item in c.in_flight),
])  # fmt: skip
def test_type_of_an_envelope_is_refused_in_place_of_its_messages(condition):
    with pytest.raises(ProtocolError, match=r"test envelope\.message"):
        check(Greets, condition)


@pytest.mark.ci
def test_exact_test_is_found_in_the_bytecode_of_pyodide():
    script = """
from consensus_lab.model.introspection.type_tests import iter_tested_types
print(*iter_tested_types(lambda c: [x for x in c if int is type(x) or x.__class__ in (list, dict) or x is str]))
"""
    assert run_in_pyodide(script).strip() == "<class 'int'> <class 'list'> <class 'dict'>"
