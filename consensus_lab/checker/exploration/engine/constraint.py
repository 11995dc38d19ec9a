"""Restrict a search to part of the state space, like a ``CONSTRAINT`` in the TLC model checker.

A configuration outside the bound is *cut off*: its invariants are checked, but its successors are not visited. See
Lamport, *Specifying Systems* (2002), section 14.3.
"""

from collections import Counter

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import CheckResult, Condition, Property, describe_function, evaluate_condition
from consensus_lab.model.support.text import format_count
from consensus_lab.model.system import System


class Constraint(Property):
    """The `bound` and `capacity` of a search. It is a property so that what it reads is inferred in the same way."""

    name = "bound"

    def __init__(self, bound: Condition | None, capacity: int | None) -> None:
        self._bound, self.capacity = bound, capacity

    def __str__(self) -> str:
        parts = [f"at most {format_count(self.capacity, 'message')} per channel"] if self.capacity else []
        return ", ".join([*parts, *([f"bounded by {describe_function(self._bound)}"] if self._bound else [])])

    def check(self, configuration: Configuration) -> CheckResult:
        """Return None if `configuration` is within the bound."""
        if self.capacity:
            lengths = Counter((sender, to) for sender, to, _, _ in configuration.network if sender != to)
            if max(lengths.values(), default=0) > self.capacity:
                return (), "raise capacity"
        return None if not self._bound or evaluate_condition(self._bound, configuration) else ((), "loosen bound")


def parse_constraint(system: System, bound: Condition | None, capacity: int | None) -> tuple[Constraint, ...]:
    """Validate the arguments of `explore`, and return their constraint, or an empty tuple if there is none."""
    if not (bound is None or callable(bound)):
        example = "bound=lambda c: all(node.term <= 3 for node in c)"
        raise ProtocolError(f"bound must be a function of a configuration, got {bound!r:.80}; try {example}")
    if not (capacity is None or type(capacity) is int and capacity > 0):
        raise ProtocolError(f"capacity must be a positive integer or None, got {capacity!r:.80}")
    if capacity and system.network.retains_messages:
        raise ProtocolError(
            f"capacity requires a reliable or FIFO network, got {system.network}, on which resending a message takes "
            "no space; use bound to limit the fields that make messages differ"
        )
    return (Constraint(bound, capacity),) if bound or capacity else ()
