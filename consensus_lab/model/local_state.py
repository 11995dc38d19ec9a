"""One node's state, and the result of handling an event."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any, NamedTuple

from consensus_lab.model.errors import Failure
from consensus_lab.model.message import Message
from consensus_lab.model.values import UNAMBIGUOUS_TYPES, Value, sort_dicts, type_signature, update_signature


class LocalState(NamedTuple):
    """The state of one node. Two states are equal only if their values have the same types.

    Attributes
    ----------
    fields : tuple
        The field values, in the order of the class's `state_defaults`.
    decisions : tuple
        Every value the node has decided, in order.
    timers : tuple
        The sorted names of the armed timers.
    up : bool
        False while the node is crashed.
    signature : tuple or None
        Distinguishes equal values of different types; see `consensus_lab.model.values.comparison`.
    started : bool
        False while the node waits for its `StartSignal`. The fields then show the first option of each choice.
    failure : Failure or None
        The exception that halted the node; see `consensus_lab.model.properties.assertions`.
    """

    fields: tuple[Value, ...]
    decisions: tuple[Value, ...]
    timers: tuple[Value, ...]
    up: bool
    signature: tuple[Hashable, ...] | None
    started: bool = True
    failure: Failure | None = None

    @classmethod
    def create(
        cls,
        fields: tuple[Value, ...],
        decisions: tuple[Value, ...],
        timers: tuple[Value, ...],
        up: bool = True,
        before: LocalState | None = None,
    ) -> LocalState:
        """Create a state, reusing the signatures of values unchanged since `before`."""
        parts: tuple[Hashable, ...]
        if before is None:
            parts = tuple(map(type_signature, (*fields, decisions, timers)))
        else:
            cached = before.signature or (None,) * (len(fields) + 2)
            pairs = zip((*fields, decisions, timers), (*before.fields, before.decisions, before.timers), cached)
            parts = tuple([
                part if new is old else None if new.__class__ in UNAMBIGUOUS_TYPES else update_signature(new, old, part)
                for new, old, part in pairs
            ])  # fmt: skip
        return cls(fields, decisions, timers, up, None if parts.count(None) == len(parts) else parts)

    def update(self, **changes: Any) -> LocalState:
        """Return a copy with some attributes changed, and a signature to match."""
        new = self._replace(**changes)
        return new._replace(signature=self.create(new.fields, new.decisions, new.timers, before=self).signature)

    def sort_dicts(self) -> LocalState:
        """Return this state without the insertion order of the dicts in its fields."""
        return self.update(fields=sort_dicts(self.fields)) if self.signature else self


class Reaction(NamedTuple):
    """What a node does when it handles one event. Read its next state from the next configuration.

    Attributes
    ----------
    sent : tuple of (int, Message)
        (receiver, message) pairs, in the order sent.
    timer_updates : tuple of (str, float or None)
        (name, delay) pairs. A delay of None clears the timer.
    output : str
        What the handler printed.
    """

    local: LocalState
    sent: tuple[tuple[int, Message], ...]
    timer_updates: tuple[tuple[Value, float | None], ...]
    output: str = ""
