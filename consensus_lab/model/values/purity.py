"""Check that a handler or property is a pure function: it changes nothing outside its node, and is deterministic.

A global, a closure or a class attribute is shared by all nodes and by all branches of a search, so writing to one
makes the answer meaningless. A `Guard` follows the names in the code to find such objects, and compares them before
and after each call. If the names lead to `random`, `time` or `hash`, it also watches for calls to those.

This catches accidents; it isn't a sandbox. Anything else that varies is left to `HandlerRunner`, which repeats a sample
of calls.
"""

# This module inspects arbitrary objects, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from __future__ import annotations

import os
import random
import sys
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from enum import Enum
from functools import cached_property, partial
from operator import call
from types import BuiltinFunctionType, CellType, FrameType, FunctionType, MethodType, ModuleType, SimpleNamespace
from typing import Any, NamedTuple

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.node import Node
from consensus_lab.model.support.introspection import list_names, unwrap
from consensus_lab.model.values.comparison import ATOMIC_TYPES, Frozen, get_attributes
from consensus_lab.model.values.freezing import FrozenObject

SHARED = "which all nodes and schedules share; keep it in a field instead (name: type = default)"
RANDOM = "which the checker can't control; use self.choose(options)"
CLOCK = "but the model has no clock; use self.set_timer(name, after) or a counter"
HASH = "which varies between processes; use zlib.crc32(text.encode())"
IMPURE_MODULES = ("random", "secrets", "uuid", "time", "datetime")
DATETIME_CLOCKS = ("datetime.now", "datetime.utcnow", "datetime.today", "date.today")
MISSING = object()


class _Watch(NamedTuple):
    """Something that code must not change: what to call it, a function that reads it, and one that restores it.

    If `name` is empty or ends with a dot, it is a namespace, and `read` returns a mapping of its variables.
    """

    name: str
    read: Callable[[], Any]
    restore: Callable[..., object]


