"""Comparison, ordering and formatting of the values in node fields and messages.

In Python, ``False == 0`` and ``1 == 1.0``. The model must tell them apart: a node that has heard from nobody (`False`)
differs from one that has heard from node 0. Values are *strictly equal* if they are equal and have the same types,
recursively, and nothing else tells them apart, such as the order of a dict or the sign of a zero. Tuples and sets use
ordinary equality, so a state used as a dict key includes its `type_signature`.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Hashable, Iterable
from dataclasses import fields, is_dataclass
from enum import Enum
from math import copysign
from operator import is_
from types import MemberDescriptorType
from typing import Any

from consensus_lab.model.errors import ProtocolError

Value = Any  # any immutable value in a field, message or proposal

MAX_DEPTH = 100  # hashing a much more deeply nested value crashes the interpreter
MIN_LOG_LENGTH = 16  # the signature of a shorter sequence is computed from scratch
UNAMBIGUOUS_TYPES: frozenset[type] = frozenset({str, int, type(None)})  # never equal across these types
ATOMIC_TYPES = UNAMBIGUOUS_TYPES | {bool}
IMMUTABLE_MODULES = {"datetime", "decimal", "fractions", "ipaddress", "pathlib", "re", "uuid"}
TOO_DEEP = f"is nested more than {MAX_DEPTH} levels deep; use a flatter structure"


class Frozen:
    """Base class of the read-only containers in `consensus_lab.model.values.freezing`."""

    origin: type  # the mutable class
    option: Value = None  # a deque's maximum length, or a 1-tuple with a defaultdict's default value
    is_simple = False  # True if the items need no thawing
    _hash: int | None = None
    _signature: Hashable = None

    def contents(self) -> Collection[Value]:
        """Return the items as a tuple or frozenset."""
        raise NotImplementedError

    def details(self) -> Value:
        """Return what a handler can see but ``==`` ignores, apart from types."""
        return self.option

    def signature(self) -> Hashable:
        """Return the cached `type_signature`."""
        if self._signature is None:
            extra = self.details()
            self._signature = self.origin, type_signature(self.contents()), extra, type_signature(extra)
        return self._signature

    def __hash__(self) -> int:
        if self._hash is None:
            self._hash = hash(self.contents())
        return self._hash

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.contents(), self.origin, self.option)


def get_attributes(value: object) -> dict[str, Any]:
    """Return the instance attributes of an object, including its slots."""
    attributes: dict[str, Any] = dict(getattr(value, "__dict__", ()))
    for cls in type(value).__mro__:
        if "__slots__" in vars(cls):
            slots = (name for name, member in vars(cls).items() if isinstance(member, MemberDescriptorType))
            attributes |= {name: getattr(value, name) for name in slots if hasattr(value, name)}
    return attributes


def type_signature(value: Value, depth: int = 0) -> Hashable:
    """Return a signature that distinguishes equal values such as `1` and `True`, or None if equality is enough.

    A frozen value whose signature is None needs no thawing.

    >>> type_signature((1, "red")), type_signature(1.0), type_signature((0, False))
    (None, <class 'float'>, (None, <class 'bool'>))
    """
    cls = type(value)
    if cls in UNAMBIGUOUS_TYPES:
        return None
    if cls is bool:
        return cls
    if cls is float:
        if value != value:
            raise ProtocolError("nan is not allowed because it is not equal to itself; use None instead")
        return cls if value or copysign(1.0, value) > 0 else "-0.0"
    if depth == MAX_DEPTH:
        raise ProtocolError(f"a value {TOO_DEEP}")
    if cls is tuple:
        return _compute_signatures(value, depth)
    if values_of := getattr(cls, "_values_of", None):  # a message
        return _compute_signatures(values_of(value), depth)
    if issubclass(cls, tuple):
        return cls, _compute_signatures(value, depth)
    if issubclass(cls, Frozen):
        return value.signature()
    if issubclass(cls, frozenset):
        value = frozenset(value)  # skips sorting
        parts = _compute_signatures(value, depth)
        return None if parts is None else frozenset(pair for pair in zip(value, parts) if pair[1] is not None)
    if hasattr(cls, "__dataclass_fields__"):
        return _compute_signatures([getattr(value, name, None) for name in cls.__dataclass_fields__], depth)
    if issubclass(cls, Enum):
        return cls, value.name
    if hasattr(cls, "frozen_attributes"):
        return value.frozen_attributes.signature()
    if issubclass(cls, (complex, range)) or cls.__module__.partition(".")[0] in IMMUTABLE_MODULES:
        return cls, repr(value)  # Decimal("1.0") equals Decimal("1.00"), and noon in London equals 13:00 in Paris
    return cls


def update_signature(new: Value, old: Value, signature: Any) -> Hashable:
    """Return ``type_signature(new)``, given the `signature` of `old`. Of a log that has grown, visit only the end."""
    cls = type(new)
    is_list = cls is not tuple and issubclass(cls, Frozen) and new.origin is list
    if not (is_list or cls is tuple) or type(old) is not cls or not MIN_LOG_LENGTH <= len(old) < len(new):
        return type_signature(new)
    if is_list and old.origin is not list or not all(map(is_, old, new)):
        return type_signature(new)
    known, added = signature[1] if is_list else signature, _compute_signatures(new[len(old) :], 0)
    parts = (known or added) and (known or (None,) * len(old)) + (added or (None,) * (len(new) - len(old)))
    return (list, parts, None, None) if is_list else parts


def _compute_signatures(values: Collection[Value], depth: int) -> tuple[Hashable, ...] | None:
    """Return the signature of each value, or None if all are None; common cases are inlined for speed."""
    if UNAMBIGUOUS_TYPES.issuperset(map(type, values)):
        return None
    parts: list[Hashable] = []
    for value in values:
        cls = type(value)
        if cls in UNAMBIGUOUS_TYPES or cls is tuple and UNAMBIGUOUS_TYPES.issuperset(map(type, value)):
            parts.append(None)
        else:
            parts.append(type_signature(value, depth + 1))
    return None if parts.count(None) == len(parts) else tuple(parts)


def strict_equal(a: Value, b: Value) -> bool:
    """Return whether two values are equal and have the same types, recursively.

    >>> strict_equal(1, 1), strict_equal(1, True), strict_equal((1, 2), (1, 2.0))
    (True, False, False)
    """
    if a is b:
        return True
    cls = type(a)
    if cls in ATOMIC_TYPES:
        return cls is type(b) and a == b
    return a == b and type_signature(a) == type_signature(b)


def show(value: Value) -> str:
    """Format a value for display, with sets sorted, enums by name, and the fields of objects named."""
    cls = type(value)
    if issubclass(cls, Enum):
        return value.name or str(value)  # an empty Flag has no name
    if (parts := get_fields(value)) is not None:
        return f"{value.__class__.__name__}({', '.join(f'{name}={show(item)}' for name, item in parts.items())})"
    if issubclass(cls, (set, frozenset)):
        return "{" + ", ".join(map(show, sort_canonically(value))) + "}"
    if issubclass(cls, dict):
        return "{" + ", ".join(f"{show(key)}: {show(item)}" for key, item in value.items()) + "}"
    if issubclass(cls, (list, deque)):
        return "[" + ", ".join(map(show, value)) + "]"
    if issubclass(cls, tuple):
        return "(" + ", ".join(map(show, value)) + ")"
    return "none" if value is None else str(value)


def get_fields(value: Value) -> dict[str, Value] | None:
    """Return the fields of a named tuple, dataclass or plain object, or None for other values.

    A value whose class defines ``__str__`` formats itself, so it has none, unless it is stored as a `FrozenObject`.
    """
    cls = type(value)
    if hasattr(cls, "frozen_attributes"):
        attributes = value.frozen_attributes
        names = [*getattr(value.frozen_class, "__match_args__", ()), *sorted(attributes)]
        return {name: attributes[name] for name in names if name in attributes}
    if cls.__str__ is not object.__str__:
        return None
    if is_dataclass(cls):
        return {field.name: getattr(value, field.name, None) for field in fields(cls)}
    return value._asdict() if hasattr(cls, "_asdict") else None


def stable_repr(value: Value) -> str:
    """Return a repr with sets sorted, so that it is the same in every process."""
    cls = type(value)
    if cls in (set, frozenset) and value:
        text = "{" + ", ".join(map(stable_repr, sort_canonically(value))) + "}"
        return text if cls is set else f"frozenset({text})"
    if cls is tuple:
        return "(" + ", ".join(map(stable_repr, value)) + ("," if len(value) == 1 else "") + ")"
    return repr(value)


def sort_canonically(values: Iterable[Value]) -> list[Value]:
    """Sort values by `canonical_key`."""
    items = list(values)
    if len(items) > 1:
        items.sort(key=None if set(map(type, items)) in _NATURALLY_ORDERED else canonical_key)
    return items


_NATURALLY_ORDERED = ({int}, {str})


def _get_variant_key(value: Value) -> tuple[Any, ...]:
    """Return a sort key that separates containers with equal items, such as a list and a deque."""
    return (
        (value.origin.__name__, canonical_key(value.option)) if isinstance(value, Frozen) else (type(value).__name__,)
    )


def canonical_key(value: Value) -> tuple[Any, ...]:
    """Return a sort key that orders values of any type the same way in every process."""
    cls = type(value)
    if cls is int:  # the common cases come first
        return 1, value, "int"
    if cls is tuple:
        return 3, tuple(map(canonical_key, value))
    if values_of := getattr(cls, "_values_of", None):  # a message
        return 5, cls.__name__, tuple(map(canonical_key, values_of(value))), cls.__module__
    if value is None:
        return (0,)
    if issubclass(cls, str):
        return 2, value
    if issubclass(cls, (int, float)):
        return 1, value, cls.__name__, value == 0 and copysign(1, value)
    if issubclass(cls, (tuple, list, deque)):
        return 3, tuple(map(canonical_key, value)), _get_variant_key(value)
    if issubclass(cls, (set, frozenset)):
        items: frozenset[Value] = frozenset(value)  # skips sorting
        return 4, tuple(sorted(map(canonical_key, items))), issubclass(cls, Frozen)
    if issubclass(cls, Enum):
        return 6, cls.__name__, repr(value)
    if hasattr(cls, "__dataclass_fields__"):
        fields = tuple([canonical_key(getattr(value, name, None)) for name in cls.__dataclass_fields__])
        return 5, cls.__name__, fields, cls.__module__
    if issubclass(cls, dict):
        return 7, tuple(map(canonical_key, value.items())), _get_variant_key(value)
    if issubclass(cls, type):
        return 6, cls.__name__, value.__qualname__
    if attributes := get_attributes(value):
        return 8, cls.__name__, canonical_key(sorted(attributes.items()))
    return 6, cls.__name__, repr(value)


def get_type(value: Value) -> type:
    """Return the type of a value. For a frozen list, dict or set, that is the type that it had in the handler."""
    return value.origin if issubclass(type(value), Frozen) else type(value)
