"""Break the tie in ``max(set(votes), key=votes.count)`` as real processes might, but the same way in every run.

`max` returns the first of equally good items, and a set of strings iterates differently in each process. So real nodes
can break that tie differently. Nodes that share a process would all agree, and which item wins would change from one
process to the next.

So while code that has such a call is running, `max`, `min` and `sorted` are replaced with *stand-ins*. A stand-in sees
the set sorted, or in reverse if the current `Trial` says so, as it does at a node with an odd ID. It also tells the
trial if the two orders give different results, so that a violation can say that a tie was broken.

The sets in fields and messages need none of this, because they iterate in sorted order even in a real cluster.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

import builtins
import operator
import sys
from collections.abc import Callable, Iterable
from dataclasses import fields, is_dataclass
from datetime import date, time
from enum import Enum
from functools import partial
from traceback import walk_stack
from types import FunctionType
from typing import Any

from consensus_lab.model.introspection.new_types import FrozenDict, Sentinel
from consensus_lab.model.introspection.source import is_written_by_dataclass, list_identity_tests, list_keyed_calls
from consensus_lab.model.node import Node
from consensus_lab.model.values import Value
from consensus_lab.model.values.ordering import get_trial, sort_canonically
from consensus_lab.model.values.snapshots import MessageBase

ORIGINALS: dict[str, Any] = {"max": max, "min": min, "sorted": sorted}
_active_calls = 0  # how many calls need the stand-ins now, in all threads


class _StandIn:
    """A replacement for `max`, `min` or `sorted`. It equals the original, so that it finds the same entry of a dict."""

    def __init__(self, original: Callable[..., Any]) -> None:
        self._original = original
        self.__name__ = original.__name__

    def __call__(self, *arguments: Any, **keywords: Any) -> Any:
        is_keyed = keywords.get("key") is not None and len(arguments) == 1
        if is_keyed and type(arguments[0]) in (set, frozenset) and any(map(_has_varying_hash, arguments[0])):
            return self._call_in_both_orders(arguments[0], **keywords)
        return self._original(*arguments, **keywords)

    def __eq__(self, other: object) -> bool:
        return other is self or other is self._original

    def __hash__(self) -> int:
        return hash(self._original)

    def _call_in_both_orders(self, values: Iterable[Value], key: Callable[[Value], Any], **keywords: Any) -> Any:
        items = sort_canonically(values)
        keys = {id(item): key(item) for item in items}  # As usual, `key` is called once for each item.

        def get_key(item: Value) -> Any:
            return keys[id(item)]

        call = partial(self._original, key=get_key, **keywords)
        forward = call(items)
        trial = get_trial()
        if trial is None:
            return forward
        backward = call(reversed(items))
        if forward is backward or forward == backward:
            return forward
        trial.has_broken_tie = True
        reverses_sets = _is_called_by_odd_node() if trial.is_for_property else trial.reverses_sets
        return backward if reverses_sets else forward


STAND_INS = {name: _StandIn(original) for name, original in ORIGINALS.items()}


def make_caller(functions: Iterable[FunctionType]) -> Callable[..., Any]:
    """Return a function like `operator.call`, which provides the stand-ins that `functions` need during the call."""
    codes = [function.__code__ for function in functions]
    names = {name for code in codes for name in list_keyed_calls(code) if name in STAND_INS}
    if names:  # A stand-in would make ``f is max`` false.
        names -= {name for code in codes for name in list_identity_tests(code)}
    if not names:
        return operator.call
    return partial(_call_with, {name: STAND_INS[name] for name in names})


def _call_with(
    stand_ins: dict[str, _StandIn], function: Callable[..., Any], /, *arguments: Any, **keywords: Any
) -> Any:
    global _active_calls
    # Python switches threads and handles Ctrl-C only at a call or a loop, so the bookkeeping must have neither.
    namespace = builtins.__dict__
    _active_calls += 1
    try:
        namespace |= stand_ins
        return function(*arguments, **keywords)
    finally:
        _active_calls -= 1
        if not _active_calls:
            namespace |= ORIGINALS


def _is_called_by_odd_node() -> bool:
    """Return whether a method of a node with an odd ID is running. It must answer a property as it does a handler."""
    for frame, _ in walk_stack(sys._getframe()):  # pyright: ignore[reportPrivateUsage]
        caller = frame.f_locals.get("self")
        if isinstance(caller, Node):
            return caller.id % 2 == 1
    return False


def _has_varying_hash(value: Value) -> bool:
    """Return whether a value's hash is known to differ between processes, as that of a number doesn't."""
    cls = type(value)
    method = cls.__hash__
    if method in (str.__hash__, bytes.__hash__, Enum.__hash__):
        return True
    if issubclass(cls, (MessageBase, type, date, time, Sentinel)):
        return True
    if issubclass(cls, FrozenDict):
        return any(map(_has_varying_hash, FrozenDict.items(value)))
    if method in (tuple.__hash__, frozenset.__hash__):
        return any(map(_has_varying_hash, value))
    if is_dataclass(cls) and type(method) is FunctionType and is_written_by_dataclass(method.__code__):
        return _has_varying_hash(tuple([getattr(value, field.name) for field in fields(cls) if field.compare]))
    return False
