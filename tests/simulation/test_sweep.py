"""Sweeps give the same counts on every executor, with correct confidence intervals."""

import logging
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import contextmanager
from math import comb, isnan
from multiprocessing import get_context
from random import Random

import pytest

from consensus_book.deeper.sweeps import split_vote
from consensus_lab import ProtocolError
from consensus_lab.simulation.sweeps import Share, iter_sweep, sweep, wilson

GRID = {"n": [3, 4], "loss": [0.0, 0.2]}


def coin(seed, heads=0.5):

    return "heads" if Random(seed).random() < heads else "tails"


def fail_late(seed, n, fails_from=7):
    if seed >= fails_from and n == 2:
        raise KeyError("vote")
    return "fine"


def return_none(seed):
    return None


@contextmanager
def serial():
    yield None


def threads():
    return ThreadPoolExecutor(3)


def processes():
    return ProcessPoolExecutor(2, mp_context=get_context("spawn"))


@contextmanager
def dask():
    from distributed import Client, LocalCluster  # slow to import during test collection

    with (
        LocalCluster(n_workers=2, processes=False, dashboard_address=None, silence_logs=logging.ERROR) as cluster,
        Client(cluster) as client,
    ):
        yield client.get_executor(pure=False)


@pytest.fixture(scope="module", params=[serial, threads, processes, dask], ids=lambda place: place.__name__)
def executor(request):
    with request.param() as executor:
        yield executor


def test_counts_are_independent_of_executor(executor):
    expected = sweep(split_vote, GRID, seeds=20)
    assert expected.outcomes == ("decides blue", "decides red", "splits", "waits")
    result = sweep(split_vote, GRID, seeds=20, executor=executor, batch=9)
    assert result == expected and str(result) == str(expected)


def test_iter_sweep_yields_partial_results(executor):
    parts = list(iter_sweep(coin, {"heads": [0.2, 0.5]}, seeds=100, executor=executor, batch=10))
    assert [part.runs for part in parts] == list(range(10, 201, 10))
    assert [part.complete for part in parts] == [False] * 19 + [True]
    assert parts[-1] == sweep(coin, {"heads": [0.2, 0.5]}, seeds=100)
    assert "10 of 200 runs so far" in str(parts[0]) and "so far" not in str(parts[-1])


def test_executor_is_usable_after_early_stop(executor):
    results = iter_sweep(coin, {"heads": [0.2, 0.5]}, seeds=300, executor=executor, batch=10)
    assert next(results).runs == 10
    results.close()
    assert sweep(coin, {"heads": [0.5]}, seeds=10, executor=executor).complete


def test_error_names_first_point_and_seed(executor):
    with pytest.raises(ProtocolError, match=r"^fail_late at n=2, seed=7: KeyError: 'vote'$"):
        sweep(fail_late, {"n": [1, 2, 3]}, seeds=40, executor=executor, batch=2)
    with pytest.raises(
        ProtocolError, match=r"^return_none at seed=0: TypeError: the experiment must return a string, got None$"
    ):
        sweep(return_none, {}, seeds=1, executor=executor)


def test_completion_order_does_not_affect_results(monkeypatch):
    monkeypatch.setattr("concurrent.futures.as_completed", reversed)
    grid = {"heads": [0.2, 0.5]}
    with threads() as executor:
        assert sweep(coin, grid, seeds=100, executor=executor, batch=10) == sweep(coin, grid, seeds=100)
        with pytest.raises(ProtocolError, match="^fail_late at n=2, seed=7:"):
            sweep(fail_late, {"n": [1, 2, 3]}, seeds=40, executor=executor, batch=2)


def test_tally_lookup_and_proportions():
    result = sweep(coin, [{"heads": 1.0}, {"heads": 0.0}], seeds=range(20, 30))
    assert [tally.point["heads"] for tally in result] == [1.0, 0.0] and len(result) == 2
    assert result.at(heads=0.0).counts == {"heads": 0, "tails": 10} and result.at(heads=0.0).runs == 10
    assert result[0].share("heads") == Share(1.0, pytest.approx(0.7225, abs=1e-4), 1.0)
    assert result[0].share("heads", "tails").share == 1.0 and result[0].share("edge").share == 0.0
    assert repr(result) == "<sweep: coin, 2 points, 20 of 20 runs>"
    with pytest.raises(ProtocolError, match=r"^at\(heads=0\.5\) matches 0 points"):
        result.at(heads=0.5)


