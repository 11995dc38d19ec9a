"""Parameter sweeps: run an experiment over many seeds and count the outcomes.

An experiment is a function of a seed and some parameters that returns its outcome as a string. A sweep runs it for
every seed at every parameter point. The result does not depend on how the work is distributed.

Notes
-----
Pass any `concurrent.futures.Executor`. To use all local cores:

    with ProcessPoolExecutor() as executor:
        result = sweep(split_vote, {"n": [4, 6, 8]}, seeds=100_000, executor=executor)

To use a Dask cluster, start ``dask scheduler`` on one machine and ``dask worker tcp://scheduler:8786`` on the
others, each with this package and the module of your experiment installed, or let dask-jobqueue or Dask Gateway start
them for you. Then

    with Client("tcp://scheduler:8786") as client:
        executor = client.get_executor(pure=False)  # otherwise a task can be merged with an identical, canceled one
        result = sweep(split_vote, {"n": [4, 6, 8]}, seeds=10_000_000, executor=executor, batch=5_000)

Dask adds about three milliseconds per task, so choose a `batch` that takes about a second. Worker processes import the
experiment by name, so define it at module level rather than in a notebook cell. In a script, start the processes
under ``if __name__ == "__main__":``.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from itertools import product
from math import nan, sqrt
from typing import TYPE_CHECKING, Any, NamedTuple

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.values import show

if TYPE_CHECKING:
    from concurrent.futures import Executor

Experiment = Callable[..., str]
Point = Mapping[str, Any]
Parameters = Mapping[str, Iterable[Any]] | Iterable[Point]
Counts = dict[str, int]  # the number of runs per outcome
Tasks = list[tuple[int, Sequence[int]]]  # (point index, seeds)
TaskRunner = Callable[[Experiment, Sequence[Point], Tasks], Iterator[tuple[int, Counts]]]


class Share(NamedTuple):
    """A proportion of runs, with the bounds of its confidence interval."""

    share: float
    low: float
    high: float


def sweep(
    experiment: Experiment,
    parameters: Parameters,
    seeds: int | Iterable[int] = 1000,
    *,
    executor: Executor | None = None,
    batch: int = 100,
) -> Sweep:
    """Run an experiment for every seed at every parameter point, and count the outcomes.

    Parameters
    ----------
    experiment : callable
        A deterministic function, called as ``experiment(seed=..., **point)``, that returns its outcome as a string.
    parameters : mapping of str to list, or list of mappings
        A grid of values to combine, or an explicit list of points.
    seeds : int or iterable of int
        The seeds to use. An integer means ``range(seeds)``.
    executor : concurrent.futures.Executor, optional
        Runs the batches. By default they run in the calling thread.
    batch : int
        The number of seeds per task.

    Returns
    -------
    Sweep
        One `Tally` per point.

    Examples
    --------
    >>> from consensus_book.deeper.sweeps import split_vote
    >>> print(sweep(split_vote, {"n": [3, 4], "spread": [0.2, 1.0]}, seeds=100))
    split_vote: 100 seeds at 4 points
    n  spread         decides blue             decides red                splits
    3     0.2    0.0% (0.0 to 3.7)  100.0% (96.3 to 100.0)     0.0% (0.0 to 3.7)
    3     1.0  13.0% (7.8 to 21.0)    87.0% (79.0 to 92.2)     0.0% (0.0 to 3.7)
    4     0.2    0.0% (0.0 to 3.7)    98.0% (93.0 to 99.4)     2.0% (0.6 to 7.0)
    4     1.0    4.0% (1.6 to 9.8)    67.0% (57.3 to 75.4)  29.0% (21.0 to 38.5)
    """
    results = iter_sweep(experiment, parameters, seeds, executor=executor, batch=batch)
    return deque(results, maxlen=1).pop()


def iter_sweep(
    experiment: Experiment,
    parameters: Parameters,
    seeds: int | Iterable[int] = 1000,
    *,
    executor: Executor | None = None,
    batch: int = 100,
) -> Generator[Sweep, None, None]:
    """Run a sweep incrementally, advancing all points at about the same pace.

    Parameters
    ----------
    experiment, parameters, seeds, executor, batch
        See `sweep`.

    Returns
    -------
    generator of Sweep
        The cumulative result after each batch. Closing the generator cancels the tasks that have not started.
    """
    name = getattr(experiment, "__qualname__", repr(experiment))
    if not callable(experiment):
        raise ProtocolError(f"experiment must be a function of a seed and the parameters, got {name}")
    points, seeds = _parse_points(parameters), _parse_seeds(seeds)
    if type(batch) is not int or batch < 1:
        raise ProtocolError(f"batch must be a positive integer, got {batch!r}")
    chunks = [seeds[start : start + batch] for start in range(0, len(seeds), batch)]
    tasks = [(index, chunk) for chunk in chunks for index in range(len(points))]
    counts = [{} for _ in points]
    run_tasks = _run_serially if executor is None else _make_task_runner(executor)
    return _accumulate(name, experiment, points, len(seeds), counts, run_tasks, tasks)


def _accumulate(
    name: str,
    experiment: Experiment,
    points: Sequence[Point],
    seed_count: int,
    counts: list[Counts],
    run_tasks: TaskRunner,
    tasks: Tasks,
) -> Generator[Sweep, None, None]:
    for index, batch_counts in run_tasks(experiment, points, tasks):
        for outcome, runs in batch_counts.items():
            counts[index][outcome] = counts[index].get(outcome, 0) + runs
        yield Sweep(name, points, counts, seed_count)


class Sweep:
    """The result of a sweep: a sequence with one `Tally` per parameter point.

    Attributes
    ----------
    experiment : str
        The name of the experiment.
    outcomes : tuple of str
        Every observed outcome, sorted.
    runs, total_runs : int
        The number of runs finished so far, and in the complete sweep.
    """

    def __init__(self, experiment: str, points: Sequence[Point], counts: list[Counts], seeds: int) -> None:
        self.experiment, self.seeds = experiment, seeds
        self.outcomes = tuple(sorted(set().union(*counts)))
        self._tallies = tuple(
            Tally(point, {outcome: point_counts.get(outcome, 0) for outcome in self.outcomes})
            for point, point_counts in zip(points, counts)
        )
        self.runs, self.total_runs = sum(tally.runs for tally in self._tallies), seeds * len(points)

    @property
    def complete(self) -> bool:
        """Whether every run has finished."""
        return self.runs == self.total_runs

    def at(self, **point: object) -> Tally:
        """Return the tally of the single point that matches the given parameters."""
        matches = [tally for tally in self._tallies if point.items() <= tally.point.items()]
        if len(matches) != 1:
            available = "; ".join(_format_point(tally.point) for tally in self._tallies)
            raise ProtocolError(
                f"at({_format_point(point)}) matches {len(matches)} points but must match exactly one of: {available}"
            )
        return matches[0]

    def __getitem__(self, index: int) -> Tally:
        return self._tallies[index]

    def __len__(self) -> int:
        return len(self._tallies)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sweep) and vars(self) == vars(other)

    __hash__ = None  # pyright: ignore[reportAssignmentType]

    def __repr__(self) -> str:
        return f"<sweep: {self.experiment}, {len(self)} points, {self.runs:,} of {self.total_runs:,} runs>"

    def __str__(self) -> str:
        """Format a table of each outcome's proportion and 95% confidence interval, with one row per point."""
        names = list(self._tallies[0].point)
        rows = [[*names, *self.outcomes]]
        for tally in self._tallies:
            rows.append([show(value) for value in tally.point.values()])
            rows[-1] += [_format_proportion(tally.share(outcome)) for outcome in self.outcomes]
        widths = [max(map(len, column)) for column in zip(*rows)]
        lines = ["  ".join(cell.rjust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]
        progress = "" if self.complete else f", {self.runs:,} of {self.total_runs:,} runs so far"
        points = f"{len(self)} points" if len(self) > 1 else "one point"
        return "\n".join([f"{self.experiment}: {self.seeds:,} seeds at {points}{progress}", *lines])


class Tally(NamedTuple):
    """The outcome counts at one parameter point."""

    point: Point
    counts: Counts

    @property
    def runs(self) -> int:
        """The number of finished runs."""
        return sum(self.counts.values())

    def share(self, *outcomes: str) -> Share:
        """Return the proportion of runs with any of `outcomes`, and its 95% confidence interval."""
        return wilson(sum(self.counts.get(outcome, 0) for outcome in set(outcomes)), self.runs)


def wilson(hits: int, runs: int, z: float = 1.959963984540054) -> Share:
    """Estimate a proportion with the Wilson score interval.

    Unlike the normal approximation, it is reliable near 0 and 1: no hits in 100 runs gives an upper bound of 3.7%.

    Parameters
    ----------
    hits, runs : int
        The number of successes and of trials.
    z : float
        The standard normal quantile. The default gives a 95% interval.

    Returns
    -------
    Share
        The proportion (NaN if there are no runs) and the interval's bounds.

    References
    ----------
    E. B. Wilson, Probable inference, the law of succession, and statistical inference, Journal of the American
    Statistical Association 22 (1927), https://doi.org/10.1080/01621459.1927.10502953.

    Examples
    --------
    >>> "{:.1%} ({:.1%} to {:.1%})".format(*wilson(10, 100))
    '10.0% (5.5% to 17.4%)'
    """
    if not 0 <= hits <= runs:
        raise ProtocolError(f"hits must be between 0 and runs ({runs!r}), got {hits!r}")
    if not runs:
        return Share(nan, 0.0, 1.0)
    share, correction = hits / runs, z * z / runs
    center, margin = share + correction / 2, z * sqrt(share * (1 - share) / runs + correction / (4 * runs))
    low = (center - margin) / (1 + correction) if hits else 0.0
    high = (center + margin) / (1 + correction) if hits < runs else 1.0
    return Share(share, low, high)


# -- Task execution --


def run_batch(experiment: Experiment, point: Point, seeds: Iterable[int]) -> Counts:
    """Run an experiment for each seed at one point, and count the outcomes."""
    counts = {}
    for seed in seeds:
        try:
            outcome = experiment(seed=seed, **point)
            if not isinstance(outcome, str):
                raise TypeError(f"the experiment must return a string, got {outcome!r:.80}")
        except Exception as error:
            name, arguments = getattr(experiment, "__qualname__", repr(experiment)), {**point, "seed": seed}
            raise ProtocolError(f"{name} at {_format_point(arguments)}: {type(error).__name__}: {error}") from error
        counts[str(outcome)] = counts.get(outcome, 0) + 1
    return counts


def _run_serially(experiment: Experiment, points: Sequence[Point], tasks: Tasks) -> Iterator[tuple[int, Counts]]:
    for index, seeds in tasks:
        yield index, run_batch(experiment, points[index], seeds)


def _make_task_runner(executor: Executor) -> TaskRunner:
    """Build a function that runs tasks on `executor` and yields results as they complete."""
    from concurrent.futures import Executor, as_completed
    from pickle import PicklingError

    if not isinstance(executor, Executor):
        hint = "with Dask, pass client.get_executor(pure=False)"
        raise ProtocolError(f"executor must be a concurrent.futures.Executor, got {executor!r:.80}; {hint}")

    def run_tasks(experiment: Experiment, points: Sequence[Point], tasks: Tasks) -> Iterator[tuple[int, Counts]]:
        jobs = {}
        try:
            for index, seeds in tasks:
                jobs[executor.submit(run_batch, experiment, points[index], seeds)] = index
            for job in as_completed(jobs):
                if job.exception():
                    for submitted_job in jobs:  # raise the first failure in submission order
                        submitted_job.result()
                yield jobs[job], job.result()
        except (PicklingError, AttributeError, TypeError) as error:  # pickling; run_batch wraps other errors
            raise ProtocolError(
                f"{experiment!r} cannot be sent to a {type(executor).__name__}: {error}. Define it at the top of a "
                "module that the workers can import, and use picklable parameters"
            ) from error
        finally:
            for job in jobs:
                job.cancel()

    return run_tasks


def _parse_points(parameters: Any) -> Sequence[Point]:
    """Validate the `parameters` argument and expand it into points."""
    try:
        if hasattr(parameters, "items"):
            if any(isinstance(values, str) for values in parameters.values()):
                raise TypeError
            points = [dict(zip(parameters, values)) for values in product(*parameters.values())]
        else:
            points = [dict(point) for point in parameters]
    except (TypeError, ValueError):
        hint = 'pass {"n": [3, 4, 5]}, or a list of points such as [{"n": 3}, {"n": 4}]'
        raise ProtocolError(f"parameters={parameters!r:.80}: each name needs a list of values; {hint}") from None
    if not points:
        raise ProtocolError(f"parameters={parameters!r:.80} has no points; give each name at least one value")
    for point in points:
        if point.keys() != points[0].keys():
            raise ProtocolError(
                f"the points {_format_point(points[0])} and {_format_point(point)} do not have the same parameters"
            )
        if "seed" in point:
            raise ProtocolError("seed cannot be a sweep parameter; pass seeds=... instead")
        if points.count(point) > 1:
            raise ProtocolError(f"the point {_format_point(point)} is listed twice; remove the duplicate")
    return points


def _parse_seeds(seeds: Any) -> Sequence[int]:
    original = seeds
    try:
        seeds = range(seeds) if type(seeds) is int else seeds if type(seeds) is range else list(seeds)
        is_valid = type(seeds) is range or all(type(seed) is int for seed in seeds) and len(set(seeds)) == len(seeds)
    except TypeError:
        is_valid, seeds = False, ()
    if not (is_valid and len(seeds)):
        raise ProtocolError(f"seeds must be a positive count or a list of distinct integers, got {original!r:.80}")
    return seeds


def _format_point(point: Point) -> str:
    return ", ".join(f"{name}={value!r}" for name, value in point.items()) or "no parameters"


def _format_proportion(share: Share) -> str:
    if share.share != share.share:
        return "-"
    return "{:.1f}% ({:.1f} to {:.1f})".format(*(100 * part for part in share))
