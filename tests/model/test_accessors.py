"""The methods through which properties and tools read a configuration or a run."""

from dataclasses import dataclass

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, Script, System, explore, never, simulate
from consensus_lab.protocols import Raft


class Hello(Message):
    pass


class Greeter(Node):
    """Greets node 0, which remembers who has. A second proposal is decided too, and "fail" raises."""

    seen: dict = {}

    def propose(self, value):
        assert value != "fail"
        self.decide(value)
        self.send(0, Hello())

    def receive(self, sender, message):
        self.seen[sender] = True


SYSTEM = System(Greeter, 3, {1: "x", 2: "y"})


def greet(*senders, system=SYSTEM):
    script = Script(system).propose(1, "x").propose(2, "y")
    return script.deliver_all(*((sender, 0) for sender in senders)).last


def test_node_is_read_by_its_id():
    c = Script(SYSTEM).propose(1, "x").propose(1, "z").deliver(1, 0).last
    assert c.fields(0) == {"seen": {1: True}} and c.state(1) == {"seen": {}, "decided": "x"}
    assert (c.decided_values(0), c.decided_values(1)) == ((), ("x", "z"))
    assert c.in_flight_count == len(c.in_flight) == 1
    for read in c.fields, c.decided_values, c.failure, lambda node: c.has_same_state(c, node):
        with pytest.raises(ProtocolError, match="there is no node 3"):
            read(3)


def test_failure_is_that_of_the_halted_node():
    c = Script(SYSTEM.replace(halt_on_error=True)).propose(1, "fail").last
    assert c.failure(0) is None and "AssertionError" in c.failure(1).description


def test_same_state_ignores_messages_and_the_order_of_a_dict():
    assert greet(1, 2).has_same_state(greet(2, 1))
    assert not greet(1).has_same_state(greet(2)) and not greet(1).has_same_state(greet(2), 0)
    assert greet(1).has_same_state(greet(2), 1)


@pytest.mark.parametrize("order", [(1, 2), (2, 1)])
@pytest.mark.parametrize("node", [None, 0])
def test_search_finds_a_state_whose_dict_is_in_any_order(order, node):
    goal = greet(*order)
    assert len(explore(SYSTEM, properties=[never(lambda c: c.has_same_state(goal, node), "P")]).violations["P"]) == 4


def test_repeated_step_says_whether_it_did_the_same():
    run, calls = Script(SYSTEM).propose(1, "x").run, []
    assert run.repeat_step(1, lambda handler, value: calls.append((handler.__name__, value)) or handler(value))
    assert calls == [("propose", "x")]
    assert not run.repeat_step(1, lambda handler, value: handler("other"))
    assert not run.repeat_step(1, lambda handler, value: handler("fail"))


def test_skipping_steps_renumbers_messages_and_timers():
    run = simulate(System(Raft, 3), seed=0, until=30)
    rest = run.skip(3)
    assert rest.events == run.events[3:] and rest.configurations == run.configurations[3:]
    for record in rest.message_records:
        assert record.end is None or rest.events[record.end - 1].envelope == record.envelope
    armed = {(timer.node, timer.name) for timer in rest.timer_records if timer.set_at == 0}
    assert armed == {(node.id, name) for node in rest.configurations[0] for name in node.timers}


def test_run_survives_a_round_trip_as_an_object():
    run = simulate(SYSTEM, seed=1)
    assert Run.from_object(run.to_object(), Greeter) == run


def test_same_state_ignores_the_order_of_a_dict_inside_an_object():
    @dataclass
    class Book:
        seen: dict

    class Keeper(Greeter):
        book: Book = Book({})

        def receive(self, sender, message):
            self.book.seen[sender] = True

    first, second = (greet(*order, system=System(Keeper, 3)) for order in ((1, 2), (2, 1)))
    assert first == second and first.has_same_state(second)
