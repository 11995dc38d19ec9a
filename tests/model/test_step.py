"""Tests for `enabled_events` and `step`, on random protocols and on the book's."""

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from consensus_lab import (
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Message,
    Node,
    Propose,
    ProtocolError,
    Restart,
    Run,
    System,
    Timeout,
    simulate,
)
from tests.model.small import BOOK, BUDGETS, NETWORK_NAMES, UNLIMITED, make_book_systems, systems


def find_reachable(system, limit=400):
    """Return up to `limit` configurations in breadth-first order."""
    found = {system.initial(): None}
    queue = list(found)
    for c in queue:
        for event in system.enabled_events(c):
            successor = system.step(c, event)
            if successor not in found and len(found) < limit:
                found[successor] = None
                queue.append(successor)
    return queue


@given(systems())
def test_successors_match_step(system):
    for c in find_reachable(system, 60):
        assert list(system.successors(c)) == [(event, system.step(c, event)) for event in system.enabled_events(c)]


def walk(data, system, c, allowed, limit=6):
    """Draw a random schedule of events at the `allowed` nodes, and return it with its final configuration."""
    events = []
    for _ in range(data.draw(st.integers(1, limit))):
        possible = [event for event in system.enabled_events(c) if event.node in allowed]
        if not possible:
            break
        event = data.draw(st.sampled_from(possible))
        c = system.step(c, event)
        events.append(event)
    return events, c


def is_accepted(system, c, event):
    try:
        system.step(c, event)
    except ProtocolError:
        return False
    return True


def iter_candidates(system, configurations):
    """Yield plausible events for these configurations, both enabled and disabled."""
    envelopes = dict.fromkeys(envelope for c in configurations for envelope in c.in_flight)
    timers = dict.fromkeys(name for c in configurations for i in system.nodes for name in c.timers(i))
    coins = [(), ("red",), ("blue",), ("red", "red"), ("red", "blue"), ("blue", "red"), ("blue", "blue")]
    for i in system.nodes:
        yield Crash(i)
        for choices in coins:
            yield Restart(i, choices)
            for value in ("red", "blue"):
                yield Propose(i, value, choices)
            for name in timers:
                yield Timeout(i, name, choices)
    for envelope in envelopes:
        yield Drop(envelope)
        yield Duplicate(envelope)
        for choices in coins:
            yield Deliver(envelope, choices)


def is_manual_event(system, c, event):
    """Return whether `enabled_events` is documented to omit an event that `step` accepts."""
    match event:
        case Propose(node, value):
            return system.proposals.get(node) != value or value in c.proposed or node not in c.crashed
        case Drop() | Duplicate():
            return system.network.is_lossy
        case Deliver():
            return system.network.is_lossy and get_visible_state(system.step(c, event)) == get_visible_state(c)
    return False


def get_visible_state(c):
    return [c.state(i) for i in c.system.nodes], [c.timers(i) for i in c.system.nodes], c.in_flight


@pytest.mark.ci
@given(systems())
def test_step_accepts_only_enabled_or_manual_events(system):
    configurations = find_reachable(system, 60)[:60]
    pool = list(iter_candidates(system, configurations))
    for c in configurations[::7]:
        enabled = system.enabled_events(c)
        assert len(set(enabled)) == len(enabled)
        assert all(is_accepted(system, c, event) for event in enabled)
        for event in pool:
            if event not in enabled and is_accepted(system, c, event):
                assert is_manual_event(system, c, event), event


@pytest.mark.parametrize("name", BOOK)
@pytest.mark.parametrize("network", NETWORK_NAMES)
def test_step_matches_enabled_events_in_book_protocols(name, network):
    system = make_book_systems(network=network, crashes=1, restarts=1, timeouts=1)[name]
    configurations = find_reachable(system, 81)
    pool = list(iter_candidates(system, configurations))
    for c in configurations[::40]:
        enabled = system.enabled_events(c)
        assert all(is_accepted(system, c, event) for event in enabled)
        assert all(
            is_manual_event(system, c, event)
            for event in pool
            if event not in enabled and is_accepted(system, c, event)
        )


@given(systems(), st.data())
def test_step_is_pure(system, data):
    events, c = walk(data, system, system.initial(), system.nodes)
    fresh_system = system.replace()
    for event in system.enabled_events(c):
        text, original_hash = str(c), hash(c)
        successor = system.step(c, event)
        assert (str(c), hash(c)) == (text, original_hash)
        assert system.step(c, event) == successor and hash(system.step(c, event)) == hash(successor)
        assert Run(fresh_system, [*events, event]).last == successor  # independent of the handler cache
        assert system.enabled_events(successor) == fresh_system.enabled_events(Run(fresh_system, [*events, event]).last)


