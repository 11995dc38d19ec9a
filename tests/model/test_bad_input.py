"""Errors in a protocol or its use report the location and suggest a fix."""

import signal

import pytest

from consensus_lab import (
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Message,
    Node,
    Partition,
    Propose,
    ProtocolError,
    Restart,
    Run,
    System,
    Timeout,
    constant,
    explore,
    exponential,
    fuzz,
    simulate,
    uniform,
    verdict,
)
from consensus_lab.protocols import MajorityVote, TieBreakVote
from consensus_lab.protocols.voting.majority import Voted, VoteFor
from tests.model.failures import Idle, assert_proposal_fails, expect_error, make_protocol
from tests.model.small import catch_interrupt


@pytest.fixture
def system():
    return System(MajorityVote, 3, {0: "red"}, crashes=1)


class Hello(Message):
    word: object = "hi"


def assert_proposal_fails_with_run(action, *fragments):
    """Assert that simulate raises the error of `action(node)`, and that every tool has the run that leads to it."""
    system = System(make_protocol(action), 2, {1: "x"})
    with expect_error(*IN_PROPOSE, *fragments):
        simulate(system)
    for check in explore(system), fuzz(system), verdict(system.classes, proposals={1: "x"}):
        result = check.results["Assertion"]
        assert result.run.events == (Propose(1, "x"),) and all(fragment in result.reason for fragment in fragments)


IN_PROPOSE = ("Faulty", "node 1 (B)", "propose('x')")


def test_protocol_error_is_value_error():
    assert issubclass(ProtocolError, ValueError)


# -- classes --------------------------------------------------------------------------------------------------


def test_field_requires_default():
    with expect_error("Faulty.vote", "no default", "vote: ... = None"):

        class Faulty(Node):
            vote: str


@pytest.mark.parametrize("name", ["id", "nodes", "majority", "decided", "send", "propose", "start", "durable"])
def test_reserved_field_name_is_rejected(name):
    with expect_error(f"Faulty.{name}", "choose another name"):
        type("Faulty", (Idle,), {"__annotations__": {name: int}, name: 3})


def test_durable_rejects_unknown_field():
    with expect_error("Faulty.durable", "'promise'"):
        type("Faulty", (Idle,), {"__annotations__": {"promised": int}, "promised": 0, "durable": ("promise",)})


def test_durable_rejects_string():
    with expect_error("Faulty.durable", 'durable = ("promised",)'):
        type("Faulty", (Idle,), {"__annotations__": {"promised": int}, "promised": 0, "durable": "promised"})


def test_protocol_requires_receive():
    class NoReceive(Node):
        def propose(self, value):
            self.send(0, Hello())

    with expect_error("NoReceive", "receive(self, sender, message)"):
        system = System(NoReceive, 2, {1: "x"})
        c = system.step(system.initial(), Propose(1, "x"))
        system.step(c, system.enabled_events(c)[0])


def test_hashable_class_constants_are_allowed():
    patient = type("Patient", (Idle,), {"patience": 2.5, "alphabet": ("a", "b")})
    assert System(patient, 1).initial().state(0) == {"decided": None}


# -- handlers --


def test_undeclared_attribute_is_rejected():
    def assign(node):
        node.count = 1

    assert_proposal_fails(make_protocol(assign), *IN_PROPOSE, "self.count", "declare it", "count: ... = None")


def test_unannotated_attribute_is_not_a_field():
    def assign(node):
        node.count += 1

    protocol = make_protocol(assign)
    protocol.count = 0
    assert_proposal_fails(protocol, *IN_PROPOSE, "self.count", "declare it")


def test_deleting_field_is_rejected():
    def delete(node):
        del node.vote

    protocol = make_protocol(lambda node: setattr(node, "vote", 1) or delete(node), {"vote": None})
    assert_proposal_fails(protocol, *IN_PROPOSE, "self.vote", "None")


@pytest.mark.parametrize("name, value", [("id", 0), ("nodes", range(9)), ("majority", 1)])
def test_identity_attributes_are_read_only(name, value):
    def assign(node):
        setattr(node, name, value)

    assert_proposal_fails(make_protocol(assign), *IN_PROPOSE, f"self.{name}")


