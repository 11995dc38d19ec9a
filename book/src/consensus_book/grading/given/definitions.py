"""Compare some classes, and all that they use, with an answer's versions of them.

An answer may be one file, several modules, or cells that have run in any order. So this compares the objects that would
run, and not a text. `Definitions` starts at the classes, and records each object that it reaches as a `_Part`. It then
takes the same steps from the answer's classes.

=========  ==========================  =============================================
Object     Compared                    Followed
=========  ==========================  =============================================
class      its name and field names    its bases and members
function   its code; see `functions`   its globals, builtins, closure and defaults
container  its length                  its items
number     its value, as for a string
instance                               its class and attributes
=========  ==========================  =============================================

The steps end at a library. One of its classes must be the same object. One of its instances need only be of the same
class, since a lock or a UUID is new on every run, but a ``timedelta`` or a pattern must have the same value.
"""

import builtins
import re
import sys
from collections import deque
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence, Set
from dataclasses import Field
from datetime import timedelta
from enum import Enum
from functools import partial
from numbers import Number
from types import BuiltinFunctionType, FunctionType, ModuleType, SimpleNamespace
from typing import Any, NamedTuple

from consensus_book.grading.given.functions import list_forms
from consensus_lab import Message
from consensus_lab.model.engine.shared_state import list_wrapped, read_cells
from consensus_lab.model.introspection.source import (
    is_installed,
    is_written_by_dataclass,
    list_annotated,
    list_globals,
    list_names,
    list_strings,
    read_global,
    walk_code,
)
from consensus_lab.model.node import is_generated, split_arguments
from consensus_lab.model.values.ordering import get_uncached_attributes

LIBRARIES = frozenset({"consensus_book", "consensus_lab", *sys.stdlib_module_names})
BOOKKEEPING = ("state_defaults", "_annotated", "_arguments", "_class_body", "_fields", "__annotate_func__")
# IPython puts its own `exit` and `quit` among a notebook's globals.
BUILTINS = {name: value for name, value in vars(builtins).items() if name not in ("exit", "quit")}
FIGURE_SETTINGS = ("caption", "label", "card_fields")  # They can't change a run, unless the code uses them as data.
MISSING: Any = object()
MODULE = "givenstartercode"  # the ``__name__`` under which the recorded objects were made

# Where an object leads. A key is the name of a global, a dot and the name of a member, or else a position.
Steps = dict[str | int, Any]


class Change(NamedTuple):
    """A definition that may differ in an answer."""

    name: str  # such as "Charge" or "Customer.receive"
    original: Any  # in the starter, or MISSING
    value: Any  # in the answer, or MISSING

    @property
    def is_of_builtin(self) -> bool:
        """Whether the starter leaves this name to Python."""
        return self.name in BUILTINS and self.original is BUILTINS[self.name]


class _Part(NamedTuple):
    """An object as it was when it was recorded."""

    forms: set[Hashable]  # An equal object has one of these too.
    steps: Steps
    texts: Sequence[str] = ()  # its fields, or the names and strings by which it may read a member, as in "{0.label}"


