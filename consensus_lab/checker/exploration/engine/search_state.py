"""What a search has found so far. The search loop extends it, and `analysis` reads it."""

from typing import Literal

from consensus_lab.checker.exploration.engine.constraint import Constraint
from consensus_lab.checker.exploration.engine.encoding import Parents
from consensus_lab.checker.exploration.engine.property_search import PropertySearch, PropertySearches, ViolationMonitor
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.model.properties import Property, add_assertion
from consensus_lab.model.run import Run

StopReason = Literal["interrupted", "time", "violation", "settled"] | None  # None: done or at max_states


class SearchState:
    """A breadth-first search of `space` from the end of the run `start`, at any point of its progress.

    Attributes
    ----------
    conditions : tuple of Property
        The `properties`, and the `constraint` if there is one.
    searches : PropertySearches
        The memoized test of each property that a single state or step can decide.
    violated_by_prefix : set of str
        The names of those properties that `start` already violates.
    parents : mapping of int to int
        Every encoded state found, in breadth-first order, mapped to the encoded state it was first reached from.
    expanded : int
        The number of leading encoded states whose successors are all in `parents`. The others are the queue.
    verified : int
        The value of `expanded` when the reduction was last verified. Discarding has cost these states no successor.
    is_prepared : bool
        Whether the first configuration has been reduced, and the `monitor` set.
    monitor : ViolationMonitor or None
        Watches for the violations that stop the search.
    stop_reason : StopReason
        Why the search last stopped.
    """

    def __init__(self, space: StateSpace, start: Run, conditions: tuple[Property, ...]) -> None:
        self.space, self.start = space, start
        self.constraint = next((prop for prop in conditions if isinstance(prop, Constraint)), None)
        self.properties = add_assertion(space.system, (prop for prop in conditions if prop is not self.constraint))
        self.conditions = (*self.properties, *filter(None, [self.constraint]))
        if self.constraint:
            space.constraint = PropertySearch(space, self.constraint, space.decode)
        self.searches = PropertySearches(space, self.properties)
        checked = (prop for prop in self.properties if len(start) and prop.name in self.searches and not prop.sometimes)
        self.violated_by_prefix = {prop.name for prop in checked if prop.violation(start)}
        self.stop_reason: StopReason = None
        self.clear()

    def clear(self) -> None:
        """Forget every configuration but the first. The results of handlers and properties stay memoized."""
        self.is_prepared, self.expanded, self.verified = False, 0, 0
        self.parents: Parents = {self.space.encode(self.start.last): None}
        self.monitor: ViolationMonitor | None = None