@given(systems(st.just(UNLIMITED)), st.data())
def test_schedules_of_disjoint_nodes_commute(system, data):
    """Lemma 1 of Fischer, Lynch and Paterson (1985).

    Their model has no losses. Drops need not commute, because all nodes share the loss budget and a torn broadcast
    depends on the sender's state.
    """
    system = system.replace(losses=0, atomic_broadcast=True)
    _, c = walk(data, system, system.initial(), system.nodes, limit=8)
    group = data.draw(st.sets(st.sampled_from(list(system.nodes)), min_size=1, max_size=system.n - 1))
    first, after_first = walk(data, system, c, group)
    second, after_second = walk(data, system, c, set(system.nodes) - group)
    assume(first and second)
    for event in second:
        after_first = system.step(after_first, event)
    for event in first:
        after_second = system.step(after_second, event)
    assert after_first == after_second


@given(systems(), st.data())
def test_equal_configurations_have_equal_hashes_and_events(system, data):
    events, c = walk(data, system, system.initial(), system.nodes, limit=10)
    fresh_system = system.replace()
    replayed = Run(fresh_system, events).last
    assert c == replayed and hash(c) == hash(replayed) and len({c, replayed}) == 1
    assert system.enabled_events(c) == fresh_system.enabled_events(replayed)
    assert str(c) == str(replayed)


@given(systems(BUDGETS), st.data())
def test_budgets_bound_every_schedule(system, data):
    events, _ = walk(data, system, system.initial(), system.nodes, limit=25)
    budgeted = [
        event
        for event, c in zip(events, Run(system, events).configurations)
        if system.atomic_broadcast or not (isinstance(event, Drop) and event.envelope.sender in c.crashed)
    ]
    for kind, budget in zip((Crash, Restart, Timeout, Drop), system.budgets, strict=True):
        assert budget is None or sum(isinstance(event, kind) for event in budgeted) <= budget


# -- individual rules --


class Ping(Message):
    number: int


class Durable(Node):
    persistent: int = 0
    volatile: int = 0
    log: tuple = ()

    durable = ("persistent",)

    def start(self):
        self.set_timer("tick")

    def propose(self, value):
        self.persistent += 1
        self.volatile += 1
        self.decide(value)
        self.set_timer("tock")
        self.send(1 - self.id, Ping(self.persistent))

    def receive(self, sender, message):
        self.log += ((sender, message.number),)

    def timeout(self, name):
        pass

    def restart(self):
        self.log += ("restarted",)


@pytest.fixture
def crashed():
    system = System(Durable, 2, {0: "red"}, crashes=None, restarts=None, timeouts=None)
    return Run(system).then(Propose(0, "red"), Crash(0))


def test_crash_keeps_only_durable_fields_and_decision(crashed):
    assert crashed.last.state(0) == {"persistent": 1, "volatile": 0, "log": (), "decided": "red"}
    assert crashed.last.crashed == {0}


def test_crash_disarms_timers(crashed):
    assert crashed.rewind(1).last.timers(0) == ("tick", "tock")
    assert crashed.last.timers(0) == ()
    assert not any(
        isinstance(event, Timeout) and event.node == 0 for event in crashed.system.enabled_events(crashed.last)
    )


def test_restart_calls_handler_without_arming_timers(crashed):
    run = crashed.then(Restart(0))
    assert run.last.state(0) == {"persistent": 1, "volatile": 0, "log": ("restarted",), "decided": "red"}
    assert run.last.crashed == frozenset() and run.last.timers(0) == ()


def test_message_to_crashed_node_waits_for_restart(crashed):
    system = crashed.system
    run = Run(system).then(Propose(0, "red"), Crash(1))
    (envelope,) = run.last.in_flight
    assert Deliver(envelope) not in system.enabled_events(run.last)
    run = run.then(Restart(1), Deliver(envelope))
    assert run.last.state(1)["log"] == ("restarted", (0, 1))


def test_crash_leaves_sent_messages_in_flight(crashed):
    assert [envelope.message for envelope in crashed.last.in_flight] == [Ping(1)]


def test_reliable_network_delivers_each_copy_once():
    system = System(Durable, 2)
    run = Run(system).then(Propose(0, "a"), Propose(1, "b"), Propose(0, "c"))
    assert [e.message.number for e in run.last.in_flight if e.sender == 0] == [1, 2]

    class Twice(Durable):
        def propose(self, value):
            self.send(1, Ping(7))
            self.send(1, Ping(7))

    run = Run(System(Twice, 2)).then(Propose(0, "a"))
    delivery = Deliver(Envelope(0, 1, Ping(7)))
    assert len(run.last.in_flight) == 2
    run = run.then(delivery, delivery)
    assert run.last.in_flight == () and run.last.state(1)["log"] == ((0, 7), (0, 7))
    with pytest.raises(ProtocolError):
        run.then(delivery)


def test_lossy_network_redelivers_until_drop():
    system = System(Durable, 2, {0: "red"}, network="lossy")
    run = Run(system).then(Propose(0, "red"))
    (envelope,) = run.last.in_flight
    run = run.then(*[Deliver(envelope)] * 3)
    assert run.last.state(1)["log"] == ((0, 1),) * 3
    assert run.then(Duplicate(envelope)).last == run.last
    run = run.then(Drop(envelope))
    assert run.last.in_flight == ()
    with pytest.raises(ProtocolError, match="not in flight"):
        run.then(Deliver(envelope))


