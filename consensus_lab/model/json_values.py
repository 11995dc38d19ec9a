"""JSON encoding of values and messages, and class lookup by name. `serialization` documents the format."""

from __future__ import annotations

import json
import re
import sys
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import is_dataclass
from enum import Enum
from itertools import accumulate
from math import isfinite
from types import SimpleNamespace
from typing import Any, Protocol, TypeAlias
from weakref import WeakValueDictionary

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.messages import Message
from consensus_lab.model.node import Node, split_arguments
from consensus_lab.model.ordering import Value, get_attributes, sort_canonically
from consensus_lab.model.text import short_repr
from consensus_lab.model.values import (
    BUILT_IN_DICTS,
    DefaultFactory,
    copy_value,
    create_object,
    freeze,
    is_frozen_dataclass,
)

Json: TypeAlias = "None | bool | int | float | str | list[Json] | dict[str, Json]"
MAX_VALUE_DEPTH = 20
MAX_JSON_DEPTH = 200  # nested arrays and objects; a run needs about ten
MAX_SAFE_INT = 2**53 - 1  # the largest integer that JavaScript handles exactly
MAX_DIGITS = 1_000  # for larger integers, which are encoded as strings
CONTAINERS: dict[str, type] = {
    "list": list, "deque": deque, "mutable_set": set,
    "dict": dict, "counter": Counter, "defaultdict": defaultdict, "ordered_dict": OrderedDict,
}  # fmt: skip
CONTAINER_TAGS = {cls: tag for tag, cls in CONTAINERS.items()}

COMPOUND_TAGS = {"tuple", "set", "bytes", "class", "enum", "named_tuple", "object", *CONTAINERS}

_encoded_classes: WeakValueDictionary[str, type] = WeakValueDictionary()  # what this process wrote, it can read back


class MessageClasses(Protocol):
    """An object that resolves the class names in JSON data."""

    def message(self, name: Json, fields: Sequence[Value]) -> Message:
        """Build a message of the named class; raise ProtocolError if the class is unknown."""
        ...

    def find_value_class(self, name: str) -> type | None:
        """Return the named enum, named tuple, dataclass or helper class, if it is known."""
        ...


def parse_json(text: object, max_depth: int = MAX_JSON_DEPTH) -> Any:
    """Parse JSON text; raise ProtocolError if it is malformed or nested deeper than `max_depth`.

    The depth is checked first, because a stack overflow in the recursive parser would crash Pyodide.

    Examples
    --------
    >>> parse_json('[1, {"a": "[[[["}]', max_depth=2)
    [1, {'a': '[[[['}]
    >>> parse_json("[" * 5000 + "]" * 5000)
    Traceback (most recent call last):
    consensus_lab.model.errors.ProtocolError: invalid JSON: nested more than 200 levels deep
    """
    if not isinstance(text, str):
        raise ProtocolError(f"invalid JSON: expected a string, got {type(text).__name__}")
    if _is_too_deep(text, max_depth):
        raise ProtocolError(f"invalid JSON: nested more than {max_depth} levels deep")
    try:
        return json.loads(text)
    except ValueError as error:
        raise ProtocolError(f"invalid JSON: {error}") from None


def _is_too_deep(text: str, max_depth: int) -> bool:
    """Return whether JSON text is nested deeper than `max_depth`, without using recursion."""
    if text.count("[") + text.count("{") <= max_depth:
        return False
    brackets = _NO_BRACKETS.sub("", _STRINGS.sub("", text))
    return max(accumulate(1 if bracket in "[{" else -1 for bracket in brackets), default=0) > max_depth


def encode_value(value: Value) -> Json:
    """Convert a value to JSON data."""
    return _encode(copy_value(value))


def _encode(value: Value) -> Json:
    if type(value) not in (int, str) and (tagged := _to_tagged_items(value)):
        return {tagged[0]: [*map(_encode, tagged[1])]}
    if value is None or isinstance(value, (bool, str)):
        return value
    if isinstance(value, int) and abs(value) <= MAX_SAFE_INT:
        return value
    if isinstance(value, float) and isfinite(value) and not value.is_integer():
        return value
    if type(value) is int and abs(value) < 10**MAX_DIGITS:
        return {"int": str(value)}
    if isinstance(value, float) and value == value:
        return {"float": repr(value)}  # JavaScript would turn 10.0 into 10
    if isinstance(value, Message):
        return {"message": encode_message(value)}
    raise ProtocolError(
        f"{short_repr(value)}, a {type(value).__name__}, cannot be written as JSON; use strings, numbers, "
        "None, containers, enums, dataclasses and plain objects"
    )


def _to_tagged_items(value: Value) -> tuple[str, Iterable[Value]] | None:
    """Return the tag and the items that represent a compound value other than a message."""
    cls = type(value)
    if cls is tuple or cls is bytes or cls is list:
        return cls.__name__, value
    if cls is deque:
        return "deque", [value.maxlen, *value]
    if cls in BUILT_IN_DICTS:
        default = [value.default_factory and (value.default_factory(),)] if isinstance(value, defaultdict) else []
        return CONTAINER_TAGS[BUILT_IN_DICTS[cls]], [*default, *value.items()]
    if issubclass(cls, (set, frozenset)):
        return "mutable_set" if issubclass(cls, set) else "set", sort_canonically(value)
    if issubclass(cls, type):
        return "class", [_register_class(value)]
    if issubclass(cls, Enum):
        return "enum", [_register_class(cls), value.value]
    if issubclass(cls, tuple):
        return "named_tuple", [_register_class(cls), *value]
    if not issubclass(cls, Message) and (cls is SimpleNamespace or _is_users(cls)):
        attributes = get_attributes(value).items()
        return "object", [_register_class(cls), *(sorted(attributes) if is_frozen_dataclass(cls) else attributes)]
    return None


