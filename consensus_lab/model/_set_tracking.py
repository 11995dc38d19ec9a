"""Make every set that a function uses iterate like the sets in fields; see `consensus_lab.model.values.ordering`.

Python has no hook for iterating over a built-in set. So while a handler or property runs, its bytecode passes every
value through `SetTracking.replace`, which substitutes a `SortedSet` for a set, and that class for the class `set`. Each
function or class that passes through is rewritten in turn, so it doesn't matter how the code reaches it.
"""

# This module handles arbitrary containers, whose item types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from __future__ import annotations

import ast
import sys
import threading
from collections.abc import Callable
from functools import cache, cached_property, partial, partialmethod
from operator import is_
from types import BuiltinFunctionType, CodeType, FunctionType, MethodType
from typing import Any

from consensus_lab.model._load_hook import add_hook
from consensus_lab.model.values import ATOMIC_TYPES, SortedFrozenDict
from consensus_lab.model.values.ordering import (
    ITERATING_METHODS,
    SortedCounter,
    SortedDefaultDict,
    SortedDict,
    SortedFrozenSet,
    SortedIteration,
    SortedSet,
    get_trial,
)

MAX_CACHED_FUNCTIONS = 4_096
TRUSTED_PACKAGES = sys.stdlib_module_names | {__name__.partition(".")[0], "_pytest"}  # pytest explains failed asserts
IGNORED_TYPES = ATOMIC_TYPES | {float, range, BuiltinFunctionType, SortedSet, SortedFrozenSet, SortedDict}
CACHE_TYPE = type(cache(len))
WRAPPERS: dict[type, str] = {  # the attribute that holds the function
    **dict.fromkeys((MethodType, staticmethod, classmethod), "__func__"),
    **dict.fromkeys((partial, partialmethod, cached_property), "func"),
    property: "fget",
    CACHE_TYPE: "__wrapped__",
}


def _call_dict_method(method: Callable[[Any], Any], mapping: Any) -> Any:
    """Call a method such as ``dict.keys``, which would skip the override that records the iteration."""
    is_sorted = type(mapping) in (SortedDict, SortedCounter, SortedDefaultDict, SortedFrozenDict)
    return getattr(mapping, method.__name__)() if is_sorted else method(mapping)


_BUILTINS: dict[Any, Any] = {
    set: SortedSet,
    frozenset: SortedFrozenSet,
    **{vars(dict)[name]: partial(_call_dict_method, vars(dict)[name]) for name in ITERATING_METHODS},
}
_BASES: dict[type, tuple[type, ...]] = {set: (SortedSet,), frozenset: (SortedIteration, frozenset)}


class _Active(threading.local):
    def __init__(self) -> None:
        self.contexts: list[tuple[SetTracking, list[tuple[Any, str, Any]]]] = []  # with the attributes to restore


class _Hook:
    def __getitem__(self, value: Any) -> Any:
        if type(value) in IGNORED_TYPES or not (contexts := _active.contexts):
            return value
        return contexts[-1][0].replace(value)


_active, _hook = _Active(), _Hook()
_rewritten: dict[int, tuple[CodeType, CodeType]] = {}  # by the id() of the original, which is kept alive


class SetTracking:
    """A context, inside a `Trial`, in which `functions` and all that they call iterate over sets in its order.

    Attributes
    ----------
    functions : list of function
        The functions that are rewritten on entry.
    loaded_classes : set of type
        The classes that the code has used as values.
    """

    def __init__(self) -> None:
        self.functions: list[Any] = []
        self.loaded_classes: set[type] = set()
        self._known_classes: set[type] = set()
        self._set_classes: list[type] = []
        self._caches: set[Any] = set()
        self._constants = {id(original): (original, stand_in) for original, stand_in in _BUILTINS.items()}

    def __enter__(self) -> None:
        _active.contexts.append((self, []))
        for function in self.functions:
            self._rewrite(function)
        for cls in self._set_classes:
            _rebase(cls)

    def __exit__(self, *_: object) -> None:
        for owner, name, original in _active.contexts.pop()[1]:
            setattr(owner, name, original)
        if self._caches and get_trial().iterations:  # a result that was cached in this order would hide the others
            for function in self._caches:
                function.cache_clear()

    def add_constant(self, value: Any) -> Any:
        """Return what code gets in place of a value that it must not change: a copy, if there are sets in it."""
        cls = type(value)
        if cls not in (set, frozenset, list, tuple, dict):
            return value
        if id(value) not in self._constants:
            self._constants[id(value)] = value, value  # in case it contains itself
            old = [*value, *value.values()] if cls is dict else [*value]
            new = [*map(self.add_constant, old)]
            if cls in _BUILTINS or not all(map(is_, old, new)):
                items = zip(new, new[len(value) :]) if cls is dict else new
                self._constants[id(value)] = value, _BUILTINS.get(cls, cls)(items)
        return self._constants[id(value)][1]

    def replace(self, value: Any) -> Any:
        """Return what code gets in place of `value`, and rewrite any code that it may lead to."""
        if constant := self._constants.get(id(value)):
            return constant[1]
        cls = type(value)
        if cls is set or cls is frozenset:
            return get_trial().get_stand_in(value)
        if cls is FunctionType or cls in WRAPPERS:
            self._rewrite(value)
        elif issubclass(cls, type):
            self.loaded_classes.add(value)
            self._add_class(value)
        elif cls not in self._known_classes:
            self._add_class(cls)
        return value

    def _add_class(self, cls: type) -> None:
        if cls in self._known_classes:
            return
        self._known_classes.add(cls)
        if _is_trusted(cls.__module__):
            return
        for member in vars(cls).values():
            if (type(member) is FunctionType or type(member) in WRAPPERS) and member not in self.functions:
                self.functions.append(member)
                self._rewrite(member)
        if _BASES.keys() & cls.__bases__:
            self._set_classes.append(cls)
            _rebase(cls)
        for base in cls.__bases__:
            self._add_class(base)

    def _rewrite(self, function: Any) -> None:
        """Give a function, or the one in a wrapper, rewritten code until the context exits."""
        while name := WRAPPERS.get(type(function)):
            if type(function) is CACHE_TYPE and function not in self._caches and not _is_trusted(function.__module__):
                self._caches.add(function)
                function.cache_clear()
            function = getattr(function, name)
        if type(function) is not FunctionType:
            return
        code = function.__code__
        if code.co_consts and code.co_consts[-1] is _hook or _is_trusted(function.__globals__.get("__name__")):
            return
        if not (pair := _rewritten.get(id(code))):
            if len(_rewritten) >= MAX_CACHED_FUNCTIONS:
                _rewritten.clear()
            pair = _rewritten[id(code)] = code, add_hook(code, _hook)
        _active.contexts[-1][1].append((function, "__code__", code))
        function.__code__ = pair[1]


def compile_with_sorted_sets(tree: ast.Module, file: str) -> CodeType:
    """Compile a module whose code iterates over sets in the order of the current trial. This changes `tree`."""
    return add_hook(compile(ast.fix_missing_locations(tree), file, "exec", dont_inherit=True), _hook)


@cache
def _is_trusted(module: str | None) -> bool:
    return str(module).partition(".")[0] in TRUSTED_PACKAGES


def _rebase(cls: type) -> None:
    """Make a subclass of `set` or `frozenset` iterate in order until the context exits."""
    if not issubclass(cls, SortedIteration):
        _active.contexts[-1][1].append((cls, "__bases__", cls.__bases__))
        cls.__bases__ = tuple(new for base in cls.__bases__ for new in _BASES.get(base, [base]))
