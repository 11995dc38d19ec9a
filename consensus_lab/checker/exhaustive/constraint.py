"""The `bound` and `capacity` of a search, which make an infinite state space finite.

They work like a ``CONSTRAINT`` in TLC; see Lamport, *Specifying Systems*, section 14.3. A configuration outside them is
*cut off*: the search counts it and checks it, but applies no event to it.
"""

from collections import Counter

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.transitions import SITES
from consensus_lab.model.errors import ProtocolError, require
from consensus_lab.model.introspection.source import describe_function
from consensus_lab.model.properties.definitions import CheckResult, Property
from consensus_lab.model.properties.temporal import Condition, evaluate_condition
from consensus_lab.model.system import System
from consensus_lab.model.values.text import format_count


class Constraint(Property):
    """A `bound` and a `capacity`, either of which may be None.

    It is a property so that it is guarded and memoized like one. A configuration that violates it is cut off.
    """

    name = "bound"

    def __init__(self, system: System, bound: Condition | None, capacity: int | None) -> None:
        example = "try bound=lambda c: all(node.term <= 3 for node in c)"
        require(bound is None or callable(bound), "bound must be a function of a configuration", bound, example)
        is_valid = capacity is None or (type(capacity) is int and capacity > 0)
        require(is_valid, "capacity must be a positive integer or None", capacity)
        if capacity and system.network.is_lossy:
            raise ProtocolError(
                f"capacity requires a reliable or FIFO network, got {system.network}, on which resending a message "
                "takes no space; use bound to limit the fields that make messages differ"
            )
        self.bound = bound
        self.capacity = capacity

    def __str__(self) -> str:
        parts = []
        if self.capacity:
            parts.append(f"at most {format_count(self.capacity, 'message')} per channel")
        if self.bound:
            parts.append(f"bounded by {describe_function(self.bound)}")
        return ", ".join(parts)

    @property
    def is_bounded(self) -> bool:
        """Whether there is a bound or a capacity."""
        return bool(self.capacity or self.bound)

    def check(self, configuration: Configuration) -> CheckResult:
        """Return None if `configuration` is within the bound, and otherwise no nodes and some advice."""
        if self.capacity:
            for site in configuration.vector[SITES]:
                lengths = Counter(packet.sender for packet in site.inbox if packet.sender != packet.receiver)
                if max(lengths.values(), default=0) > self.capacity:
                    return (), "raise capacity"
        if self.bound and not evaluate_condition(self.bound, configuration):
            return (), "loosen bound"
        return None
