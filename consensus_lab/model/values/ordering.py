"""The order in which the sets and dicts in fields and messages iterate.

A set has no insertion order, and Python's order varies between processes, so these sets iterate in sorted order.

A dict iterates in insertion order, as in Python. If a search kept that order, every order in which votes arrive would
be a different configuration, so it sorts the dicts in a node's fields. That is valid only if nothing depends on the
order it forgot. A sorted dict therefore tells the current `Trial` when it is iterated, and `require_any_order` repeats
the call with its keys in every other order.
"""

from __future__ import annotations

import threading
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from itertools import islice, permutations, takewhile
from math import factorial, prod
from typing import Any, Self

from consensus_lab.model.errors import DictOrderError, ProtocolError
from consensus_lab.model.values.comparison import sort_canonically, stable_repr

Order = tuple[int, ...]  # a permutation of positions; empty for the sorted order

MAX_ORDERS = 120  # if a call has more combinations of orders than this, they are assumed to matter
ITERATING_METHODS = ("__iter__", "__reversed__", "__repr__", "keys", "values", "items")


# -- Sets --


class SortedFrozenSet(frozenset[Any]):
    """A frozenset that iterates in canonical order, as do the results of its operators."""

    _order: list[Any] | None = None

    def __iter__(self) -> Iterator[Any]:
        if self._order is None:
            self._order = sort_canonically(super().__iter__())
        return iter(self._order)

    def __repr__(self) -> str:
        return stable_repr(set(self) if isinstance(self, set) else frozenset(self))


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
        return stable_repr(set(self))

    def pop(self) -> Any:
        """Remove and return the first item."""
        for item in self:
            self.remove(item)
            return item
        return super().pop()


def _with_result_type(cls: type, method: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a set method so that it returns an instance of `cls` instead of a plain set."""
    return lambda *operands: result if (result := method(*operands)) is NotImplemented else cls(result)


_SET_OPERATORS = [f"__{side}{name}__" for side in ("", "r") for name in ("and", "or", "sub", "xor")]
for _cls in SortedFrozenSet, SortedSet:
    for _name in *_SET_OPERATORS, "union", "intersection", "difference", "symmetric_difference", "copy":
        setattr(_cls, _name, _with_result_type(_cls, getattr(_cls, _name)))


# -- Dicts --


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
    """Raise DictOrderError if the handler or property `name` may depend on the orders that it saw in trial `first`.

    `differs` repeats the call in another trial, and returns whether the result has changed.
    """
    error = f"{name} depends on the order of a dict, which this graph doesn't record; call resume() to search again"
    trials = [first]
    for trial in trials:  # another order may lead the code to other dicts, so each new trial is varied in turn
        if prod(map(factorial, trial.sizes)) > MAX_ORDERS:
            raise DictOrderError(error)
        for skipped, size in enumerate(trial.sizes[len(trial.orders) :]):
            for order in islice(permutations(range(size)), 1, None):
                trials.append(Trial((*trial.orders, *[()] * skipped, order)))
                try:
                    has_changed = differs(trials[-1])
                except ProtocolError:  # the call fails in this order only
                    has_changed = True
                if has_changed:
                    raise DictOrderError(error)


class SortedDict(dict[Any, Any]):
    """A dict whose first keys, those in `sorted_keys`, have lost their insertion order. New keys follow them."""


class SortedCounter(Counter[Any]):
    """A Counter like `SortedDict`."""


class SortedDefaultDict(defaultdict[Any, Any]):
    """A defaultdict like `SortedDict`."""


def _with_arranged_keys(method: Callable[[Any], Any]) -> Any:
    """Wrap a dict method so that the first call to any such method puts the keys in the current trial's order."""

    def wrapper(self: dict[Any, Any]) -> Any:
        if (sorted_keys := vars(self).pop("sorted_keys", None)) and (trial := _current.trial):
            keys = list(self)
            first = list(takewhile(sorted_keys.__contains__, keys))
            if len(first) > 1 and (arranged := trial.arrange(first)) is not first:
                for key in arranged + keys[len(first) :]:
                    self[key] = self.pop(key)
        return method(self)

    return wrapper


for _cls in SortedDict, SortedCounter, SortedDefaultDict:
    for _name in *ITERATING_METHODS, "popitem":
        setattr(_cls, _name, _with_arranged_keys(getattr(_cls, _name)))
for _cls in SortedFrozenSet, SortedSet, SortedDict, SortedCounter, SortedDefaultDict:
    _cls.__name__ = _cls.__bases__[0].__name__  # error messages should name the type that the user wrote
