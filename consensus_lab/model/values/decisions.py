"""Compare decided values, for Agreement and Validity.

Two decisions are the same if Python's ``==`` says so, with two changes. Plain objects are compared by their attributes,
since each node has its own copy. Types must match, so 1 is not True; but any two sets can be the same, as can any two
dicts that ignore order.
"""

from collections import Counter, OrderedDict
from collections.abc import Hashable, Sequence
from dataclasses import fields

from consensus_lab.model.values.comparison import ATOMIC_TYPES, Value, show, strict_equal
from consensus_lab.model.values.freezing import FrozenDict, FrozenList, FrozenObject, get_parts


def is_same_decision(a: Value, b: Value) -> bool:
    """Return whether two frozen values count as the same decision.

    >>> from consensus_lab.model.values import freeze
    >>> is_same_decision(freeze({1, 2}), freeze(frozenset({1, 2}))), is_same_decision(1, True)
    (True, False)
    """
    return strict_equal(a, b) or type(a) not in ATOMIC_TYPES and _to_key(a) == _to_key(b)


def show_decision(value: Value, others: Sequence[Value]) -> str:
    """Format a frozen value, with its type if it could be mistaken for one of the `others`.

    >>> show_decision(1, ["1"]), show_decision((1, 2.0), [(1, 2)]), show_decision(1, [2])
    ('1 (int)', '(1, 2.0) (tuple[float | int])', '1')
    """
    is_ambiguous = any(other == value or show(other) == show(value) for other in others)
    return f"{show(value)} ({_describe_type(value)})" if is_ambiguous else show(value)


def _split(value: Value) -> tuple[type, Sequence[Value]]:
    """Return the type that a frozen value counts as, and the parts that matter to its equality."""
    cls = value.__class__  # for a frozen object, the user's class
    if isinstance(value, FrozenObject):
        is_dataclass = hasattr(cls, "__dataclass_fields__") and cls.__eq__ is not object.__eq__
        ignored = [field.name for field in fields(cls) if not field.compare] if is_dataclass else []
        return cls, sorted(item for item in value.frozen_attributes.items() if item[0] not in ignored)
    if isinstance(value, FrozenDict):
        items = [item for item in value.contents() if not (value.origin is Counter and item[1] == 0)]
        return OrderedDict if value.origin is OrderedDict else dict, items
    if isinstance(value, FrozenList):
        return value.origin, value
    return (set, [*value]) if issubclass(cls, (set, frozenset)) else (cls, get_parts(value))


def _to_key(value: Value) -> Hashable:
    cls, parts = _split(value)
    if cls in (set, dict):
        return cls, frozenset(map(_to_key, parts))
    is_compound = parts or isinstance(value, (FrozenObject, FrozenList))
    return cls, tuple(map(_to_key, parts)) if is_compound else value


def _describe_type(value: Value) -> str:
    """Return a type annotation for a frozen value, such as ``dict[str, list[int]]``."""
    cls, parts = _split(value)
    columns = [parts]
    if isinstance(value, (FrozenDict, FrozenObject)):
        keys, items = [key for key, _ in parts], [item for _, item in parts]
        columns = [keys, items] if isinstance(value, FrozenDict) else [items]
    arguments = ", ".join(" | ".join(sorted({*map(_describe_type, column)})) for column in columns)
    return f"{cls.__name__}[{arguments}]" if parts else cls.__name__
