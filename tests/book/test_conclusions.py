"""The book's conclusions hold with other seeds and other message delays than the ones on the page."""

from collections import namedtuple
from statistics import fmean

import pytest

from consensus_book.chapters.deeper import measure_costs
from consensus_book.chapters.paxos import ForgetsVote
from consensus_book.chapters.replication import RaftScript
from consensus_lab import Agreement, Crash, Deliver, System, exponential, fuzz, simulate, uniform
from consensus_lab.protocols import Raft
from tests.book.variables import evaluate, load_variables, read_experiment

pytestmark = pytest.mark.slow

Counts = namedtuple("Counts", ["kept", "replaced"])


def small_jitter(mean):
    return uniform(0.9 * mean, 1.1 * mean)


def large_jitter(mean):
    return uniform(0.5 * mean, 1.5 * mean)


def load_experiment(page, name, first_seed, **overrides):
    """Return a notebook's function, changed to simulate with seeds from `first_seed` and with the given options.

    A function that makes a figure returns its run instead.
    """

    def simulate_with_overrides(system, seed=0, **options):
        return simulate(system, first_seed + seed, **options | overrides)

    def measure_with_overrides(*args, seed=0, **options):
        return measure_costs(*args, seed=first_seed + seed, **options | overrides)

    function = evaluate(page, name)
    function.__globals__.update(simulate=simulate_with_overrides, measure_costs=measure_with_overrides)
    function.__globals__["Figure"] = lambda run, title, **options: run
    return function


@pytest.mark.parametrize(("first_seed", "distribution"), [(1000, exponential), (2000, large_jitter)])
def test_longer_timeout_makes_tie_break_disagree_less_often(first_seed, distribution):
    try_timeout = load_experiment("02_voting", "try_timeout", first_seed, delay=distribution(1))
    assert try_timeout(timeout=0.5)["Runs that disagree (%)"] >= 10
    assert try_timeout(timeout=8)["Runs that disagree (%)"] <= 1


def test_slower_network_cancels_out_longer_timeout():
    try_timeout = load_experiment("02_voting", "try_timeout", first_seed=3000)
    assert try_timeout(timeout=8, mean_delay=8) == try_timeout(timeout=1, mean_delay=1)


@pytest.mark.parametrize(
    ("first_seed", "distribution", "short_timeout"), [(1000, exponential, 1), (2000, large_jitter, 2.25)]
)
def test_rotating_coordinator_is_fastest_with_moderate_timeout(first_seed, distribution, short_timeout):
    try_timeout = load_experiment("deeper/around_flp", "try_timeout", first_seed, delay=distribution(1))
    short, moderate, long = (try_timeout(timeout) for timeout in (short_timeout, 4, 16))
    assert moderate["Median time"] < short["Median time"]
    assert moderate["Median time"] < long["Median time"]
    assert all(result["Runs that disagree"] == 0 for result in (short, moderate, long))


@pytest.mark.parametrize(
    ("first_seed", "distribution"), [(1000, small_jitter), (2000, large_jitter), (3000, exponential)]
)
def test_loss_narrows_range_of_good_election_timeouts(first_seed, distribution):
    def count(timeout, loss=0.0):
        """Return how many of 40 runs keep a healthy leader, and how many replace a crashed one, by time 30."""

        class Tuned(Raft):
            timeouts = tuple(timeout * k for k in (2, 1, 1.5, 1.25, 1.75))

        script = RaftScript(Tuned, "ABC")
        script.elect(0, 1, 2)
        options = {"after": script.run, "until": 30, "loss": loss, "delay": distribution(1)}
        kept = replaced = 0
        with script.system.memoize():
            for seed in range(first_seed, first_seed + 40):
                kept += simulate(script.system, seed, **options).last[0].is_leader_of(1)
                _, *survivors = simulate(script.system, seed, faults=[(0, Crash(0))], **options).last
                replaced += any(server.role == "leader" for server in survivors)
        return Counts(kept, replaced)

    assert count(2).kept <= 4
    assert min(count(8)) >= 36
    assert count(32).replaced == 0
    assert count(8, loss=0.2).kept < count(8).kept
    assert count(16, loss=0.2).replaced < count(16).replaced


@pytest.mark.parametrize(
    ("first_seed", "distribution"), [(1000, small_jitter), (2000, large_jitter), (3000, exponential)]
)
def test_wider_spread_makes_split_votes_rarer_but_not_rare(first_seed, distribution):
    simulate_failover = load_experiment("05_replication", "simulate_failover", 0, delay=distribution(1))

    def measure_failure_rate(spread):
        runs = [simulate_failover(spread, first_seed + seed, 25 + spread)[0] for seed in range(200)]
        return fmean(not any(server.is_leader_of(2) for c in run.configurations for server in c) for run in runs)

    assert measure_failure_rate(1.5) > 1 / 3
    assert 0.1 < measure_failure_rate(10) < 0.3
    assert 0 < measure_failure_rate(40) < 0.1


