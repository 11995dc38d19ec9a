"""Keep existing runs valid when a notebook cell redefines their classes.

Rerunning a cell creates new classes, but systems, runs and state graphs built from the old ones still exist. An old
handler looks up `Voted` in the notebook's globals, so it would find the new class and match none of its own messages.
To prevent this, a replaced Node class gets private globals, with the classes it saw when a system last used it.
"""

from __future__ import annotations

import sys
from types import FunctionType
from typing import Any
from weakref import WeakKeyDictionary

from consensus_lab.model.support.introspection import list_names

_MODULE_ATTRIBUTES = ("__builtins__", "__file__", "__name__", "__package__", "__loader__", "__spec__")

# For each Node class in use, the previous versions of the classes redefined since its last use.
_previous_classes: WeakKeyDictionary[type, dict[str, type]] = WeakKeyDictionary()


def record_use(cls: type) -> None:
    """Record that a new system uses a class and its bases."""
    for base in cls.__mro__:
        _previous_classes[base] = {}


def record_definition(cls: type) -> None:
    """Preserve the class that a new Node or Message class is about to replace, if any."""
    module = sys.modules.get(cls.__module__)
    if module is None or cls.__qualname__ != cls.__name__:
        return
    namespace = vars(module)
    replaced = namespace.get(cls.__name__)
    if not isinstance(replaced, type):
        return
    for value in list(namespace.values()):
        if isinstance(value, type) and value.__module__ == cls.__module__ and value in _previous_classes:
            _previous_classes[value].setdefault(cls.__name__, replaced)
    if replaced in _previous_classes and replaced.__module__ == cls.__module__:
        _freeze_globals(replaced, namespace, _previous_classes.pop(replaced))


def _freeze_globals(cls: type, namespace: dict[str, Any], previous: dict[str, type]) -> None:
    """Rebind the methods of a class, and the helpers they call, to a copy of only the globals they reference."""
    available = namespace | previous
    frozen = {name: namespace[name] for name in _MODULE_ATTRIBUTES if name in namespace}
    pending: set[str] = set()

    def rebind(value: object) -> object:
        if not isinstance(value, FunctionType) or value.__globals__ is not namespace:
            return value
        pending.update(list_names(value.__code__))
        clone = FunctionType(value.__code__, frozen, value.__name__, value.__defaults__, value.__closure__)
        clone.__kwdefaults__, clone.__qualname__ = value.__kwdefaults__, value.__qualname__
        clone.__dict__.update(value.__dict__)
        return clone

    for name, member in list(vars(cls).items()):
        if isinstance(member, FunctionType):
            setattr(cls, name, rebind(member))
    while pending:
        name = pending.pop()
        if name in available and name not in frozen:
            frozen[name] = rebind(available[name])
