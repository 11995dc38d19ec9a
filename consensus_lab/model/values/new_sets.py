"""Order a set that a user's code has just built as real processes might, but the same way in every run.

This protocol has a bug. The vote is tied, so the winner is whichever item the set yields first:

>>> __name__ = "__main__"  # as in a user's program
>>> from consensus_lab import Node, System, simulate
>>> class Counter(Node):
...     votes = ("red", "blue")
...     def start(self):
...         self.decide(max(set(self.votes), key=self.votes.count))
...     def receive(self, sender, message):
...         pass
>>> simulate(System(Counter, 2)).decisions
{0: 'blue', 1: 'red'}

Sorting the set first fixes it:

>>> class Sorter(Counter):
...     def start(self):
...         self.decide(max(sorted(set(self.votes)), key=self.votes.count))
>>> simulate(System(Sorter, 2)).decisions
{0: 'blue', 1: 'blue'}

A set of strings iterates differently in each process, so real nodes can disagree like that. Nodes that share a process
would all agree, and hide the bug. A `NewSet` therefore iterates sorted, or in reverse if the current `Trial` says so,
as it does at a node with an odd ID. It also tells the trial, so that the caller can find out whether the order
mattered. A set of numbers has the same order in every process, so it keeps that.
`consensus_lab.model.engine.stand_ins` is how a user's code comes to build these.

A set that a step reads from a field or a message needs none of this, because it iterates sorted even in a real cluster.
A global set keeps Python's order, because its module may have built a list or a table in that order.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

import sys
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import fields, is_dataclass
from datetime import date, time
from enum import Enum
from functools import partial, update_wrapper
from types import FunctionType
from typing import Any, SupportsIndex

from consensus_lab.model.introspection.new_types import FrozenDict, Sentinel
from consensus_lab.model.introspection.source import is_written_by_dataclass
from consensus_lab.model.values import Value
from consensus_lab.model.values.ordering import (
    METHODS_THAT_RETURN_A_SET,
    SortedFrozenSet,
    SortedSet,
    get_trial,
    sort_canonically,
)
from consensus_lab.model.values.snapshots import MessageBase

NUMBERS = frozenset({int, bool, float})
MIN_REMEMBERED = 16  # items; fewer are quicker to sort again

_remembered: list[Value] = []  # the items of the latest large sets, sorted


class _EqualsBuiltIn(type):
    """A metaclass whose classes equal the built-in one, so that they are in a library's table, such as PyYAML's."""

    def __eq__(cls, other: object) -> bool:
        return other is cls or other == vars(cls)["__class__"]

    def __hash__(cls) -> int:
        return hash(vars(cls)["__class__"])


class _Repr:
    """A ``__repr__`` in our order that is the built-in one on the class, which is how `pprint` and Rich know a set."""

    def __get__(self, items: Any, cls: type) -> Callable[..., str]:
        if items is None:
            return vars(cls)["__class__"].__repr__
        template = "{}" if cls is NewSet else "frozenset({})"
        return lambda: template.format(SortedSet.__repr__(items))


class NewFrozenSet(SortedFrozenSet, metaclass=_EqualsBuiltIn):
    """A frozenset that iterates in the order of the current trial, as do the results of its operators."""

    __slots__ = ()
    __class__: Any = frozenset  # pyright: ignore[reportIncompatibleMethodOverride]

    def __iter__(self) -> Iterator[Any]:
        items = self._order = getattr(self, "_order", None) or _sort(frozenset.__iter__(self), False)
        return reversed(items) if len(items) > 1 and _is_reversed() else iter(items)


class NewSet(SortedSet, metaclass=_EqualsBuiltIn):
    """A set like `NewFrozenSet`. Items that are added once it has been iterated follow the others.

    It remembers its order, so that taking out one item at a time doesn't sort the rest each time.
    """

    __slots__ = "_stack", "_was_reversed", "_keeps_own_order"  # A built-in set has no ``__dict__`` either.
    __class__: Any = set  # pyright: ignore[reportIncompatibleMethodOverride]

    def __init__(self, items: Iterable[Any] = ()) -> None:
        super().__init__(items)
        self._stack: list[Any] | None = None  # the order, from last to first; some items may have been removed since
        self._was_reversed = False  # when that was made
        self._keeps_own_order = False  # as a set of numbers does

    def __iter__(self) -> Iterator[Any]:
        return self._iter_in_order(len(self)) if self._is_varying() else set.__iter__(self)

    def pop(self) -> Any:
        """Remove and return the first item."""
        return super().pop() if self._is_varying() else set.pop(self)

    def _is_varying(self) -> bool:
        """Return whether the order is ours to choose, which depends on the items at the first iteration."""
        if self and self._stack is None and not self._keeps_own_order:
            self._keeps_own_order = not _has_varying_item(set(self))
        return bool(self) and not self._keeps_own_order

    def _iter_in_order(self, size: int) -> Iterator[Any]:
        if len(self) != size:
            raise RuntimeError("Set changed size during iteration")
        is_reversed = _is_reversed() if size > 1 else self._was_reversed
        stack = self._stack if self._stack and is_reversed == self._was_reversed else []
        while stack and stack[-1] not in self:
            stack.pop()
        is_fresh = not stack
        stack = self._stack = stack or _sort(set.__iter__(self), not is_reversed)
        self._was_reversed = is_reversed
        count = 0
        for item in filter(self.__contains__, reversed(stack)):
            yield item if is_fresh or type(item) is str else _find_equal(self, item)
            count += 1
            if len(self) != size:
                raise RuntimeError("Set changed size during iteration")
        for item in _sort(set(self).difference(stack), is_reversed) if count < size else ():
            yield item
            if len(self) != size:
                raise RuntimeError("Set changed size during iteration")


class _Probe:
    """A key that a set takes for an `item`, and that keeps whichever equal object the set compares it with."""

    def __init__(self, item: Value) -> None:
        self.item = item

    def __hash__(self) -> int:
        return hash(self.item)

    def __eq__(self, other: object) -> bool:
        if is_equal := other is self.item or other == self.item:
            self.item = other
        return is_equal


def _find_equal(items: set[Any], item: Value) -> Value:
    """Return the member of a set that equals an item. It is another object if the item has been replaced."""
    probe = _Probe(item)
    with suppress(AttributeError, TypeError):  # A user's ``__eq__`` may expect its own class.
        items.__contains__(probe)
    return probe.item


def adopt(value: Any) -> Any:
    """Return one of our sets for a built-in one whose order varies, or that may yet be filled, or else the value."""
    if type(value) is set and (not value or _has_varying_item(value)):
        return NewSet(value)
    if type(value) is frozenset and _has_varying_item(value):
        return NewFrozenSet(value)
    return value


def with_adopted_result(method: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a built-in method that returns a set. An operator still defers to a field's set, as it does in Python."""
    is_operator = method.__name__.startswith("__")

    def wrapper(*operands: Any) -> Any:
        if is_operator and type(operands[-1]) is (SortedSet if isinstance(operands[0], set) else SortedFrozenSet):
            return NotImplemented
        return adopt(method(*operands))

    return wrapper


