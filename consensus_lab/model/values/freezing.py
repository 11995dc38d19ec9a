"""Convert between the mutable values that handlers use and the immutable values that configurations store.

A node's fields are thawed before a handler runs and frozen afterward. A frozen value can be read like the original, but
it is hashable and read-only. The supported values are numbers, strings, the built-in containers and their `collections`
variants, enums, dataclasses, named tuples and plain objects. Anything else is an error.

>>> votes = freeze({"B": ["red"], "A": []})
>>> votes, votes in {votes}
({'B': ['red'], 'A': []}, True)
>>> thaw(votes)["A"].append("blue")
>>> votes["A"]
[]
"""

# This module inspects arbitrary containers, whose item types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from __future__ import annotations

import sys
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from dataclasses import fields
from enum import Enum
from functools import lru_cache
from operator import attrgetter, is_
from types import FunctionType, SimpleNamespace
from typing import Any, NamedTuple, NoReturn

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.support.introspection import unwrap
from consensus_lab.model.values.comparison import (
    ATOMIC_TYPES,
    IMMUTABLE_MODULES,
    MAX_DEPTH,
    TOO_DEEP,
    Frozen,
    Value,
    get_attributes,
    sort_canonically,
    strict_equal,
    type_signature,
)
from consensus_lab.model.values.ordering import (
    ITERATING_METHODS,
    SortedCounter,
    SortedDefaultDict,
    SortedDict,
    SortedFrozenSet,
    SortedSet,
)

Owners = dict[int, str]  # the field that holds each mutable object, by id()

IMMUTABLE_TYPES = (str, int, bool, bytes, complex, range, type(None), type(...))
STDLIB_MODULES = sys.stdlib_module_names - {"abc", "builtins", "typing"}  # their classes may have hidden state
IMMUTABLE_TYPE_FLAG = 1 << 8  # Py_TPFLAGS_IMMUTABLETYPE, which marks classes written in C
MAX_CACHED_CLASSES = 1_000


def _raise_read_only(self: object, *arguments: object, **keywords: object) -> NoReturn:
    raise ProtocolError(f"{self!r:.80} is part of a configuration, so it is read-only; change a copy instead")


class FrozenList(Frozen, list[Any]):
    """A frozen list or deque."""

    def __init__(self, items: Iterable[Value], origin: type = list, option: int | None = None) -> None:
        super().__init__(items)
        self.origin, self.option = origin, option

    def contents(self) -> tuple[Value, ...]:
        """Return the items."""
        return tuple(self)

    append = extend = insert = pop = remove = clear = sort = reverse = _raise_read_only
    __setitem__ = __delitem__ = __iadd__ = __imul__ = _raise_read_only


class FrozenDict(Frozen, dict[Any, Any]):
    """A frozen dict, Counter, defaultdict or OrderedDict."""

    def __init__(self, items: Iterable[tuple[Value, Value]], origin: type = dict, option: Value = None) -> None:
        super().__init__(items)
        self.origin, self.option = origin, option

    def contents(self) -> tuple[Value, ...]:
        """Return the (key, value) pairs."""
        return tuple(dict.items(self))

    def details(self) -> Value:
        """Return the default value and the order of the keys."""
        return self.option, *dict.keys(self)

    def __hash__(self) -> int:  # pyright: ignore[reportIncompatibleVariableOverride]  # unlike a dict
        if self._hash is None:
            self._hash = hash(frozenset(dict.items(self)))
        return self._hash

    def __missing__(self, key: Value) -> Value:
        if self.origin is not Counter and not self.option:
            raise KeyError(key)
        return self.option[0] if self.option else 0

    __setitem__ = __delitem__ = __ior__ = pop = popitem = clear = update = setdefault = _raise_read_only


class SortedFrozenDict(FrozenDict):
    """A frozen dict whose keys have lost their insertion order; see `consensus_lab.model.values.ordering`."""


def _iterate_copy(name: str) -> Callable[[Any], Any]:
    def method(self: SortedFrozenDict) -> Any:
        copy: Any = SortedDict(dict.items(self))
        copy.sorted_keys = self
        return getattr(copy, name)()

    return method


for _name in ITERATING_METHODS:
    setattr(SortedFrozenDict, _name, _iterate_copy(_name))