class Definitions:
    """Some `roots` by name, and all that they use, other than the definitions whose names are `excluded`.

    Attributes
    ----------
    names : set of str
        The name of each definition that was reached, other than builtins and a library's classes and functions.
    """

    def __init__(self, roots: Mapping[str, Any], excluded: Collection[str]) -> None:
        self._roots = roots
        self._excluded = excluded
        self._parts: dict[int, _Part] = {}  # by the ID of each object, which a root or a step keeps alive
        self.names: set[str] = set()
        queue = deque(roots.items())
        while queue:
            name, value = queue.popleft()
            if value is not BUILTINS.get(name, MISSING) and not _is_exported(name, value):
                self.names.add(name)
            if id(value) not in self._parts:
                part = self._parts[id(value)] = _split(value, _is_from_library(value))
                queue += [(label, part.steps[key]) for key, label in self._name_steps(name, part.steps)]
        words = {word for part in self._parts.values() for text in part.texts for word in re.split(r"[.}!:]", text)}
        self._free_names = [name for name in FIGURE_SETTINGS if name not in words]

    def find_change(self, namespace: Mapping[str, Any]) -> Change | None:
        """Return the first definition that differs among an answer's globals. It may lack any of the roots."""
        queue = deque(Change(name, root, namespace[name]) for name, root in self._roots.items() if name in namespace)
        seen = {}  # Its values keep their IDs from being used again.
        while queue:
            change = name, original, value = queue.popleft()
            if original is MISSING or value is MISSING:
                return change
            if (id(original), id(value)) in seen or _is_allowed(change):
                continue
            seen[id(original), id(value)] = value
            expected, found = self._parts[id(original)], _split(value, _is_from_library(original))
            steps = self._choose_steps(change, expected.steps, found.steps)
            named = self._name_steps(name, steps)
            parts = [Change(label, steps[key], found.steps.get(key, MISSING)) for key, label in named]
            if expected.forms.isdisjoint(found.forms):
                # If a class has other fields, name one of them. One that extends its original has lost none.
                is_rewritten = isinstance(original, type) and isinstance(value, type)
                is_rewritten = is_rewritten and all(base.__name__ != original.__name__ for base in value.__bases__)
                fields = [f"{name}.{each}" for each in {*expected.texts} ^ {*found.texts} if is_rewritten]
                return next((each for each in parts if each.name in fields), change)
            queue += parts
        return None

    def _choose_steps(self, change: Change, expected: Steps, found: Steps) -> Steps:
        """Return the steps to take from a definition in the starter, given those that it has on each side."""
        if isinstance(change.original, type):
            # A new member changes a class, since it may be a handler or hide an inherited one.
            steps = expected | {key: MISSING for key in found if key not in expected}
            fields = list_annotated(change.value) if isinstance(change.value, type) else ()
            free = [f".{name}" for name in self._free_names if name not in fields]
            return {key: steps[key] for key in steps if key not in free or issubclass(change.original, Enum)}
        if isinstance(change.value, FunctionType):
            names = list_names(change.value.__code__)  # It may have lost a print, and with it the use of a global.
            return {key: expected[key] for key in expected if isinstance(key, int) or key.split(".")[-1] in names}
        return expected

    def _name_steps(self, name: str, steps: Steps) -> Iterator[tuple[str | int, str]]:
        """Yield the key of each step that isn't excluded, and the name of the definition that it leads to."""
        for key, value in steps.items():
            class_name = value.__name__ if isinstance(value, type) else ""
            if isinstance(key, str):
                label = name + key if key.startswith(".") else key
            else:
                label = class_name if class_name and not _is_from_library(value) else name
            if label not in self._excluded and class_name not in self._excluded:
                yield key, label


def _is_allowed(change: Change) -> bool:
    """Return whether an answer imports a library's version of a builtin, or has its own ``__name__`` in a string."""
    name, original, value = change
    if type(original) in (str, bytes) and type(value) is type(original):
        pattern = re.sub(MODULE, r"[\\w.]+", re.escape(repr(original)), flags=re.IGNORECASE)
        return re.fullmatch(pattern, repr(value)) is not None
    return change.is_of_builtin and _is_exported(name, value)


def _is_exported(name: str, value: object) -> bool:
    """Return whether a library has a class or a function under a name, or has the function that it wraps."""
    module = sys.modules.get(getattr(value, "__module__", "")) if _is_from_library(value) else None
    exported = getattr(module, name, MISSING) if module and _is_from_library(module) else MISSING
    return exported is not MISSING and (exported is value or exported is getattr(value, "__wrapped__", None))


def _is_from_library(value: object) -> bool:
    """Return whether Python or an installed package defines a class, a function, a module or an instance's class."""
    if isinstance(value, FunctionType):
        module = str(value.__globals__.get("__name__"))
    elif isinstance(value, ModuleType):
        module = value.__name__
    else:
        module = str((value if isinstance(value, type) else type(value)).__module__)
    return module.partition(".")[0] in LIBRARIES or (module != "__main__" and is_installed(module))


