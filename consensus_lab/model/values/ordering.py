"""Find out whether code depends on an iteration order that a configuration doesn't record.

A dict iterates in insertion order, as in Python. If a search kept that order, every order in which votes arrive would
be a different configuration, so it sorts the dicts in a node's fields. That is valid only if nothing depends on the
order it forgot. A set has no insertion order, and Python's order varies between processes, so sets are always sorted.

The containers in this module record when they are iterated. `find_dependence` then repeats the call in other orders.
"""

from __future__ import annotations

import os
import threading
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from itertools import islice, permutations, takewhile
from math import factorial, prod
from typing import Any, NamedTuple, Self

from consensus_lab.model.errors import ProtocolError, find_caller
from consensus_lab.model.values.comparison import sort_canonically, stable_repr

Order = tuple[int, ...]  # a permutation of positions; empty for the sorted order

PROTOCOLS = os.path.join(os.path.dirname(os.path.dirname(__file__)), "protocols", "")
MAX_ORDERS = 120  # the most combinations of orders that are tried for one call
MAX_PERMUTED_SET = 4  # a larger set is only rotated and reversed


class Iteration(NamedTuple):
    """An iteration over `size` items of a dict or set, by the code at `line` of `file`."""

    is_dict: bool
    size: int
    file: str
    line: int

    def count_orders(self) -> int:
        """Return how many orders are tried, including the sorted one."""
        if self.is_dict or self.size <= 3:
            return factorial(self.size)
        if self.file.startswith(PROTOCOLS):  # their handlers iterate over large sets in every step, and are tested
            return 2
        return factorial(self.size) if self.size <= MAX_PERMUTED_SET else 2 * self.size

    def list_other_orders(self) -> list[Order]:
        """Return the orders to try after the sorted one.

        Rotations and their reversals put every item in every position, and every three items in all six orders.
        """
        positions, count = tuple(range(self.size)), self.count_orders()
        if count == factorial(self.size):
            return [*islice(permutations(positions), 1, None)]
        rotations = [positions[start:] + positions[:start] for start in positions]
        return [*(order[::-1] for order in rotations), *rotations[1:]][: count - 1]


class _Current(threading.local):
    trial: Trial | None = None


_current = _Current()


class Trial:
    """A context that records the iterations made in it. The first few use the given `orders`; the rest are sorted."""

    def __init__(self, orders: tuple[Order, ...] = ()) -> None:
        self.orders = orders
        self.iterations: list[Iteration] = []
        self._seen: dict[int, tuple[object, list[Any], list[Any]]] = {}  # by id: the container, its items, their order
        self._stand_ins: dict[int, Any] = {}  # by the id() of a built-in set
        self.originals: dict[int, Any] = {}  # those sets, by the id() of their stand-in

    def __enter__(self) -> Self:
        self._outer, _current.trial = _current.trial, self
        return self

    def __exit__(self, *_: object) -> None:
        _current.trial = self._outer

    def arrange(self, container: object, items: list[Any]) -> list[Any]:
        """Return the items of a container in this trial's order, which stays the same until they change."""
        seen = self._seen.get(id(container))
        if seen is None or seen[1] != items:
            order = self.orders[len(self.iterations)] if len(self.iterations) < len(self.orders) else ()
            self.iterations.append(Iteration(isinstance(container, dict), len(items), *find_caller()))
            seen = self._seen[id(container)] = container, items, [items[i] for i in order] or items
        return seen[2]

    def forget_order(self, container: object) -> None:
        """Let a set that has changed take a new order, even if it gets the same items back."""
        self._seen.pop(id(container), None)

    def get_stand_in(self, items: set[Any] | frozenset[Any]) -> Any:
        """Return the sorted counterpart of a built-in set. Changing it also changes the original."""
        stand_in = self._stand_ins.get(id(items))
        if stand_in is None:
            stand_in = self._stand_ins[id(items)] = (SortedSet if isinstance(items, set) else SortedFrozenSet)(items)
            self.originals[id(stand_in)] = items
        elif stand_in != items:
            _copy_items(items, stand_in)
        return stand_in


def get_trial() -> Trial:
    """Return the current trial, or a new one if there is none."""
    return _current.trial or Trial()


def arrange(container: object, items: list[Any]) -> list[Any]:
    """Return the sorted `items` of `container` in the order of the current trial, if there is one."""
    trial = _current.trial
    return trial.arrange(container, items) if trial and len(items) > 1 else items


def find_dependence(first: Trial, differs: Callable[[Trial], object], vary_sets: bool) -> Iteration | None:
    """Repeat the call of trial `first` in other orders, and return an iteration whose order may change its result.

    `differs` repeats the call in another trial and compares the results. Every combination of dict orders is tried, and
    if there are too many, they are assumed to matter. If sets make the number too large, one set is varied at a time.
    """
    trials = [first]
    for trial in trials:
        orders, iterations = trial.orders, trial.iterations
        if prod(each.count_orders() for each in iterations if each.is_dict) > MAX_ORDERS:
            return next(each for each in iterations if each.is_dict)
        has_varied_set = any(order and not each.is_dict for order, each in zip(orders, iterations))
        can_vary_set = vary_sets and not (has_varied_set and prod(map(Iteration.count_orders, iterations)) > MAX_ORDERS)
        for unchanged, iteration in enumerate(iterations[len(orders) :]):
            for order in iteration.list_other_orders() if iteration.is_dict or can_vary_set else ():
                trials.append(Trial((*orders, *[()] * unchanged, order)))
                try:
                    if differs(trials[-1]):
                        return iteration
                except ProtocolError:  # the call fails in this order only
                    return iteration
    return None


