"""Put values in an order that is the same in every process, and check that the order of a dict doesn't matter.

Python's sets iterate in an order that varies between processes. The sets in fields and messages iterate in sorted order
instead, so that a seed gives the same run everywhere.

A dict iterates in insertion order, as in Python. If a search kept that order, every order in which votes arrive would
be a different configuration, so it sorts the dicts in a node's fields. That is valid only if nothing depends on the
order that it forgot. A sorted dict therefore tells the current `Trial` when it is iterated, and `require_any_order`
repeats the call with the keys in every other order.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from __future__ import annotations

import threading
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields
from enum import Enum
from itertools import islice, permutations, takewhile
from math import copysign, factorial, prod
from types import MemberDescriptorType
from typing import Any, Self

from consensus_lab.model.errors import ProtocolError

Value = Any  # anything in a field, a message or a proposal
Order = tuple[int, ...]  # a permutation of positions; empty for the sorted order

MAX_ORDERS = 120  # if a call has more combinations of orders than this, they are assumed to matter


def canonical_key(value: Value) -> tuple[Any, ...]:
    """Return a sort key that orders values of any type the same way in every process.

    The first item of a key ranks the kind of value, so values of different kinds are never compared directly.

    >>> sorted(["a", (2,), None, 1], key=canonical_key)
    [None, 1, 'a', (2,)]
    """
    cls = type(value)
    if value is None:
        return (0,)
    if issubclass(cls, (int, float)):
        return 1, value, cls.__name__, value == 0 and copysign(1, value)
    if issubclass(cls, str):
        return 2, value
    if cls is tuple:
        return 3, tuple(map(canonical_key, value))
    if issubclass(cls, (tuple, list, deque)):
        return 3, tuple(map(canonical_key, value)), cls.__name__, canonical_key(getattr(value, "maxlen", None))
    if issubclass(cls, (set, frozenset)):
        return 4, tuple(sorted(map(canonical_key, frozenset(value)))), issubclass(cls, set)
    if issubclass(cls, dict):
        default = value.default_factory() if getattr(value, "default_factory", None) else None
        return 7, tuple(map(canonical_key, value.items())), cls.__name__, canonical_key(default)
    if issubclass(cls, (Enum, type)):
        return 6, cls.__name__, repr(value)
    if hasattr(cls, "__dataclass_fields__"):  # which includes messages
        names = getattr(cls, "_fields", None) or [field.name for field in fields(value)]
        return 5, cls.__name__, tuple([canonical_key(getattr(value, name, None)) for name in names]), cls.__module__
    if cls.__eq__ is object.__eq__ or hasattr(value, "__dict__"):
        return 8, cls.__name__, canonical_key(sorted(get_attributes(value).items()))
    return 6, cls.__name__, repr(value)


def sort_canonically(values: Iterable[Value]) -> list[Value]:
    """Sort values by `canonical_key`."""
    items = list(values)
    if len(items) > 1:
        are_simple = set(map(type, items)) in ({int}, {str})
        items.sort(key=None if are_simple else canonical_key)
    return items


def get_attributes(value: object) -> dict[str, Any]:
    """Return the instance attributes of an object, including its slots."""
    attributes: dict[str, Any] = dict(getattr(value, "__dict__", ()))
    for cls in type(value).__mro__:
        if "__slots__" in vars(cls):
            slots = (name for name, member in vars(cls).items() if isinstance(member, MemberDescriptorType))
            attributes |= {name: getattr(value, name) for name in slots if hasattr(value, name)}
    return attributes


# -- Sets --


class SortedFrozenSet(frozenset[Any]):
    """A frozenset that iterates in canonical order, as do the results of its operators."""

    _order: list[Any] | None = None

    def __iter__(self) -> Iterator[Any]:
        if self._order is None:
            self._order = sort_canonically(super().__iter__())
        return iter(self._order)

    def __repr__(self) -> str:
        return f"frozenset({SortedSet(self)})" if self else "frozenset()"


class SortedSet(set[Any]):
    """A set that iterates in canonical order, as do the results of its operators."""

    __slots__ = ()

    def __iter__(self) -> Iterator[Any]:
        items = sort_canonically(super().__iter__())
        for item in items:
            yield item
            if len(self) != len(items):
                raise RuntimeError("Set changed size during iteration")

    def __repr__(self) -> str:
        return "{" + ", ".join(map(repr, self)) + "}" if self else "set()"

    def pop(self) -> Any:
        """Remove and return the first item."""
        for item in self:
            self.remove(item)
            return item
        return super().pop()


def _with_result_type(cls: type, method: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a set method so that it returns an instance of `cls` instead of a built-in set."""
    return lambda *operands: result if (result := method(*operands)) is NotImplemented else cls(result)


