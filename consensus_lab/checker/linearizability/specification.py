"""Adapt a user's state machine to the search, which needs hashable states, and hints that describe its `apply`."""

import sys
from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from copy import deepcopy
from dataclasses import dataclass, field
from functools import partial
from inspect import getattr_static
from operator import call
from types import FunctionType
from typing import Any

from consensus_lab.checker.linearizability.history import Operation
from consensus_lab.model.engine.purity import Guard
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.node import is_hashable_value
from consensus_lab.model.values.snapshots import (
    MAX_DEPTH,
    PLAIN_TYPES,
    Freezer,
    Frozen,
    Snapshot,
    explain_unsupported,
    freeze,
    is_hashable,
    thaw,
)

RESPONSE = "a response"


class HashableSpecification:
    """Adapts a specification whose state may be mutable, by giving the search snapshots of it."""

    def __init__(self, machine: Any, history: Sequence[Operation]) -> None:
        _reject_inherited_key(machine, history)
        guard = Guard([machine])
        # The guard's `call` orders a new set as node 0 does, if the machine builds any.
        self._apply = machine.apply if guard.call is call else partial(guard.call, machine.apply)
        self.key = _find_hint(machine, "key")
        self.initial = _freeze_state(machine.initial)
        is_read_only = _find_hint(machine, "is_read_only")
        # For each operation, by ``id``, its command as `apply` takes it, and whether that is read-only.
        self.commands = {
            id(op): (command, is_read_only(op.command))
            for op, command in zip(history, _freeze_commands(history, guard))
        }
        answers = [op.answer for op in history if op.returned is not None]
        _ValueFreezer(RESPONSE).freeze(answers)  # only to refuse those that ``==`` can't compare

    def apply(self, state: Any, command: Any) -> tuple[Any, Any]:
        """Return a snapshot of the next state, and the response."""
        if type(command) is Frozen:
            command = thaw(command)
        if type(state) in PLAIN_TYPES:
            after, answer = self._apply(state, command)
        else:
            after, answer = self._apply(state.copy_value() if type(state) is _AliasedState else thaw(state), command)
        if after is state or type(after) in PLAIN_TYPES:  # It is its own snapshot.
            return after, answer
        return _freeze_state(after), answer


def partition_by_key(history: Sequence[Operation], key: Callable[[Any], Any]) -> list[Sequence[Operation]]:
    """Split a history into one subhistory per independent object."""
    objects = defaultdict(list)
    for op in history:
        object_key = key(op.command)  # None means that the command may affect every object
        with suppress(ProtocolError):
            if not is_hashable_value(object_key):  # Snapshots of the others would tell 1 from 1.0.
                object_key = freeze(object_key, sort=True)
        objects[object_key].append(op)
    return [history] if None in objects else list(objects.values())


def _find_hint(machine: Any, name: str) -> Callable[[Any], Any]:
    """Return an optional method of a machine, or one that returns None if it is missing or is about another `apply`."""
    hint: Any = getattr(machine, name, None)
    return hint if hint and _find_outdated_supplier(machine, name) is None else lambda command: None


def _find_outdated_supplier(machine: Any, name: str) -> Any:
    """Return the class or object that gives a machine an optional method, if it has another `apply`, or else None."""
    holders = [holder for holder in (machine, *type(machine).__mro__) if name in getattr(holder, "__dict__", ())]
    method = getattr(machine, name, None)
    supplier = holders[0] if holders else getattr(method, "__self__", None)  # the object behind a ``__getattr__``
    described = getattr_static(supplier, "apply", None)  # None if the supplier is a mixin that has only hints
    is_valid = described is None or described is getattr_static(machine, "apply", described)
    return None if is_valid else supplier


def _reject_inherited_key(machine: Any, history: Sequence[Operation]) -> None:
    """Raise ProtocolError if a `key` that describes another `apply` would split the history.

    Using it is wrong if the new `apply` relates two keys, and ignoring it is wrong if `apply` sees one key's state.
    """
    supplier = _find_outdated_supplier(machine, "key")
    if supplier is None or not callable(machine.key):
        return
    base = supplier if isinstance(supplier, type) else type(supplier)
    if base.__module__.startswith("consensus_lab."):  # The built-in machines see the whole state.
        return
    try:
        objects = partition_by_key(history, machine.key)
    except Exception:  # The subclass has added a command that has no key, so nothing can be split.
        return
    if len(objects) > 1:
        method = f"{base.__name__}.key"
        if isinstance(getattr_static(base, "key", None), staticmethod):
            method = f"staticmethod({method})"
        name = type(machine).__name__
        raise ProtocolError(
            f"a machine that overrides apply must say whether its keys are still independent, but {name} only inherits "
            f"key from {base.__name__}; in {name}, write key = {method} to check each key separately, or key = None to "
            "give apply one state for all of them"
        )


