"""Systems that share their handlers' results behave as if each had its own."""

import pytest

from consensus_lab import Agreement, Message, Node, ProtocolError, System, explore, simulate
from consensus_lab.model.engine.memo import shared_memos

GREETING = "hello"


class Hello(Message):
    text: str


class Greeter(Node):
    def propose(self, value):
        assert value != "bad"
        self.broadcast(Hello(min(set([GREETING, value]), key=len)))

    def receive(self, sender, message):
        self.decide((message.text, self.majority))


BASE = System(Greeter, 3, {0: "howdy"})
VARIANTS = [
    BASE,
    BASE.replace(proposals={0: "howdy", 1: "hi"}),
    BASE.replace(network="fifo", losses=1),
    BASE.replace(network="lossy", crashes=1),
    BASE.replace(links=[{0, 1}]),
    BASE.replace(proposals={0: "bad"}),
    BASE.replace(proposals={0: "bad"}, names=["X", "Y", "Z"]),
    BASE.replace(proposals={0: "bad"}, halt_on_error=True),
    BASE.with_reversing_nodes([0]),
    System(Greeter, 4, {0: "howdy"}),
]


def describe(system):
    try:
        run = simulate(system).transcript()
    except ProtocolError as error:
        run = str(error)
    graph = explore(system, properties=[Agreement()])
    return run, len(graph), str(graph.results)


@pytest.mark.parametrize("systems", [VARIANTS, VARIANTS[::-1]])
def test_sharing_changes_no_result(systems):
    expected = list(map(describe, systems))
    with shared_memos.set({}):
        assert list(map(describe, systems)) == expected


def test_system_with_other_faults_calls_no_handler_again():
    with shared_memos.set({}):
        first, second = (simulate(system) for system in (BASE, BASE.replace(crashes=1)))
    assert first.reaction(1) is second.reaction(1)


def test_edited_code_gets_a_new_memo(monkeypatch):
    with shared_memos.set({}):
        simulate(BASE)
        monkeypatch.setitem(globals(), "GREETING", "yo")
        assert simulate(BASE).decisions[1] == ("yo", 2)
