"""Time each feature through the interface that users call, at its usual size and at ten times that.

The commands are `Put`s of integers, floats, dicts or frozen dataclasses, sent by one client to three Raft servers. For
integers, a row has the seconds at both sizes. For every kind, it has the growth from the usual size to the large one,
where 10 is linear, and the time of the large one relative to integers. Times are CPU seconds, except for `Cluster`,
whose servers are other processes.

Usage: ``python -m benchmarks.features [feature ...]``
"""

import gc
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from time import monotonic, process_time
from typing import NamedTuple

from consensus_lab import Crash, Run, System, explore, fuzz, simulate
from consensus_lab.checker import Operation, linearize
from consensus_lab.protocols import Client, KeyValue, Put, Raft
from consensus_lab.runtime import Cluster, SimulatedCluster
from consensus_lab.viz import plot_run
from consensus_lab.widgets import Figure

Work = Callable[[], object]
NODES = [Raft, Raft, Raft, Client]
CLIENT = 3


@dataclass(frozen=True)
class Deposit:
    account: str
    amount: float


VALUES: dict[str, Callable[[int], object]] = {
    "integers": lambda number: number,
    "floats": lambda number: number + 0.5,
    "dicts": lambda number: {"amount": number},
    "dataclasses": lambda number: Deposit("savings", number + 0.5),
}


def build_system(values: list[object], timeouts: int = 0) -> System:
    return System(NODES, proposals={CLIENT: tuple(Put("x", value) for value in values)}, timeouts=timeouts)


def build_run(values: list[object]) -> Run:
    """Simulate until every command has its answer, with a crash of the first leader halfway."""
    run = simulate(build_system(values), seed=1, faults=[(20 + 2 * len(values), Crash(0))], until=80 + 5 * len(values))
    assert len(run.last[CLIENT].answers) == len(values)
    return run


def build_checked_run(values: list[object]) -> Run:
    run = build_run(values)
    assert not run.violations
    return run


def prepare_checking(values: list[object]) -> Work:
    run = build_run(values)
    return lambda: run.violations


def prepare_loading(values: list[object]) -> Work:
    text = build_run(values).to_json()
    return lambda: Run.from_json(text).last


def prepare_linearize(values: list[object]) -> Work:
    """Have three clients overlap, each with its own key."""
    history = [Operation(i % 3, Put(i % 3, value), value, i, i + 2.5) for i, value in enumerate(values)]
    return partial(linearize, history, KeyValue())


def use_simulated_cluster(values: list[object]) -> None:
    cluster = SimulatedCluster(System(NODES))
    for key, value in enumerate(values):
        variable = cluster.write_once(CLIENT, str(key))
        variable.try_initialize(value)
        assert variable.final_value().result() == value


def use_cluster(values: list[object]) -> None:
    with Cluster(NODES, tick=0.02) as cluster:
        for value in values:
            assert cluster.ask(CLIENT, Put("x", value)).result(60) == value


class Feature(NamedTuple):
    """What to time: `prepare` takes as many values as the size, and returns the work."""

    size: int
    prepare: Callable[[list[object]], Work]
    unit: str = "commands"
    clock: Callable[[], float] = process_time


FEATURES = {
    "simulate": Feature(20, lambda values: partial(build_run, values)),
    "checking": Feature(20, prepare_checking),
    "printing": Feature(20, lambda values: build_checked_run(values).__str__),
    "Figure": Feature(10, lambda values: partial(Figure, build_checked_run(values))),
    "Figure, idle": Feature(
        3_000, lambda values: partial(Figure, simulate(build_system(values[:1]), max_events=len(values))), "events"
    ),
    "plot_run": Feature(10, lambda values: partial(plot_run, build_checked_run(values))),
    "to_json": Feature(20, lambda values: build_checked_run(values).to_json),
    "from_json": Feature(20, prepare_loading),
    "explore": Feature(
        2_000, lambda values: partial(explore, build_system(values[:2], 3), max_states=len(values)), "states"
    ),
    "fuzz": Feature(20, lambda values: partial(fuzz, build_system(values[:2], 9), schedules=len(values)), "schedules"),
    "linearize": Feature(300, prepare_linearize),
    "SimulatedCluster": Feature(10, lambda values: partial(use_simulated_cluster, values)),
    "Cluster": Feature(20, lambda values: partial(use_cluster, values), clock=monotonic),
}


def measure(feature: Feature, kind: str, size: int) -> float:
    work = feature.prepare(list(map(VALUES[kind], range(size))))
    gc.collect()
    start = feature.clock()
    work()
    return feature.clock() - start


def main(names: list[str]) -> None:
    print(f"{'':34}{'seconds':>14}" + "".join(f"{kind:>16}" for kind in VALUES))
    print(f"{'feature':17}{'usual size':17}{'usual':>7}{'large':>7}" + f"{'growth':>9}{'ratio':>7}" * len(VALUES))
    for name in names:
        feature = FEATURES[name]
        measure(feature, "integers", feature.size)  # so that imports don't count
        times = [(measure(feature, kind, feature.size), measure(feature, kind, 10 * feature.size)) for kind in VALUES]
        usual_integers, large_integers = times[0]
        row = f"{name:17}{f'{feature.size} {feature.unit}':17}{usual_integers:7.3f}{large_integers:7.2f}"
        print(row + "".join(f"{large / usual:9.1f}{large / large_integers:7.1f}" for usual, large in times), flush=True)


if __name__ == "__main__":
    # A `Cluster`'s servers import `Deposit`, so it must not come from `__main__`.
    import_module("benchmarks.features").main(sys.argv[1:] or list(FEATURES))
