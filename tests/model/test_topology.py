"""Tests for partial connectivity: permanent links, partitions and one-way cuts."""

import pytest

from consensus_lab import (
    Cut,
    Message,
    Node,
    Partition,
    ProtocolError,
    Run,
    System,
    constant,
    explore,
    simulate,
    verdict,
)
from consensus_lab.protocols import Coordinator, MajorityVote, Raft
from tests.model.small import explore_naively

CHAIN = [{0, 1}, {1, 2}]


class Hello(Message):
    pass


class Greeter(Node):
    """A node that broadcasts once and records the senders it receives from."""

    senders: frozenset = frozenset()

    def start(self):
        self.broadcast(Hello())

    def receive(self, sender, message):
        self.senders |= {sender}


def get_senders(run):
    return [set(run.last.state(i)["senders"]) for i in run.system.nodes]


@pytest.mark.parametrize("network", ["reliable", "fifo", "lossy"])
def test_messages_follow_links(network):
    two_way, one_way = CHAIN, {(0, 1), (1, 0), (1, 2)}
    assert get_senders(simulate(System(Greeter, 3, network=network))) == [{0, 1, 2}] * 3
    assert get_senders(simulate(System(Greeter, 3, network=network, links=two_way))) == [{0, 1}, {0, 1, 2}, {1, 2}]
    assert get_senders(simulate(System(Greeter, 3, network=network, links=one_way))) == [{0, 1}, {0, 1}, {1, 2}]


def test_groups_and_pairs_are_equivalent():
    groups = System(Greeter, 3, links=CHAIN)
    assert groups.is_equivalent(System(Greeter, 3, links={(0, 1), (1, 0), (1, 2), (2, 1)}))
    assert not groups.is_equivalent(System(Greeter, 3))
    assert System(Greeter, 3).is_equivalent(System(Greeter, 3, links=[{0, 1, 2}]))
    assert groups.is_equivalent(groups.replace(crashes=0)) and groups.is_equivalent(groups.with_proposals({}))


@pytest.mark.parametrize("links, expected", [
    (None, "reliable network"), (CHAIN, "network, no link A–C"), ([{0, 1}], "network, links A–B only"),
    ({(0, 1), (1, 0), (1, 2), (2, 1), (0, 2)}, "network, no link C→A"), ([], "network, no links"),
])  # fmt: skip
def test_system_str_describes_links(links, expected):
    assert str(System(Greeter, 3, links=links)).endswith(expected)


def test_explore_respects_links():
    system = System(MajorityVote, 3, {0: "red", 1: "blue"}, links=CHAIN)
    assert set(explore(system, reduce=False)) == set(explore_naively(system))
    for reduce in (True, False):
        assert {name: len(run) for name, run in explore(system, reduce=reduce).violations.items()} == {"Termination": 9}
    assert not explore(System(MajorityVote, 3, {0: "red", 1: "blue"})).violations


def test_verdict_accepts_links():
    assert verdict(Coordinator, 3, crashes=0)
    blocked = verdict(Coordinator, 3, crashes=0, links=CHAIN)  # C cannot ask the coordinator, A
    assert blocked["Termination"].status == "violated" and "no link A–C" in str(blocked)


def test_links_round_trip_through_json():
    run = simulate(System(MajorityVote, 3, {0: "red"}, links={(0, 1), (1, 2)}), seed=3)
    assert '"links":[[0,1],[1,2]]' in run.to_json()
    assert Run.from_json(run.to_json(), MajorityVote) == run
    assert "links" not in simulate(System(MajorityVote, 3, {0: "red"})).to_json()
    for invalid in ("[[0,1,2]]", "7", "[[0,7]]", '["ab"]', "[[[],0]]"):
        with pytest.raises(ProtocolError, match="links"):
            Run.from_json(run.to_json().replace("[[0,1],[1,2]]", invalid), MajorityVote)


@pytest.mark.parametrize("links", [[0, 1], 3, {(0, 0)}, [[0, 1]], [(0, 1, 2)], "ab"])
def test_malformed_links_are_rejected(links):
    with pytest.raises(ProtocolError, match=r"links.*\[\{0, 1\}, \{1, 2\}\], or .* pairs.*\{\(0, 1\)\}"):
        System(Greeter, 3, links=links)


def test_link_to_unknown_node_is_rejected():
    for links in ([{0, 3}], {(0, 3)}, [{True}]):
        with pytest.raises(ProtocolError, match="there is no node .*0 to 2"):
            System(Greeter, 3, links=links)


# -- temporary faults --


def test_partition_groups_can_overlap():
    system = System(Greeter, 3, network="lossy")
    assert get_senders(simulate(system, faults=[Partition(0.0, 9.0, CHAIN)])) == [{0, 1}, {0, 1, 2}, {1, 2}]


def test_cut_is_one_way():
    system = System(Greeter, 3, network="lossy")
    assert get_senders(simulate(system, faults=[Cut(0.0, 9.0, [(0, 1)])])) == [{0, 1, 2}, {1, 2}, {0, 1, 2}]
    late = simulate(System(Greeter, 2), delay=constant(1.0), faults=[Cut(0.0, 9.0, [(0, 1)])])
    assert late.times == (1.0, 10.0)  # a reliable network holds it back


@pytest.mark.parametrize("cut", [Cut(9.0, 3.0, [(0, 1)]), Cut(3.0, 9.0, [(0, 1, 2)]), Cut(3.0, 9.0, 7)])
def test_malformed_cut_is_rejected(cut):
    with pytest.raises(ProtocolError, match=r"or Cut\(3.0, 9.0, \[\(0, 1\)\]\)"):
        simulate(System(Greeter, 3), faults=[cut])


def test_partial_connectivity_disrupts_raft():
    """Two of five servers cannot reach the leader, so they keep starting elections."""
    links = [{0, 1, 2}, {1, 3}, {2, 4}]
    terms = [
        simulate(System(Raft, 5, links=topology), until=400.0, max_events=50_000).last[0].current_term
        for topology in (None, links)
    ]
    assert terms[0] <= 3 < 15 < terms[1]
