"""A handler that flips a coin for each peer has too many outcomes to list, so only a search may try to."""

import json

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, System, simulate
from consensus_lab.model.engine.handlers import Handlers

PEERS = 30


class Rumor(Message):
    pass


class Gossip(Node):
    decides = False

    def propose(self, value):
        self.send(1, Rumor())

    def receive(self, sender, message):
        for peer in self.nodes:
            if peer != self.id and self.choose([0, 1.0]):
                self.send(peer, Rumor())


@pytest.fixture(autouse=True)
def limit_calls(monkeypatch):
    """Fail, instead of running for hours, if the outcomes are listed."""
    calls = iter(range(100 * PEERS))
    call = Handlers.call

    def count(*arguments, **keywords):
        assert next(calls, None) is not None, "too many calls of a handler"
        return call(*arguments, **keywords)

    monkeypatch.setattr(Handlers, "call", count)


@pytest.mark.parametrize("network", ["reliable", "lossy"])
def test_run_loads_with_the_types_of_its_choices(network):
    run = simulate(System(Gossip, PEERS + 1, {0: "x"}, network=network), max_events=2)
    text = run.to_json().replace("1.0,", "1,")  # as JavaScript writes it
    loaded = Run.from_json(text, Gossip)
    assert loaded.events == run.events and set(map(repr, loaded.events[1].choices)) == {"0", "1.0"}
    assert not loaded.last.is_quiescent()


@pytest.mark.parametrize("choices", [[0] * (PEERS - 1) + [7], ["heads"] * PEERS, [0], [0] * (PEERS + 1), []])
def test_invalid_choices_are_refused_with_a_few_valid_ones(choices):
    data = simulate(System(Gossip, PEERS + 1, {0: "x"}), max_events=2).to_object()
    data["events"][1][-1] = choices
    with pytest.raises(ProtocolError, match=r"cannot choose .* with one of \(0, 0, .*\), \.\.\."):
        Run.from_json(json.dumps(data), Gossip)