def _reduce(self: Any, protocol: SupportsIndex = 2) -> tuple[Any, ...]:
    """Return how to copy one of our sets. PyYAML, with protocol 2, writes the function's name, so it gets Python's."""
    cls = self.__class__
    if protocol != 2:
        return adopt, (cls(self),)
    return update_wrapper(partial(_rebuild, cls), cls, ("__module__", "__name__"), ()), (list(cls(self)),)


def _rebuild(cls: type, items: list[Value]) -> Any:
    return adopt(cls(items))


def _get_built_in_size(self: Any) -> int:
    return self.__class__.__sizeof__(self) - type(self).__basicsize__ + set.__basicsize__


for _cls, _built_in in (NewSet, set), (NewFrozenSet, frozenset):
    _cls.__name__ = _cls.__qualname__ = _built_in.__name__  # error messages should name the type that the user wrote
    _cls.__module__ = "builtins"
    _cls.__reduce__ = _cls.__reduce_ex__ = _reduce
    _cls.__sizeof__, _cls.__repr__ = _get_built_in_size, _Repr()  # pyright: ignore[reportAttributeAccessIssue]
    del _cls.__slots__, _cls.__bases__[0].__slots__  # Generic code would take a set that has this for a record.
    for _name in METHODS_THAT_RETURN_A_SET:
        setattr(_cls, _name, with_adopted_result(getattr(_built_in, _name)))


