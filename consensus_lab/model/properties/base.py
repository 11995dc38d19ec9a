"""The `Property` base class, and the functions through which every check calls a property.

A property is checked one configuration at a time. A safety property can be violated at any step. An eventual property
is violated only if a run ends, or can continue forever, without satisfying it.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Protocol, cast

from consensus_lab.model.configuration import Configuration, explain_missing_field
from consensus_lab.model.errors import INTERRUPTS, DictOrderError, ProtocolError
from consensus_lab.model.events import Event, MessageRecord
from consensus_lab.model.local_state import Reaction
from consensus_lab.model.properties.guard import forget_guards, get_guard
from consensus_lab.model.support.output import ignore_breakpoints
from consensus_lab.model.support.validation import as_tuple
from consensus_lab.model.system import System
from consensus_lab.model.values.ordering import Trial, require_any_order

CheckResult = tuple[tuple[int, ...], str] | None  # the nodes responsible and a reason, or None if the property holds

CHECK_HINT = 'return None if the property holds, or else the nodes and a reason, e.g. (0, 1), "both are inside"'


@dataclass(frozen=True)
class Violation:
    """Where and why a run violates a property.

    Attributes
    ----------
    step : int
        The number of events up to the violation; 0 is the initial configuration.
    nodes : tuple of int
        The nodes responsible.
    reason : str
        A human-readable explanation.
    """

    step: int
    nodes: tuple[int, ...]
    reason: str


class RunLike(Protocol):
    """The parts of a `Run` that properties read. A run checks its properties, so they can't import it."""

    system: System
    events: tuple[Event, ...]

    @cached_property
    def configurations(self) -> tuple[Configuration, ...]: ...
    @cached_property
    def message_records(self) -> tuple[MessageRecord, ...]: ...
    @property
    def last(self) -> Configuration: ...
    def reaction(self, step: int) -> Reaction: ...
    def __len__(self) -> int: ...


class _ClassName:
    """A descriptor that returns the class name. Unlike with `property`, instances can override it."""

    def __get__(self, prop: object, cls: type) -> str:
        return cls.__name__


class Property:
    """A requirement on every run of a protocol.

    To define one, subclass this and implement `check`. Its result must depend only on the configuration, and it must
    not change anything, including its own attributes.

    Attributes
    ----------
    name : str
        The name shown in results. Defaults to the class name.
    eventual : bool
        Whether only a finished run can violate the property.
    sometimes : bool
        Whether this is a reachability property; see `Sometimes`.
    needs_history : bool
        Whether the property depends on the order of past operations, like `Linearizable`. It then defines
        `violation` instead of `check`, and `explore` refuses it.
    vacuous_reason : str
        Why a check is inconclusive if no configuration satisfies `is_exercised`.

    Examples
    --------
    >>> class OneInside(Property):
    ...     def check(self, configuration):
    ...         inside = tuple(i for i in configuration.system.nodes if configuration.state(i)["inside"])
    ...         return (inside, "more than one is inside") if len(inside) > 1 else None
    >>> OneInside().name
    'OneInside'
    """

    eventual: bool = False
    sometimes: bool = False
    needs_history: bool = False
    vacuous_reason: str = "its premise never occurs"
    name: str = cast("str", _ClassName())

    def check(self, configuration: Configuration) -> CheckResult:
        """Return None if the property holds in `configuration`, or else (nodes, reason)."""
        raise NotImplementedError

    def is_exercised(self, configuration: Configuration) -> bool:
        """Return whether the property's premise occurs in `configuration`. If it never does, nothing was checked."""
        return True

    def violation(self, run: Any) -> Violation | None:
        """Return the first violation in a `Run`, or None."""
        configurations: tuple[Configuration, ...] = run.configurations
        steps = [(len(run), omit_delivered(run))] if self.eventual else enumerate(configurations)
        for step, configuration in steps:
            if result := check_property(self, configuration):
                return Violation(step, *result)
        return None

    def is_satisfied(self, configuration: Configuration) -> bool:
        """Return whether an eventual property holds regardless of what follows `configuration`."""
        return False

    def is_waiting(self, configuration: Configuration) -> bool:
        """Return whether an eventual property may still need something to happen after `configuration`."""
        return not self.is_satisfied(configuration)


