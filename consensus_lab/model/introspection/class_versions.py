"""Keep old runs working after a notebook cell that defines a protocol is run again.

Running a cell again creates new classes, but runs of the old ones still exist. An old handler looks up ``Voted`` in the
notebook's globals, so it would find the new class and match none of its own messages. To prevent that, a replaced
Node class gets private globals, with the classes that it saw when a system last used it. A `System` calls `record_use`
for this, and each new Node or Message class calls `record_definition`.

A replaced class doesn't understand the new messages, so using it together with code that sends them is an error.
`require_one_version` reports it, and says which cell to run again.
"""

import sys
from collections.abc import Iterable
from types import FunctionType
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.introspection.new_types import Sentinel
from consensus_lab.model.introspection.source import copy_function, list_globals

_MODULE_ATTRIBUTES = ("__builtins__", "__file__", "__name__", "__package__", "__loader__", "__spec__")

# For each Node class that a system has used: the classes of its module that have been redefined since that last use, as
# a dict from each name to the class that it referred to then.
_previous_classes: WeakKeyDictionary[type, dict[str, type]] = WeakKeyDictionary()
_replaced_classes: WeakSet[type] = WeakSet()  # those that have private globals


def record_use(cls: type) -> None:
    """Record that a new system uses a class and its bases."""
    for base in cls.__mro__:
        _previous_classes[base] = {}


def forget_uses() -> None:
    """Stop preserving the classes that have been used so far, in a process that has no runs of them."""
    _previous_classes.clear()


def record_definition(cls: type) -> None:
    """Preserve the class that a new Node or Message class is about to replace, if any.

    This is called while the ``class`` statement of `cls` is still running, so the module's global of that name still
    refers to the old class.
    """
    module = sys.modules.get(cls.__module__)
    # A class that is defined inside a function or another class doesn't replace a global.
    if module is None or cls.__qualname__ != cls.__name__:
        return
    namespace = vars(module)
    replaced = namespace.get(cls.__name__)
    if not isinstance(replaced, type):
        return
    in_use = [used for used in _previous_classes if used.__module__ == cls.__module__ and _is_current(used)]
    for used in in_use:
        _previous_classes[used].setdefault(cls.__name__, replaced)
        is_replaced = used.__name__ == cls.__name__ and used not in cls.__mro__  # `class Paxos(Paxos)` only extends it
        if is_replaced:
            _freeze_globals(used, namespace, _previous_classes.pop(used))
            _replaced_classes.add(used)


def require_one_version(classes: Iterable[type]) -> None:
    """Raise ProtocolError if the `classes` that some code reaches are from before and after a cell was run again."""
    classes = sorted(classes, key=lambda cls: len(cls.__mro__))  # a base's cell has to run before its subclass's
    # First mistake: the cell of a base class was run again, but not the cell of its subclass.
    for cls in filter(_is_current, classes):
        for base in cls.__mro__[1:]:
            if base in _replaced_classes:
                raise ProtocolError(
                    f"{cls.__name__} must extend the current {base.__name__}, but that has been defined again since; "
                    f"rerun the cell that defines {cls.__name__}, and the cells below it"
                )
    # Second mistake: both the old and the current class of one name are in use, and the current isn't an extension.
    by_name: dict[tuple[str, str], type] = {}
    for cls in classes:
        other = by_name.setdefault((cls.__module__, cls.__qualname__), cls)
        if other not in cls.__mro__ and _is_current(cls) != _is_current(other):
            raise ProtocolError(
                f"a system, its runs and its properties must use one version of {cls.__name__}, but it has been "
                f"defined again; rerun the cells below the one that defines {cls.__name__}"
            )


def require_one_sentinel(values: Iterable[Any]) -> None:
    """Raise ProtocolError if some code reaches two sentinels of one name, as after a cell was run again."""
    by_name: dict[tuple[str, str], Any] = {}
    for value in values:
        if type(value) is Sentinel and by_name.setdefault((value.__module__, value.__name__), value) is not value:
            raise ProtocolError(
                f"a protocol must use one sentinel named {value.__name__}, but it has two; rerun the cells below the "
                "one that defines it, or give each a name of its own"
            )


def _is_current(cls: type) -> bool:
    """Return whether the name of a class still refers to it, or to an extension such as ``class Paxos(Paxos)``."""
    named = getattr(sys.modules.get(cls.__module__), cls.__qualname__, None)
    return isinstance(named, type) and cls in named.__mro__


def _freeze_globals(cls: type, namespace: dict[str, Any], previous: dict[str, type]) -> None:
    """Rebind the methods of a class, and the helpers they call, to a copy of only the globals they reference.

    `namespace` is the globals of the class's module, and `previous` has the old classes that override some of them. A
    function's globals can't be reassigned, so each function is replaced by a clone. This has nothing to do with
    `snapshots.freeze`.
    """
    available = namespace | previous
    frozen = {name: namespace[name] for name in _MODULE_ATTRIBUTES if name in namespace}
    pending: set[str] = set()  # the globals that rebound functions use, which have yet to be copied

    def rebind(value: object) -> object:
        if not isinstance(value, FunctionType) or value.__globals__ is not namespace:
            return value
        pending.update(list_globals(value.__code__))
        return copy_function(value, frozen)

    for name, member in list(vars(cls).items()):
        if isinstance(member, FunctionType):
            setattr(cls, name, rebind(member))
    while pending:
        name = pending.pop()
        if name in available and name not in frozen:
            frozen[name] = rebind(available[name])
