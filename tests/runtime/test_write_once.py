"""Tests that run the same applications on each implementation of `WriteOnce`."""

import threading
from concurrent.futures import Future
from contextlib import nullcontext

import pytest

from consensus_lab import Node, ProtocolError, System
from consensus_lab.protocols import Client, Coordinator, MajorityVote, Raft, TieBreakVote
from consensus_lab.runtime import Cluster
from consensus_lab.runtime.simulated_cluster import SimulatedCluster
from consensus_lab.runtime.write_once import WriteOnce
from tests.model.shared_memory import LockThenAct, Memory
from tests.runtime.clusters import wait_until
from tests.runtime.examples import Order, OrderState, user_of_the_day


def make_simulated_factory(*system, **options):
    def make():
        cluster = SimulatedCluster(System(*system, **options), seed=3)
        last = len(cluster.to_run().system.nodes) - 1
        return cluster.write_once(last - 1), cluster.write_once(last)

    return make


FACTORIES = {  # each returns two handles on the same variable
    "Coordinator": make_simulated_factory(Coordinator, 3),
    "MajorityVote": make_simulated_factory(MajorityVote, 3),
    "TieBreakVote": make_simulated_factory(TieBreakVote, 4),
}

every_implementation = pytest.mark.parametrize("make_handles", FACTORIES.values(), ids=FACTORIES.keys())


@every_implementation
def test_servers_agree_on_user_of_the_day(make_handles):
    alice, bob = make_handles()
    picks = iter(("Ada", "Grace"))
    first = user_of_the_day(alice, lambda: next(picks))
    second = user_of_the_day(bob, lambda: next(picks))
    assert first == second == "Ada"


@every_implementation
def test_order_is_pending_until_shipped(make_handles):
    alice, bob = map(Order, make_handles())
    assert alice.state() is bob.state() is OrderState.PENDING
    alice.try_ship()
    assert alice.state() is bob.state() is OrderState.SHIPPED
    bob.try_cancel()
    assert alice.state() is bob.state() is OrderState.SHIPPED


@every_implementation
def test_canceled_order_cannot_be_shipped(make_handles):
    alice, bob = map(Order, make_handles())
    bob.try_cancel()
    assert bob.state() is OrderState.CANCELED
    alice.try_ship()
    assert alice.state() is bob.state() is OrderState.CANCELED


@every_implementation
def test_concurrent_ship_and_cancel_agree(make_handles):
    alice, bob = map(Order, make_handles())
    alice.try_ship()
    bob.try_cancel()
    assert alice.state() is bob.state() is not OrderState.PENDING


@every_implementation
def test_future_completes_on_initialization(make_handles):
    alice, bob = make_handles()
    assert isinstance(alice, WriteOnce)
    future = bob.final_value()
    assert isinstance(future, Future) and not future.done()
    alice.try_initialize("red")
    assert alice.final_value().result(timeout=0) == "red"
    assert bob.final_value().result(timeout=0) == "red"
    assert future.result(timeout=0) == "red"


@every_implementation
def test_value_never_changes(make_handles):
    alice, bob = make_handles()
    alice.try_initialize("red")
    assert alice.final_value().result(timeout=0) == "red"
    for value in ("blue", "red", "green"):
        bob.try_initialize(value)
        assert alice.final_value().result(timeout=0) == bob.final_value().result(timeout=0) == "red"


@pytest.mark.parametrize("provider", [SimulatedCluster, pytest.param(Cluster, marks=pytest.mark.ci)])
@pytest.mark.parametrize(("classes", "key"), [([MajorityVote], None), ([Raft, Client], "cart")], ids=["node", "key"])
def test_changing_a_result_leaves_the_variable_alone(provider, classes, key):
    with Cluster(classes) if provider is Cluster else nullcontext(SimulatedCluster(System(classes))) as cluster:
        variable = cluster.write_once(len(classes) - 1, key)
        variable.try_initialize({"items": ["tea"]})
        wait_until(lambda: variable.final_value().done())
        variable.final_value().result()["items"].append("jam")
        assert variable.final_value().result() == {"items": ["tea"]}