def test_decided_is_read_only():
    def assign(node):
        node.decided = "x"

    assert_proposal_fails(make_protocol(assign), *IN_PROPOSE, "self.decided", "self.decide(")


def test_decide_rejects_none():
    assert_proposal_fails_with_run(lambda node: node.decide(None), "decide(None)", "decide on a value")


def test_send_rejects_non_message():
    assert_proposal_fails_with_run(
        lambda node: node.send(0, "hello"), "expected a Message instance, got 'hello'", "class Hello(Message)"
    )


def test_broadcast_rejects_non_message():
    assert_proposal_fails_with_run(lambda node: node.broadcast(7), "expected a Message instance, got 7")


def test_send_rejects_message_class():
    assert_proposal_fails_with_run(lambda node: node.send(0, Hello), "expected a Message instance")


@pytest.mark.parametrize("to", [2, -1, "B", None, 1.0, True])
def test_send_rejects_unknown_node(to):
    assert_proposal_fails_with_run(lambda node: node.send(to, Hello()), f"no node {to!r}", "node IDs are 0 to 1")


def test_handler_error_shows_arguments():
    with expect_error(*IN_PROPOSE, "it raised KeyError: 'key'"):
        simulate(System(make_protocol(lambda node: {}["key"]), 2, {1: "x"}))


@pytest.mark.parametrize(
    ("error", "expected"),
    [
        (SystemExit, "SystemExit"),
        (BaseException("odd"), "BaseException: odd"),
    ],
)
def test_handler_base_exception_is_wrapped(error, expected):
    def fail(node):
        raise error

    assert_proposal_fails(make_protocol(fail), *IN_PROPOSE, f"it raised {expected}")


def test_missing_handler_error_mentions_timeout():
    ticks = type("Ticks", (Node,), {"start": lambda self: self.set_timer("tick")})
    with expect_error("Ticks", "must define receive", "or timeout(self, name) if it only uses timers"):
        System(ticks, 2)


def test_ctrl_c_is_not_wrapped():
    system = System(make_protocol(lambda node: signal.raise_signal(signal.SIGINT)), 2, {1: "x"})
    with pytest.raises(KeyboardInterrupt):
        system.step(system.initial(), Propose(1, "x"))
    with pytest.raises(KeyboardInterrupt):
        _ = simulate(system).last
    assert not catch_interrupt(explore, system).complete


def test_receive_error_shows_sender_and_message():
    class Faulty(Idle):
        def propose(self, value):
            self.send(0, Hello(value))

        def receive(self, sender, message):
            return 1 / (sender - 1)

    system = System(Faulty, 2, {1: "x"})
    fragments = ("Faulty", "node 0 (A)", "receive(1, Hello('x'))", "ZeroDivisionError")
    c = system.step(system.initial(), Propose(1, "x"))
    with expect_error(*fragments):
        system.step(c, Deliver(Envelope(1, 0, Hello("x"))))
    with expect_error(*fragments):
        simulate(system)
    assert "ZeroDivisionError" in explore(system).results["Assertion"].reason


def test_handler_error_chains_cause():
    protocol = make_protocol(lambda node: {}["key"])
    with pytest.raises(ProtocolError) as caught:
        simulate(System(protocol, 1, {0: "x"}))
    assert isinstance(caught.value.__cause__, KeyError)


@pytest.mark.parametrize("call, handler", [("start", "start()"), ("timeout", "timeout('t')"), ("restart", "restart()")])
def test_error_names_each_handler(call, handler):
    def fail(self, *arguments):
        raise RuntimeError("oh no")

    def start(self):
        self.set_timer("t")

    protocol = type("Faulty", (Idle,), {"start": start, call: fail})
    with expect_error("Faulty", "node 0 (A)", handler, "RuntimeError: oh no"):
        system = System(protocol, 1, crashes=1, restarts=1, timeouts=1)
        c = system.initial()
        if call == "timeout":
            system.step(c, Timeout(0, "t"))
        system.step(system.step(c, Crash(0)), Restart(0))


