"""Liveness checks by simulation.

No deterministic protocol can guarantee progress in every schedule if a node may crash (FLP). These checks require
it only under realistic timing: messages take about one time unit and timers fire when due.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import permutations
from typing import Any

from consensus_book.exercises.challenges.liveness import check_progress, find_undecided
from consensus_book.exercises.definition import Case
from consensus_book.exercises.outcome import Outcome
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Crash
from consensus_lab.model.node import Node
from consensus_lab.simulation.faults import Cut
from consensus_lab.simulation.simulation import simulate

TIME_LIMIT, MAX_EVENTS = 200.0, 3_000
NAMES = "ABCDE"


@dataclass(frozen=True)
class LivenessCheck:
    """Simulations with one fault each, after which every live node must finish.

    Attributes
    ----------
    description : str
        A one-line summary for the grading report.
    faults : tuple of (str, fault)
        For each run, a sentence describing the fault and the fault to pass to `simulate`.
    case : Case
        The system. Its network must be lossy for a cut to drop messages.
    find_waiting : callable
        Returns the nodes that haven't finished in a configuration.
    """

    description: str
    faults: tuple[tuple[str, Any], ...]
    case: Case = Case(network="lossy")
    find_waiting: Callable[[Configuration], tuple[int, ...]] = find_undecided

    def check(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Outcome | None:
        """Return a failure for the first run in which a node doesn't finish."""
        system = self.case.system(protocol, namespace)
        for scenario, fault in self.faults:
            run = simulate(system, seed=1, faults=[fault], until=TIME_LIMIT, max_events=MAX_EVENTS)
            failure = check_progress(run, self.find_waiting, scenario)
            if failure is not None:
                return failure
        return None


def make_link_faults(n: int = 3, until: float = 2.5) -> tuple[tuple[str, Cut], ...]:
    """Return one fault per directed link, dropping its messages until virtual time `until`."""
    return tuple(
        (f"The first messages from {NAMES[i]} to {NAMES[j]} are lost.", Cut(0.0, until, [(i, j)]))
        for i, j in permutations(range(n), 2)
    )


def make_crash_faults(
    nodes: Iterable[int] = (0, 1, 2), times: Sequence[float] = (0.1, 1.1, 2.1, 3.1, 4.1)
) -> tuple[tuple[str, tuple[float, Crash]], ...]:
    """Return one permanent crash for each combination of node and virtual time."""
    return tuple((f"{NAMES[i]} crashes at time {time}.", (time, Crash(i))) for i in nodes for time in times)
