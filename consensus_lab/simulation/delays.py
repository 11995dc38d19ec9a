"""Message delay distributions. Each is a function from a `random.Random` to a delay in units of virtual time."""

from collections.abc import Callable
from math import inf, log
from random import Random

from consensus_lab.model.errors import ProtocolError

Delay = Callable[[Random], float]


def constant(t: float) -> Delay:
    """Return a fixed message delay.

    Parameters
    ----------
    t : float
        The delay, in units of virtual time.

    Returns
    -------
    callable
        A sampler to pass as ``simulate(delay=...)``.
    """
    _require_delay((t,), lambda: 0 <= t < inf, "constant() requires a finite delay t >= 0")
    return lambda rng: t


def uniform(low: float, high: float) -> Delay:
    """Return a uniformly distributed message delay.

    Parameters
    ----------
    low, high : float
        The minimum and maximum delay, in units of virtual time.

    Returns
    -------
    callable
        A sampler to pass as ``simulate(delay=...)``.
    """
    _require_delay((low, high), lambda: 0 <= low <= high < inf, "uniform() requires finite delays 0 <= low <= high")
    return lambda rng: low + (high - low) * rng.random()


def exponential(mean: float) -> Delay:
    """Return an exponentially distributed message delay.

    Samples are rounded to 1e-9 so that results do not depend on the platform's logarithm.

    Parameters
    ----------
    mean : float
        The mean delay, in units of virtual time.

    Returns
    -------
    callable
        A sampler to pass as ``simulate(delay=...)``.
    """
    _require_delay((mean,), lambda: 0 < mean < inf, "exponential() requires a finite mean delay > 0")
    return lambda rng: round(-mean * log(1.0 - rng.random()), 9)


def _require_delay(numbers: tuple[object, ...], is_in_range: Callable[[], bool], requirement: str) -> None:
    if not all(isinstance(number, (int, float)) for number in numbers) or not is_in_range():
        raise ProtocolError(f"{requirement}, got {', '.join(map(repr, numbers))}")
