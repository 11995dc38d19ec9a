"""Clients: request ordering, retries and failover."""

import pytest

from consensus_lab import Crash, Message, Node, ProtocolError, Restart, Run, System, explore, never, simulate
from consensus_lab.protocols import state_machines
from consensus_lab.protocols.replication.clients import Answer, Client, Request
from consensus_lab.protocols.state_machines import Add, Counter, Entry, ExactlyOnce, Get, KeyValue, Put
from consensus_lab.runtime.simulated_cluster import SimulatedCluster
from tests.runtime.examples import Order, user_of_the_day


class Server(Node):
    """One machine that is not replicated."""

    state: tuple = ExactlyOnce(KeyValue()).initial

    decides = False
    durable = ("state",)
    machine = KeyValue()

    def receive(self, sender, message):
        match message:
            case Request(serial, command):
                self.state, answer = ExactlyOnce(self.machine).apply(self.state, Entry(sender, serial, command))
                self.send(sender, Answer(serial, answer))


class CountingServer(Server):
    state: tuple = ExactlyOnce(Counter()).initial

    machine = Counter()


class Mail(Message):
    pass


class Census(Node):
    """A node that records the cluster membership it sees."""

    seen: tuple = ()

    def start(self):
        self.seen = (tuple(self.nodes), self.majority)

    def receive(self, sender, message):
        pass


class ClientCensus(Census):
    client = True


def test_nodes_exclude_clients():
    c = System([Census, Census, Census, ClientCensus, ClientCensus]).initial()
    assert {c.state(i)["seen"] for i in range(5)} == {((0, 1, 2), 2)}


def test_broadcast_skips_clients():
    class Shout(Census):
        def start(self):
            self.broadcast(Mail())

    envelopes = System([Shout, Shout, ClientCensus]).initial().in_flight
    assert {(envelope.sender, envelope.receiver) for envelope in envelopes} == {(0, 1), (1, 0)}


class ShoutingClient(ClientCensus):
    heard: bool = False

    def propose(self, value):
        self.broadcast(Mail())

    def receive(self, sender, message):
        self.heard = True


def test_client_does_not_hear_its_own_broadcast():
    system = System([Census, Census, ShoutingClient], proposals={2: "red"})
    run = simulate(system)
    assert {event.node for event in run.events[1:]} == {0, 1} and not run.last[2].heard
    assert explore(system, properties=[never(lambda c: c[2].heard)])


@pytest.mark.parametrize("classes", [[Client], [Client, Server], [Server, Client, Server]])
def test_clients_must_follow_servers(classes):
    with pytest.raises(ProtocolError, match="listed after the servers"):
        System(classes)


def test_client_sends_commands_sequentially():
    run = simulate(System([Server, Client], proposals={1: (Put("x", 1), Put("x", 2), Get("x"))}), seed=1)
    assert run.last.state(1)["answers"] == ((1, Put("x", 1), 1), (2, Put("x", 2), 2), (3, Get("x"), 2))
    assert max(len(c.in_flight) for c in run.configurations) == 1 and not run.violations


def test_answered_command_is_not_repeated_after_restart():
    run = simulate(System([CountingServer, Client], proposals={1: Add(2)}))
    run = simulate(run.system, after=run, faults=[(50.0, Crash(1)), (60.0, Restart(1))])
    assert run.last.state(1)["answers"] == ((1, Add(2), 2),)


def test_client_fails_over_to_next_server():
    system = System([Server, Server, Client], proposals={2: (Put("x", 1), Get("x"))})
    run = simulate(system, faults=[(0.0, Crash(0))])
    assert run.last.state(2)["server"] == 1 and [answer for _, _, answer in run.last.state(2)["answers"]] == [1, 1]


def test_retried_command_runs_once():
    system = System([CountingServer, Client, Client], proposals={1: Add(1), 2: (Add(10), Add(10))}, network="lossy",
                    timeouts=2)  # fmt: skip
    graph = explore(system)
    sums = {c.state(0)["state"][0] for c in graph}
    assert graph.complete and sums == {0, 1, 10, 11, 20, 21}
    finished = {tuple(answer for _, _, answer in c.state(2)["answers"]) for c in graph}
    assert finished == {(), (10,), (11,), (10, 20), (11, 21), (10, 21)}


def test_client_retries_after_restart():
    system = System([CountingServer, Client], proposals={1: (Add(1), Add(1))})
    for seed in range(20):
        run = simulate(system, seed, faults=[(seed / 8, Crash(1)), (9.0, Restart(1))])
        answers = [answer for _, _, answer in run.last.state(1)["answers"]]
        assert answers == ([1, 2] if run.last.proposed else [])


def test_json_round_trip_with_ambiguous_message_names():
    run = simulate(
        System([Server, Client], proposals={1: (Put("x", 1), state_machines.Read(), state_machines.Write(2))}), seed=1
    )
    assert Run.from_json(run.to_json(), [Server, Client]) == run


# -- a key of a map as a write-once variable ------------------------------------------------------------------


def test_each_key_is_a_write_once_variable():
    running = SimulatedCluster(System([Server, Client, Client]), seed=3)
    shipping, canceling = (Order(running.write_once(client, key="order 7")) for client in (1, 2))
    assert shipping.state() == canceling.state() == "pending"
    shipping.try_ship()
    canceling.try_cancel()
    assert shipping.state() == canceling.state() in ("shipped", "canceled")
    assert user_of_the_day(running.write_once(1, key="today"), lambda: "Ada") == "Ada"
    assert user_of_the_day(running.write_once(2, key="today"), lambda: "Grace") == "Ada"
    assert user_of_the_day(running.write_once(2, key="tomorrow"), lambda: "Grace") == "Grace"


def test_order_is_pending_while_server_is_down():
    running = SimulatedCluster(System([Server, Client]))
    order = Order(running.write_once(1, key="order 7"))
    running.crash(0)
    order.try_ship()
    assert order.state() == "pending"
    running.restart(0)
    assert order.state() == "shipped"


def test_write_once_key_is_required_only_for_clients():
    running = SimulatedCluster(System([Server, Client]))
    for use in (lambda: running.write_once(1), lambda: running.write_once(0, key="x")):
        with pytest.raises(ProtocolError, match="a client requires key="):
            use()
