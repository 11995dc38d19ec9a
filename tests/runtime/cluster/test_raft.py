"""Raft on real processes must not lose acknowledged commands when servers are killed."""

import os
import random

import pytest

from consensus_book.replication.raft_bugs import ForgetsItsLog
from consensus_lab import Crash, Deliver, Envelope, Propose, ProtocolError, Run, System, Timeout
from consensus_lab.checker.linearizability import Operation, extract_history, linearize
from consensus_lab.protocols.raft.properties import FIGURE_3, with_history
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.protocols.replication.clients import Client, Request
from consensus_lab.protocols.state_machines import Entry, Get, KeyValue, Put, PutIfAbsent
from consensus_lab.runtime.cluster import Cluster
from consensus_lab.runtime.write_once.examples import Order, user_of_the_day
from tests.runtime.cluster.nodes import VolatileClient
from tests.runtime.cluster.test_cluster import TIMEOUT, wait_until

COMMANDS = int(os.environ.get("SOAK", 300))  # `make soak` raises this
SOAK_TIMEOUT = 120 + COMMANDS // 200  # seconds; detects a hang, allowing for the time to replay or send a long log


def wait_for_leader(cluster):
    """Return the live leader with the highest term."""

    def poll():
        states = {i: cluster.state(i, "role", "current_term") for i in cluster.alive if i in cluster.system.servers}
        leaders = [(state["current_term"], i) for i, state in states.items() if state["role"] == "leader"]
        return leaders and [max(leaders)[1]]

    (leader,) = wait_until(poll, SOAK_TIMEOUT)
    return leader


def test_order_survives_leader_crash():
    """The run must also satisfy the properties of the paper's Figure 3 and be linearizable."""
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
        run = cluster.run()
    assert sum(isinstance(event, Crash) for event in run.events) == 1
    assert any(isinstance(event, Timeout) and event.name == "election" for event in run.events)
    replay = Run(System([with_history(Raft)] * 3 + [Client] * 2, network="lossy"), run.events, run.times)
    assert not replay.check(FIGURE_3)
    assert linearize(extract_history(run), KeyValue())
    assert len(extract_history(run)) > 4
    assert replay_clients(run) == extract_history(run)


def test_write_once_variable_survives_leader_crash():
    with Cluster(Raft, n=3, result_timeout=TIMEOUT) as cluster:
        first = wait_for_leader(cluster)
        others = [i for i in range(3) if i != first]
        orders = [Order(cluster.write_once(i)) for i in others]
        cluster.kill(first)
        orders[0].try_ship()
        orders[1].try_cancel()
        assert {order.state() for order in orders} in ({"shipped"}, {"canceled"})
        assert not cluster.run().violations


def restart_all_servers(cluster):
    """Kill every server before restarting any, so that only durable state survives."""
    for node in cluster.system.servers:
        cluster.kill(node)
    for node in cluster.system.servers:
        cluster.restart(node)


@pytest.mark.parametrize("protocol, expected", [(Raft, "saved"), (ForgetsItsLog, None)])
def test_write_survives_total_outage_only_with_durable_log(protocol, expected):
    writer, reader = 3, 4
    with Cluster([protocol] * 3 + [VolatileClient] * 2) as cluster:
        cluster.ask(writer, Put("x", "saved")).result(TIMEOUT)
        cluster.kill(writer)  # so that no retransmission can restore the write
        restart_all_servers(cluster)
        assert cluster.ask(reader, Get("x")).result(TIMEOUT) == expected


def test_acknowledged_commands_survive_random_kills():
    rng = random.Random(0)
    clients, batches = range(3, 3 + min(12, COMMANDS // 75)), 5 + COMMANDS // 10_000
    commands = {
        i: [generate_commands(rng, f"{i}.{batch}", COMMANDS // len(clients) // batches + 1) for batch in range(batches)]
        for i in clients
    }
    with Cluster([Raft] * 3 + [VolatileClient] * len(clients), tick=0.03, reply_timeout=SOAK_TIMEOUT) as cluster:
        killed = 0
        for batch in range(batches):
            answers = [cluster.ask(i, commands[i][batch]) for i in clients]
            threshold = rng.randrange(len(clients))  # kill once this many clients have finished
            wait_until(lambda: sum(answer.done() for answer in answers) >= threshold, SOAK_TIMEOUT)  # noqa: B023
            victims = [wait_for_leader(cluster)] if rng.random() < 0.5 else rng.sample(range(3), rng.choice((1, 1, 2)))
            for node in victims:
                cluster.kill(node)
            killed += len(victims)
            if len(victims) == 1 and rng.random() < 0.5:
                wait_for_leader(cluster)  # stay down until the remaining majority has a leader
            for node in victims:
                cluster.restart(node)
            wait_until(lambda: all(answer.done() for answer in answers), SOAK_TIMEOUT)  # noqa: B023
        wait_until(lambda: len({cluster.state(i, "commit_index")["commit_index"] for i in range(3)}) == 1, SOAK_TIMEOUT)
        run = cluster.run()
        restart_all_servers(cluster)
        logs = [[entry for _, entry in cluster.state(i, "log")["log"]] for i in range(3)]
    operations = replay_clients(run)
    assert len(operations) >= COMMANDS and all(op.returned for op in operations)
    assert linearize(operations, KeyValue())
    expected = {(i, serial): command for i in clients for serial, command in enumerate(sum(commands[i], ()), 1)}
    for log in logs:
        assert {(entry.client, entry.serial): entry.command for entry in log if isinstance(entry, Entry)} == expected
    assert killed == sum(isinstance(event, Crash) for event in run.events) >= batches
    print(f"{len(operations):,} commands, {killed} processes killed, {len(run):,} events")


def generate_commands(rng, name, count):
    """Generate random reads and writes on a few keys, with a unique value for each write."""
    keys = [f"key {number}" for number in range(10)]
    kinds = {
        "put": lambda number: Put(rng.choice(keys), f"{name}.{number}"),
        "get": lambda number: Get(rng.choice(keys)),
        "once": lambda number: PutIfAbsent(f"once {rng.randrange(30)}", f"{name}.{number}"),
    }
    return tuple(kinds[rng.choice(list(kinds))](number) for number in range(count))


def replay_clients(run: Run) -> tuple[Operation, ...]:
    """Compute the same result as `extract_history` by replaying only the clients, none of which may crash.

    This skips the servers' states, which are expensive to rebuild when their logs are long.
    """
    clients, calls, answers = {}, {}, {}
    for i, cls in enumerate(run.system.classes):
        if cls.client:
            local = run.system.runner.default_state(i)
            clients[i] = run.system.runner.instantiate(i, local, None)
            clients[i].start()
    for step, event in enumerate(run.events, 1):
        client = clients.get(event.node)
        if client is None:
            continue
        match event:
            case Propose(_, value):
                client.propose(value)
            case Deliver(Envelope(sender, _, message)):
                client.receive(sender, message)
            case Timeout(_, name):
                client.timeout(name)
            case Crash():
                raise ProtocolError(f"client {run.system.names[event.node]} has crashed; use extract_history()")
        for _, message in client._outbox:
            if isinstance(message, Request):
                calls.setdefault((event.node, message.serial), (message.command, step))
        client._outbox.clear()
        for serial, _, answer in client.answers[-1:]:
            answers.setdefault((event.node, serial), (answer, step))
    operations = []
    for (node, serial), (command, invoked) in calls.items():
        answer, returned = answers.get((node, serial), (None, None))
        operations.append(Operation(run.system.names[node], command, answer, invoked, returned))
    return tuple(operations)
