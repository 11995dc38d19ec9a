"""Plot what the book's experiments measure, with error bars on the rates that they estimate from random runs.

A reader may change an experiment but not its plot, so the labels, the limits and the number of runs come from the data.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import repeat
from math import sqrt
from numbers import Real
from statistics import NormalDist
from typing import Any, Self

__all__ = ["compute_interval", "percent", "plot_measurements", "plot_rate"]

Z = NormalDist().inv_cdf(0.975)  # standard deviations on each side of a 95% interval


class _Rate(float):
    """A percentage that remembers how many runs it comes from. The result of any arithmetic is a plain float."""

    runs: int

    def __new__(cls, count: int, runs: int) -> Self:
        rate = super().__new__(cls, 100 * count / runs)
        rate.runs = runs
        return rate


def percent(outcomes: Iterable[object]) -> float:
    """Return the percentage of `outcomes` that are true, given one for each independent run."""
    flags = [bool(outcome) for outcome in outcomes]
    if not flags:
        raise ValueError("a percentage needs at least one run, got none; use more seeds")
    return _Rate(sum(flags), len(flags))


def compute_interval(percent: float, runs: int) -> tuple[float, float]:
    """Return the 95% Wilson score interval, in percent, of a rate that was seen in `runs` independent runs."""
    rate = percent / 100
    weight = Z**2 / runs
    center = (rate + weight / 2) / (1 + weight)
    radius = sqrt(weight * rate * (1 - rate) + weight**2 / 4) / (1 + weight)
    # Rounding errors must not leave the rate outside its own interval.
    return min(percent, 100 * (center - radius)), max(percent, 100 * (center + radius))


def plot_rate(
    ax: Any, x: Sequence[float], percents: Sequence[float], runs: int | Sequence[int | None], **style: Any
) -> None:
    """Plot sampled rates on Matplotlib axes, with bars for their 95% confidence intervals.

    `runs` is how many runs each rate comes from, or has a number for each, where None leaves out the bar.
    """
    (line,) = ax.plot(x, percents, **{"marker": "o"} | style)
    for place, rate, count in zip(x, percents, runs if isinstance(runs, Sequence) else repeat(runs)):
        if count:
            ax.vlines(place, *compute_interval(rate, count), color=line.get_color())


def plot_measurements(figure: Any, results: Mapping[str, Sequence[Any]], include: Sequence[float] = ()) -> Any:
    """Plot an `Experiment`'s numbers against its first slider, and return the Matplotlib axes.

    A value from `percent` gets a bar for its 95% confidence interval. The vertical axis covers the data and `include`,
    which keeps it still while a slider moves.
    """
    (xlabel, xs), *columns = results.items()
    columns = [(label, values) for label, values in columns if any(isinstance(value, Real) for value in values)]
    ax = figure.subplots()
    for label, values in columns:
        plot_rate(ax, xs, values, [getattr(value, "runs", None) for value in values], label=label, marker=None)
    if include:
        ax.update_datalim([(0, y) for y in include], updatex=False)
    ax.margins(y=0.04)
    ax.set_xlabel(xlabel)
    if len(columns) == 1:
        ax.set_ylabel(columns[0][0])
    elif columns:
        figure.legend(loc="outside upper center", ncols=2)
    return ax
