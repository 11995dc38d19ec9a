"""Loading a run takes time and memory in proportion to its size."""

import json
import tracemalloc

import pytest

from consensus_lab import Message, Node, ProtocolError, Run
from consensus_lab.model.formats.json_values import parse_json


class Shout(Message):
    value: object


class Shouter(Node):
    def propose(self, value):
        self.broadcast(Shout(value))

    def receive(self, sender, message):
        pass


class EarlyShouter(Shouter):
    def start(self):
        self.broadcast(Shout(0))


def write_run(protocol, n, events, network="reliable", proposals=()):
    system = {"protocol": protocol.__name__, "n": n, "names": [*map(str, range(n))], "network": network}
    system["proposals"] = proposals
    return json.dumps({"format": "consensus-lab run", "version": 1, "system": system, "events": events})


@pytest.fixture
def get_peak_megabytes():
    tracemalloc.start()
    yield lambda: tracemalloc.get_traced_memory()[1] / 1e6
    tracemalloc.stop()


@pytest.mark.parametrize("ending", ["", "\\"])
def test_unclosed_string_is_scanned_once(ending):
    string = '"' + '\\"' * 1_000_000  # Scanning again from each escaped quote would never finish.
    text = "[" * 150 + "]" * 100 + "[" * 100 + string + ending
    with pytest.raises(ProtocolError, match="invalid JSON"):
        parse_json(text)


@pytest.mark.slow
def test_many_nodes_need_little_memory(get_peak_megabytes):
    run = Run.from_json(write_run(Shouter, 1_000, [["crash", 0, i] for i in range(1_000)]))
    assert get_peak_megabytes() < 15
    assert len(run.last.crashed) == 1_000


@pytest.mark.slow
@pytest.mark.parametrize("network", ["reliable", "lossy", "fifo"])
@pytest.mark.parametrize("protocol", [Shouter, EarlyShouter])
def test_short_run_with_a_million_messages_is_refused(protocol, network, get_peak_megabytes):
    with pytest.raises(ProtocolError, match="too many messages or proposals for its length"):
        Run.from_json(write_run(protocol, 1_000, [["propose", 0, i, i] for i in range(100)], network))
    assert get_peak_megabytes() < 50  # It stops after about 44,000 messages.