class FrozenMutableSet(Frozen, SortedFrozenSet):
    """A frozen set, which unlike a frozenset becomes mutable when thawed."""

    origin = set

    def contents(self) -> frozenset[Value]:
        """Return the items."""
        return frozenset(self)

    def __reduce__(self) -> tuple[Any, ...]:
        return FrozenMutableSet, (self.contents(),)

    @property
    def __class__(self) -> type:  # pyright: ignore[reportIncompatibleMethodOverride]  # read-only
        """The class `set`, so that `isinstance` and ``match`` work."""
        return set


class FrozenObject:
    """A frozen instance of a user's class. It passes `isinstance`, and reads are forwarded to a thawed copy."""

    __slots__ = ("frozen_class", "frozen_attributes")

    def __init__(self, cls: type, attributes: FrozenDict) -> None:
        self.frozen_class, self.frozen_attributes = cls, attributes

    @property
    def __class__(self) -> type:  # pyright: ignore[reportIncompatibleMethodOverride]  # read-only
        """The user's class, so that `isinstance` and ``match`` work. Use `type` to recognize a frozen object."""
        return self.frozen_class

    def __reduce__(self) -> tuple[Any, ...]:
        return FrozenObject, (self.frozen_class, self.frozen_attributes)

    def __eq__(self, other: object) -> bool:
        if type(other) is self.frozen_class:
            other = freeze(other)
        if not isinstance(other, FrozenObject) or other.frozen_class is not self.frozen_class:
            return False
        own, theirs = self.frozen_attributes, other.frozen_attributes
        return own == theirs and own.signature() == theirs.signature()

    def __hash__(self) -> int:
        return hash(self.frozen_attributes)

    def __lt__(self, other: object) -> bool:
        return thaw(self) < thaw(other)

    def __le__(self, other: object) -> bool:
        return thaw(self) <= thaw(other)

    def __bool__(self) -> bool:
        return bool(thaw(self))

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        return getattr(thaw(self), name)

    def __repr__(self) -> str:
        attributes = self.frozen_attributes
        names = dict.fromkeys([*getattr(self.frozen_class, "__match_args__", ()), *sorted(attributes)])
        parts = [f"{name}={attributes[name]!r}" for name in names if name in attributes]
        return f"{self.frozen_class.__name__}({', '.join(parts)})"


class DefaultFactory(NamedTuple):
    """The default factory of a thawed defaultdict.

    Factories are compared by the value they return, because lambdas compare by identity.
    """

    default: Value

    def __call__(self) -> Any:
        """Return a new copy of the default value."""
        return thaw(self.default)


# -- Classifying types --

_SORTED_CLASSES: dict[type, type] = {dict: SortedDict, Counter: SortedCounter, defaultdict: SortedDefaultDict}
_ORIGINS: dict[type, type] = {cls: cls for cls in (list, deque, set, dict, Counter, defaultdict, OrderedDict)} | {
    SortedSet: set,
    **{cls: origin for origin, cls in _SORTED_CLASSES.items()},
}
_FROZEN_TYPES = frozenset({FrozenList, FrozenDict, SortedFrozenDict, FrozenMutableSet, FrozenObject})


class _PartGetters(dict[type, Callable[[Any], Sequence[Value]] | None]):
    """A cache that maps a class to a function that returns the parts of an instance.

    The value is None unless the class is immutable and has structural equality.
    """

    def __missing__(self, cls: Any) -> Callable[[Any], Sequence[Value]] | None:
        if len(self) > MAX_CACHED_CLASSES:
            self.clear()
        getter: Callable[[Any], Sequence[Value]] | None = getattr(cls, "_values_of", None)  # messages
        if cls in IMMUTABLE_TYPES or issubclass(cls, (Enum, type)) or _get_package(cls) in IMMUTABLE_MODULES:
            getter = _get_no_parts
        elif cls is tuple or issubclass(cls, tuple) and hasattr(cls, "_fields") and not _has_own_equality(cls):
            getter = _get_items_without_attributes if cls.__dictoffset__ else tuple
        elif getter is None and _is_value_dataclass(cls):
            getter = make_tuple_getter(_list_fields(cls))
        self[cls] = getter
        return getter


_part_getters = _PartGetters()


def _list_fields(cls: Any) -> list[str]:
    return [field.name for field in fields(cls)]


def _get_no_parts(value: object) -> tuple[()]:
    return ()


