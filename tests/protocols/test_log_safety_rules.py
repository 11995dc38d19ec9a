"""Scripted runs in which the replicated log and Multi-Paxos must follow each of the synod's safety rules."""

import pytest

from consensus_lab import Deliver, Script, System
from consensus_lab.protocols.replication import MultiPaxos, ReplicatedLog, multi_paxos, replicated_log

A, B, C, D, E = range(5)
each_protocol = pytest.mark.parametrize(
    ("protocol", "messages"), [(ReplicatedLog, replicated_log), (MultiPaxos, multi_paxos)], ids=["log", "multi"]
)


def start(protocol, n=3):
    """Return a script in which A has proposed red. The network can deliver a message again."""
    proposals = [(A, "red"), (A, "pink"), (B, "blue"), (C, "green")]
    system = System(protocol, n, proposals, network="lossy", timeouts=None, crashes=1, restarts=1)
    return Script(system).propose(A, "red")


def list_sent(script, kind):
    """Return the messages of some class that have been sent to B, who gets the others' broadcasts."""
    return [item.message for item in script.sent if item.receiver == B and isinstance(item.message, kind)]


@each_protocol
@pytest.mark.parametrize(("voter", "leader", "witness"), [(C, C, A), (C, A, C), (A, C, A)])
def test_proposer_adopts_the_vote_of_the_latest_ballot(protocol, messages, voter, leader, witness):
    script = start(protocol).propose(B, "blue").exchange(A, C, messages.Prepare)  # Only A votes for red.
    script.exchange(B, C, messages.Prepare).exchange(B, voter, messages.Accept)  # Blue is chosen.
    script.propose(C, "green").reboot(witness).fire(leader, "retry").fire(leader, "retry")  # the highest ballot
    script.exchange(leader, witness, messages.Prepare)
    accepts = [accept for accept in list_sent(script, messages.Accept) if accept.ballot == script.last[leader].ballot]
    assert (accepts[0].slot, accepts[0].entry.command) == (1, "blue")


@each_protocol
@pytest.mark.parametrize("request_name", ["Prepare", "Accept"])
def test_acceptor_ignores_earlier_ballots_even_after_a_restart(protocol, messages, request_name):
    script = start(protocol).exchange(A, B, messages.Prepare).propose(B, "blue").fire(B, "retry")
    script.deliver(B, A, messages.Prepare).deliver(A, B, messages.Promise)
    assert script.last[A].ballot is None or protocol is ReplicatedLog  # A leader that is outbid steps down.
    script.exchange(B, C, getattr(messages, request_name)).reboot(C)
    script.deliver(A, C, messages.Prepare).deliver(A, C, messages.Accept)
    assert [item for item in script.sent if (item.sender, item.receiver) == (C, A)] == []


@each_protocol
@pytest.mark.parametrize("phase", [1, 2])
def test_each_phase_needs_a_majority_of_distinct_replies_in_its_ballot(protocol, messages, phase):
    request, result = (messages.Prepare, messages.Accept) if phase == 1 else (messages.Accept, messages.Chosen)
    script = start(protocol, n=5)
    if phase == 2:
        script.exchange(A, [B, C], messages.Prepare)
    script.exchange(A, B, request).deliver(A, C, request).fire(A, "retry")  # B's reply is in time, and C's is late.
    if phase == 2:
        script.exchange(A, [D, E], messages.Prepare)
    script.deliver(C, A).exchange(A, D, request)
    script.apply(script.events[-1])  # D's reply arrives again.
    assert list_sent(script, result) == []
    script.exchange(A, E, request)
    assert len(list_sent(script, result)) == 1


@each_protocol
def test_late_promises_do_not_start_phase_2_again(protocol, messages):
    script = start(protocol).exchange(A, [B, C], messages.Prepare)
    script.apply(*[Deliver(item) for item in script.sent if isinstance(item.message, messages.Promise)])
    assert len(list_sent(script, messages.Accept)) == 1


def test_replies_count_only_in_their_own_slot():
    prepare, accept = replicated_log.Prepare, replicated_log.Accept
    script = start(ReplicatedLog).propose(A, "pink").exchange(A, B, prepare)
    script.deliver(A, C, prepare).deliver(A, C, accept).exchange(A, B, accept)  # Slot 2 starts with the same ballot.
    script.deliver(C, A, replicated_log.Promise)
    assert [message.slot for message in list_sent(script, accept)] == [1]
    script.exchange(A, B, prepare).deliver(C, A, replicated_log.Accepted)
    assert list(script.last[A].log) == [1]


def test_multi_paxos_counts_each_slot_s_votes_separately():
    accept = multi_paxos.Accept
    script = start(MultiPaxos, n=5).exchange(A, [B, C], multi_paxos.Prepare).exchange(A, B, accept)
    script.propose(B, "blue").deliver(B, A, multi_paxos.Forward)
    script.deliver(A, C, accept, slot=2).deliver(C, A, multi_paxos.Accepted)
    assert list_sent(script, multi_paxos.Chosen) == []  # Slot 1 has A and B, and slot 2 has A and C.
    script.deliver(A, D, accept, slot=2).deliver(D, A, multi_paxos.Accepted)
    assert [message.slot for message in list_sent(script, multi_paxos.Chosen)] == [2]
