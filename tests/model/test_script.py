"""A script builds the run that it describes, and rejects or skips the steps that aren't possible."""

from math import inf
from typing import Union

import pytest

from consensus_lab import Crash, Drop, Message, Node, Propose, ProtocolError, Run, Script, System, simulate
from consensus_lab.protocols import MajorityVote

A, B, C = range(3)


class Ping(Message):
    number: int


class Pong(Message):
    number: int


class Echo(Node):
    heard: tuple = ()

    def propose(self, number):
        for node in self.nodes:
            if node != self.id:
                self.send(node, Ping(number))

    def receive(self, sender, message):
        self.heard += (message.number,)
        if isinstance(message, Ping):
            self.send(sender, Pong(message.number))


class Coin(Echo):
    def propose(self, value):
        self.decide(self.choose(["heads", "tails"]))


def ping(*numbers, network="reliable", strict=True, **options):
    script = Script(System(Echo, 3, network=network, crashes=1, restarts=1, timeouts=1, **options), strict=strict)
    script.apply(*(Propose(A, number) for number in numbers))
    return script


def test_apply_returns_and_records_what_is_sent():
    script = ping(1)
    sent = script.apply(Propose(B, 2))
    assert [(e.sender, e.receiver, e.message) for e in sent] == [(B, A, Ping(2)), (B, C, Ping(2))]
    assert script.sent[2:] == sent and script.sent_at == [1, 1, 2, 2]
    assert script.run == Run(script.system, script.events) and script.run.last == script.last


def test_deliver_takes_the_latest_undelivered_match():
    script = ping(1, 2, 3, network="lossy").deliver(A, B, Ping, number=2).deliver(A, B).deliver(A, B)
    assert script.last[B].heard == (2, 3, 1)


def test_deliver_all_empties_each_channel_in_turn():
    script = ping(2, 1).deliver_all((C, A), (A, B), (B, A), (A, C))
    assert [node.heard for node in script.last] == [(2, 1)] * 3
    assert [(e.sender, e.receiver) for e in script.undelivered] == [(C, A)] * 2


def test_exchange_delivers_a_request_and_its_reply():
    script = ping(1, 2, network="lossy").exchange(A, [B, C], Ping).exchange(A, B, Ping, 0).exchange(A, B, Ping)
    assert [node.heard for node in script.last] == [(2, 2, 1, 2), (2, 1, 2), (2,)]


@pytest.mark.parametrize("options", [{"network": "lossy"}, {"losses": 4}])
def test_drop_loses_every_copy_of_one_kind(options):
    script = ping(1, 1, **options).deliver(A, B).drop(Ping)
    assert [e.message for e in script.undelivered] == [Pong(1)]
    assert not script.drop().undelivered


@pytest.mark.parametrize(("network", "drops", "left"), [("lossy", 1, 0), ("reliable", 0, 1), ("fifo", 0, 1)])
@pytest.mark.parametrize("isolate", [lambda script: script.crash(C), lambda script: script.partition({A, B}, {C})])
def test_settle_delivers_whatever_can_arrive(isolate, network, drops, left):
    script = isolate(ping(1, network=network)).settle()
    assert [node.heard for node in script.last] == [(1,), (1,), ()]
    assert (sum(isinstance(event, Drop) for event in script.events), len(script.undelivered)) == (drops, left)


def test_a_partition_is_part_of_the_run():
    assert ping(1).partition({A, B}, {B, C}).settle().run.outages == ((1.0, inf, {(A, C), (C, A)}),)


def test_messages_cross_a_partition_once_it_has_healed():
    script = ping(1).partition({A, B}, {C}).settle()
    assert script.last[C].heard == ()
    assert script.heal().settle().last[C].heard == (1,)
    (outage,) = script.run.outages
    assert outage.start < outage.end <= script.run.times[-1]


def test_settle_reports_nodes_that_never_stop():
    class Rally(Echo):
        def receive(self, sender, message):
            self.send(sender, message)

    with pytest.raises(ProtocolError, match="still sending after 1,000 deliveries"):
        Script(System(Rally, 2)).propose(A, 1).settle()


@pytest.mark.parametrize(
    ("step", "error"),
    [
        (lambda script: script.deliver(A, B, Pong), "step 3, A → B Pong, is not possible: no matching message"),
        (lambda script: script.exchange(A, B, Ping, 1), "no matching message"),
        (lambda script: script.deliver(A, C), "node 2 has crashed"),
        (lambda script: script.fire(A, "retry"), "no such timer"),
        (lambda script: script.reboot(B), "the budget is used up"),
        (lambda script: script.restart(A), "only a crashed node can restart"),
        (lambda script: script.drop(), "does not drop messages"),
    ],
)
def test_an_impossible_step_is_an_error_or_is_skipped(step, error):
    with pytest.raises(ProtocolError, match=error):
        step(ping(1).crash(C))
    assert step(ping(1, strict=False).crash(C)).events == [Propose(A, 1), Crash(C)]


