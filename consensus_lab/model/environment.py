"""Reject handlers that keep state outside their node or read the outside world.

A global, a closure or a class attribute is shared by all nodes and by all branches of a search, so writing to one
makes the answer meaningless. This module follows the names in a protocol's code to find the objects it can reach. It
rejects what is evident from the bytecode, and compares the mutable objects before and after each handler call.
"""

from __future__ import annotations

import linecache
import re
import sys
from collections import deque
from collections.abc import Callable, Iterable
from contextlib import suppress
from dis import Instruction
from enum import Enum
from functools import partial
from io import IOBase
from random import Random
from types import BuiltinFunctionType, FunctionType, MethodType, ModuleType
from typing import Any, NamedTuple, NoReturn, cast

from consensus_lab.model._bytecode import disassemble, unwrap
from consensus_lab.model._set_tracking import SetTracking
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.node import Node
from consensus_lab.model.values import ATOMIC_TYPES, Frozen, FrozenObject, Value, freeze, get_attributes, is_plain_class
from consensus_lab.model.values.ordering import Trial

PACKAGE = __name__.partition(".")[0]
SHARED = "which all nodes and schedules share; keep it in a field instead (name: type = default)"
RANDOM = "which the checker can't control; use self.choose(options)"
CLOCK = "but the model has no clock; use self.set_timer(name, after) or a counter"
FILES = "but files are not part of the model; keep the data in a field and list it in durable"
THREADS = "but a handler is one atomic step; use another node or a timer"
FORBIDDEN: dict[str, str] = {  # by module or qualified name
    **dict.fromkeys(("random", "secrets", "numpy.random", "os.urandom", "uuid.uuid1", "uuid.uuid4"), RANDOM),
    **dict.fromkeys(("time", "datetime.datetime.now", "datetime.datetime.utcnow", "datetime.date.today"), CLOCK),
    **dict.fromkeys(("io.open", "sqlite3", "shelve", "tempfile"), FILES),
    **dict.fromkeys(("threading", "multiprocessing", "concurrent", "asyncio", "subprocess"), THREADS),
    "socket": "but nodes communicate only through messages; use self.send(to, message)",
    "builtins.hash": "which varies between processes; use zlib.crc32(text.encode())",
}
ALLOWED = {"random.Random"}  # a generator with a fixed seed is deterministic


class _Watch(NamedTuple):
    """A mutable object, a function that makes a shallow copy of it, and the copy made when it was found."""

    name: str  # ends with a dot if the attributes are watched rather than the items
    target: Any
    copy: Callable[[Any], Any]
    original: Any

    def undo(self) -> str:
        """Restore the object and return the name of the variable or attribute that changed."""
        name, target, copy, original = self
        if not name.endswith("."):
            target.clear()
            (target.update if hasattr(target, "update") else target.extend)(original)
            return name
        current = copy(target)
        changed = sorted(key for key in current | original if current.get(key, ...) is not original.get(key, ...))
        for key in changed:
            if key in original:
                setattr(target, key, original[key])
            else:
                delattr(target, key)
        return name + changed[0]


