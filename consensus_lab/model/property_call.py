"""Give a property the values that a handler would see, and notice when it relies on their identity."""

from __future__ import annotations

from collections.abc import Iterator
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from consensus_lab.model.values import ATOMIC_TYPES, Value, freeze, on_copy, thaw
from consensus_lab.model.values.ordering import SortedFrozenSet


@dataclass
class PropertyCall:
    """What happened during one call of a property. `PropertyGuard` sets an option when it repeats a suspect call.

    Attributes
    ----------
    hashes_messages : bool
        Option: an envelope hashes like its message, so that looking one up by the other compares them, and fails.
    shares_copies : bool
        Option: copies of an object are one object, unless they are in the same field.
    uses_snapshots : bool
        Option: ``c.decisions``, ``c.state(i)`` and ``c.proposed`` hold hashable snapshots instead of copies.
    has_hashed_envelope, has_duplicates, has_copied_snapshot : bool
        Whether those options could make a difference.
    copies : dict
        The first copy of each such object, by its frozen value and its rank among the equal ones in its field.
    """

    hashes_messages: bool = False
    shares_copies: bool = False
    uses_snapshots: bool = False
    has_copied_snapshot: bool = False
    has_hashed_envelope: bool = False
    has_duplicates: bool = False
    copies: dict[tuple[Value, int], object] = field(default_factory=dict[tuple[Value, int], object])

    def record_copy(self, counts: dict[Value, int], value: Value, copy: object) -> object:
        """Record a `copy` of the frozen `value`, given the `counts` of its field so far. Return the object to use."""
        counts[value] = counts.get(value, 0) + 1
        first = self.copies.setdefault((value, counts[value]), copy)
        self.has_duplicates |= first is not copy
        return first if self.shares_copies else copy


current_call: ContextVar[PropertyCall | None] = ContextVar("current_call", default=None)


def thaw_for_property(value: Value) -> Any:
    """Thaw a field or a message, recording its objects if a property is running."""
    if type(value) in ATOMIC_TYPES or (call := current_call.get()) is None:
        return thaw(value)
    token = on_copy.set(partial(call.record_copy, {}))
    try:
        return thaw(value)
    finally:
        on_copy.reset(token)


def read_snapshot(value: Value) -> Any:
    """Return a frozen value as it is, or a copy if a property is running."""
    if type(value) in ATOMIC_TYPES or (call := current_call.get()) is None or call.uses_snapshots:
        return value
    copy = thaw_for_property(value)
    call.has_copied_snapshot |= copy is not value
    return copy


class SnapshotSet(SortedFrozenSet):
    """A set of frozen values that a property can use as if it held the originals."""

    def __iter__(self) -> Iterator[Any]:
        return map(read_snapshot, super().__iter__())

    def __contains__(self, value: object) -> bool:
        return super().__contains__(freeze(value))


SnapshotSet.__name__ = "frozenset"
