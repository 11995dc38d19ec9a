"""Find the classes that a saved run names."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Sequence
from dataclasses import is_dataclass
from enum import Enum
from types import SimpleNamespace
from typing import Any, TypeVar

from consensus_lab.model.errors import ProtocolError, as_tuple
from consensus_lab.model.json_values import Json, make_error, require
from consensus_lab.model.messages import Message
from consensus_lab.model.node import Node, is_protocol, split_arguments
from consensus_lab.model.ordering import Value
from consensus_lab.model.shared_state import SharedState
from consensus_lab.model.source import unwrap
from consensus_lab.model.text import short_repr

Protocols = type[Node] | Sequence[type[Node]]  # classes that take precedence in name lookup
Class = TypeVar("Class", bound=type)

PROTOCOL_REQUIREMENT = "protocol must be a Node subclass or a list of them"
_registered: list[type[Node]] = []


def register_protocols(classes: Iterable[type[Node]]) -> None:
    """Give these classes precedence over others of the same name when runs are loaded."""
    _registered.extend(classes)


class ClassResolver:
    """Resolver for the class names in a serialized run."""

    def __init__(self, protocol: Protocols | None) -> None:
        preferred: tuple[Any, ...] = (
            (protocol,) if isinstance(protocol, type) else as_tuple(protocol or (), PROTOCOL_REQUIREMENT)
        )
        for cls in preferred:
            if not is_protocol(cls):
                raise ProtocolError(f"{PROTOCOL_REQUIREMENT}, got {short_repr(cls)}")
        self._used: list[type[Node]] = []
        self._value_classes: dict[str, type] | None = None
        self._messages: dict[str, type[Message]] = {}
        self._nodes = {
            cls.__name__: split_arguments(cls)[0] for cls in [*_find_subclasses(Node), *_registered, *preferred]
        }
        self._modules = {base.__module__ for cls in preferred for base in cls.__mro__}

    def find_protocol(self, name: Json) -> type[Node]:
        """Return the named Node class; raise ProtocolError if it is unknown."""
        cls = self._nodes.get(name) if isinstance(name, str) else None
        if cls is None:
            raise make_error(f"unknown protocol {short_repr(name)}", "define that class first, or pass it as protocol=")
        self._modules.update(base.__module__ for base in cls.__mro__)
        self._used.append(cls)
        self._value_classes, self._messages = None, {}
        return cls

    def find_value_class(self, name: str) -> type | None:
        """Look up a value class by name among the classes that the loaded protocols use."""
        if self._value_classes is None:
            self._value_classes = collect_value_classes(self._used)
        return self._value_classes.get(name)

    def message(self, name: Json, fields: Sequence[Value]) -> Message:
        """Build a message of the named class, preferring classes that the protocol's modules define or import."""
        cls = self._messages.get(name) if isinstance(name, str) else None
        if cls is None:
            cls = self._messages[str(name)] = self._find_message_class(name)
        field_count = len(cls.__match_args__)
        require(len(fields) == field_count, f"a {name} has {len(fields)} fields", f"expected {field_count}")
        return cls(*fields)

    def _find_message_class(self, name: Json) -> type[Message]:
        candidates = [cls for cls in _find_subclasses(Message) if cls.__name__ == name and "_fields" in cls.__dict__]
        related = [cls for cls in candidates if cls.__module__ in self._modules or self._is_imported(cls)]
        related = related or [cls for cls in candidates if self._is_dependency(cls.__module__)]
        require(candidates, f"unknown message class {short_repr(name)}", "define that class first")
        return (related or candidates)[-1]

    def _is_imported(self, cls: type) -> bool:
        """Return whether one of the protocol's modules imports the class."""
        modules = (sys.modules.get(name) for name in self._modules)
        return any(getattr(module, cls.__name__, None) is cls for module in modules)

    def _is_dependency(self, name: str) -> bool:
        """Return whether one of the protocol's modules imports anything from the module `name`."""
        modules = [vars(sys.modules[name]) for name in self._modules if name in sys.modules]
        return any(getattr(value, "__module__", None) == name for module in modules for value in module.values())


def collect_value_classes(protocols: Iterable[type[Node]]) -> dict[str, type]:
    """Return the classes that JSON data may instantiate: those the protocols use, and the records in their modules."""
    shared = SharedState(list(protocols))
    used = shared.classes
    functions = (
        unwrap(member) for cls in used if issubclass(cls, Node) and cls is not Node for member in vars(cls).values()
    )
    namespaces = {id(function.__globals__): function.__globals__ for function in functions if function}
    nearby = [value for names in namespaces.values() for value in names.values() if isinstance(value, type)]
    return {"SimpleNamespace": SimpleNamespace} | {
        cls.__name__: cls
        for cls in (*nearby, *used)
        if not cls.__module__.startswith("consensus_lab.model.")
        and (not shared.is_library(cls.__module__) or is_dataclass(cls) or issubclass(cls, (Enum, tuple)))
    }


def _find_subclasses(cls: Class) -> list[Class]:
    subclasses: list[Class] = []
    for sub in cls.__subclasses__():
        subclasses += [sub, *_find_subclasses(sub)]
    return subclasses