class Environment:
    """The objects outside a node that the code of some protocols can reach.

    Attributes
    ----------
    classes : list of type
        The reachable classes.
    functions : list of function
        The reachable functions, other than those of libraries.
    set_tracking : SetTracking
        A context in which those functions iterate over sets in sorted order.
    constants : dict
        The objects that would be copied if a field held them, by their frozen value.
    """

    forbidden = tuple(FORBIDDEN)

    def __init__(self, protocols: Iterable[Any]) -> None:
        self._protocols = tuple({id(cls): cls for cls in protocols}.values())
        bases = (base for cls in self._protocols for base in getattr(cls, "__mro__", [cls]))
        self._packages = {_get_package(getattr(base, "__module__", None)) for base in bases}
        self._scan()

    def __reduce__(self) -> tuple[Any, ...]:
        return Environment, (self._protocols,)  # another process must watch its own objects

    def is_library(self, module: str | None) -> bool:
        """Return whether a module's code is trusted and so isn't scanned.

        That is true of Python, this package and installed packages. A package that defines one of the protocols is
        always scanned, so that results don't depend on how it was installed.
        """
        package = _get_package(module)
        if package == PACKAGE or package in sys.stdlib_module_names:
            return True
        file = getattr(sys.modules.get(package), "__file__", None) or ""
        return "site-packages" in file and package != "__main__" and package not in self._packages

    def refresh(self) -> None:
        """Accept the changes made outside handlers, for example by another notebook cell."""
        if self._watches and self._find_changes():
            self._scan()

    def require_unchanged(self) -> None:
        """Raise ProtocolError if an object has changed since `refresh`.

        The change is undone, so that repeating the handler call raises the same error.
        """
        if self._watches and (names := self.undo_changes()):
            raise ProtocolError(f"it changes {names[0]}, {self._advise(SHARED)}")

    def undo_changes(self) -> list[str]:
        """Restore the objects that have changed since `refresh`, and return their names."""
        return [watch.undo() for watch in self._find_changes()]

    def _find_changes(self) -> list[_Watch]:
        return [watch for watch in self._watches if watch.copy(watch.target) != watch.original]

    def _list_roots(self) -> list[tuple[str, Any]]:
        return [(cls.__name__, cls) for cls in self._protocols]

    def _advise(self, advice: str) -> str:
        """Return the end of an error message, given the one for a handler."""
        return advice

    def _scan(self) -> None:
        self.classes: list[type] = []
        self.functions: list[FunctionType] = []
        self.set_tracking = SetTracking()
        self.constants: dict[Value, object] = {}
        self._watches: list[_Watch] = []
        self._assigned: set[str] = set()  # attributes that the code may assign on a class, function or module
        self._pending = self._list_roots()
        seen: dict[int, Any] = {}
        with Trial():  # the iterations of a scan must not count as those of a property
            for name, value in self._pending:
                if type(value) not in ATOMIC_TYPES and id(value) not in seen:
                    seen[id(value)] = value
                    self._visit(name, value)
        self.set_tracking.functions += self.functions
        for value in seen.values():
            if isinstance(value, Enum) and (names := self._assigned | _get_enum_attributes(value).keys()):
                self._watch(f"{type(value).__name__}.{value.name}.", value, partial(_copy_names, names=names))
            is_own = isinstance(value, (type, FunctionType)) and not self.is_library(value.__module__)
            if self._assigned and (is_own or isinstance(value, ModuleType)):
                self._watch(f"{value.__name__}.", value, partial(_copy_names, names=self._assigned))

    def _watch(self, name: str, target: object, copy: Callable[[Any], Any]) -> None:
        self._watches.append(_Watch(name, target, copy, copy(target)))

    def _visit(self, name: str, value: Any) -> None:
        cls, pending = cast("type[object]", type(value)), self._pending
        if issubclass(cls, type):
            self._visit_class(value)
        elif cls is MethodType or cls is BuiltinFunctionType:
            pending += [(name, getattr(value, part, None)) for part in ("__self__", "__func__")]
        elif cls is partial:
            pending += [(name, part) for part in (value.func, *value.args, *value.keywords.values())]
        elif function := unwrap(value):
            for layer in dict.fromkeys([function, value if cls is FunctionType else function]):
                if not self.is_library(layer.__globals__.get("__name__")):
                    self._visit_function(layer)
        elif issubclass(cls, (dict, list, set, deque, bytearray, tuple, frozenset)):
            if not issubclass(cls, (tuple, frozenset, Frozen)):
                self._watch(name, value, dict if issubclass(cls, dict) else set if issubclass(cls, set) else list)
            pending.append((name, self.set_tracking.add_constant(value)))
            pending += [
                (name, item) for item in (value.__class__, *value, *(value.values() if issubclass(cls, dict) else ()))
            ]
        elif issubclass(cls, Enum):
            parts = {"value": value.value, **_get_enum_attributes(value)}
            pending += [(name, cls), *((f"{cls.__name__}.{value.name}.{key}", part) for key, part in parts.items())]
        else:
            pending.append((name, cls))
            if is_plain_class(cls):
                if _get_package(cls.__module__) != PACKAGE:
                    self._watch(f"{name}.", value, get_attributes)
                    with suppress(ProtocolError):  # no field can hold it
                        if type(frozen := freeze(value)) is FrozenObject:
                            self.constants[frozen] = value
                pending += [(f"{name}.{key}", item) for key, item in get_attributes(value).items()]

    def _visit_class(self, cls: Any) -> None:
        self.classes.append(cls)
        self._pending += [(base.__name__, base) for base in cls.__bases__]
        if issubclass(cls, Node) and cls is not Node:
            self._pending.append((cls.__name__, (cls.init_arguments, *cls.state_defaults.values())))
        if not self.is_library(cls.__module__):
            for key, member in vars(cls).items():
                is_internal = key.startswith("_") and key.endswith("_") or key in Node.__annotations__
                if not is_internal or isinstance(member, FunctionType):
                    self._pending.append((f"{cls.__name__}.{key}", member))

    def _visit_function(self, function: FunctionType) -> None:
        code = function.__code__
        if code.co_qualname.startswith("__create_fn__"):  # generated by @dataclass
            return
        if code.co_name == "__annotate__":  # generated by Python 3.14; it captures the class's namespace
            return
        self.functions.append(function)
        captured: dict[str, Any] = {}
        for name, cell in zip(code.co_freevars, function.__closure__ or ()):
            with suppress(ValueError):  # not assigned yet
                captured[name] = cell.cell_contents
        defaults = (*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())
        self._pending.append((f"a default argument of {function.__name__}", defaults))
        ops = disassemble(code)
        for position, op in enumerate(ops):
            name = op.argval
            match op.opname:
                case "STORE_GLOBAL" | "DELETE_GLOBAL":
                    _reject(function, op, f"assigns the global {name}, {self._advise(SHARED)}")
                case "STORE_DEREF" if name in captured:
                    _reject(function, op, f"assigns the nonlocal {name}, {self._advise(SHARED)}")
                case "STORE_ATTR" if ops[position - 1].argrepr != "self":
                    if not re.match(rf"\s*self\.{name}\b", _get_source_line(function, op)):  # as in self.count += 1
                        self._assigned.add(name)
                case "IMPORT_NAME" if name in self.forbidden:
                    _reject(function, op, f"imports {name}, {self._advise(FORBIDDEN[name])}")
                case "LOAD_GLOBAL":
                    value = function.__globals__.get(name, function.__builtins__.get(name))
                    self._visit_reference(function, ops[position:], value)
                case "LOAD_DEREF" if name in captured:
                    self._visit_reference(function, ops[position:], captured[name])
                case _:
                    pass

    def _visit_reference(self, function: FunctionType, ops: tuple[Instruction, ...], value: Any) -> None:
        """Check the dotted name that starts at ``ops[0]``, whose first part refers to `value`."""
        name, path = ops[0].argval, [self._get_qualified_name(value)]
        if value is setattr:
            self._assigned.update(constant for constant in function.__code__.co_consts if isinstance(constant, str))
        self._pending.append((name, value))
        for op in ops[1:]:
            if op.opname not in ("LOAD_ATTR", "LOAD_METHOD"):
                break
            name += f".{op.argval}"
            path.append(op.argval)
            if isinstance(value, ModuleType) and not self.is_library(value.__name__):
                value = vars(value).get(op.argval)
                self._pending.append((name, value))
        qualified = ".".join(path)
        if qualified not in ALLOWED and function.__name__ != "__hash__":
            for prefix in self.forbidden:
                if f"{qualified}.".startswith(f"{prefix}."):
                    _reject(function, ops[0], f"uses {name}, {self._advise(FORBIDDEN[prefix])}")

    def _get_qualified_name(self, value: Any) -> str:
        """Return the name under which `FORBIDDEN` would list a value."""
        if isinstance(value.__self__ if isinstance(value, (MethodType, BuiltinFunctionType)) else value, Random):
            return "random"
        if isinstance(value, (type, FunctionType, BuiltinFunctionType)):
            is_open = value.__name__ == "open" and self.is_library(value.__module__)
            return "io.open" if is_open else f"{value.__module__}.{value.__qualname__}"
        if isinstance(value, ModuleType):
            return value.__name__
        return "io.open" if isinstance(value, IOBase) else ""