def _get_items_without_attributes(value: Any) -> tuple[Value, ...]:
    """Return the items of a named tuple's subclass, unless it has attributes, which all schedules would share."""
    if names := vars(value):
        raise ProtocolError(f"{type(value).__name__}.{min(names)} is an attribute of a named tuple; use a dataclass")
    return tuple(value)


def _get_package(cls: type) -> str:
    return cls.__module__.partition(".")[0]


def make_tuple_getter(names: Sequence[str]) -> Callable[[Any], tuple[Value, ...]]:
    """Build a function that returns the named attributes of an object as a tuple."""
    if len(names) == 1:
        return lambda value, name=names[0]: (getattr(value, name),)
    return attrgetter(*names) if names else _get_no_parts


def _is_frozen_dataclass(cls: type) -> bool:
    return getattr(vars(cls).get("__dataclass_params__"), "frozen", False)


def _is_value_dataclass(cls: Any) -> bool:
    """Return whether a class is a frozen dataclass whose generated equality covers all of its state."""
    if (hook := unwrap(getattr(cls, "__post_init__", None))) and "__setattr__" in hook.__code__.co_names:
        return False  # it may add attributes that aren't fields
    has_equality = "__eq__" in vars(cls) and not _has_own_equality(cls)
    return _is_frozen_dataclass(cls) and has_equality and all(field.compare for field in fields(cls))


def _has_own_equality(cls: Any) -> bool:
    """Return whether the ``__eq__`` of a class was written by hand, rather than by Python or ``@dataclass``."""
    return type(cls.__eq__) is FunctionType and not cls.__eq__.__code__.co_qualname.startswith("__create_fn__")


@lru_cache(maxsize=256)
def _explain_unsupported(cls: type) -> str | None:
    """Say why the attributes of an instance aren't a faithful copy of it, or return None if they are."""
    if hasattr(cls, "state_defaults"):
        return "refers to a node, which makes a cycle; store its ID, or pass the node as a method argument"
    for base in cls.__mro__[:-1]:
        is_in_stdlib = _get_package(base) in STDLIB_MODULES
        if base is not SimpleNamespace and (is_in_stdlib or base.__flags__ & IMMUTABLE_TYPE_FLAG):
            kind = cls.__name__ + ("" if base is cls else f", a subclass of {base.__name__}")
            return (
                f"holds a {kind}, which can't be copied into a configuration; store plain data instead, such as a "
                "string, list, dict, set, enum or dataclass"
            )
    if _has_own_equality(cls):
        return f"holds a {cls.__name__}, whose own __eq__ the checker can't use; remove it and use @dataclass"
    return None


def are_simple(values: Iterable[Any], depth: int = 0) -> bool:
    """Return whether the values are deeply immutable and free of sets, so that they need no freezing or thawing."""
    for value in values:
        cls = type(value)
        if cls in ATOMIC_TYPES:
            continue
        getter = _part_getters[cls]
        if getter is None:
            if cls is not float or value != value:
                return False
        elif depth >= MAX_DEPTH or not are_simple(getter(value), depth + 1):
            return False
    return True


def _replace_parts(value: Any, old: Sequence[Value], new: Sequence[Value]) -> Any:
    """Return a tuple, message or frozen dataclass with new parts, without running its constructor."""
    if all(map(is_, old, new)):
        return value
    cls: Any = type(value)
    if isinstance(value, tuple):
        return tuple.__new__(cls, new)
    copy = object.__new__(cls)
    if extra := getattr(value, "__dict__", None):
        vars(copy).update(extra)
    for name, part in zip(getattr(cls, "_fields", None) or _list_fields(cls), new):
        object.__setattr__(copy, name, part)
    return copy


# -- Freezing --


def freeze(
    value: Any, where: str = "a value", owners: Owners | None = None, previous: Value = None, sort: bool = False
) -> Value:
    """Return an immutable snapshot of a value.

    Parameters
    ----------
    value : object
        The value. Parts that are already immutable are not copied.
    where : str
        What to call the value in an error message, such as ``"self.log"``.
    owners : dict, optional
        The mutable objects seen so far; updated in place. If given, reaching one of them again is an error.
    previous : hashable, optional
        An earlier snapshot, whose unchanged parts are reused.
    sort : bool
        Whether to forget the insertion order of dicts.

    Returns
    -------
    hashable
        The snapshot.

    Raises
    ------
    ProtocolError
        If the value is cyclic, shared, or holds something that can't be copied, such as a file.
    """
    cls = type(value)
    if cls in ATOMIC_TYPES:
        return value
    if cls is tuple and type(previous) is tuple and all(map(is_, value, previous)):
        if are_simple(value[len(previous) :], 1):  # a log that has only grown
            return value
    elif (getter := _part_getters[cls]) and are_simple(getter(value), 1):
        return value
    return _Freezer(where, owners, sort).freeze(value, (), previous)


