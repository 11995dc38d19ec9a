"""Two-way steps."""

import pytest

from consensus_book.protocols import BenOr
from consensus_lab import Deliver, Message, Node, System, Timeout, explore
from consensus_lab.protocols import Coordinator, MajorityVote, Paxos, RotatingCoordinator, TieBreakVote

PROPOSALS = {0: "red", 1: "blue"}


def only(valency):
    (value,) = valency
    return value


@pytest.mark.parametrize("reduce", [True, False])
@pytest.mark.parametrize("protocol", [Coordinator, MajorityVote])
def test_each_order_leads_to_univalent_state(protocol, reduce):
    system = System(protocol, 3, PROPOSALS)
    graph = explore(system, reduce=reduce)
    steps = graph.two_way_steps()
    assert steps
    for step in steps:
        assert graph.valency(step.configuration) == {"red", "blue"}
        assert {event.node for event in step.events} == {step.node}
        for value, schedule in zip(step.values, step.schedules):
            c = step.configuration
            for event in schedule:
                c = system.step(c, event)
            assert only(graph.valency(c)) == value
    lengths = [len(step.run) for step in steps]
    assert lengths == sorted(lengths)


@pytest.mark.ci
def test_all_forks_are_found():
    system = System(MajorityVote, 3, PROPOSALS)
    graph = explore(system, reduce=False)
    expected = set()
    for c in graph:
        settled = {}
        for event, successor in system.successors(c):
            if len(graph.valency(successor)) == 1:
                settled.setdefault(event.node, set()).update(graph.valency(successor))
        expected |= {(c, node) for node, values in settled.items() if len(values) == 2}
    assert {(step.configuration, step.node) for step in graph.two_way_steps()} == expected


def test_coordinator_step_describes_both_messages():
    (step,) = explore(System(Coordinator, 3, PROPOSALS)).two_way_steps()
    assert (step.node, len(step.run), step.fork) == (2, 2, True)
    assert str(step) == (
        "C settles the outcome: red if “A → C Initialize red” comes first, blue if “B → C Initialize blue” does"
    )


def test_tie_break_has_timer_race_at_every_node():
    steps = explore(System(TieBreakVote, 3, PROPOSALS, timeouts=None)).two_way_steps()
    by_timer = [step for step in steps if {type(event) for event in step.events} == {Deliver, Timeout}]
    assert {step.node for step in by_timer} == {0, 1, 2}


@pytest.mark.parametrize(
    ("protocol", "timeouts"),
    [
        (Paxos, 0),
        (RotatingCoordinator, 1),
        pytest.param(Paxos, 1, marks=pytest.mark.ci),
        pytest.param(RotatingCoordinator, 2, marks=pytest.mark.ci),
    ],
)
def test_spent_timeouts_make_no_step_two_way(protocol, timeouts):
    assert explore(System(protocol, 3, PROPOSALS, timeouts=timeouts)).two_way_steps() == ()


def test_step_that_no_timer_can_undo_is_found_without_timeouts():
    assert len(explore(System(Coordinator, 3, PROPOSALS, timeouts=0)).two_way_steps()) == 1


def test_valency_is_that_of_the_bounded_system():
    system = System(RotatingCoordinator, 3, PROPOSALS, timeouts=0)
    graph = explore(system)
    assert graph.two_way_steps() == () and graph.valency(system.initial()) == {"red"}
    assert explore(system.replace(timeouts=2)).valency(system.replace(timeouts=2).initial()) == {"red", "blue"}


@pytest.mark.slow
def test_ben_or_has_no_two_way_step():
    graph = explore(System(BenOr, 3, PROPOSALS), max_states=20_000)
    assert graph.two_way_steps() == ()  # as far as the search went


class Value(Message):
    value: object


class Close(Message):
    pass


class Chair(Node):
    """Node 0 waits for two messages, then decides red if Value arrived first and blue otherwise."""

    order: tuple = ()

    def propose(self, value):
        self.send(0, Value("red") if self.id == 1 else Close())

    def receive(self, sender, message):
        if self.id:
            self.decide(message.value)
            return
        self.order += (message,)
        if len(self.order) == 2:
            value = "red" if self.order[0] == Value("red") else "blue"
            self.broadcast_decision(value)

    def broadcast_decision(self, value):
        self.decide(value)
        for node in self.nodes:
            if node != self.id:
                self.send(node, Value(value))


def test_value_can_be_settled_before_it_is_decided():
    steps = explore(System(Chair, 3, {1: "red", 2: "blue"})).two_way_steps()
    assert [set(step.values) for step in steps] == [{"red", "blue"}]


class StopAndGo(Node):
    """Node 0 decides on "go": blue after a "stop" that no "reset" has canceled, and red otherwise."""

    stopped: bool = False

    def propose(self, value):
        self.send(0, Value(value))

    def receive(self, sender, message):
        match message:
            case Value("stop"):
                self.stopped = True
            case Value("reset"):
                self.stopped = False
            case Value("go"):
                self.decide("blue" if self.stopped else "red")


def test_hook_schedules_settle_both_values():
    system = System(StopAndGo, 4, {1: "go", 2: "stop", 3: "reset"})
    graph = explore(system)
    hooks = [step for step in graph.two_way_steps() if not step.fork]
    assert hooks
    for step in hooks:
        (first,), (second, last) = step.schedules
        assert last == first and second == step.events[1]
        ends = [system.step(step.configuration, first), system.step(system.step(step.configuration, second), first)]
        assert tuple(only(graph.valency(c)) for c in ends) == step.values
