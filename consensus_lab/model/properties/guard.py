"""Call a property so that it can't give a wrong answer without an error.

A search calls a property on copies of the nodes, in no particular order, and skips calls whose result it knows. A
property must therefore remember nothing between calls.
"""

from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, nullcontext
from io import IOBase
from typing import Any

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Envelope
from consensus_lab.model.message import ENVELOPE_HINT
from consensus_lab.model.support.introspection import list_names
from consensus_lab.model.values.purity import HASH, Guard

MAX_GUARDS = 100
PURE = (
    "but a property must depend only on its argument, because configurations are checked in no particular order; to "
    "remember the past, record it in a field of the node"
)


class PropertyGuard(Guard):
    """A `Guard` for the functions of a property."""

    def __init__(self, prop: object) -> None:
        super().__init__([prop, type(prop), *filter(callable, vars(prop).values())])
        for name, value in self.shared.objects:
            if issubclass(type(value), Iterator) and not isinstance(value, IOBase):
                raise ProtocolError(f"it uses {name}, an iterator, which the first check would use up; make it a list")
        # `type(envelope) is Vote` is never true, and only a stand-in for `type` can notice that mistake.
        names = {name for function in self.shared.functions for name in list_names(function.__code__)}
        has_envelopes = "in_flight" in names or type(prop).__name__ == "EveryMessage"
        is_suspect = "type" in names and has_envelopes and "Envelope" not in names
        self._namespaces = [function.__globals__ for function in self.shared.functions] if is_suspect else []

    def call(self, function: Callable[[Configuration], Any], configuration: Configuration) -> Any:
        """Call one of the property's functions on a copy of `configuration`, with its own node objects."""
        if not self.shared.functions:  # a property of this package
            return function(configuration.with_network(configuration.network))
        with self, _shadow_type(self._namespaces) if self._namespaces else nullcontext():
            try:
                return function(configuration.copy_for_property())
            except TypeError as error:
                if "unhashable" not in str(error):
                    raise
            # Frozen values are hashable, so set(c.decisions.values()) works even if the decisions are lists.
            return function(configuration.with_network(configuration.network))

    def _make_error(self, problem: str, advice: str) -> ProtocolError:
        return super()._make_error(problem, advice if advice is HASH else PURE)


def _get_type(value: object) -> type:
    if isinstance(value, Envelope):
        raise ProtocolError(f"it tests the type of an envelope; {ENVELOPE_HINT}")
    return type(value)


@contextmanager
def _shadow_type(namespaces: list[dict[str, Any]]) -> Generator[None]:
    """Hide the built-in `type` behind `_get_type` in some global namespaces."""
    for namespace in namespaces:
        namespace.setdefault("type", _get_type)
    try:
        yield
    finally:
        for namespace in namespaces:
            if namespace.get("type") is _get_type:
                del namespace["type"]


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
