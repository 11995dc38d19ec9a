"""Error bars for the rates that the book's experiments estimate from random runs."""

from collections.abc import Sequence
from math import sqrt
from statistics import NormalDist
from typing import Any

__all__ = ["compute_interval", "plot_rate"]

Z = NormalDist().inv_cdf(0.975)  # standard deviations on each side of a 95% interval


def compute_interval(percent: float, runs: int) -> tuple[float, float]:
    """Return the 95% Wilson score interval, in percent, of a rate that was seen in `runs` independent runs."""
    rate = percent / 100
    weight = Z**2 / runs
    center = (rate + weight / 2) / (1 + weight)
    radius = sqrt(weight * rate * (1 - rate) + weight**2 / 4) / (1 + weight)
    # Rounding errors must not leave the rate outside its own interval.
    return min(percent, 100 * (center - radius)), max(percent, 100 * (center + radius))


def plot_rate(ax: Any, x: Sequence[float], percents: Sequence[float], runs: int, **style: Any) -> None:
    """Plot sampled rates on Matplotlib axes, with bars for their 95% confidence intervals."""
    style.setdefault("marker", "o")
    (line,) = ax.plot(x, percents, **style)
    intervals = [compute_interval(percent, runs) for percent in percents]
    lows = [low for low, _ in intervals]
    highs = [high for _, high in intervals]
    ax.vlines(x, lows, highs, color=line.get_color())