_SET_OPERATORS = [f"__{side}{name}__" for side in ("", "r") for name in ("and", "or", "sub", "xor")]
for _cls in SortedFrozenSet, SortedSet:
    for _name in *_SET_OPERATORS, "union", "intersection", "difference", "symmetric_difference", "copy":
        setattr(_cls, _name, _with_result_type(_cls, getattr(_cls, _name)))


# -- Dicts --


class SortedDict(dict[Any, Any]):
    """A dict whose first keys, those in its ``sorted_keys``, have lost their insertion order. New keys follow them."""


class SortedCounter(Counter[Any]):
    """A Counter like `SortedDict`."""


class SortedDefaultDict(defaultdict[Any, Any]):
    """A defaultdict like `SortedDict`."""


class OrderMatters(ProtocolError):
    """Raised when a search has sorted a dict whose order may matter. The search starts over and keeps the order."""


class _Current(threading.local):
    trial: Trial | None = None


_current = _Current()


class Trial:
    """A context for one call, in which the first few sorted dicts to be iterated get the given `orders`.

    Attributes
    ----------
    sizes : list of int
        The number of keys in each sorted dict that was iterated.
    """

    def __init__(self, orders: tuple[Order, ...] = ()) -> None:
        self.orders = orders
        self.sizes: list[int] = []

    def __enter__(self) -> Self:
        self._outer, _current.trial = _current.trial, self
        return self

    def __exit__(self, *_: object) -> None:
        _current.trial = self._outer

    def arrange(self, keys: list[Any]) -> list[Any]:
        """Record an iteration, and return the sorted `keys` in the order that this trial gives it."""
        order = self.orders[len(self.sizes)] if len(self.sizes) < len(self.orders) else ()
        self.sizes.append(len(keys))
        return [keys[i] for i in order] or keys


def require_any_order(name: str, first: Trial, differs: Callable[[Trial], object]) -> None:
    """Raise OrderMatters if the handler or property `name` may depend on the orders that it saw in trial `first`.

    `differs` repeats the call in another trial, and returns whether the result has changed.
    """
    error = f"{name} depends on the order of a dict, which this graph doesn't record; check a run instead"
    trials = [first]
    for trial in trials:  # another order may lead the code to other dicts, so each new trial is varied in turn
        if prod(map(factorial, trial.sizes)) > MAX_ORDERS:
            raise OrderMatters(error)
        for skipped, size in enumerate(trial.sizes[len(trial.orders) :]):
            for order in islice(permutations(range(size)), 1, None):
                still_sorted = [()] * skipped  # the dicts between those already varied and this one
                trials.append(Trial((*trial.orders, *still_sorted, order)))
                try:
                    has_changed = differs(trials[-1])
                except ProtocolError:  # the call fails in this order only
                    has_changed = True
                if has_changed:
                    raise OrderMatters(error)


def _with_arranged_keys(method: Callable[[Any], Any]) -> Any:
    """Wrap a dict method so that the first call to any such method puts the keys in the current trial's order."""

    def wrapper(self: dict[Any, Any]) -> Any:
        sorted_keys = vars(self).pop("sorted_keys", None)  # removed, so that a dict is arranged only once
        if sorted_keys and (trial := _current.trial):
            keys = list(self)
            first = list(takewhile(sorted_keys.__contains__, keys))
            if len(first) > 1 and (arranged := trial.arrange(first)) is not first:
                for key in arranged + keys[len(first) :]:
                    self[key] = self.pop(key)
        return method(self)

    return wrapper


for _cls in SortedDict, SortedCounter, SortedDefaultDict:
    for _name in "__iter__", "__reversed__", "__repr__", "keys", "values", "items", "popitem":
        setattr(_cls, _name, _with_arranged_keys(getattr(_cls, _name)))
for _cls in SortedFrozenSet, SortedSet, SortedDict, SortedCounter, SortedDefaultDict:
    _cls.__name__ = _cls.__bases__[0].__name__  # error messages should name the type that the user wrote