def test_infinite_self_send_is_stopped():
    class SelfSender(Idle):
        def propose(self, value):
            self.send(self.id, Hello())

        def receive(self, sender, message):
            self.send(self.id, message)

    system = System(SelfSender, 2, {1: "x"})
    for run in (simulate, explore):
        with expect_error("SelfSender", "node 1 (B)", "propose('x')", "sent itself", "infinite loop"):
            run(system)


@pytest.mark.parametrize("after", [0, -1, 0.0, float("nan")])
def test_set_timer_rejects_non_positive_delay(after):
    assert_proposal_fails_with_run(lambda node: node.set_timer("t", after=after), "set_timer('t'", "must be above 0")


def test_set_timer_rejects_non_numeric_delay():
    assert_proposal_fails_with_run(lambda node: node.set_timer("t", after="soon"), "'soon'", "above 0")


def test_choose_rejects_empty_options():
    assert_proposal_fails_with_run(lambda node: node.choose([]), "choose()", "pass at least one")


# -- systems --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("arguments", [(MajorityVote, 0), (MajorityVote,), ([],)])
def test_system_rejects_zero_nodes(arguments):
    with expect_error("at least one node", "n=3"):
        System(*arguments)


@pytest.mark.parametrize("n", [-1, 2.0, "3"])
def test_system_rejects_invalid_node_count(n):
    with expect_error("n must be a positive integer", f"got {n!r}"):
        System(MajorityVote, n)


def test_system_rejects_class_count_mismatch():
    with expect_error("the number of classes", "got 3"):
        System([MajorityVote, MajorityVote], 3)


@pytest.mark.parametrize("protocol", [7, "MajorityVote", int, [MajorityVote, None]])
def test_system_rejects_non_protocol(protocol):
    with expect_error("protocol must be a Node subclass"):
        System(protocol, len(protocol) if isinstance(protocol, list) else 2)


def test_system_rejects_unknown_network():
    with expect_error("got 'loosy'", '"reliable" or "lossy"'):
        System(MajorityVote, 3, network="loosy")


@pytest.mark.parametrize("name", ["crashes", "restarts", "timeouts"])
@pytest.mark.parametrize("count", [-1, 1.5, "many"])
def test_system_rejects_invalid_budget(name, count):
    with expect_error(f"{name} must be", f"got {count!r}", "None for no limit"):
        System(MajorityVote, 3, **{name: count})


@pytest.mark.parametrize("node", [3, -1, "A", None, 0.0])
def test_proposal_rejects_unknown_node(node):
    with expect_error(f"no node {node!r}", "MajorityVote", "node IDs are 0 to 2"):
        System(MajorityVote, 3, {node: "red"})


def test_proposal_rejects_none():
    with expect_error("MajorityVote", "node 1", "None cannot be proposed"):
        System(MajorityVote, 3, {1: None})


def test_proposal_requires_handler():
    protocol = type("NoPropose", (Node,), {"receive": lambda self, sender, message: None})
    with expect_error("NoPropose", "node 0", "'red'", "define propose(self, value)"):
        System(protocol, 2, {0: "red"})


def test_proposals_must_be_mapping():
    with expect_error("['red', 'blue']", '{0: "red"}'):
        System(MajorityVote, 3, ["red", "blue"])


@pytest.mark.parametrize("names", [("a", "b"), ("a", "b", "b"), "ABCD"])
def test_system_requires_one_unique_name_per_node(names):
    with expect_error("3 different names"):
        System(MajorityVote, 3, names=names)


# -- events ---------------------------------------------------------------------------------------------------


def test_deliver_requires_message_in_flight(system):
    with expect_error("MajorityVote", "A → B Voted red", "not in flight", "configuration.in_flight"):
        system.step(system.initial(), Deliver(Envelope(0, 1, Voted("red"))))


def test_reliable_network_rejects_second_delivery(system):
    vote_for = Deliver(Envelope(0, 1, VoteFor("red")))
    run = Run(system).then(Propose(0, "red"), vote_for)
    with expect_error("A → B VoteFor red", "not in flight"):
        run.then(vote_for)