# -- Sets --


def _convert_results(cls: type, base: type, names: Iterable[str]) -> None:
    """Make the named methods of `base` return an instance of its subclass `cls`."""

    def wrap(method: Callable[..., Any]) -> Callable[..., Any]:
        return lambda *operands: result if (result := method(*operands)) is NotImplemented else cls(result)

    for name in names:
        setattr(cls, name, wrap(getattr(base, name)))


def _copy_items(source: Any, target: Any) -> None:
    set[Any].clear(target)
    set[Any].update(target, source)


def _write_through(method: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a method that changes a set, so that it also changes the set that it stands in for."""

    def wrapper(self: set[Any], *arguments: object) -> Any:
        size, result = len(self), method(self, *arguments)
        if trial := _current.trial:
            if len(self) != size:
                trial.forget_order(self)
            if id(self) in trial.originals:
                _copy_items(self, trial.originals[id(self)])
        return result

    return wrapper


def _iterate_unchanged(current: set[Any], items: list[Any]) -> Iterator[Any]:
    """Yield the `items` that a set had when the iteration began, and fail as Python does if its size changes."""
    for item in items:
        if len(current) != len(items):
            break
        yield item
    if len(current) != len(items):
        raise RuntimeError("Set changed size during iteration")
    if not current.issuperset(items):
        raise ProtocolError(
            "it replaces an item of a set while looping over it, so Python may or may not visit the new item; loop "
            "over sorted(...) instead"
        )


class _StandIn(type):
    """The metaclass of the two classes that handlers get in place of `set` and `frozenset`."""

    def __instancecheck__(cls, value: object) -> bool:
        return type.__instancecheck__(cls.__bases__[-1] if SortedIteration in cls.__bases__ else cls, value)


class SortedIteration:
    """A mixin for a set that iterates and prints in canonical order."""

    __slots__ = ()

    def _sort(self: Any) -> list[Any]:
        items: list[Any] = [*frozenset(self)]
        try:
            return sort_canonically(items)
        except RecursionError:  # objects that refer to each other have no canonical order
            return items

    def __iter__(self) -> Iterator[Any]:
        return iter(arrange(self, self._sort()))

    def __repr__(self) -> str:
        name, items = self.__class__.__name__, ", ".join(map(stable_repr, self))
        return f"{name}()" if not items else f"{{{items}}}" if name == "set" else f"{name}({{{items}}})"


class SortedFrozenSet(SortedIteration, frozenset[Any], metaclass=_StandIn):
    """A frozenset that iterates in canonical order, as do the results of its operators."""

    _order: list[Any] | None = None

    def __iter__(self) -> Iterator[Any]:
        if self._order is None:
            self._order = self._sort()
        return iter(arrange(self, self._order))


class SortedSet(SortedIteration, set[Any], metaclass=_StandIn):
    """A set that iterates in canonical order, as do the results of its operators."""

    __slots__ = ()

    def __iter__(self) -> Iterator[Any]:
        return _iterate_unchanged(self, arrange(self, self._sort()))

    def pop(self) -> Any:
        """Remove and return the first item."""
        for item in self:
            self.remove(item)
            return item
        return super().pop()


_SET_OPERATORS = [f"__{side}{name}__" for side in ("", "r") for name in ("and", "or", "sub", "xor")]
_SET_OPERATIONS = [*_SET_OPERATORS, "union", "intersection", "difference", "symmetric_difference", "copy"]
_convert_results(SortedFrozenSet, frozenset, _SET_OPERATIONS)
_convert_results(SortedSet, set, _SET_OPERATIONS)
for _name in vars(set).keys() - vars(frozenset).keys() - {"__init__", "__getattribute__", "pop"}:
    setattr(SortedSet, _name, _write_through(getattr(set, _name)))


# -- Dicts --

ITERATING_METHODS = ("__iter__", "__reversed__", "__repr__", "keys", "values", "items")
_stored_keys = dict[Any, Any].keys


class SortedDict(dict[Any, Any]):
    """A dict whose first keys, those in `sorted_keys`, have lost their insertion order. New keys follow them."""


class SortedCounter(Counter[Any]):
    """A Counter like `SortedDict`."""


class SortedDefaultDict(defaultdict[Any, Any]):
    """A defaultdict like `SortedDict`."""


def _with_arranged_keys(method: Callable[[Any], Any]) -> Any:
    """Wrap a dict method so that the first call to any such method puts the keys in the current trial's order."""

    def wrapper(self: dict[Any, Any]) -> Any:
        if sorted_keys := vars(self).pop("sorted_keys", None):
            keys = list(_stored_keys(self))
            first = list(takewhile(sorted_keys.__contains__, keys))
            if (arranged := arrange(self, first)) is not first:
                for key in arranged + keys[len(first) :]:
                    self[key] = self.pop(key)
        return method(self)

    return wrapper


for _cls in SortedDict, SortedCounter, SortedDefaultDict:
    for _name in *ITERATING_METHODS, "popitem":
        setattr(_cls, _name, _with_arranged_keys(getattr(_cls, _name)))
for _cls in SortedFrozenSet, SortedSet, SortedDict, SortedCounter, SortedDefaultDict:
    _cls.__name__ = _cls.__bases__[-1].__name__  # error messages should name the type that the user wrote
