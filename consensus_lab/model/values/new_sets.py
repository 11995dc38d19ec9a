"""Order a set that a user's code has just built as real processes might, but the same way in every run.

A set of strings iterates differently in each process. So real nodes can break the tie in ``max(set(votes),
key=votes.count)`` differently, or get different items from ``set(votes).pop()``. Nodes that share a process would all
agree, and which item wins would change from one process to the next.

A `NewSet` therefore iterates sorted, or in reverse if the current `Trial` says so, as it does at a node with an odd ID.
It also tells the trial, so that the caller can find out whether the order mattered. A set of numbers has the same order
in every process, so it keeps that. `consensus_lab.model.engine.stand_ins` is how a user's code comes to build these.

The sets in fields and messages need none of this, because they iterate in sorted order even in a real cluster.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

import sys
from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields, is_dataclass
from datetime import date, time
from enum import Enum
from types import FunctionType
from typing import Any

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


class NewFrozenSet(SortedFrozenSet):
    """A frozenset that iterates in the order of the current trial, as do the results of its operators."""

    __class__: Any = frozenset  # pyright: ignore[reportIncompatibleMethodOverride]

    def __iter__(self) -> Iterator[Any]:
        items = list(super().__iter__())
        return reversed(items) if len(items) > 1 and _is_reversed() else iter(items)

    def __repr__(self) -> str:
        return "frozenset({" + ", ".join(map(repr, self)) + "})"

    def __reduce__(self) -> tuple[Any, ...]:
        return adopt, (frozenset(self),)


class NewSet(SortedSet):
    """A set like `NewFrozenSet`. Items that are added once it has been iterated follow the others.

    It remembers its order, so that taking out one item at a time doesn't sort the rest each time.
    """

    __class__: Any = set  # pyright: ignore[reportIncompatibleMethodOverride]
    _stack: list[Any] | None = None  # the order, from last to first; some items may have been removed since
    _was_reversed = False  # when that was made
    _keeps_own_order = False  # as a set of numbers does

    def __iter__(self) -> Iterator[Any]:
        return self._iter_in_order() if self._is_varying() else set.__iter__(self)

    def __reduce__(self) -> tuple[Any, ...]:
        return adopt, (set(self),)

    def pop(self) -> Any:
        """Remove and return the first item."""
        return super().pop() if self._is_varying() else set.pop(self)

    def _is_varying(self) -> bool:
        """Return whether the order is ours to choose, which depends on the items at the first iteration."""
        if self and self._stack is None and not self._keeps_own_order:
            self._keeps_own_order = not _has_varying_item(set(self))
        return bool(self) and not self._keeps_own_order

    def _iter_in_order(self) -> Iterator[Any]:
        size = len(self)
        is_reversed = _is_reversed() if size > 1 else self._was_reversed
        stack = self._stack if self._stack and is_reversed == self._was_reversed else []
        while stack and stack[-1] not in self:
            stack.pop()
        stack = self._stack = stack or _sort(set(self), not is_reversed)
        self._was_reversed = is_reversed
        for item in self._iter_present(stack, is_reversed):
            yield item
            if len(self) != size:
                raise RuntimeError("Set changed size during iteration")

    def _iter_present(self, stack: list[Any], is_reversed: bool) -> Iterator[Any]:
        yield from filter(self.__contains__, reversed(stack))
        yield from _sort(set(self).difference(stack), is_reversed)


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


for _cls, _built_in in (NewSet, set), (NewFrozenSet, frozenset):
    _cls.__name__ = _cls.__qualname__ = _built_in.__name__  # error messages should name the type that the user wrote
    _cls.__module__ = "builtins"
    for _name in METHODS_THAT_RETURN_A_SET:
        setattr(_cls, _name, with_adopted_result(getattr(_built_in, _name)))


def _sort(values: Iterable[Value], is_reversed: bool) -> list[Value]:
    items = sort_canonically(values)
    return items[::-1] if is_reversed else items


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
    method = cls.__hash__
    if method in (str.__hash__, bytes.__hash__, Enum.__hash__):
        return True
    if issubclass(cls, (MessageBase, type, date, time, Sentinel)):
        return True
    if issubclass(cls, FrozenDict):
        return _has_varying_item(FrozenDict.items(value))
    if method is tuple.__hash__:
        return _has_varying_item(value)
    if method is frozenset.__hash__:
        return _has_varying_item(frozenset(value))
    if is_dataclass(cls) and type(method) is FunctionType and is_written_by_dataclass(method.__code__):
        return _has_varying_item([getattr(value, field.name) for field in fields(cls) if field.compare])
    return False
