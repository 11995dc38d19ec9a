"""Discarding ignored messages changes no answer."""

import pytest

from consensus_lab import Message, Node, System, always, explore, never
from tests.checker.clock import set_clock
from tests.model.small import Spy, catch_interrupt
from tests.model.states import node_states


class Ping(Message):
    pass


class Noise(Message):
    number: int


class Coin(Node):
    """Flips a coin in a message handler that has no effect."""

    value: object = None

    def propose(self, value):
        self.value = value
        self.broadcast(Ping())

    def receive(self, sender, message):
        self.choose(("heads", "tails"))


@pytest.mark.parametrize("reduce", [True, False])
def test_ignored_message_with_random_handler_is_delivered(reduce):
    graph = explore(System(Coin, 2, {0: "red"}), reduce=reduce)
    assert {name: len(run) for name, run in graph.violations.items()} == {"Termination": 2}
    run = graph.violations["Termination"]
    assert set(run.violations) == {"Termination"} and run.last.system.is_quiescent(run.last)
    assert "Termination   VIOLATED in 2 steps" in str(graph)


class Quiet(Node):
    """Gets stuck by one of two paths, one of which sends three ignored messages."""

    done: bool = False

    def propose(self, value):
        if self.choose(("loud", "quiet")) == "loud":
            self.done = True
            for number in range(3):
                self.send(1, Noise(number))
        else:
            self.set_timer("patience")

    def timeout(self, name):
        self.done = True

    def receive(self, sender, message):
        pass


class QuietThree(Quiet):
    """Like Quiet, but the ignored messages go to two nodes, either of which may crash."""

    def propose(self, value):
        if self.choose(("loud", "quiet")) == "loud":
            self.done = True
            for to in (1, 2):
                self.send(to, Noise(to))
        else:
            self.set_timer("patience")


@pytest.mark.parametrize("protocol, n, options", [
    (Quiet, 2, {}), (Quiet, 2, {"crashes": 1}), (Quiet, 2, {"crashes": 1, "restarts": 1}), (QuietThree, 3, {}),
    (QuietThree, 3, {"crashes": 1}), (QuietThree, 3, {"crashes": 2}),
])  # fmt: skip
def test_stuck_run_ends_with_the_ignored_deliveries(protocol, n, options):
    system = System(protocol, n, {0: "red"}, timeouts=None, **options)
    full, reduced = (explore(system, reduce=reduce) for reduce in (False, True))
    assert len(reduced) < len(full)
    assert len(full.violations["Termination"]) == 2
    assert {node_states(run.last) for run in reduced.stuck} == {node_states(run.last) for run in full.stuck}
    for run in reduced.violations["Termination"], *reduced.stuck:  # a shortest path, and then the ignored messages
        assert system.is_quiescent(run.last) and "Termination" in run.violations


class Pick(Message):
    number: int


@pytest.mark.ci
def test_max_states_limits_handler_outcomes():
    calls = Spy()

    class Chooser(Node):
        number: int = 0

        def propose(self, value):
            self.broadcast(Pick(self.choose(range(300))))

        def receive(self, sender, message):
            calls.append(message)
            self.number = self.choose(range(300))

    system = System(Chooser, 3, {0: "red"})
    graph = explore(system, max_states=10)
    assert 0 < len(calls) < 20_000  # the first event alone has 90,000 outcomes
    assert not graph.complete and len(graph) <= 10 and "raise max_states" in str(graph)


@pytest.mark.parametrize("call", [1, 2, 3])
def test_interrupt_during_setup_returns_initial_state(call):
    calls, interrupt_at = Spy(), None

    class Impatient(Quiet):
        def receive(self, sender, message):
            calls.append(message)
            if len(calls) == interrupt_at:
                __import__("signal").raise_signal(2)

    system = System(Impatient, 2, {0: "red"}, timeouts=None)
    assert explore(system).complete
    again, interrupt_at = System(Impatient, 2, {0: "red"}, timeouts=None), len(calls) + call
    graph = catch_interrupt(explore, again)
    assert len(calls) >= interrupt_at and len(graph) == 1 and not graph.complete
    assert "search interrupted" in str(graph) and list(graph) == [again.initial()]


class Announcer(Node):
    def __init__(self):
        self.peers = [node for node in self.nodes if node != self.id]

    def propose(self, value):
        self.decide(value)
        for peer in self.peers:
            self.send(peer, Pick(value))

    def receive(self, sender, message):
        self.decide(message.number)


def test_fields_may_depend_on_node_id():
    assert explore(System(Announcer, 3, {0: 7})).results


class Follower(Node):
    """Counts up to each commit index, which would never end if the indices arrived out of order."""

    decides = False
    applied: int = 0

    def start(self):
        if self.id == 0:
            self.broadcast(Pick(1))
            self.broadcast(Pick(2))

    def receive(self, sender, message):
        while self.applied != message.number:
            self.applied += 1


def test_loop_that_needs_fifo_order_ends():
    assert explore(System(Follower, 3, network="fifo"), properties=[always(lambda c: c[1].applied <= 2)]).results


def loop(node):
    while node.phase:
        pass


def loop_and_catch(node):
    while node.phase:
        try:
            node.phase += 1
        except BaseException:
            pass


def nest_and_catch(node):
    while True:
        try:
            while node.phase:
                node.phase += 1
        except BaseException:
            pass


def choose_forever(node):
    while node.choose((True, False)):
        pass


def recurse(node):
    return recurse(node) + recurse(node)


def fail(node):
    print("unreachable")
    raise SystemExit


def break_rule(node):
    node.send(9, Ping())


@pytest.mark.parametrize("misbehave", [loop, loop_and_catch, nest_and_catch, choose_forever, recurse, fail, break_rule])
@pytest.mark.parametrize("network", ["reliable", "lossy"])
def test_probe_of_unreachable_state_neither_hangs_nor_reports(misbehave, network, capsys):
    calls = Spy()

    class Either(Node):
        """Node 0 sends either Noise or a Ping, so node 1 never receives Noise after a Ping."""

        decides = False
        phase: int = 0

        def propose(self, value):
            self.send(1, self.choose((Noise(0), Ping())))

        def receive(self, sender, message):
            if isinstance(message, Ping):
                self.phase = 1
            elif self.phase:
                calls.append(message)
                misbehave(self)

    system, properties = System(Either, 2, {0: "go"}, network=network), [always(lambda c: c[1].phase <= 1)]
    expected = str(explore(system, properties=properties, reduce=False))
    assert len(calls) == 0
    graph = explore(system, properties=properties)
    assert len(calls) > 0 and graph.results and str(graph) == expected and capsys.readouterr().out == ""


class Sleeper(Node):
    """Node 1 ignores the Ping until its third timeout."""

    decides = False
    ticks: int = 0
    pinged: bool = False

    def start(self):
        if self.id == 0:
            self.send(1, Ping())
        else:
            self.set_timer("tick")

    def timeout(self, name):
        self.ticks += 1
        self.set_timer("tick")

    def receive(self, sender, message):
        self.pinged = self.ticks == 3


@pytest.mark.ci
@pytest.mark.parametrize("limit", ["max_states", "seconds"])
def test_unfinished_search_claims_only_what_it_verified(limit, monkeypatch):
    set_clock(monkeypatch)
    system, properties = System(Sleeper, 2, timeouts=9), [never(lambda c: c[1].pinged, "P")]
    for value in range(1, 16) if limit == "max_states" else range(1, 90, 6):
        graph = explore(system, properties=properties, **{limit: value})
        assert graph.violations or not graph.complete and graph.explored_depth < 4
        assert len(graph.resume().violations["P"]) == 4
