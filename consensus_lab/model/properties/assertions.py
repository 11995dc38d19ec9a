"""Treat a handler's failed ``assert``, or any other exception, as a safety violation.

By default the exception propagates as a `HandlerError`, so it can't go unnoticed and costs nothing until it happens.
A search that catches one starts over with ``System(..., halt_on_error=True)``. There the exception is recorded in the
node's state, which makes it an ordinary step that can be found, shrunk, saved and played like any other.
"""

from __future__ import annotations

from collections.abc import Iterable
from types import FunctionType

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.properties.base import CheckResult, Property
from consensus_lab.model.support.introspection import has_statement
from consensus_lab.model.system import System


class Assertion(Property):
    """No handler fails an ``assert`` or raises any other exception.

    `explore`, `verdict` and `fuzz` always report a violation. List this property to also get a result when it holds.
    """

    def check(self, configuration: Configuration) -> CheckResult:
        for i, local in enumerate(configuration.local_states):
            if local.failure:
                return (i,), f"{configuration.system.names[i]} {local.failure}"
        return None


def add_assertion(system: System, properties: Iterable[Property]) -> tuple[Property, ...]:
    """Prepend `Assertion` to the properties if it is needed.

    It is needed if the system halts on errors, or if there are no properties and a handler uses ``assert``.
    """
    properties = tuple(properties)
    is_needed = system.halt_on_error or not properties and _uses_assert(system.classes)
    if is_needed and not any(isinstance(prop, Assertion) for prop in properties):
        return Assertion(), *properties
    return properties


def _uses_assert(classes: Iterable[type]) -> bool:
    """Return whether the source of a method of one of the classes contains an ``assert`` statement."""
    members = {id(member): member for cls in classes for base in cls.__mro__ for member in vars(base).values()}
    return any(type(member) is FunctionType and has_statement(member.__code__, "assert") for member in members.values())