@dataclass(frozen=True)
class _AliasedState:
    """The snapshot of a state that holds a mutable object twice, which `thaw` would split into two objects."""

    snapshot: Frozen
    references: tuple[int, ...]  # see `_StateFreezer`
    value: Any = field(compare=False)

    def copy_value(self) -> Any:
        """Return a deep copy of the state. The parts that the snapshot holds, such as markers, aren't copied."""
        parts: list[Any] = [self.snapshot]
        for part in parts:  # The list grows as nested parts are found.
            if isinstance(part, (tuple, frozenset)):
                parts += part
        return deepcopy(self.value, memo={id(part): part for part in parts})


def _freeze_state(state: Any) -> Snapshot:
    """Return a hashable snapshot of a machine's state."""
    freezer = _StateFreezer("the machine's state")
    snapshot = freezer.freeze(state)
    if len(freezer.references) > len(freezer.numbers):
        return _AliasedState(snapshot, tuple(freezer.references), state)
    return snapshot


def _freeze_commands(history: Sequence[Operation], guard: Guard) -> list[Any]:
    """Return each command, or its snapshot if it needs copying. Refuse to copy a machine's constant.

    Equal plain commands become one object. Any others may differ though they are equal, as 1 and True do.
    """
    commands = [op.command for op in history]
    plain: dict[Snapshot, Any] = {}
    for index, command in enumerate(commands):
        # A command that has no faithful copy, such as one that holds the same object twice, is passed as it is.
        with suppress(ProtocolError):
            snapshot = _LenientFreezer("a command", owners={}).freeze(command)
            commands[index] = snapshot if type(snapshot) is Frozen else plain.setdefault(snapshot, command)
    guard.reject_copies(tuple(command for command in commands if type(command) is Frozen))
    return commands


class _LenientFreezer(Freezer):
    """Also accepts what a node can't hold but needs no copy, such as a marker or a NumPy number."""

    def freeze(self, value: Any, depth: int = 0) -> Snapshot:
        # A node may hold neither nan nor a long linked list, but a machine may.
        if isinstance(value, float):
            return Frozen(object, value, repr(value))
        if depth == MAX_DEPTH and is_hashable(value):
            return Frozen(object, value)
        return super().freeze(value, depth)

    def _freeze_object(self, value: Any, depth: int) -> Snapshot:
        cls = type(value)
        if explain_unsupported(cls) and (self.where == RESPONSE or is_hashable(value)):
            return Frozen(object, value, cls)
        return super()._freeze_object(value, depth)


class _ValueFreezer(_LenientFreezer):
    """Refuses an object that would differ from its copy."""

    def _freeze_object(self, value: Any, depth: int) -> Snapshot:
        cls = type(value)
        if cls.__eq__ is object.__eq__ and cls is not object:
            problem = f"holds a {cls.__name__}, which compares by identity"
            self._reject(f"must compare by value, but it {problem}; use a dataclass or an enum")
        return super()._freeze_object(value, depth)


class _StateFreezer(_ValueFreezer):
    """Numbers the mutable objects in a state, and lists the number at each place that holds one."""

    def __init__(self, where: str) -> None:
        super().__init__(where)
        self.numbers: dict[int, int] = {}  # by ``id``
        self.references: list[int] = []

    def _freeze_object(self, value: Any, depth: int) -> Snapshot:
        cls = type(value)
        if (problem := explain_unsupported(cls)) and not _is_standard(cls):
            # ``==`` may overlook a part if the user wrote it, or if a subclass adds attributes to a type such as `str`.
            methods = [method for method in (cls.__eq__, cls.__hash__) if type(method) is FunctionType]
            if not all(map(_is_standard, methods)) or getattr(value, "__dict__", None):
                self._reject(problem)
        return super()._freeze_object(value, depth)

    def _claim(self, value: object) -> None:
        number = self.numbers.setdefault(id(value), len(self.numbers))
        self.references.append(number)


def _is_standard(definition: Any) -> bool:
    return str(definition.__module__).partition(".")[0] in sys.stdlib_module_names
