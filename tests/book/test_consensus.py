"""Check the claims in the Consensus chapter."""

from consensus_lab import Crash, System, explore, simulate
from tests.book.variables import evaluate
from tests.model.shared_memory import LockThenAct, Memory

A, B, C = range(3)


def test_either_click_can_win():
    shipped, canceled = evaluate("01_consensus", "races.values()")
    assert list(shipped.decisions.values()) == ["shipped"] * 3
    assert list(canceled.decisions.values()) == ["canceled"] * 3


def test_examples_keep_the_first_value():
    user_of_the_day, today, order = evaluate("01_consensus", "user_of_the_day, WriteOnce(), Order(WriteOnce())")
    assert user_of_the_day(today, lambda: "Ada") == user_of_the_day(today, lambda: "Grace") == "Ada"
    assert order.state() == "pending"
    order.try_cancel()
    order.try_ship()
    assert order.state() == "canceled"


def test_coordinator_blocks_only_if_it_crashes_before_answering():
    store, without_a, without_c = evaluate("01_consensus", "store, without_a, without_c")
    assert explore(store.replace(crashes=0)).results
    graph = explore(store, reduce=False)
    assert graph.results["Agreement"] and graph.results["Validity"]
    assert [(run.last.crashed, run.decisions) for run in graph.stuck] == [({C}, {})]
    assert set(without_a.decisions) == {B, C} and set(without_c.violations) == {"Termination"}


def test_failover_survives_a_crash_but_not_a_delay():
    run = evaluate("01_consensus", "split_brain")
    assert run.decisions == {A: "shipped", B: "canceled", C: "shipped"} and not run.last.crashed
    recovered = simulate(run.system, seed=1, faults=[(0.3, Crash(C))])
    assert recovered.decisions[A] == recovered.decisions[B]


def test_downtime():
    downtime = evaluate("01_consensus", "downtime")
    minutes = {n: downtime(n)["Minutes down per year"] for n in (1, 3, 4, 5)}
    assert minutes[1] > 3 * 24 * 60 and minutes[3] < 3 * 60 < minutes[4] and round(minutes[5]) == 5


def test_lock_service_prevents_the_race_but_blocks_if_the_holder_crashes():
    system = System([Memory, LockThenAct, LockThenAct], proposals={1: "Ada", 2: "Grace"})
    assert explore(system).results
    abandoned = simulate(system, seed=1, faults=[(2.0, Crash(1))])
    assert abandoned.last[0].holder == 1
    assert not abandoned.decisions and set(abandoned.violations) == {"Termination"}