def test_no_op_lossy_delivery_is_accepted_but_not_listed():
    class IgnoresMessages(Durable):
        def receive(self, sender, message):
            pass

    system = System(IgnoresMessages, 2, {0: "red"}, network="lossy")
    run = Run(system).then(Propose(0, "red"))
    assert run.last.in_flight and system.enabled_events(run.last) == ()
    assert run.then(Deliver(run.last.in_flight[0])).last == run.last


def test_self_messages_are_handled_in_order_within_step():
    class Inner(Node):
        log: tuple = ()

        def propose(self, value):
            self.send(self.id, Ping(1))
            self.broadcast(Ping(2))
            self.log += ("proposed",)

        def receive(self, sender, message):
            assert sender == self.id or self.id == 1
            self.log += (message.number,)
            if message.number == 1:
                self.send(self.id, Ping(3))

    run = Run(System(Inner, 2, {0: "x"})).then(Propose(0, "x"))
    assert run.last.state(0)["log"] == ("proposed", 1, 2, 3)
    assert run.last.in_flight == (Envelope(0, 1, Ping(2)),)
    assert simulate(run.system).last.state(0) == run.last.state(0)


class Decider(Node):
    def propose(self, value):
        for part in value.split():
            self.decide(part)

    def receive(self, sender, message):
        pass


def test_decide_is_idempotent():
    system = System(Decider, 2)
    once, twice = (Run(system).then(Propose(0, value)) for value in ("red", "red red"))
    assert once.last.state(0) == twice.last.state(0) == {"decided": "red"}
    assert "Agreement" not in twice.violations


def test_changing_decision_violates_agreement():
    run = Run(System(Decider, 2, names=["Ann", "Bob"])).then(Propose(0, "red blue"))
    assert run.decisions == {0: "red"}
    violation = run.violations["Agreement"]
    assert violation.step == 1 and set(violation.nodes) == {0}
    assert violation.reason == "Ann decided red, then blue"


def test_different_decisions_violate_agreement():
    run = Run(System(Decider, 2)).then(Propose(0, "red"), Propose(1, "blue"))
    assert run.violations["Agreement"].step == 2 and set(run.violations["Agreement"].nodes) == {0, 1}


def test_unproposed_decision_violates_validity():
    run = Run(System(Decider, 2)).then(Propose(0, "red blue"))
    assert "nobody has proposed" in run.violations["Validity"].reason


class Clock(Node):
    fired: tuple = ()

    def start(self):
        self.set_timer("a")
        self.set_timer("b")

    def timeout(self, name):
        self.fired += (name,)
        if name == "a":
            self.clear_timer("b")
            self.set_timer("c")
        if name == "c" and self.fired.count("c") < 2:
            self.set_timer("c")

    def receive(self, sender, message):
        pass


def test_timer_fires_once_unless_cleared():
    system = System(Clock, 1, timeouts=None)
    run = Run(system)
    assert system.enabled_events(run.last) == (Timeout(0, "a"), Timeout(0, "b"))
    run = run.then(Timeout(0, "a"))
    assert system.enabled_events(run.last) == (Timeout(0, "c"),)
    run = run.then(Timeout(0, "c"), Timeout(0, "c"))
    assert system.enabled_events(run.last) == ()
    assert run.last.state(0)["fired"] == ("a", "c", "c")


def test_same_named_messages_sort_by_module():
    def ping(module):
        return type("Ping", (Message,), {"__annotations__": {"number": int}, "__module__": module})

    classes = [ping(f"module_{k}") for k in range(6)]

    class Sender(Node):
        def propose(self, value):
            for kind in self.order:
                self.send(1, kind(1))

        def receive(self, sender, message):
            pass

    orderings = []
    for order in (tuple(classes), tuple(reversed(classes))):
        protocol = type("Sender", (Sender,), {"order": order})
        run = Run(System(protocol, 2)).then(Propose(0, "x"))
        orderings.append([type(envelope.message).__module__ for envelope in run.last.in_flight])
    assert orderings[0] == orderings[1] == [f"module_{k}" for k in range(6)]


# -- messages -------------------------------------------------------------------------------------------------


def test_message_supports_defaults_and_keywords():
    class Offer(Message):
        bidder: int
        color: str = "red"

    assert Offer(1) == Offer(bidder=1, color="red") and str(Offer(2, "blue")) == "Offer(bidder=2, color=blue)"
    tricky_names = type("Odd", (Message,), {"__annotations__": {"self": int, "set_x": int, "x": int}})
    assert str(tricky_names(1, 2, x=3)) == "Odd(self=1, set_x=2, x=3)"
    with pytest.raises(TypeError, match=r"Offer.__init__\(\) missing 1 required positional argument: 'bidder'"):
        Offer()


def test_message_supports_post_init_and_inheritance():
    class Round(Message):
        number: int

        def __post_init__(self):
            assert self.number >= 0

    class Vote(Round):
        value: str

    assert Vote(1, "red").number == 1
    with pytest.raises(AssertionError):
        Vote(-1, "red")


def test_message_is_immutable():
    ping = Ping(1)
    for name in (*ping._fields, "another"):
        with pytest.raises((AttributeError, TypeError)):
            setattr(ping, name, 2)
    assert ping == Ping(1)