def build_constant_error(constants: dict[Value, object]) -> ProtocolError:
    """Build the error for code whose result changes if fields hold the `constants` themselves instead of copies."""
    names = " or ".join(sorted({type(value).__name__ for value in constants.values()}))
    return ProtocolError(
        f"it compares a field with a constant {names} by identity, but a field holds a copy of the object; use an "
        "Enum, a string, or == on a dataclass"
    )


def _copy_names(owner: object, names: set[str]) -> dict[str, Any]:
    namespace = vars(owner)
    return {name: namespace[name] for name in names if name in namespace}


def _get_enum_attributes(member: Enum) -> dict[str, Any]:
    """Return the attributes of an enum member, other than those that the `enum` module adds."""
    return {name: value for name, value in vars(member).items() if not (name.startswith("_") and name.endswith("_"))}


def _get_package(module: str | None) -> str:
    return (module or "").partition(".")[0]


def _get_line_number(op: Instruction) -> int:
    return op.positions and op.positions.lineno or 0


def _get_source_line(function: FunctionType, op: Instruction) -> str:
    return linecache.getline(function.__code__.co_filename, _get_line_number(op))


def _format_location(function: FunctionType, op: Instruction) -> str:
    return f"{function.__qualname__.rpartition('<locals>.')[2]} (line {_get_line_number(op)})"


def _reject(function: FunctionType, op: Instruction, problem: str) -> NoReturn:
    raise ProtocolError(f"{_format_location(function, op)} {problem}")