def require_properties(properties: Any) -> tuple[Property, ...]:
    """Validate the `properties` argument and return a tuple of uniquely named properties."""
    cls = properties if issubclass(type(properties), type) else properties.__class__
    if issubclass(cls, Property):
        raise ProtocolError(f"properties must be a sequence, got {properties!r}; use properties=({cls.__name__}(),)")
    items = as_tuple(properties, "properties must be a sequence such as (Agreement(), Validity())")
    for prop in items:
        if isinstance(prop, type) and issubclass(prop, Property):
            raise ProtocolError(f"properties: {prop.__name__} is a class; pass an instance, {prop.__name__}()")
        if not isinstance(prop, Property):
            raise ProtocolError(f"properties must be Property instances, got {prop!r}")
        if not isinstance(prop.name, str) or not prop.name:  # pyright: ignore[reportUnnecessaryIsInstance]
            raise ProtocolError(f"{type(prop).__name__}.name must be a non-empty string, got {prop.name!r}")
    names = [prop.name for prop in items]
    for name in names:
        if names.count(name) > 1:
            raise ProtocolError(f"properties must have unique names, got {name} more than once; pass name=...")
    forget_guards()
    return items


def check_property(prop: Property, configuration: Configuration) -> CheckResult:
    """Call `prop.check`; raise ProtocolError if it fails or returns a malformed result."""
    result = evaluate(prop, prop.check, configuration)
    match result:
        case None:
            return None
        case ((*nodes,), str(reason)) if reason and all(
            type(i) is int and 0 <= i < configuration.system.n for i in nodes
        ):
            return tuple(nodes), reason
        case _:
            raise ProtocolError(f"{prop.name}: check(configuration) returned {result!r:.80}; {CHECK_HINT}")


def evaluate(prop: Property, function: Callable[[Configuration], Any], configuration: Configuration) -> Any:
    """Call a property's function, wrapping any exception in a ProtocolError that shows the configuration."""

    def differs(trial: Trial) -> bool:
        with ignore_breakpoints():
            return bool(_call(prop, function, configuration, trial)) != bool(result)

    result = _call(prop, function, configuration, first := Trial())
    # The properties of the library's protocols iterate over large dicts, and don't depend on their order.
    is_trusted = type(prop).__module__.startswith("consensus_lab.protocols.")
    if first.sizes and configuration.system.runner.checks_order and not is_trusted:
        require_any_order(prop.name, first, differs)
    return result


def _call(prop: Property, function: Callable[[Configuration], Any], configuration: Configuration, trial: Trial) -> Any:
    try:
        with trial:
            return get_guard(prop).call(function, configuration)
    except (DictOrderError, *INTERRUPTS):
        raise
    except NotImplementedError:
        advice = f"{CHECK_HINT}. For a property of whole runs, set needs_history = True and use fuzz"
        raise ProtocolError(f"{prop.name} must define check(self, configuration); {advice}") from None
    except Exception as error:
        detail = str(error) if isinstance(error, ProtocolError) else f"it raised {type(error).__name__}: {error}"
        detail = explain_missing_field(configuration.system, error) or detail
        raise ProtocolError(f"{prop.name}: {detail}, while checking {configuration.describe()}") from error


def omit_delivered(run: RunLike) -> Configuration:
    """Return the last configuration without the messages that a lossy network has delivered and need not repeat."""
    if not run.system.network.retains_messages:
        return run.last
    envelopes = [record.envelope for record in run.message_records if record.end is None]
    return run.last.with_network(frozenset((e.sender, e.receiver, e.message, 0) for e in envelopes))
