"""Compare decided values, for Agreement and Validity.

Two decisions are the same if Python's ``==`` says so, with two changes. Plain objects are compared by their attributes,
since each node has its own copy. And types must match, so 1 is not True, although any two sets can be the same, as can
any two dicts that ignore order.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections import Counter, OrderedDict, deque
from collections.abc import Hashable, Sequence
from dataclasses import fields, is_dataclass
from enum import Enum
from types import SimpleNamespace

from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.values import Value
from consensus_lab.model.values.ordering import get_attributes
from consensus_lab.model.values.snapshots import PLAIN_TYPES, MessageBase
from consensus_lab.model.values.text import show


def is_same_decision(a: Value, b: Value) -> bool:
    """Return whether two values count as the same decision.

    >>> is_same_decision({1, 2}, frozenset({1, 2})), is_same_decision(1, True)
    (True, False)
    """
    if type(a) in PLAIN_TYPES:
        return type(a) is type(b) and a == b
    return to_decision_key(a) == to_decision_key(b)


def is_equal(a: Value, b: Value) -> bool:
    """Compare two nodes' values. Each has its own copy, so an object without ``__eq__`` goes by its contents."""
    return a == b or is_same_decision(a, b)


def show_decision(value: Value, others: Sequence[Value]) -> str:
    """Format a value, with its type if it could be mistaken for one of the `others`.

    >>> show_decision(1, [True]), show_decision((1, 2.0), [(1, 2)]), show_decision(1, [2])
    ('1 (int)', '(1, 2.0) (tuple[float | int])', '1')
    """
    is_ambiguous = any(other == value or show(other) == show(value) for other in others)
    return f"{show(value)} ({_describe_type(value)})" if is_ambiguous else show(value)


def _split(value: Value) -> tuple[type, Sequence[Value] | None]:
    """Return the type that a value counts as, and the parts that matter to its equality, or None if it has no parts."""
    cls = type(value)
    if isinstance(value, DICTS):
        if isinstance(value, Counter):  # which treats a count of zero as absent
            return dict, [(key, count) for key, count in value.items() if count != 0]
        kind = OrderedDict if cls is OrderedDict else dict
        return kind, list(value.items())
    if isinstance(value, (set, frozenset)):
        return set, [*value]
    if isinstance(value, (tuple, list, deque)):
        return cls, [*value]
    if isinstance(value, MessageBase):
        return cls, value._values()  # pyright: ignore[reportPrivateUsage]
    if is_dataclass(cls) and cls.__eq__ is not object.__eq__:
        return cls, [getattr(value, field.name, None) for field in fields(cls) if field.compare]
    is_plain_object = cls.__eq__ is object.__eq__ or isinstance(value, SimpleNamespace)
    if is_plain_object and not isinstance(value, (Enum, type)):
        return cls, sorted(get_attributes(value).items())
    return cls, None


def to_decision_key(value: Value) -> Hashable:
    """Return a key that two values share if and only if they count as the same decision."""
    cls, parts = _split(value)
    if parts is None:
        return cls, value
    if cls in (set, dict):  # their order doesn't matter
        return cls, frozenset(map(to_decision_key, parts))
    return cls, tuple(map(to_decision_key, parts))


def _describe_type(value: Value) -> str:
    """Return a type annotation for a value, such as ``dict[str, list[int]]``."""
    cls, parts = _split(value)
    if not parts:
        return cls.__name__
    columns = zip(*parts) if isinstance(value, DICTS) else [parts]  # a dict has keys and values
    arguments: list[str] = []
    for column in columns:
        types = {_describe_type(part) for part in column}
        arguments.append(" | ".join(sorted(types)))
    return f"{cls.__name__}[{', '.join(arguments)}]"