@pytest.mark.parametrize(
    "event", [Propose(3, "red"), Crash(-1), Timeout("A", "t"), Deliver(Envelope(0, 3, VoteFor("red")))]
)
def test_step_rejects_unknown_node(system, event):
    with expect_error("MajorityVote", "there is no node", "0 to 2"):
        system.step(system.initial(), event)


@pytest.mark.parametrize("value", ["deliver", None, 3, Hello(), Envelope(0, 1, VoteFor("red"))])
def test_step_rejects_non_event(system, value):
    with expect_error("MajorityVote", repr(value), "expected an event", "Propose, Deliver"):
        system.step(system.initial(), value)


@pytest.mark.parametrize("event", [Propose(2, "blue"), Deliver(Envelope(0, 2, VoteFor("red"))), Crash(2)])
def test_crashed_node_cannot_step(event):
    system = System(MajorityVote, 3, {0: "red"}, crashes=2)
    run = Run(system).then(Propose(0, "red"), Crash(2))
    with expect_error("MajorityVote", "node 2 has crashed", "restart it first"):
        run.then(event)


def test_unarmed_timer_cannot_fire():
    system = System(TieBreakVote, 3, timeouts=1)
    with expect_error("TieBreakVote", "B times out (tie)", "no such timer is armed", "armed: none"):
        system.step(system.initial(), Timeout(1, "tie"))


def test_live_node_cannot_restart():
    system = System(MajorityVote, 3, restarts=1)
    with expect_error("MajorityVote", "C restarts", "node 2 is up", "only a crashed node can restart"):
        system.step(system.initial(), Restart(2))


@pytest.mark.parametrize("used, event, budget", [
    ((), Restart(0), "restarts=1"),
    ((), Timeout(0, "t"), "timeouts=1"),
    ((Crash(0),), Crash(1), "crashes=2"),
])  # fmt: skip
def test_step_enforces_budgets(used, event, budget):
    system = System(type("Ticking", (Idle,), {"start": lambda self: self.set_timer("t")}), 2, crashes=1)
    run = Run(system).then(*used)
    with expect_error("Ticking", "the budget is used up", budget):
        run.then(event)


@pytest.mark.parametrize("event", [Drop, Duplicate])
def test_reliable_network_rejects_drop_and_duplicate(system, event):
    c = system.step(system.initial(), Propose(0, "red"))
    with expect_error("A → B VoteFor red", "a reliable network does not", 'network="lossy"'):
        system.step(c, event(c.in_flight[0]))


@pytest.mark.parametrize("event", [Drop, Duplicate])
def test_drop_and_duplicate_require_message_in_flight(event):
    system = System(MajorityVote, 3, network="lossy")
    with expect_error("A → B VoteFor red", "not in flight"):
        system.step(system.initial(), event(Envelope(0, 1, VoteFor("red"))))


@pytest.mark.parametrize("choices", [(), ("green",), ("red", "red")])
def test_step_rejects_invalid_choices(choices):
    system = System(make_protocol(lambda node: node.decide(node.choose(("red", "blue"))), name="Gambler"), 1, {0: "x"})
    with expect_error("Gambler", "A proposes x", "choices=", "('red',)", "('blue',)"):
        system.step(system.initial(), Propose(0, "x", choices))
    assert system.step(system.initial(), Propose(0, "x", ("blue",))).decisions == {0: "blue"}


def test_step_rejects_unexpected_choices(system):
    with expect_error("A proposes red", "choices"):
        system.step(system.initial(), Propose(0, "red", ("heads",)))


@pytest.mark.parametrize("k", [-1, 2])
def test_rewind_rejects_out_of_range_step(system, k):
    with expect_error("rewind()", f"from 0 to 1, got {k}"):
        Run(system).then(Propose(0, "red")).rewind(k)


def test_run_requires_one_time_per_event(system):
    with expect_error("one entry per event (1), got 0"):
        Run(system, [Propose(0, "red")], [])


# -- simulations and searches ---------------------------------------------------------------------------------


@pytest.mark.parametrize("option", ["loss", "duplication"])
def test_loss_and_duplication_require_lossy_network(option):
    with expect_error(f"{option}=0.1", 'network="lossy"'):
        simulate(System(MajorityVote, 3), **{option: 0.1})


