"""Systems that share their handlers' results behave as if each had its own."""

from functools import partial
from itertools import count

import pytest

from consensus_lab import Agreement, Assertion, Message, Node, ProtocolError, System, explore, simulate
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


def test_new_option_of_a_system_gets_a_memo_of_its_own():
    class Tuned(System):
        @property
        def arguments(self):
            return super().arguments | {"speed": self.budgets.crashes}

    with shared_memos.set({}):
        first, second = (simulate(Tuned(Greeter, 3, {0: "howdy"}, crashes=crashes)) for crashes in (0, 1))
    assert first.reaction(1) is not second.reaction(1)


IDS = count()


class Counter(Node):
    """Counts from its proposal to 300, and is impure at one step."""

    decides = False
    total: int = 0
    stamp: int = 0

    def propose(self, value):
        self.total = value
        self.set_timer("tick")

    def timeout(self, name):
        self.total += 1
        if self.total == 150:
            self.stamp = next(IDS)
        if self.total < 300:
            self.set_timer("tick")


@pytest.mark.parametrize("earlier", [0, 151], ids=["made that call too", "made other calls"])
@pytest.mark.parametrize("check", [partial(explore, properties=[Assertion()]), partial(simulate, until=1000)])
def test_impure_handler_is_refused_whatever_ran_before(check, earlier):
    system = System(Counter, 1, {0: 140}, timeouts=None)
    with shared_memos.set({}):
        check(system.with_proposals({0: earlier}))  # Its sample misses the call.
        with pytest.raises(ProtocolError, match="when called twice"):
            check(system)
