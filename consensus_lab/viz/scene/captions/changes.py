"""Narrow the change of a field to the part that differs, such as the items that were added to a list."""

from collections.abc import Sequence
from operator import length_hint
from typing import Literal, NamedTuple

from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.notation import is_same
from consensus_lab.model.values import Value
from consensus_lab.model.values.node_ids import Hint
from consensus_lab.model.values.ordering import sort_canonically
from consensus_lab.viz.scene.printing.printer import MAX_ITEMS, is_empty
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_KEYS = 3  # If more items of a dict or a list change, it is told whole.


class Changed(NamedTuple):
    """The change of a field, or of its item at a `key`. Values and keys come with the hints by which they print."""

    name: str
    action: Literal["sets", "shrinks", "clears", "changes", "adds", "removes"]
    values: Sequence[tuple[Value, Hint | None]] = ()  # the new value, or the items that are added or removed
    key: tuple[Value, Hint | None] | None = None


def narrow_change(view_model: RunViewModel, owner: type, name: str, old: Value, new: Value) -> list[Changed]:
    """Return how a field of the class `owner` changes as ``format_field`` shows it, which may hide how."""
    (before, _), (after, hint) = view_model.substitute(name, old, owner), view_model.substitute(name, new, owner)
    if (before is not old or after is not new) and is_same(before, after):
        return [Changed(name, "changes")]
    are_alike = type(before) is type(after) and view_model.printer.is_collection(after, hint)
    if (after is None or (are_alike and not after)) and before is not None and not is_empty(before):
        return [Changed(name, "clears")]
    parts = _narrow_collection(name, before, after, hint or Hint()) if are_alike else []
    has_shrunk = are_alike and length_hint(after) < length_hint(before)
    return parts or [Changed(name, "shrinks" if has_shrunk else "sets", [(after, hint)])]


def _narrow_collection(name: str, old: Value, new: Value, hint: Hint) -> list[Changed]:
    """Return how a collection changes, or nothing if it reads better whole."""
    if isinstance(new, (set, frozenset)):
        if not (old < new or new < old):
            return []
        items = [(item, hint.items) for item in sort_canonically(old ^ new)]
        return [Changed(name, "adds" if old < new else "removes", items)]
    if isinstance(new, DICTS):
        keys = [key for key in new if key not in old or _differ(old[key], new[key])]
        removed = [(key, hint.items) for key in old if key not in new]
        if removed:
            return [] if keys else [Changed(name, "removes", removed)]
        parts = [Changed(name, "sets", [(new[key], hint.get_value(key))], (key, hint.items)) for key in keys]
        return parts if len(parts) == 1 or len(parts) <= min(MAX_KEYS, len(new) - 1) else []
    old, new = list(old), list(new)
    if (growth := len(new) - len(old)) > 0:
        # Most lists grow at the end, and a sorted one anywhere.
        is_appended = not _differ(old, new[: len(old)])
        start = len(old) if is_appended else next((i for i, item in enumerate(old) if _differ(item, new[i])), 0)
        if not _differ(old[start:], new[start + growth :]):
            return [Changed(name, "adds", [(new[i], hint.get_item(i)) for i in range(start, start + growth)])]
    if len(old) == len(new) > MAX_ITEMS:
        indices = [i for i in range(len(new)) if _differ(old[i], new[i])]
        if len(indices) <= MAX_KEYS:
            return [Changed(name, "sets", [(new[i], hint.get_item(i))], (i, None)) for i in indices]
    return []


def _differ(old: Value, new: Value) -> bool:
    """Return whether two values differ. ``==`` is quick, but tells apart the copies of a plain object."""
    return old != new and not is_same(old, new)