def test_counts_add_up_across_seed_ranges():
    first, second = (sweep(coin, {}, seeds=seeds)[0].counts for seeds in (range(40), range(40, 100)))
    assert sweep(coin, {}, seeds=100)[0].counts == {key: first[key] + second[key] for key in first}


@pytest.mark.parametrize(
    "hits, runs, low, high",
    [(0, 10, 0.0, 0.2775), (1, 10, 0.0179, 0.4042), (5, 10, 0.2366, 0.7634), (10, 10, 0.7225, 1.0),
     (81, 263, 0.2553, 0.3662), (15, 148, 0.0624, 0.1605)],
)  # fmt: skip
def test_wilson_matches_published_intervals(hits, runs, low, high):
    """The last two are from Newcombe, Two-sided confidence intervals for the single proportion (1998), table I."""
    assert wilson(hits, runs)[1:] == (pytest.approx(low, abs=1e-4), pytest.approx(high, abs=1e-4))


@pytest.mark.parametrize("p", [0.02, 0.3])
def test_wilson_coverage_is_near_95_percent(p):
    runs = 200
    holds = [low <= p <= high for _, low, high in (wilson(hits, runs) for hits in range(runs + 1))]
    covered = sum(comb(runs, k) * p**k * (1 - p) ** (runs - k) for k in range(runs + 1) if holds[k])
    assert covered == pytest.approx(0.95, abs=0.02)


def test_wilson_handles_zero_runs_and_invalid_hits():
    share, low, high = wilson(0, 0)
    assert isnan(share) and (low, high) == (0.0, 1.0)
    for hits, runs in ((1, 0), (-1, 5), (6, 5)):
        with pytest.raises(ProtocolError, match="hits"):
            wilson(hits, runs)


@pytest.mark.parametrize(
    "change, message",
    [
        ({"experiment": 3}, "experiment must be a function.* got 3"),
        ({"parameters": 3}, "each name needs a list of values"),
        ({"parameters": {"heads": 0.5}}, "each name needs a list of values"),
        ({"parameters": {"heads": "half"}}, "each name needs a list of values"),
        ({"parameters": {"heads": []}}, "has no points"),
        ({"parameters": [{"heads": 0.5}, {}]}, "do not have the same parameters"),
        ({"parameters": [{"heads": 0.5}] * 2}, "is listed twice"),
        ({"parameters": {"seed": [1]}}, "seed cannot be a sweep parameter"),
        ({"seeds": 0}, "seeds must be a positive count.* got 0"),
        ({"seeds": [1, 1]}, "distinct integers"),
        ({"seeds": 2.5}, "seeds .* got 2.5"),
        ({"batch": 0}, "batch .* got 0"),
        ({"executor": 3}, "executor .* got 3"),
    ],
)
def test_arguments_are_validated_eagerly(change, message):
    arguments = {"experiment": coin, "parameters": {"heads": [0.5]}, "seeds": 10} | change
    with pytest.raises(ProtocolError, match=message):
        iter_sweep(**arguments)


def test_unpicklable_experiment_raises():
    with processes() as executor, pytest.raises(ProtocolError, match="Define it at the top of a module"):
        sweep(lambda seed: "fine", {}, seeds=10, executor=executor)


# -- the vote ---------------------------------------------------------------------------------------------------


def test_odd_sized_vote_splits_only_after_crash():
    result = sweep(split_vote, {"n": [3, 4, 5], "crash": [0, 1]}, seeds=100)
    splits = {tuple(tally.point.values()): tally.counts["splits"] for tally in result}
    assert splits[3, 0] == splits[5, 0] == 0 and min(splits[3, 1], splits[4, 1], splits[4, 0], splits[5, 1]) > 20
    assert "waits" not in result.outcomes


def test_vote_decides_with_fixed_delay_and_stalls_with_total_loss():
    assert sweep(split_vote, {"n": range(2, 8), "spread": [0]}, seeds=5).at(n=6).counts["decides red"] == 5
    assert sweep(split_vote, {"loss": [1.0]}, seeds=5).at().counts == {"waits": 5}


@pytest.mark.parametrize("invalid", [{"n": 1}, {"n": 2.5}, {"crash": 3}, {"crash": -1}, {"loss": 2}, {"spread": -1}])
def test_split_vote_rejects_invalid_parameters(invalid):
    with pytest.raises(ProtocolError, match=f"{next(iter(invalid))}(=| must)|exponential"):
        split_vote(0, **invalid)
