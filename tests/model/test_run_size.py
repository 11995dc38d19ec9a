"""Loading a run takes time and memory in proportion to its size."""

import json
import tracemalloc

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, System, simulate
from consensus_lab.model.serialization import run as run_format
from consensus_lab.model.serialization import values
from consensus_lab.model.serialization.safe_json import STRINGS, parse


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
    string = '"' + '\\"' * 20_000
    text = "[" * 150 + "]" * 100 + "[" * 100 + string + ending
    assert STRINGS.search(text).group() == string, "a failed match would be retried at each escaped quote"
    with pytest.raises(ProtocolError, match="invalid JSON"):
        parse(text)


@pytest.mark.slow
def test_many_nodes_need_little_memory(get_peak_megabytes):
    run = Run.from_json(write_run(Shouter, 1_000, [["crash", 0, i] for i in range(1_000)]))
    assert get_peak_megabytes() < 15
    assert len(run.last.crashed) == 1_000


@pytest.mark.sample(every=6)
@pytest.mark.parametrize("network", ["reliable", "lossy", "fifo"])
@pytest.mark.parametrize("protocol", [Shouter, EarlyShouter])
def test_short_run_with_a_million_messages_is_refused(protocol, network, get_peak_megabytes, monkeypatch):
    monkeypatch.setattr(run_format, "FREE_EVENTS", 100)
    with pytest.raises(ProtocolError, match="too many messages or proposals for its length"):
        Run.from_json(write_run(protocol, 1_000, [["propose", 0, i, i] for i in range(100)], network))
    assert get_peak_megabytes() < 15


def test_run_too_large_to_keep_is_replayed_on_demand(monkeypatch):
    monkeypatch.setattr(run_format, "MAX_KEPT_PER_EVENT", 1)
    run = simulate(System(EarlyShouter, 12))
    loaded = Run.from_json(run.to_json())
    assert "trace" not in vars(loaded) and loaded.configurations == run.configurations


def test_each_message_class_is_looked_up_once(monkeypatch):
    searched, find = [], values._find_subclasses
    monkeypatch.setattr(values, "_find_subclasses", lambda cls: searched.append(cls) or find(cls))
    Run.from_json(write_run(Shouter, 1, [["propose", 0, 0, {"message": ["Shout", i]}] for i in range(20)]))
    assert searched.count(Message) == 1