def sort_dicts(value: Value) -> Value:
    """Return a frozen value without the insertion order of its dicts."""
    return freeze(thaw(value), sort=True)


def is_same_value(a: Value, b: Value) -> bool:
    """Return whether two frozen values are strictly equal, apart from the order of their dicts."""
    return strict_equal(a, b) or hash(a) == hash(b) and strict_equal(sort_dicts(a), sort_dicts(b))


def get_parts(value: Value) -> Sequence[Value]:
    """Return the items of a frozen tuple, or the fields of a message or frozen dataclass. Other values have none."""
    return (_part_getters[type(value)] or _get_no_parts)(value)


class _Freezer:
    """The recursive part of `freeze`. A `path` holds the id() of each enclosing value."""

    def __init__(self, where: str, owners: Owners | None, sort: bool = False) -> None:
        self.where, self.owners, self.sort = where, owners, sort

    def reject(self, problem: str) -> NoReturn:
        raise ProtocolError(f"{self.where} {problem}")

    def freeze(self, value: Any, path: tuple[int, ...], previous: Value = None) -> Value:
        cls = type(value)
        if cls in ATOMIC_TYPES or cls in _FROZEN_TYPES:
            return value
        if id(value) in path:
            self.reject(f"holds a {cls.__name__} that contains itself; break the cycle by storing an index or a key")
        if len(path) >= MAX_DEPTH:
            self.reject(TOO_DEEP)
        path += (id(value),)
        if origin := _ORIGINS.get(cls):
            self.claim(value)
            return self.freeze_container(value, origin, path, previous)
        if cls is frozenset or cls is SortedFrozenSet:
            if are_simple(frozenset(value), len(path)):
                return value if cls is SortedFrozenSet else SortedFrozenSet(value)
            return SortedFrozenSet(self.freeze_keys(frozenset(value), path))
        if getter := _part_getters[cls]:
            parts = getter(value)
            return _replace_parts(value, parts, [self.freeze(part, path) for part in parts])
        if cls is float:
            type_signature(value)  # rejects nan
            return value
        return self.freeze_object(value, path)

    def claim(self, value: object) -> None:
        if self.owners is None:
            return
        if owner := self.owners.get(id(value)):
            place = "twice" if owner == self.where else f"as {owner}"
            self.reject(f"holds the same {type(value).__name__} {place}; store a copy, such as copy.deepcopy(value)")
        self.owners[id(value)] = self.where

    def freeze_keys(self, keys: Collection[Hashable], path: tuple[int, ...]) -> list[Value]:
        """Freeze dict keys or set items. They may be shared, since Python already forbids changing them."""
        frozen = [_Freezer(self.where, None).freeze(key, path) for key in keys]
        for key, snapshot in zip(keys, frozen):
            if key is not snapshot and thaw(snapshot) != key:
                self.reject(f"has the key {snapshot!r:.80}, which compares by identity; use @dataclass(frozen=True)")
        return frozen

    def freeze_container(self, value: Any, origin: type, path: tuple[int, ...], previous: Value = None) -> Frozen:
        is_comparable = issubclass(type(previous), Frozen) and previous.is_simple and previous.origin is origin
        if origin is set:
            items = frozenset(value)
            is_simple = are_simple(items, len(path))
            frozen = FrozenMutableSet(items if is_simple else self.freeze_keys(items, path))
        elif origin in (list, deque):
            items = value if origin is list else list(value)
            known = len(previous) if is_comparable and origin is list and all(map(is_, items, previous)) else None
            if known == len(items):
                return previous
            is_simple = are_simple(items[known:], len(path))
            items = items if is_simple else [self.freeze(item, path) for item in items]
            frozen = FrozenList(items, origin, value.maxlen if origin is deque else None)
        else:
            sort = self.sort and origin is not OrderedDict
            # A snapshot that keeps the order depends on it, so it must go through the methods of a SortedDict.
            stored: Any = dict if sort else type(value)
            keys, values = stored.keys(value), stored.values(value)
            if is_comparable and origin is dict and len(keys) == len(previous):
                if all(map(is_, values, dict.values(previous))) and all(map(is_, keys, dict.keys(previous))):
                    return previous
            if not (is_simple := are_simple((*keys, *values), len(path))):
                keys, values = self.freeze_keys(keys, path), [self.freeze(item, path) for item in values]
            by_key = dict(zip(keys, values))
            keys = sort_canonically(keys) if sort else keys
            default = self.freeze_default(value.default_factory, path) if origin is defaultdict else None
            frozen = (SortedFrozenDict if sort else FrozenDict)(zip(keys, map(by_key.get, keys)), origin, default)
        frozen.is_simple = is_simple
        return frozen

    def freeze_default(self, factory: Any, path: tuple[int, ...]) -> tuple[Value] | None:
        if factory is None or isinstance(factory, DefaultFactory):
            return factory and (factory.default,)
        captured = [cell.cell_contents for cell in getattr(factory, "__closure__", None) or ()]
        if not are_simple([*captured, getattr(factory, "__self__", None)]):
            self.reject("holds a defaultdict whose factory refers to self or other mutable state; use a constant")
        return (_Freezer(f"{self.where}.default_factory()", None).freeze(factory(), path),)

    def freeze_object(self, value: Any, path: tuple[int, ...]) -> Value:
        cls, attributes = type(value), get_attributes(value)
        if problem := _explain_unsupported(cls):
            self.reject(problem)
        if not attributes and _is_sentinel(value):
            self.reject(f"holds a sentinel, {cls.__name__}(), whose copies would differ from it; use None or an Enum")
        if not _is_frozen_dataclass(cls):
            self.claim(value)
        return FrozenObject(cls, FrozenDict((name, self.freeze(part, path)) for name, part in attributes.items()))