@pytest.mark.parametrize("option", ["loss", "duplication"])
@pytest.mark.parametrize("probability", [-0.1, 1.1, float("nan")])
def test_simulate_rejects_invalid_probability(option, probability):
    with expect_error(f"{option} must be", f"got {probability!r}", "from 0 to 1"):
        simulate(System(MajorityVote, 3, network="lossy"), **{option: probability})


@pytest.mark.parametrize("fault", [
    Crash(1), 5.0, (5.0,), (5.0, "crash"), (-1.0, Crash(1)), ("soon", Crash(1)),
    (5.0, Deliver(Envelope(0, 1, Hello()))),
])  # fmt: skip
def test_simulate_rejects_malformed_fault(fault):
    with expect_error(repr(fault), "(5.0, Crash(2))", "Partition(3.0, 9.0, [{0, 1}, {2}])"):
        simulate(System(MajorityVote, 3), faults=[fault])


@pytest.mark.parametrize("event", [Crash(3), Restart(-1), Propose(7, "red"), Crash("A")])
def test_fault_rejects_unknown_node(event):
    with expect_error("MajorityVote", f"no node {event.node!r}", "0 to 2"):
        simulate(System(MajorityVote, 3), faults=[(1.0, event)])


def test_partition_rejects_unknown_node():
    with expect_error("no node 3", "0 to 2"):
        simulate(System(MajorityVote, 3), faults=[Partition(1.0, 2.0, [{0, 1}, {3}])])


@pytest.mark.parametrize("groups", [[0, 1], 3])
def test_partition_rejects_malformed_groups(groups):
    with expect_error("Partition", repr(groups), "[{0, 1}, {2}]"):
        simulate(System(MajorityVote, 3), faults=[Partition(1.0, 2.0, groups)])


def test_partition_rejects_reversed_interval():
    with expect_error("Partition", "9.0", "3.0", "end"):
        simulate(System(MajorityVote, 3), faults=[Partition(9.0, 3.0, [{0, 1}, {2}])])


def test_timed_crash_requires_live_node():
    with expect_error("MajorityVote", "node 1", "crash at 2.0", "already down"):
        simulate(System(MajorityVote, 3), faults=[(1.0, Crash(1)), (2.0, Crash(1))])


def test_timed_restart_requires_crashed_node():
    with expect_error("MajorityVote", "node 1", "restart at 2.0", "is up", "crash it first"):
        simulate(System(MajorityVote, 3), faults=[(2.0, Restart(1))])


def test_timed_proposal_rejects_none():
    with expect_error("MajorityVote", "node 1", "None cannot be proposed"):
        simulate(System(MajorityVote, 3), faults=[(2.0, Propose(1, None))])


@pytest.mark.parametrize("delay", [lambda: constant(-1.0), lambda: uniform(2.0, 1.0), lambda: uniform(-1.0, 1.0),
                                   lambda: exponential(0.0)])  # fmt: skip
def test_delay_rejects_out_of_range_arguments(delay):
    with pytest.raises(ValueError, match="delay"):
        delay()


@pytest.mark.parametrize("max_states", [0, -1])
def test_explore_rejects_non_positive_max_states(max_states):
    with expect_error("max_states must be a positive integer", f"got {max_states}"):
        explore(System(MajorityVote, 3), max_states=max_states)


def test_valency_rejects_unreachable_configuration():
    graph = explore(System(MajorityVote, 3, {0: "red"}))
    other_system = System(MajorityVote, 3, {0: "blue"})
    with expect_error("is not in the graph", "no schedule leads to it"):
        graph.valency(other_system.step(other_system.initial(), Propose(0, "blue")))


@pytest.mark.parametrize("proposals", [{0: "red", 1: "blue"}, {0: "red"}])
def test_valency_rejects_incomplete_search(proposals):
    system = System(MajorityVote, 3, proposals)
    with expect_error("stopped at 10 configurations", "raise max_states"):
        explore(system, reduce=False, max_states=10).valency(system.initial())
