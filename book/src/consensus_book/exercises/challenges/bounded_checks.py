"""Deterministic checks for systems that are too large to explore exhaustively."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from consensus_book.exercises.definition import Case
from consensus_book.exercises.outcome import Outcome
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.checker.fuzzing.fuzz import fuzz
from consensus_lab.model.node import Node
from consensus_lab.model.text import format_count

EXPLORE_OPTIONS: Any = {"reduce": "nodes", "stop_on_violation": True}
NO_TIME_LIMIT = 10**9  # seconds; stopping on the schedule count gives the same result on every machine


@dataclass(frozen=True)
class FuzzCheck:
    """Fuzz a case with a fixed number of schedules, ignoring its `sometimes` conditions."""

    case: Case
    schedules: int

    @property
    def description(self) -> str:
        """A one-line summary for the grading report."""
        return f"{self.case}: {self.schedules:,} random schedules"

    def check(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Outcome | None:
        """Return a failure with a minimized counterexample, or None if none is found."""
        system = self.case.system(protocol, namespace)
        result = fuzz(system, seconds=NO_TIME_LIMIT, properties=self.case.properties, schedules=self.schedules)
        if result.interrupted:
            raise KeyboardInterrupt
        if result.property is None or result.run is None:
            return None
        note = f"Fuzzing found this counterexample with {format_count(len(result.run), 'event')}."
        return Outcome.from_violations({result.property: result.run}, self.case.properties, note)


@dataclass(frozen=True)
class BoundedSearchCheck:
    """Search a case breadth-first up to a number of configurations, ignoring its `sometimes` conditions."""

    case: Case
    configurations: int

    @property
    def description(self) -> str:
        """A one-line summary for the grading report."""
        return f"{self.case}: up to {self.configurations:,} configurations, breadth-first"

    def check(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Outcome | None:
        """Return a failure with the shortest counterexample, or None if none is found."""
        system, properties = self.case.system(protocol, namespace), self.case.properties
        graph = explore(system, properties=properties, max_states=self.configurations, **EXPLORE_OPTIONS)
        if graph.interrupted:
            raise KeyboardInterrupt
        for name, run in graph.violations.items():
            note = f"The shortest counterexample has {format_count(len(run), 'event')}."
            return Outcome.from_violations({name: run}, properties, note)
        return None
