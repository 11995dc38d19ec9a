"""Tests for Byzantine nodes modeled as twins."""

import pytest

from consensus_lab import Agreement, Message, Node, ProtocolError, Run, System, explore, simulate, verdict
from consensus_lab.protocols import MajorityVote

PROPOSALS = {0: "red", 1: "blue"}


class Hello(Message):
    pass


class Greeter(Node):
    """A node that greets every peer and records the senders it receives from."""

    senders: tuple = ()

    def start(self):
        for to in self.nodes:
            if to != self.id:
                self.send(to, Hello())

    def receive(self, sender, message):
        self.senders += (sender,)
        assert sender in self.nodes and self.id in self.nodes and len(self.nodes) == 3


def test_twins_share_one_id():
    for network in ("reliable", "fifo", "lossy"):
        run = simulate(System(Greeter, 3, twins={1}, network=network))
        assert [sorted(run.last.state(i)["senders"]) for i in range(4)] == [[1, 1, 2], [0, 2], [0, 1, 1], [0, 2]]
        assert run.system.names == ("A", "B", "C", "B′") and str(run.system).endswith(
            f"{network} network, B has a twin"
        )
        assert Run.from_json(run.to_json(), Greeter) == run and '"twins":[1]' in run.to_json()
        renamed = run.system.replace(names=["one", "two", "three"])
        assert renamed.names == ("one", "two", "three", "two′") and renamed.replace(twins=()).n == 3


def test_twins_share_links():
    run = simulate(System(Greeter, 3, twins={2}, links=[{0, 1}, {1, 2}]))
    assert [sorted(run.last.state(i)["senders"]) for i in range(4)] == [[1], [0, 2, 2], [1], [1]]


def test_one_twin_among_three_violates_agreement():
    """The Paxos chapter shows the same attack on Synod, and why it fails with four voters."""
    system = System(MajorityVote, 3, PROPOSALS)
    assert not explore(system, properties=[Agreement()]).violations
    run = explore(system.replace(twins={2}), properties=[Agreement()], stop_on_violation=True).violations["Agreement"]
    assert len(run) == 6 and set(run.decisions) == {0, 1}


def test_twins_are_exempt_from_properties():
    result = verdict(MajorityVote, 3, values=["red"], crashes=0, twins={2})
    assert result.kind == "decides"
    assert verdict(MajorityVote, 3, proposals=PROPOSALS, crashes=0, twins={2})["Agreement"].run


@pytest.mark.parametrize(
    "twins, expected", [(3, "set of node IDs"), ({3}, "no node 3"), ({"A"}, "no node 'A'"), (None, "got None")]
)
def test_invalid_twins_are_rejected(twins, expected):
    with pytest.raises(ProtocolError, match=f"twins.*{expected}"):
        System(Greeter, 3, twins=twins)