class Guard:
    """A context for calling the code of some `roots`, such as protocols, that raises ProtocolError if it isn't pure.

    Changes are undone, so that repeating the call raises the same error.

    Attributes
    ----------
    classes : list of type
        The classes that the code can reach.
    functions : list of function
        The functions that it can reach, other than those of libraries.
    """

    def __init__(self, roots: Iterable[Any]) -> None:
        self._roots = tuple({id(root): root for root in roots}.values())
        bases = (base for root in self._roots for base in getattr(root, "__mro__", [root]))
        self._own_packages = {_get_package(getattr(base, "__module__", None)) for base in bases}
        self._scan()

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self._roots,)  # another process must watch its own objects

    def __enter__(self) -> None:
        if self._readers and list(map(call, self._readers)) != self._originals:
            self._scan()  # something else has changed them, such as another notebook cell
        if self._watches_calls and sys.getprofile() is None:
            sys.setprofile(self._check_call)

    def __exit__(self, error_type: object, *_: object) -> None:
        if self._watches_calls and sys.getprofile() == self._check_call:
            sys.setprofile(None)
        if self._readers and list(map(call, self._readers)) != self._originals:
            changed = [name for pair in zip(self._watches, self._originals) for name in self._undo(*pair)]
            if changed and error_type is None:
                raise self._make_error(f"changes {changed[0]}", SHARED)

    def is_library(self, module: str | None) -> bool:
        """Return whether a module belongs to Python, this package or an installed package, and so is trusted.

        A package that defines one of the protocols never is, so that results don't depend on how it was installed.
        """
        package = _get_package(module)
        if package == _get_package(__name__) or package in sys.stdlib_module_names:
            return True
        file = getattr(sys.modules.get(package), "__file__", None) or ""
        return "site-packages" in file and package != "__main__" and package not in self._own_packages

    def _make_error(self, problem: str, advice: str) -> ProtocolError:
        return ProtocolError(f"it {problem}, {advice}")

    def _check_call(self, frame: FrameType, event: str, function: Any) -> None:
        """Reject a call of a built-in function that isn't deterministic. This is a callback for `sys.setprofile`."""
        if event != "c_call":
            return
        owner = function.__self__
        if id(owner) in self._generators or function is os.urandom:
            raise self._make_error("uses random numbers", RANDOM)
        is_clock = owner is time or isinstance(owner, type) and function.__qualname__ in DATETIME_CLOCKS
        if is_clock and not self.is_library(frame.f_globals.get("__name__")):  # logging may read the clock
            raise self._make_error(f"calls {function.__qualname__}()", CLOCK)
        if function is hash and frame.f_code.co_name not in ("__hash__", "_compute_hash"):
            raise self._make_error("calls hash()", HASH)

    def _undo(self, watch: _Watch, original: Any) -> Iterator[str]:
        """Restore a watched object, and yield the names of the variables that had changed."""
        current = watch.read()
        if current == original:
            return
        if watch.name[-1:] not in ("", "."):
            watch.restore(original)
            yield watch.name
            return
        for key in sorted({*current, *original}):
            is_cache = any(type(vars(cls).get(key)) is cached_property for cls in self.classes)
            new, old = current.get(key, MISSING), original.get(key, MISSING)
            if new is not old and new != old and not (_is_internal(key) or is_cache):
                watch.restore(key, old)
                yield watch.name + key

    # -- Finding what the code can reach --

    def _scan(self) -> None:
        self.classes: list[type] = []
        self.functions: list[FunctionType] = []
        self._watches: list[_Watch] = []
        self._watches_calls = False
        self._generators = {id(random.random.__self__)}  # pyright: ignore[reportFunctionMemberAccess]
        self._globals: dict[int, tuple[dict[str, Any], set[str]]] = {}  # each namespace, with the names used in it
        seen: dict[int, object] = {}
        pending = [(getattr(root, "__name__", "self"), root) for root in self._roots]
        for name, value in pending:
            if type(value) not in ATOMIC_TYPES and id(value) not in seen:
                seen[id(value)] = value
                pending += self._visit(name, value)
        for namespace, names in self._globals.values():
            read = partial(_read_globals, namespace, names)
            self._watches.append(_Watch("", read, partial(_restore_global, namespace)))
        self._readers = [watch.read for watch in self._watches]
        self._originals = [read().copy() for read in self._readers]

    def _visit(self, name: str, value: Any) -> Iterable[tuple[str, Any]]:
        """Watch a value if it is mutable, and return the values that it refers to, each with a name."""
        cls = type(value)
        if issubclass(cls, type):
            return self._visit_class(value)
        if cls is FunctionType and not self.is_library(value.__globals__.get("__name__")):
            return self._visit_function(value)
        if cls in (MethodType, BuiltinFunctionType):
            self._watches_calls |= value is hash
            return [(name, value.__self__), (name, getattr(value, "__func__", None))]
        if cls is partial:
            return [(name, part) for part in (value.func, *value.args, *value.keywords.values())]
        if cls is ModuleType:
            self._watches_calls |= value.__name__ in IMPURE_MODULES
            return []
        if function := unwrap(value):
            self._watches_calls |= function.__module__ in IMPURE_MODULES
            return [(name, function)]
        if issubclass(cls, (dict, list, set, deque, tuple, frozenset)):
            if not issubclass(cls, (tuple, frozenset, Frozen)):
                self._watches.append(_Watch(name, lambda: value, partial(_restore_items, value)))
            items = [*dict.keys(value), *dict.values(value)] if issubclass(cls, dict) else value
            return [(name, item) for item in (cls, *items)]
        if issubclass(cls, random.Random):
            self._generators.add(id(value))
        if cls is FrozenObject:
            return [(name, value.frozen_class), (name, value.frozen_attributes)]
        return self._visit_object(f"{cls.__name__}.{value.name}" if issubclass(cls, Enum) else name, value)

    def _visit_object(self, name: str, value: object) -> Iterable[tuple[str, Any]]:
        cls = type(value)
        if cls is not SimpleNamespace and self.is_library(cls.__module__):
            return [(name, cls)]
        self._watch_attributes(name, value, vars if hasattr(value, "__dict__") else get_attributes)
        return [(name, cls), *((f"{name}.{key}", item) for key, item in get_attributes(value).items())]

    def _visit_class(self, cls: Any) -> Iterator[tuple[str, Any]]:
        self.classes.append(cls)
        self._watches_calls |= cls.__module__ in IMPURE_MODULES
        yield from ((base.__name__, base) for base in cls.__bases__)
        if issubclass(cls, Node) and cls is not Node:
            yield cls.__name__, (cls.init_arguments, *cls.state_defaults.values())
        if not self.is_library(cls.__module__):
            self._watch_attributes(cls.__name__, cls, vars)
            for key, member in vars(cls).items():
                if type(member) is FunctionType or not (_is_internal(key) or key in Node.__annotations__):
                    yield f"{cls.__name__}.{key}", member

    def _visit_function(self, function: FunctionType) -> Iterator[tuple[str, Any]]:
        code, namespace = function.__code__, function.__globals__
        if code.co_qualname.startswith("__create_fn__") or code.co_name in ("__annotate__", "__hash__"):
            return  # written by @dataclass or by Python 3.14, or allowed to call hash()
        self.functions.append(function)
        if "." not in code.co_qualname:  # methods are many, and nobody sets attributes on them
            self._watch_attributes(code.co_name, function, vars)
        names = list_names(code)  # they include attribute names, which at worst lead to watching too much
        self._watches_calls |= "random" in names  # it may be imported in the function
        self._globals.setdefault(id(namespace), (namespace, set()))[1].update(names)
        for name in names:
            yield name, (value := namespace.get(name, function.__builtins__.get(name)))
            if type(value) is ModuleType and not self.is_library(value.__name__):
                self._globals.setdefault(id(vars(value)), (vars(value), set()))[1].update(names)
                yield from ((f"{name}.{key}", vars(value).get(key)) for key in names)
        for name, cell in zip(code.co_freevars, function.__closure__ or ()):
            self._watches.append(_Watch(name, partial(_read_cell, cell), partial(_restore_cell, cell)))
            yield from ((name, value) for value in _read_cell(cell))
        yield f"a default argument of {code.co_name}", (function.__defaults__, function.__kwdefaults__)
        yield code.co_name, unwrap(function)

    def _watch_attributes(self, name: str, owner: object, read: Callable[[Any], Any]) -> None:
        self._watches.append(_Watch(f"{name}.", partial(read, owner), partial(_restore_attribute, owner)))


def _get_package(module: str | None) -> str:
    return (module or "").partition(".")[0]


def _is_internal(name: str) -> bool:
    """Return whether an attribute belongs to Python, like ``__slotnames__`` or an enum's ``_value_``."""
    return name.startswith("_") and name.endswith("_")


def _read_globals(namespace: dict[str, Any], names: set[str]) -> dict[str, Any]:
    return {name: namespace[name] for name in namespace.keys() & names}


def _read_cell(cell: CellType) -> list[object]:
    with suppress(ValueError):  # not assigned yet
        return [cell.cell_contents]
    return []


def _restore_cell(cell: CellType, contents: list[object]) -> None:
    cell.cell_contents = contents[0] if contents else None


def _restore_global(namespace: dict[str, Any], name: str, value: object) -> None:
    if value is MISSING:
        del namespace[name]
    else:
        namespace[name] = value


def _restore_attribute(owner: object, name: str, value: object) -> None:
    if value is MISSING:
        delattr(owner, name)
    else:
        setattr(owner, name, value)


def _restore_items(container: Any, items: Any) -> None:
    container.clear()
    (container.update if hasattr(container, "update") else container.extend)(items)
