"""Reject properties that can't mean what they say.

A search calls a property on copies of the nodes, in no particular order, and skips calls whose result it knows. A
property that remembers something between calls, or that relies on the identity of an object, would give a wrong answer
without any error.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cached_property
from io import IOBase
from typing import Any, cast

from consensus_lab.model._bytecode import walk_code
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.environment import FORBIDDEN, PACKAGE, Environment, build_constant_error
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Envelope
from consensus_lab.model.message import ENVELOPE_HINT
from consensus_lab.model.property_call import PropertyCall, current_call
from consensus_lab.model.values import Value, get_attributes, originals

MAX_GUARDS = 100
PURE = (
    "but a property must depend only on its argument, because configurations are checked in no particular order; to "
    "remember the past, record it in a field of the node"
)


class PropertyGuard(Environment):
    """The objects that the code of a property can reach, and the checks that each call of it must pass."""

    forbidden = tuple(name for name in FORBIDDEN if name != "builtins.hash")

    def __init__(self, prop: object) -> None:
        self._prop = prop
        super().__init__([type(prop), *filter(callable, vars(prop).values())])
        codes = [code for function in self.functions for code in walk_code(function.__code__)]
        self._names_envelope = Envelope in self.classes or any("Envelope" in code.co_names for code in codes)

    def call(self, function: Callable[[Configuration], Any], configuration: Configuration) -> Any:
        """Call one of the property's functions on a copy of `configuration`, with its own node objects."""
        if not self.functions:  # a property of this package
            return function(configuration.with_network(configuration.network))
        self.refresh()
        call = PropertyCall()
        try:
            result = self._call_as(call, function, configuration)
        except TypeError as error:  # as in set(c.decisions.values()), if the decisions are lists
            if not (call.has_copied_snapshot and "unhashable" in str(error)):
                raise
            result = self._call_as(call := PropertyCall(uses_snapshots=True), function, configuration)
        self.require_unchanged()
        if Envelope in self.set_tracking.loaded_classes and not self._names_envelope:  # as in type(envelope) is Vote
            raise ProtocolError(f"it tests the type of an envelope; {ENVELOPE_HINT}")
        if call.has_hashed_envelope:
            self._repeat(PropertyCall(hashes_messages=True), function, configuration)
        if constants := self.constants | configuration.system.runner.environment.constants:
            if self._repeat(PropertyCall(), function, configuration, constants) not in (None, bool(result)):
                raise build_constant_error(constants)
        if call.has_duplicates:
            if self._repeat(PropertyCall(shares_copies=True), function, configuration) not in (None, bool(result)):
                names = " or ".join(sorted({type(copy).__name__ for copy in call.copies.values()}))
                raise ProtocolError(
                    f"it compares {names} objects by identity, but each field holds a copy of its own; compare with =="
                    ", which needs a dataclass or an __eq__ method"
                )
        return result

    def _call_as(
        self, call: PropertyCall, function: Callable[[Configuration], Any], configuration: Configuration
    ) -> Any:
        token = current_call.set(call)
        try:
            with configuration.system.runner.environment.set_tracking, self.set_tracking:
                return function(configuration.copy_for_property())
        finally:
            current_call.reset(token)

    def _repeat(
        self,
        call: PropertyCall,
        function: Callable[[Configuration], Any],
        configuration: Configuration,
        constants: dict[Value, object] | None = None,
    ) -> bool | None:
        """Repeat a call, with `constants` instead of their copies. Return None if it fails or changes an object."""
        protocol, result = configuration.system.runner.environment, None
        protocol.refresh()
        token = originals.set(constants)
        try:
            result = bool(self._call_as(call, function, configuration))
            if call.shares_copies and any(value != copy for (value, _), copy in call.copies.items()):
                result = None
        except Exception as error:
            if ENVELOPE_HINT in str(error):
                raise
        finally:
            originals.reset(token)
            changed = self.undo_changes() + protocol.undo_changes()
        return None if changed else result

    def _list_roots(self) -> list[tuple[str, Any]]:
        return [("self", self._prop)]

    def _advise(self, advice: str) -> str:
        return PURE

    def _visit(self, name: str, value: Any) -> None:
        cls = cast("type[object]", type(value))
        if issubclass(cls, Iterator) and not issubclass(cls, IOBase):
            raise ProtocolError(f"it uses {name}, an iterator, which the first check would use up; make it a list")
        if hasattr(cls, "is_exercised"):  # a property
            self._pending += [(name, cls), *((f"self.{key}", item) for key, item in _copy_state(value).items())]
            if not cls.__module__.startswith(f"{PACKAGE}."):
                self._watch("self.", value, _copy_state)
        elif issubclass(cls, (type, tuple, set, frozenset)) or not cls.__module__.startswith(f"{PACKAGE}."):
            super()._visit(name, value)  # but not a System, which has caches


def _copy_state(prop: object) -> dict[str, Any]:
    """Return the attributes of a property, other than those that `functools.cached_property` adds."""
    items = get_attributes(prop).items()
    return {name: value for name, value in items if not isinstance(getattr(type(prop), name, None), cached_property)}


_guards: dict[int, PropertyGuard] = {}  # by the id() of the property, which the guard keeps alive


def get_guard(prop: object) -> PropertyGuard:
    """Return the guard of a property, scanning its code on first use."""
    guard = _guards.get(id(prop))
    if guard is None:
        if len(_guards) >= MAX_GUARDS:
            forget_guards()
        guard = _guards[id(prop)] = PropertyGuard(prop)
    return guard


def forget_guards() -> None:
    """Have every property scanned again, since the names that it uses may have been redefined."""
    _guards.clear()
