"""Name the classes that a cluster's processes exchange.

A process imports only the classes that its parent names: the node classes and those in proposed values. Data from a
peer or a file can refer to these, and to the messages and records in the protocol's modules. It never causes an import.
"""

import importlib
import sys
from collections.abc import Sequence
from operator import attrgetter
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.formats.class_lookup import collect_sentinels, collect_value_classes
from consensus_lab.model.messages import Message, StartSignal
from consensus_lab.model.node import Node
from consensus_lab.model.values import Value
from consensus_lab.model.values.text import short_repr

IMPORT_HINT = "define it at the top level of a module, such as my_protocol.py, and import it from there"


def get_import_path(cls: type) -> tuple[str, str]:
    """Return the module and qualified name of a class; raise `ProtocolError` if another process can't import it."""
    module = cls.__module__
    qualname = cls.__qualname__
    found = sys.modules.get(module)
    for name in qualname.split("."):
        found = getattr(found, name, None)
    if module == "__main__" or found is not cls:
        raise ProtocolError(
            f"the nodes cannot import {qualname}, which is defined in a notebook, script or function; {IMPORT_HINT}"
        )
    return module, qualname


def import_class(module: str, qualname: str) -> Any:
    """Import the class that `get_import_path` named; raise `ProtocolError` if that fails."""
    try:
        return attrgetter(qualname)(importlib.import_module(module))
    except Exception as error:  # importing a module can raise anything
        raise ProtocolError(f"the nodes cannot import {qualname} ({error!r}); {IMPORT_HINT}") from error


class ClassRegistry:
    """The allowlist of message and value classes that may be decoded, by name.

    A *value class* is any other class whose instances can appear in a field or a message, such as an enum or a
    dataclass. `message`, `find_value_class` and `sentinels` are the `MessageClasses` interface of `decode_value`.
    """

    def __init__(self, protocols: Sequence[type[Node]]) -> None:
        self._messages: dict[str, type[Message]] = {}
        self._value_classes = collect_value_classes(protocols)
        self.sentinels = collect_sentinels(protocols)
        for protocol in dict.fromkeys(protocols):
            for cls in _find_message_classes(protocol).values():
                if not self.is_registered(cls):
                    self.register(cls)

    def is_registered(self, cls: type) -> bool:
        """Return whether a class is allowed; raise `ProtocolError` if another class has its name."""
        other = self._get_table(cls).get(cls.__name__)
        if other is not None and (other.__module__, other.__qualname__) != (cls.__module__, cls.__qualname__):
            raise ProtocolError(f"{other.__module__} and {cls.__module__} both define {cls.__name__}; rename one")
        return other is not None

    def register(self, cls: type) -> None:
        """Allow a class."""
        self._get_table(cls)[cls.__name__] = cls

    def _get_table(self, cls: type) -> dict[str, Any]:
        return self._messages if issubclass(cls, Message) else self._value_classes

    def find_value_class(self, name: str) -> type | None:
        """Return the named class if the protocol can use it."""
        return self._value_classes.get(name)

    def message(self, name: object, fields: Sequence[Value]) -> Message:
        """Construct a message, or raise `ProtocolError` if the name or field count is unknown."""
        cls = self._messages.get(name) if isinstance(name, str) else None
        if cls is None or len(cls._fields) != len(fields):
            raise ProtocolError(
                f"{short_repr(name)} with {len(fields)} fields is not a message of this protocol; "
                "define or import its class in the protocol's module"
            )
        return cls(*fields)


def _find_message_classes(cls: type[Node]) -> dict[str, type[Message]]:
    """Collect the message classes in the modules of `cls` and its bases. Subclasses take precedence."""
    by_name = {}
    for base in reversed(cls.__mro__):
        # An attribute, such as a state machine, may come from another module that defines messages.
        attribute_modules = [type(value).__module__ for value in vars(base).values()]
        for module in dict.fromkeys([*attribute_modules, base.__module__]):
            for message_class in _list_message_classes(module):
                by_name[message_class.__name__] = message_class
    return by_name


def _list_message_classes(module: str) -> list[type[Message]]:
    """Return the message classes that a loaded module defines or imports."""
    if module not in sys.modules:
        return []
    classes = [value for value in list(vars(sys.modules[module]).values()) if isinstance(value, type)]
    return [cls for cls in classes if issubclass(cls, Message) and cls not in (Message, StartSignal)]
