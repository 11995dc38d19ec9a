"""A `Cluster` refuses a proposal that is too large, and whatever it accepts gets through."""

from contextlib import closing
from math import inf, nan

import pytest

from consensus_lab import ProtocolError
from consensus_lab.model.values.snapshots import MAX_DEPTH
from consensus_lab.protocols import Client, Get, MultiPaxos, Paxos, Put, Raft
from consensus_lab.runtime import Cluster
from consensus_lab.runtime.cluster import MAX_PROPOSAL_LENGTH
from consensus_lab.runtime.storage import Storage
from consensus_lab.runtime.transport import MAX_BUFFER_BYTES, Link
from tests.model.nesting import nest
from tests.runtime.clusters import TIMEOUT, wait_for_value, wait_until
from tests.runtime.nodes import Evaluator, Imaginary


@pytest.mark.ci
@pytest.mark.parametrize("protocol", [Raft, MultiPaxos])
def test_deepest_command_survives_restarts(protocol):
    value = nest(49, lambda inner: [inner])
    with Cluster([protocol] * 3 + [Client], tick=0.02) as cluster:
        with pytest.raises(ProtocolError, match="at most 100 levels deep.*got 102; flatten"):
            cluster.ask(3, Put("a", [value]))
        cluster.ask(3, Put("a", value)).result(TIMEOUT)
        for node in range(4):
            cluster.kill(node)
            cluster.restart(node)
        assert cluster.ask(3, Get("a")).result(TIMEOUT) == value
        assert cluster.state(3)["answers"][-1] == (2, Get("a"), value)


def test_ask_refuses_an_empty_batch():
    with Cluster([Raft, Client]) as cluster, pytest.raises(ProtocolError, match=r"at least one command, got \(\)"):
        cluster.ask(1, ())


def test_each_way_to_propose_refuses_large_values():
    deepest = nest(25)
    with Cluster(Paxos, 1) as cluster:
        for propose in cluster.write_once(0).try_initialize, lambda value: cluster.propose(0, value):
            with pytest.raises(ProtocolError, match="at most 100 levels deep.*got 104"):
                propose({"k": deepest})
            with pytest.raises(ProtocolError, match="at most 10,000,000 characters.*got 10000002; use fewer"):
                propose("x" * MAX_PROPOSAL_LENGTH)
        cluster.propose(0, deepest)
        assert wait_for_value(cluster, 0) == deepest


@pytest.mark.ci
def test_nodes_exchange_values_beyond_the_limits_of_a_proposal():
    with Cluster(Evaluator, 2, reply_timeout=TIMEOUT) as cluster:
        cluster.propose(0, ("deep", MAX_DEPTH - 1))
        assert wait_for_value(cluster, 1) == nest(MAX_DEPTH - 1)
        cluster.propose(0, ("long", MAX_BUFFER_BYTES + 1))
        wait_until(lambda: cluster.state(1, "length") == {"length": MAX_BUFFER_BYTES + 1})


def test_storage_loads_the_deepest_value(tmp_path):
    fields = {"state": nest(MAX_DEPTH)}
    with closing(Storage(tmp_path / "x.sqlite", "me", 0, None)) as storage:
        storage.save(fields)
    with closing(Storage(tmp_path / "x.sqlite", "me", 1, None)) as storage:
        assert storage.fields == fields


def test_storage_asks_for_a_full_flush(tmp_path):
    with closing(Storage(tmp_path / "x.sqlite", "me", 0, None)) as storage:
        assert storage._db.execute("PRAGMA fullfsync").fetchone() == (1,)


def test_reading_a_field_that_json_cannot_hold_leaves_the_node_up():
    with Cluster(Imaginary, 1) as cluster:
        with pytest.raises(ProtocolError, match="cannot be written as JSON"):
            cluster.state(0)
        assert cluster.state(0, "decided") == {"decided": None}


def test_backlog_for_dead_node_is_bounded_in_bytes():
    link = Link("token", 0, 1, ("127.0.0.1", 1))
    line = bytes(MAX_BUFFER_BYTES // 4)
    for _ in range(10):
        link.send(line)
    link.send(b"newest")
    assert list(link._backlog) == [line, line, line, b"newest"]


@pytest.mark.parametrize("seconds", [nan, -1, "1"])
def test_invalid_result_timeout_is_rejected(seconds):
    with pytest.raises(ProtocolError, match="result_timeout must be a non-negative number of seconds"):
        Cluster(Paxos, 1, result_timeout=seconds)


@pytest.mark.ci
@pytest.mark.parametrize("seconds", [None, inf])
def test_result_timeout_can_be_unlimited(seconds):
    with Cluster([Raft, Client], result_timeout=seconds) as cluster:
        variable = cluster.write_once(1, "key")
        variable.try_initialize("red")
        assert variable.final_value().result(0) == "red"