def _is_users(cls: type) -> bool:
    return cls.__module__.partition(".")[0] not in sys.stdlib_module_names or is_dataclass(cls)


def find_named_classes(value: Value) -> Iterator[type]:
    """Yield the classes that are needed to decode a value."""
    items: Iterable[Value] = ()
    if isinstance(value, Message):
        yield value.__class__
        items = value._values()  # pyright: ignore[reportPrivateUsage]
    elif tagged := _to_tagged_items(value):
        tag, items = tagged
        if tag in ("class", "enum", "named_tuple", "object"):
            name, *items = items
            yield _encoded_classes[name]
    for item in items:
        yield from find_named_classes(item)


def _register_class(cls: type) -> str:
    _encoded_classes[cls.__name__] = cls
    return cls.__name__


def _from_tagged_items(tag: str, items: list[Value], classes: MessageClasses) -> Any:
    """Rebuild a compound value from its tag and items. Objects are restored without calling their constructors."""
    if tag in ("tuple", "set", "bytes"):
        return {"tuple": tuple[Any, ...], "set": frozenset[Any], "bytes": bytes}[tag](items)
    if tag == "deque":
        return deque(items[1:], items[0])
    if tag == "defaultdict":
        return defaultdict[Any, Any](items[0] and DefaultFactory(freeze(*items[0])), items[1:])
    if cls := CONTAINERS.get(tag):
        return cls(dict(items) if cls is Counter else items)
    name, *parts = items
    found: Any = classes.find_value_class(name) or _encoded_classes.get(name)
    require(found, f"unknown class {short_repr(name)}", "define that class next to the protocol")
    if tag == "class":
        return found
    if tag == "enum" and issubclass(found, Enum):
        (value,) = parts
        return found(value)
    if issubclass(found, (Enum, Message, Node)):
        raise TypeError(name)
    if tag == "named_tuple":
        return found._make(parts)
    return create_object(found, parts)


def encode_message(message: Message) -> list[Json]:
    """Encode a message as a list of its class name and field values."""
    return [type(message).__name__, *map(encode_value, message._values())]  # pyright: ignore[reportPrivateUsage]


def decode_value(data: Json, classes: MessageClasses, depth: int = 0) -> Value:
    """Convert JSON data back to a value."""
    require(depth < MAX_VALUE_DEPTH, "a value is nested too deeply", f"the limit is {MAX_VALUE_DEPTH}")
    if data is None or isinstance(data, (bool, str)):
        return data
    if isinstance(data, (int, float)):
        require(
            abs(data) <= MAX_SAFE_INT or isinstance(data, float) and isfinite(data),
            "a number is too large",
            "use a string",
        )
        return data
    if isinstance(data, dict) and len(data) == 1:
        ((tag, items),) = data.items()
        if tag == "int" and isinstance(items, str) and len(items) <= MAX_DIGITS + 1 and _INTEGER.fullmatch(items):
            return int(items)
        if tag == "float" and isinstance(items, str) and len(items) < 30 and _FLOAT.fullmatch(items):
            return float(items)
        if tag == "message" and isinstance(items, list):
            name, *fields = items or [None]
            return copy_value(classes.message(name, [decode_value(item, classes, depth + 1) for item in fields]))
        if tag in COMPOUND_TAGS and isinstance(items, list):
            values = [decode_value(item, classes, depth + 1) for item in items]
            try:
                return copy_value(_from_tagged_items(tag, values, classes))
            except ProtocolError:
                raise
            except (AttributeError, LookupError, OverflowError, TypeError, ValueError):
                pass  # the items don't fit the tag
    raise make_error(
        f"{short_repr(data)} is not a valid value",
        'write null, true, 3, "red", {"tuple": [...]}, {"set": [...]} or {"message": [...]}',
    )


def encode_arguments(cls: type[Node]) -> Json:
    """Encode the arguments of a protocol such as ``Store(fencing=True)``, or return None if it has none."""
    return encode_value(split_arguments(cls)[1])


def bind_arguments(cls: Any, data: Json, classes: MessageClasses) -> type[Node]:
    """Apply the result of `encode_arguments` to a protocol class."""
    match decode_value(data, classes):
        case None:
            return cls
        case ([*arguments], dict() as keywords) if all(isinstance(name, str) for name in keywords):
            return cls(*arguments, **keywords)
        case _:
            raise make_error(f"the arguments are {short_repr(data)}", "expected a pair of a tuple and a dict")


def require(condition: object, problem: str, hint: str) -> None:
    """Raise an "invalid run" error unless the condition holds."""
    if not condition:
        raise make_error(problem, hint)


def make_error(problem: str, hint: str) -> ProtocolError:
    """Build an "invalid run" error from a problem and a suggested fix."""
    return ProtocolError(f"invalid run: {problem}; {hint}")


_INTEGER = re.compile(r"-?[0-9]+")
_FLOAT = re.compile(r"-?(inf|[0-9]+(\.[0-9]+)?(e[+-]?[0-9]+)?)")
_STRINGS = re.compile(r'"[^"\\]*+(?:\\.[^"\\]*+)*+"?', re.DOTALL)  # matching an unclosed string avoids rescanning it
_NO_BRACKETS = re.compile(r"[^][{}]+")