@pytest.mark.parametrize(("distribution", "mean"), [(small_jitter, 2), (large_jitter, 4), (large_jitter, 16)])
def test_only_doubling_timeout_decides_on_slow_network(distribution, mean):
    for seed in range(1000, 1003):
        times = load_experiment("deeper/around_flp", "finish_time", seed, delay=distribution(mean))()
        assert times["Fixed timeout of 5"] is None
        assert times["Doubling timeout"] is not None


@pytest.mark.parametrize("distribution", [large_jitter, exponential])
def test_lucky_round_finishes_within_fixed_timeout(distribution):
    for seed in range(1000, 1003):
        times = load_experiment("deeper/around_flp", "finish_time", seed, delay=distribution(2))()
        assert times["Fixed timeout of 5"] is not None


@pytest.mark.parametrize(("first_seed", "distribution"), [(1000, exponential), (2000, large_jitter)])
def test_ben_or_takes_more_rounds_with_more_nodes(first_seed, distribution):
    count_rounds = load_experiment("deeper/around_flp", "count_rounds", first_seed, delay=distribution(1))
    small, large = count_rounds(nodes=3), count_rounds(nodes=7)
    assert small["Average rounds"] + small["Margin"] < large["Average rounds"] - large["Margin"]


@pytest.mark.parametrize("clients", [1, 2, 3])
@pytest.mark.parametrize(("seed", "distribution"), [(1000, small_jitter), (2000, large_jitter)])
def test_published_latencies_are_typical(seed, distribution, clients):
    published = read_experiment("deeper/quorums", "latency")
    latency = load_experiment("deeper/quorums", "latency", seed, delay=distribution(1))
    assert tuple(latency(clients).values()) == pytest.approx(published(clients), rel=0.2)


def test_fuzzer_finds_missing_write_back_with_other_seeds():
    page = load_variables("how_to/check_linearizability", "build_system, QuorumClient, options")
    for seed in range(1, 5):
        assert fuzz(page.build_system(page.QuorumClient), seed=seed, **page.options).run is not None


def test_fuzzer_finds_forgotten_vote_with_other_seeds():
    system = System(ForgetsVote, 3, {0: "red", 1: "blue"}, network="lossy", crashes=2, restarts=2, timeouts=None)
    for seed in range(1, 4):
        result = fuzz(system, seed=seed, properties=[Agreement()], schedules=5_000, seconds=600)
        assert result.run is not None


@pytest.mark.parametrize("seed", range(1000, 1010))
def test_coordinator_matters_only_until_the_first_request_arrives(seed):
    crash_one = load_experiment("01_consensus", "crash_one", seed, delay=exponential(1))
    for node in "ABC":
        run = crash_one(node, crash_time=0.5)
        has_arrived = any(isinstance(event, Deliver) for event in run.events)
        assert ("Termination" in run.violations) == (node == "C" and not has_arrived)


@pytest.mark.parametrize("distribution", [large_jitter, exponential])
def test_five_nodes_need_a_crash_to_split(distribution):
    hold_vote = load_experiment("02_voting", "hold_vote", 1000, delay=distribution(1))

    def count_splits(nodes, crashes):
        return sum(not hold_vote(nodes, crashes, seed).decisions for seed in range(30))

    assert 0 < count_splits(4, 0) < count_splits(4, 1) == 30
    assert 0 == count_splits(5, 0) < count_splits(5, 1) < 30


@pytest.mark.parametrize("seed", range(1000, 1005))
def test_round_needs_three_message_delays(seed):
    rotate = load_experiment("03_flp", "rotate", seed, delay=small_jitter(1))
    assert not rotate(timeout=2.5).decisions
    assert rotate(timeout=3.5).decisions


@pytest.mark.parametrize(
    ("first_seed", "distribution"), [(1000, large_jitter), (2000, large_jitter), (3000, exponential)]
)
def test_more_proposers_need_more_backoff(first_seed, distribution):
    backoff = load_experiment("04_paxos", "backoff", first_seed, delay=distribution(1))
    decided = "Decided by time 12 (%)"
    assert backoff(0.1, proposers=2)[decided] > 50
    assert backoff(0.1, proposers=5)[decided] < 25
    assert backoff(8, proposers=5)[decided] > 85
