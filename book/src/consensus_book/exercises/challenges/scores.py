"""Score a protocol by its messages, message delays and durable state in fault-free runs."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from consensus_book.exercises.challenges.liveness import check_progress, find_undecided
from consensus_book.exercises.definition import Case
from consensus_book.exercises.outcome import Outcome
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.node import Node
from consensus_lab.model.run import Run
from consensus_lab.simulation.delays import constant
from consensus_lab.simulation.simulation import simulate

MAX_EVENTS = 2_000  # per run
UNITS = {  # metric -> (singular, plural)
    "messages": ("message", "messages"),
    "delays": ("message delay", "message delays"),
    "disk": ("value on disk", "values on disk"),
}


@dataclass(frozen=True)
class FaultFreeCheck:
    """Runs without faults, in which every message takes one time unit.

    Attributes
    ----------
    cases : tuple of Case
        One case per run. By default, each of three nodes takes a turn as the only proposer.
    find_waiting : callable
        Returns the nodes that haven't finished in a configuration.
    """

    cases: tuple[Case, ...] = tuple(Case(proposals=((node, "red"),)) for node in range(3))
    find_waiting: Callable[[Configuration], tuple[int, ...]] = find_undecided

    description = "without faults, every node finishes"

    def check(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Outcome | None:
        """Check that every node finishes in every run.

        Parameters
        ----------
        protocol : type[Node]
            The protocol to check.
        namespace : mapping
            Other node classes that the cases need, by name.

        Returns
        -------
        Outcome or None
            The first failure, if any.
        """
        failures = (
            check_progress(run, self.find_waiting, "Nothing goes wrong.") for run in self._simulate(protocol, namespace)
        )
        return next((failure for failure in failures if failure is not None), None)

    def measure(self, protocol: type[Node], namespace: Mapping[str, Any]) -> dict[str, float]:
        """Measure the cost of a protocol that passes `check`.

        Parameters
        ----------
        protocol : type[Node]
            The protocol to measure.
        namespace : mapping
            Other node classes that the cases need, by name.

        Returns
        -------
        dict of str to float
            The worst-case "messages" (number sent), "delays" (message delays) and "disk" (values per node).
        """
        runs = self._simulate(protocol, namespace)
        ends = [self._find_completion_step(run) for run in runs]
        return {
            "messages": max(sum(record.sent <= end for record in run.message_records) for run, end in zip(runs, ends)),
            "delays": max(run.times[end - 1] for run, end in zip(runs, ends)),
            "disk": max(_count_durable_values(run.last, protocol) for run in runs),
        }

    def _simulate(self, protocol: type[Node], namespace: Mapping[str, Any]) -> list[Run]:
        systems = [case.system(protocol, namespace) for case in self.cases]
        return [simulate(system, seed=1, delay=constant(1), max_events=MAX_EVENTS) for system in systems]

    def _find_completion_step(self, run: Run) -> int:
        """Return the first step at which every node has finished."""
        steps = enumerate(run.configurations)
        return next(step for step, state in steps if state.proposed and not self.find_waiting(state))


@dataclass(frozen=True)
class LowerBound:
    """The reason why the reference solution is optimal for the metric `name`."""

    name: str
    why: str


@dataclass(frozen=True)
class Score:
    """A submission's result for one metric, the best known result and any explanation of why it is optimal."""

    name: str
    yours: float
    best: float
    why: str = ""

    def __str__(self) -> str:
        singular, plural = UNITS[self.name]
        text = f"{self.yours:g} {singular if self.yours == 1 else plural}; best known: {self.best:g}"
        return text + (". You beat it!" if self.yours < self.best else "")


def _count_durable_values(configuration: Configuration, protocol: type[Node]) -> int:
    """Return the largest number of values that any node stores on disk, counting collection elements separately."""
    classes = enumerate(configuration.system.classes)
    states = [configuration.state(i) for i, cls in classes if issubclass(cls, protocol)]
    return max(sum(_count_scalars(state[name]) for name in protocol.durable) for state in states)


def _count_scalars(value: object) -> int:
    if isinstance(value, dict):
        value = tuple(value.items())
    if isinstance(value, (tuple, list, set, frozenset)):
        return sum(map(_count_scalars, value))
    return int(value is not None)