def race_threads(handles, threads=8):
    """Have several threads initialize the variable at once, and return the value that each one reads."""
    barrier, values = threading.Barrier(threads), [None] * threads

    def work(number):
        variable = handles[number % len(handles)]
        barrier.wait()
        variable.try_initialize(f"value {number}")
        values[number] = variable.final_value().result(timeout=10)

    workers = [threading.Thread(target=work, args=(number,)) for number in range(threads)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join(timeout=30)
    return values


@pytest.mark.parametrize("protocol", [Coordinator, MajorityVote])
def test_simulated_cluster_is_thread_safe(protocol):
    for seed in range(20):
        cluster = SimulatedCluster(System(protocol, 3), seed)
        handles = [cluster.write_once(node) for node in range(3)]
        handles[seed % 3].try_initialize("first")  # three competing values could split the vote
        assert handles[0].final_value().result(timeout=0) == "first"
        assert set(race_threads(handles)) == {"first"}
        assert cluster.to_run().violations == {}


@pytest.mark.parametrize("seed", range(5))
def test_lock_then_act_agrees(seed):
    cluster = SimulatedCluster(System([Memory, LockThenAct, LockThenAct]), seed)
    alice, bob = cluster.write_once(1), cluster.write_once(2)
    alice.try_initialize("Ada")
    bob.try_initialize("Grace")
    assert alice.final_value().result(timeout=0) == bob.final_value().result(timeout=0)
    assert not cluster.write_once(0).final_value().done()  # the memory node never decides


def test_competing_threads_agree_through_coordinator():
    for seed in range(20):
        cluster = SimulatedCluster(System(Coordinator, 3), seed)
        values = race_threads([cluster.write_once(node) for node in range(3)])
        assert len(set(values)) == 1 and cluster.to_run().violations == {}


# -- faults ---------------------------------------------------------------------------------------------------


def test_future_stays_pending_after_coordinator_crash():
    cluster = SimulatedCluster(System(Coordinator, 3))
    cluster.crash(2)
    variable = cluster.write_once(0)
    variable.try_initialize("red")
    assert not variable.final_value().done()
    assert not variable.final_value().done()


def test_future_completes_after_coordinator_restart():
    cluster = SimulatedCluster(System(Coordinator, 3))
    cluster.crash(2)
    variable = cluster.write_once(0)
    variable.try_initialize("red")
    future = variable.final_value()
    assert not future.done()
    cluster.restart(2)
    assert variable.final_value().result(timeout=0) == "red" and future.result(timeout=0) == "red"


def test_majority_vote_tolerates_one_crash():
    cluster = SimulatedCluster(System(MajorityVote, 3), seed=1)
    cluster.crash(0)
    cluster.write_once(1).try_initialize("red")
    assert cluster.write_once(2).final_value().result(timeout=0) == "red"
    assert not cluster.write_once(0).final_value().done()


def test_final_value_returns_despite_endless_timers():
    class Heartbeat(Node):
        def start(self):
            self.set_timer("beat")

        def timeout(self, name):
            self.set_timer("beat")

        def propose(self, value):
            pass

        def receive(self, sender, message):
            pass

    cluster = SimulatedCluster(System(Heartbeat, 2))
    assert not cluster.write_once(0).final_value().done()
    assert len(cluster.to_run()) > 100


def test_unknown_node_is_rejected():
    cluster = SimulatedCluster(System(Coordinator, 3))
    for method in (cluster.write_once, cluster.crash, cluster.restart):
        with pytest.raises(ProtocolError, match="there is no node 3; node IDs are 0 to 2"):
            method(3)


def test_invalid_proposal_is_rejected():
    variable = SimulatedCluster(System(Coordinator, 3)).write_once(0)
    with pytest.raises(ProtocolError, match="None cannot be proposed"):
        variable.try_initialize(None)
    with pytest.raises(ProtocolError, match="holds a list_iterator"):
        variable.try_initialize(iter(["red"]))


def test_to_run_returns_simulated_events():
    cluster = SimulatedCluster(System(Coordinator, 3), seed=1)
    cluster.write_once(0).try_initialize("red")
    assert cluster.write_once(1).final_value().result(timeout=0) == "red"
    run = cluster.to_run()
    assert run.decisions[1] == "red" and "A proposes red" in str(run)