def _is_sentinel(value: object) -> bool:
    """Return whether an object without attributes has no use but its identity, like ``MISSING = object()``."""
    cls = type(value)
    if cls.__eq__ is not object.__eq__ or not all(name.startswith("_") for name in dir(cls)):
        return False
    constants = getattr(sys.modules.get(cls.__module__), "__dict__", {}).values()
    return cls is object or any(value is constant for constant in constants)


# -- Thawing --


def thaw(value: Value) -> Any:
    """Return a private, mutable copy of a frozen value. Its sets iterate in canonical order."""
    cls = type(value)
    if cls in ATOMIC_TYPES:
        return value
    if cls is FrozenList:
        items = value if value.is_simple else map(thaw, value)
        return deque(items, value.option) if value.origin is deque else list(items)
    if cls is FrozenDict or cls is SortedFrozenDict:
        return _thaw_dict(value)
    if cls is FrozenMutableSet:
        return SortedSet(value if value.is_simple else map(thaw, frozenset(value)))
    if cls is SortedFrozenSet or cls is frozenset:
        items = frozenset(value)
        return value if cls is SortedFrozenSet and are_simple(items) else SortedFrozenSet(map(thaw, items))
    if cls is FrozenObject:
        return _thaw_object(value.frozen_class, thaw(value.frozen_attributes))
    getter = _part_getters[cls]
    if getter is None or are_simple(parts := getter(value)):
        return value
    return _replace_parts(value, parts, [thaw(part) for part in parts])


def _thaw_dict(value: FrozenDict) -> dict[Any, Any]:
    items = dict(dict.items(value)) if value.is_simple else {thaw(key): thaw(item) for key, item in dict.items(value)}
    is_sorted = type(value) is SortedFrozenDict
    cls = _SORTED_CLASSES[value.origin] if is_sorted else value.origin
    copy = cls(value.option and DefaultFactory(*value.option), items) if value.origin is defaultdict else cls(items)
    if is_sorted:
        copy.sorted_keys = items
    return copy


def _thaw_object(cls: Any, attributes: dict[str, Any]) -> Any:
    value = (SimpleNamespace if issubclass(cls, SimpleNamespace) else object).__new__(cls)
    for name, part in attributes.items():
        object.__setattr__(value, name, part)
    return value
