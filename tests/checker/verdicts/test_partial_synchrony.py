"""Tests for termination under partial synchrony, including Raft on partially connected networks."""

import pytest

from consensus_book.replication.partial_networks import (
    DISRUPTIVE_SERVER_LINKS,
    simulate_disruptive_server,
    simulate_isolated_leader,
)
from consensus_lab import Deliver, Message, Node, Propose, ProtocolError, Timeout, never, verdict
from consensus_lab.protocols import (
    CheckQuorum,
    Coordinator,
    MajorityVote,
    PreVote,
    Raft,
    RotatingCoordinator,
    TieBreakVote,
)
from consensus_lab.protocols.raft.raft import with_fixed_timeout
from tests.model.small import weekly


def assert_timely(run):
    """Assert that no timer fires while a message or proposal is deliverable."""
    for event, c in zip(run.events, run.configurations):
        pending = [e for e in run.system.enabled_events(c) if isinstance(e, (Deliver, Propose))]
        assert not (isinstance(event, Timeout) and pending)


CONFLICTING = {0: "red", 1: "blue", 2: "blue"}


@pytest.mark.parametrize("protocol, n, crashes, proposals, kind", [
    (TieBreakVote, 3, 1, CONFLICTING, "decides"), (Coordinator, 3, 0, {}, "decides"), (Coordinator, 3, 1, {}, "blocks"),
    (RotatingCoordinator, 3, 0, CONFLICTING, "decides"), (MajorityVote, 2, 0, {}, "blocks"),
])  # fmt: skip
def test_timely_verdicts_of_book_protocols(protocol, n, crashes, proposals, kind):
    result = verdict(protocol, n, crashes=crashes, proposals=proposals, timely=True)
    assert result.kind == kind
    if result.run is not None:
        assert_timely(result.run)


def test_one_early_timeout_breaks_tie_break_vote():
    assert verdict(TieBreakVote, 3, proposals=CONFLICTING, crashes=0, timely=True, timeouts=1).kind == "disagrees"
    result = verdict(MajorityVote, 3, proposals={0: "red"}, crashes=0, timely=True, timeouts=1)
    assert result.kind == "decides" and "at most 1 timer that fired too early" in " ".join(str(result).split())


@pytest.mark.parametrize("n, links", [(5, DISRUPTIVE_SERVER_LINKS), (4, [{0, 1, 2}, {1, 3}])])
def test_raft_livelocks_on_partial_network(n, links):
    result = verdict(with_fixed_timeout(Raft), n, proposals={0: "x"}, links=links, crashes=0, timely=True)
    assert result.kind == "runs forever" and not result.run.decisions
    assert_timely(result.run)
    fired = {event.node for event in result.run.events if isinstance(event, Timeout)}
    assert fired >= {0, 3}  # vote requests reset the other nodes' timers


@pytest.mark.parametrize("protocol, n, links", [
    (Raft, 2, None), *weekly((Raft, 3, None), (CheckQuorum, 4, [{0, 1, 2}, {1, 3}]))
])  # fmt: skip
def test_raft_decides_with_full_network_or_check_quorum(protocol, n, links):
    options = dict(proposals={0: "x"}, crashes=0, timely=True, max_states=100_000)
    result = verdict(with_fixed_timeout(protocol), n, links=links, **options)
    assert result.kind == "decides" and result.complete


class Noise(Message):
    pass


class Noisy(Node):
    """Sends messages that have no effect, which the search omits but a counterexample has to deliver."""

    def propose(self, value):
        self.send(1 - self.id, Noise())
        self.set_timer("tick")

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        self.send(1 - self.id, Noise())


class NoisyForever(Noisy):
    def timeout(self, name):
        self.propose(None)


class NoisySelfish(Noisy):
    def timeout(self, name):
        self.decide(("red", "blue")[self.id])


@pytest.mark.parametrize("protocol, kind, violated", [
    (Noisy, "blocks", "Termination"), (NoisyForever, "runs forever", "Termination"),
    (NoisySelfish, "disagrees", "Agreement"),
])  # fmt: skip
def test_counterexample_delivers_dead_messages(protocol, kind, violated):
    result = verdict(protocol, 2, proposals={0: "red", 1: "blue"}, crashes=0, timely=True)
    assert result.kind == kind and violated in result.run.violations
    assert_timely(result.run)


def get_final_terms(protocol):
    last = simulate_disruptive_server(protocol, until=100.0).last
    return {last[i].current_term for i in range(5)}


def test_pre_vote_prevents_disruptive_elections():
    assert max(get_final_terms(Raft)) > 5
    assert get_final_terms(PreVote) == {1} == get_final_terms(CheckQuorum)


@pytest.mark.parametrize("protocol, decides", [(Raft, True), (PreVote, False), (CheckQuorum, True)])
def test_pre_vote_needs_check_quorum_to_replace_isolated_leader(protocol, decides):
    for seed in range(3):
        run = simulate_isolated_leader(protocol, seed, until=300.0)
        assert bool(run.decisions) == decides
        assert (run.last["A"].role == "leader") == (not decides)


@pytest.mark.parametrize("options, message", [
    ({"timeouts": None}, "number of early timeouts"), ({"network": "lossy"}, 'use "reliable"'),
    ({"properties": [never(lambda c: c.crashed)]}, "only checks decisions"),
])  # fmt: skip
def test_timely_rejects_unsupported_options(options, message):
    with pytest.raises(ProtocolError, match=message):
        verdict(MajorityVote, 3, timely=True, **options)