def _sort(values: Iterable[Value], is_reversed: bool) -> list[Value]:
    """Sort the items of a set. A large one is often a part of the last, as in ``items - {item}``, and has its order."""
    global _remembered
    items = list(values)
    if len(items) < MIN_REMEMBERED or type(items[0]) is str:
        ordered = _sort_anew(items)
    else:
        known, ids = _remembered, set(map(id, items))
        ordered = [item for item in known if id(item) in ids]
        if len(ordered) < len(items):
            others = [item for item in known if id(item) not in ids] if 2 * len(ordered) > len(known) else []
            known = _remembered = _sort_anew(items + others)
            ordered = [item for item in known if id(item) in ids]
    return ordered[::-1] if is_reversed else ordered


def _sort_anew(items: list[Value]) -> list[Value]:
    try:
        return sort_canonically(items)
    except RecursionError:  # The items refer to one another, in fields that they don't hash.
        return sorted(items, key=_make_hashed_key)


def _make_hashed_key(value: Value) -> tuple[Any, ...]:
    """Return a sort key for only those parts of a value that its hash depends on."""
    if (parts := _list_hashed_parts(value)) is None:
        return type(value).__name__, () if type(value).__hash__ is object.__hash__ else (repr(value),), []
    keys = list(map(_make_hashed_key, parts))
    return type(value).__name__, (), sorted(keys) if isinstance(value, (frozenset, FrozenDict)) else keys


def _is_reversed() -> bool:
    """Return whether the running code sees a new set in reverse, and tell the trial that it has asked."""
    trial = get_trial()
    if trial is None:
        return False
    if trial.reversing_nodes is not None and (node := _find_calling_node()) is not None:
        return node in trial.reversing_nodes  # A node's method must answer a property as it does a handler.
    trial.has_ordered_set = True
    return trial.reverses_sets


def _find_calling_node() -> int | None:
    """Return the ID of the node whose method is running, if any."""
    frame = sys._getframe()  # pyright: ignore[reportPrivateUsage]
    while frame := frame.f_back:
        caller = frame.f_locals.get("self") if frame.f_code.co_argcount else None
        if caller is not None and hasattr(type(caller), "state_defaults"):  # a Node, whose module depends on this one
            return caller.id
    return None


def _has_varying_item(values: Iterable[Value]) -> bool:
    return not NUMBERS.issuperset(map(type, values)) and any(map(_has_varying_hash, values))


def _has_varying_hash(value: Value) -> bool:
    """Return whether a value's hash is known to differ between processes, as that of a number doesn't."""
    cls = type(value)
    if cls.__hash__ in (str.__hash__, bytes.__hash__, Enum.__hash__):
        return True
    if issubclass(cls, (MessageBase, type, date, time, Sentinel)):
        return True
    return _has_varying_item(_list_hashed_parts(value) or ())


def _list_hashed_parts(value: Value) -> Collection[Value] | None:
    """Return the parts from which a standard container or a dataclass computes its hash, or None for another value."""
    cls = type(value)
    method = cls.__hash__
    if issubclass(cls, FrozenDict):
        return FrozenDict.items(value)
    if method is tuple.__hash__:
        return value
    if method is frozenset.__hash__:
        return frozenset(value)
    if is_dataclass(cls) and type(method) is FunctionType and is_written_by_dataclass(method.__code__):
        return [getattr(value, field.name) for field in fields(cls) if field.compare]
    return None