def test_a_lenient_script_still_rejects_an_unknown_node():
    with pytest.raises(ProtocolError, match="there is no node 3"):
        ping(strict=False).crash(3)


def test_choices_default_to_the_first_option():
    script = Script(System(Coin, 3), strict=False)
    script.apply(Propose(A, 1), Propose(B, 1, ("tails",)), Propose(C, 1, ("edge",)))
    assert script.run.decisions == {A: "heads", B: "tails", C: "heads"}
    with pytest.raises(ProtocolError, match="cannot choose"):
        Script(script.system).apply(Propose(A, 1, ("edge",)))


def test_a_script_continues_a_run():
    start = simulate(System(Echo, 3, {A: 1}), seed=0).rewind(1)
    run = Script(start).exchange(A, B, Ping).run
    assert run.rewind(1) == start and run.last[A].heard == (1,)


@pytest.mark.parametrize("strict", [True, False])
@pytest.mark.parametrize(("step", "problem"), [
    (lambda script: script.partition({"A", "B"}, {"C"}), "there is no node"),
    (lambda script: script.partition([{A, B}, {C}]), "each group must be its own argument"),
    (lambda script: script.partition({A, B}, {3}), "there is no node 3"),
    (lambda script: script.partition(A, B), "a group must be"),
    (lambda script: script.deliver_all((A, B), ("A", "C")), "there is no node 'A'"),
    (lambda script: script.deliver_all(A, B), "a channel must be"),
    (lambda script: script.deliver_all({A, B}), "a channel must be"),
    (lambda script: script.deliver_all([(A, B), (A, C)]), "there is no node"),
    (lambda script: script.deliver("A", "B"), "there is no node 'A'"),
    (lambda script: script.deliver(A, B, "Ping"), "must be a Message subclass"),
    (lambda script: script.deliver(B, C, Ping(1)), "must be a Message subclass"),
    (lambda script: script.exchange(A, [B, "C"], Ping), "there is no node 'C'"),
    (lambda script: script.exchange(A, B, Echo), "must be a Message subclass"),
    (lambda script: script.drop([Ping, Pong]), "must be a Message subclass"),
    (lambda script: script.drop(A, B), "must be a Message subclass"),
    (lambda script: script.crash("A"), "there is no node 'A'"),
])  # fmt: skip
def test_malformed_argument_is_refused_before_any_step(step, problem, strict):
    script = ping(1, strict=strict)
    with pytest.raises(ProtocolError, match=problem):
        step(script)
    assert script.run == ping(1).run and not script.run.outages


@pytest.mark.parametrize("strict", [True, False])
def test_misspelled_field_is_named(strict):
    with pytest.raises(ProtocolError, match="a keyword must be a field of the message, got 'balot'"):
        ping(1, strict=strict).deliver(A, B, balot=1)


def test_groups_channels_and_kinds_can_be_written_in_other_ways():
    assert ping(1).partition(iter([A, B]), [C]).run.outages == ping(1).partition({A, B}, {C}).run.outages
    expected = ping(1).deliver(A, B, Ping).run
    assert ping(1).deliver_all([A, B]).run == ping(1).deliver_all(iter([A, B])).run == expected
    assert ping(1).deliver(A, B, Ping | Pong).run == ping(1).deliver(A, B, (Ping, Pong)).run == expected


@pytest.mark.parametrize("kind", [Pong | Ping, Union[Pong, Ping], (Pong, Union[Pong, Ping])])  # noqa: UP007
def test_kind_of_message_can_be_any_union(kind):
    run = Script(System(Echo, 2, {A: 1})).propose(A, 1).deliver(A, B, kind).run
    assert run.events[-1].envelope.message == Ping(1)


def test_lenient_script_names_the_first_step_that_it_skips():
    start = Script(System(MajorityVote, 3), strict=False).propose(A, "red").run
    missed = Script(start, strict=False).deliver(B, C, Ping).crash(A).deliver(A, B).run
    assert missed.missed_step == (2, "B → C Ping") and len(missed) == 2
    assert Script(start, strict=False).crash(A).run.missed_step == (2, Crash(A)) and start.missed_step is None
    assert simulate(missed.system, after=missed).missed_step == Script(missed).run.missed_step == missed.missed_step
