"""Raft on real processes must not lose acknowledged commands when servers are killed."""

import os
import random
from concurrent.futures import ThreadPoolExecutor
from itertools import count

import pytest

from consensus_book.chapters.replication.raft_bugs import ForgetsItsLog
from consensus_lab.checker import Operation, linearize
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Entry, Get, KeyValue, Put, PutIfAbsent
from consensus_lab.runtime import Cluster
from tests.runtime.clusters import TIMEOUT, wait_until
from tests.runtime.examples import Order, user_of_the_day
from tests.runtime.nodes import VolatileClient

COMMANDS = int(os.environ.get("SOAK", 300))  # `make soak` raises this
SOAK_TIMEOUT = 120 + COMMANDS // 200  # seconds; detects a hang, allowing for the time to replay or send a long log
TICK = 0.03 + COMMANDS / 1_000_000  # seconds; a step copies the log, so a long one needs longer timeouts


def wait_for_leader(cluster):
    """Return the live leader with the highest term."""

    def poll():
        states = {i: cluster.state(i, "role", "current_term") for i in cluster.alive if i in cluster.system.servers}
        leaders = [(state["current_term"], i) for i, state in states.items() if state["role"] == "leader"]
        return leaders and [max(leaders)[1]]

    (leader,) = wait_until(poll, SOAK_TIMEOUT)
    return leader


@pytest.mark.slow
def test_order_survives_leader_crash():
    with Cluster([Raft] * 3 + [Client] * 2, result_timeout=TIMEOUT) as cluster:
        at_warehouse, at_home = (Order(cluster.write_once(client, key="order 7")) for client in (3, 4))
        at_warehouse.try_ship()
        assert at_warehouse.state() == "shipped"
        killed = wait_for_leader(cluster)
        cluster.kill(killed)
        at_home.try_cancel()
        assert at_home.state() == "shipped"
        cluster.restart(killed)
        assert user_of_the_day(cluster.write_once(3, key="today"), lambda: "Ada") == "Ada"
        assert user_of_the_day(cluster.write_once(4, key="today"), lambda: "Grace") == "Ada"
        answers = [cluster.ask(client, (Put("x", client), Get("x"))) for client in (3, 4)]
        assert all(answer.result(TIMEOUT) for answer in answers)


def test_write_once_variable_survives_leader_crash():
    with Cluster(Raft, n=3, result_timeout=TIMEOUT) as cluster:
        first = wait_for_leader(cluster)
        others = [i for i in range(3) if i != first]
        orders = [Order(cluster.write_once(i)) for i in others]
        cluster.kill(first)
        orders[0].try_ship()
        orders[1].try_cancel()
        assert {order.state() for order in orders} in ({"shipped"}, {"canceled"})


def restart_all_servers(cluster):
    """Kill every server before restarting any, so that only durable state survives."""
    for node in cluster.system.servers:
        cluster.kill(node)
    for node in cluster.system.servers:
        cluster.restart(node)


@pytest.mark.ci
@pytest.mark.parametrize("protocol, expected", [(Raft, "saved"), (ForgetsItsLog, None)])
def test_write_survives_total_outage_only_with_durable_log(protocol, expected):
    writer, reader = 3, 4
    with Cluster([protocol] * 3 + [VolatileClient] * 2) as cluster:
        cluster.ask(writer, Put("x", "saved")).result(TIMEOUT)
        cluster.kill(writer)  # so that no retransmission can restore the write
        restart_all_servers(cluster)
        assert cluster.ask(reader, Get("x")).result(TIMEOUT) == expected


@pytest.mark.slow
def test_acknowledged_commands_survive_random_kills():
    rng, clock, history = random.Random(0), count(), []
    clients, kills = range(3, 3 + min(12, COMMANDS // 75)), 5 + COMMANDS // 10_000
    commands = {i: generate_commands(rng, i, COMMANDS // len(clients) + 1) for i in clients}

    def submit_commands(client):
        for command in commands[client]:
            invoked = next(clock)
            answer = cluster.ask(client, command).result(SOAK_TIMEOUT)
            history.append(Operation(client, command, answer, invoked, next(clock)))

    def wait_for_answers(number):
        while (before := len(history)) < number:
            wait_until(lambda: len(history) > before, SOAK_TIMEOUT)  # noqa: B023

    nodes = [Raft] * 3 + [VolatileClient] * len(clients)
    with ThreadPoolExecutor(len(clients)) as threads, Cluster(nodes, tick=TICK, reply_timeout=SOAK_TIMEOUT) as cluster:
        workloads = [threads.submit(submit_commands, client) for client in clients]
        killed = 0
        for threshold in sorted(rng.sample(range(COMMANDS), kills)):
            wait_for_answers(threshold)
            victims = [wait_for_leader(cluster)] if rng.random() < 0.5 else rng.sample(range(3), rng.choice((1, 1, 2)))
            for node in victims:
                cluster.kill(node)
            killed += len(victims)
            if len(victims) == 1 and rng.random() < 0.5:
                wait_for_leader(cluster)  # stay down until the remaining majority has a leader
            for node in victims:
                cluster.restart(node)
        for workload in workloads:
            workload.result()
        wait_until(lambda: len({cluster.state(i, "commit_index")["commit_index"] for i in range(3)}) == 1, SOAK_TIMEOUT)
        restart_all_servers(cluster)
        logs = [[entry for _, entry in cluster.state(i, "log")["log"]] for i in range(3)]
    assert len(history) >= COMMANDS and linearize(history, KeyValue())
    expected = {(i, serial): command for i in clients for serial, command in enumerate(commands[i], 1)}
    for log in logs:
        assert {(entry.client, entry.serial): entry.command for entry in log if isinstance(entry, Entry)} == expected
    print(f"{len(history):,} commands, {killed} processes killed")


def generate_commands(rng, name, length):
    """Generate random reads and writes on a few keys, with a unique value for each write."""
    keys = [f"key {number}" for number in range(10)]
    kinds = {
        "put": lambda number: Put(rng.choice(keys), f"{name}.{number}"),
        "get": lambda number: Get(rng.choice(keys)),
        "once": lambda number: PutIfAbsent(f"once {rng.randrange(30)}", f"{name}.{number}"),
    }
    return tuple(kinds[rng.choice(list(kinds))](number) for number in range(length))