def _split(value: Any, is_library: bool) -> _Part:
    """Return what to compare in an object, and where it leads."""
    if isinstance(value, type):
        if is_library and not is_generated(value) and "<locals>" not in value.__qualname__:
            return _Part({value}, {})
        _, arguments = split_arguments(value)
        fields = list_annotated(value)
        return _Part({(value.__name__, fields)}, {0: value.__bases__, 1: arguments} | _list_members(value), fields)
    if isinstance(value, FunctionType):
        closure = read_cells(dict(zip(value.__code__.co_freevars, value.__closure__ or ())))
        steps: Steps = dict(enumerate([value.__defaults__, value.__kwdefaults__, closure]))
        code = value.__code__
        texts = [*list_names(code), *(text for nested in walk_code(code) for text in list_strings(nested))]
        return _Part(list_forms(code, not is_library), steps if is_library else steps | _list_globals(value), texts)
    if isinstance(value, BuiltinFunctionType) and isinstance(value.__self__, re.Pattern):
        return _Part({value.__name__}, {0: value.__self__})
    if isinstance(value, ModuleType | BuiltinFunctionType):
        return _Part({(value.__name__, getattr(value, "__module__", None))}, {})
    if isinstance(value, Number | str | bytes | range | timedelta):
        return _Part({repr(value)}, {0: type(value)}, [str(value)])
    items = _list_items(value, is_library)
    return _Part({len(items)}, dict(enumerate([type(value), *items])))


def _list_members(cls: type) -> Steps:
    """Return the members that the author of a class wrote, as opposed to Python or a base class."""
    members: Steps = {f".{name}": ... for name in list_annotated(cls)}  # A field need not have a default.
    for name, member in vars(cls).items():
        functions = [each for each in list_wrapped(member) if isinstance(each, FunctionType)]
        is_internal = name.startswith("_") and name.endswith("_") and not functions
        is_written = any(is_written_by_dataclass(each.__code__) for each in functions)
        if not (is_internal or is_written or name in BOOKKEEPING):
            members[f".{name}"] = member
    fields = vars(cls).get("__dataclass_fields__", {})  # A mutable default is only there.
    return members | {f".{name}": fields[name] for name in list_annotated(cls) if name in fields}


def _list_globals(function: FunctionType) -> Steps:
    """Return the globals and builtins that a function uses, and each attribute that it names in a module among them."""
    namespace = function.__globals__
    used = *list_globals(function.__code__), "print"  # An answer may add a print.
    names = [name for name in used if (name in namespace or name in BUILTINS) and not name.startswith("__")]
    found = [(name, read_global(namespace, name, BUILTINS.get(name))) for name in names]
    for name, value in found:  # The list grows as modules are found.
        is_parent = isinstance(value, ModuleType) and ("." not in name or "." in value.__name__)
        if is_parent and not _is_from_library(value):
            attributes = [each for each in list_names(function.__code__) if each in vars(value)]
            found += [(f"{name}.{each}", vars(value)[each]) for each in attributes if each not in name.split(".")]
    return dict(found)


def _list_items(value: Any, is_library: bool) -> Sequence[Any]:
    """Return what a container, a wrapper of functions or another instance holds."""
    if isinstance(value, Mapping):
        return list(value.items())
    if isinstance(value, Set):
        return sorted(value, key=repr)
    if isinstance(value, tuple | list | deque):
        return value
    if isinstance(value, Message):
        return value._values()  # pyright: ignore[reportPrivateUsage]
    if isinstance(value, Field):
        return [value.default, value.default_factory]
    if isinstance(value, partial):
        return [value.func, value.args, value.keywords]
    if isinstance(value, re.Pattern):
        return [value.pattern, value.flags]
    if is_library and not isinstance(value, SimpleNamespace):
        return list_wrapped(value)
    return list(get_uncached_attributes(value).items())
