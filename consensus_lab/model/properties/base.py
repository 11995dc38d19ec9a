"""The `Property` base class and the consensus properties: Agreement, Validity and Termination.

A property is checked one configuration at a time. A safety property can be violated at any step. An eventual property
is violated only if a run ends, or can continue forever, without satisfying it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, cast

from consensus_lab.model.configuration import Configuration, explain_missing_field
from consensus_lab.model.errors import DictOrderError, ProtocolError
from consensus_lab.model.events import FAULTS, Event, Timeout, without_choices
from consensus_lab.model.property_guard import forget_guards, get_guard
from consensus_lab.model.support.text import join_words
from consensus_lab.model.support.validation import as_tuple
from consensus_lab.model.values import Value, freeze, is_same_decision, show
from consensus_lab.model.values.ordering import Trial

if TYPE_CHECKING:
    from consensus_lab.model.run import Run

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
        `violation` and ``create_search`` instead of `check`.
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

    def violation(self, run: Run) -> Violation | None:
        """Return the first violation in `run`, or None."""
        steps = [(len(run), omit_delivered(run))] if self.eventual else enumerate(run.configurations)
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
            raise ProtocolError(f"properties must have unique names, got {name} more than once")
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
    runner, first = configuration.system.runner, Trial()
    result = _call(prop, function, configuration, first)
    # The properties of the library's protocols iterate over large sets, and don't depend on their order.
    if first.iterations and not type(prop).__module__.startswith("consensus_lab.protocols."):
        runner.check_order(
            prop.name, first, lambda trial: bool(_call(prop, function, configuration, trial)) != bool(result)
        )
    return result


def _call(prop: Property, function: Callable[[Configuration], Any], configuration: Configuration, trial: Trial) -> Any:
    try:
        with trial:
            return get_guard(prop).call(function, configuration)
    except DictOrderError:
        raise
    except NotImplementedError:
        raise ProtocolError(f"{prop.name} must define check(self, configuration); {CHECK_HINT}") from None
    except Exception as error:
        detail = str(error) if isinstance(error, ProtocolError) else f"it raised {type(error).__name__}: {error}"
        detail = explain_missing_field(configuration.system, error) or detail
        raise ProtocolError(f"{prop.name}: {detail}, while checking {configuration.describe()}") from error


def list_decisions(configuration: Configuration) -> list[tuple[int, Value]]:
    """Return (node, value) for every decision in node order, including conflicting decisions of one node."""
    return [(i, value) for i, local in enumerate(configuration.local_states) for value in local.decisions]


class _DecisionProperty(Property):
    """A safety property that holds vacuously until a node decides."""

    vacuous_reason = "no node ever decides"

    def is_exercised(self, configuration: Configuration) -> bool:
        return bool(list_decisions(configuration))


class Agreement(_DecisionProperty):
    """All decisions are the same, and no node changes its decision."""

    def check(self, configuration: Configuration) -> CheckResult:
        decisions = list_decisions(configuration)
        for i, value in decisions:
            first, agreed = decisions[0]
            if not is_same_decision(value, agreed):
                names = configuration.system.names
                connector = "then" if i == first else f"{names[i]} decided"
                return (first, i), f"{names[first]} decided {show(agreed)}, {connector} {show(value)}"
        return None


class Validity(_DecisionProperty):
    """Every decided value was proposed earlier. Proposing a tuple also counts as proposing each of its items.

    Parameters
    ----------
    also : iterable
        Values that may be decided without being proposed, such as "abort" in atomic commit.
    """

    def __init__(self, also: Iterable[Value] = ()) -> None:
        self.also = freeze(tuple(also))

    def check(self, configuration: Configuration) -> CheckResult:
        proposed = [*frozenset(configuration.proposed), *self.also]
        proposed += [item for batch in proposed if issubclass(type(batch), tuple) for item in batch]
        for i, value in list_decisions(configuration):
            if not any(is_same_decision(value, proposal) for proposal in proposed):
                return (i,), f"{configuration.system.names[i]} decided {show(value)}, which nobody has proposed"
        return None


class Termination(Property):
    """Once a value is proposed, every node that stays up decides.

    A run violates this if a live node is undecided when it ends quiescent (only faults are enabled) or in a fair cycle.
    In a system with no planned proposals, nodes must decide without one. A lossy network has to deliver a message only
    if it is sent again and again.
    """

    eventual = True
    vacuous_reason = "no node is required to decide"

    def undecided(self, configuration: Configuration) -> tuple[int, ...]:
        """Return the live nodes that have yet to decide in `configuration`."""
        classes = configuration.system.classes
        nodes = enumerate(configuration.local_states)
        return tuple(i for i, local in nodes if local.up and not local.decisions and classes[i].decides)

    def is_exercised(self, configuration: Configuration) -> bool:
        return any(cls.decides for cls in configuration.system.classes)

    def is_waiting(self, configuration: Configuration) -> bool:
        return bool(self.undecided(configuration) and (configuration.proposed or not configuration.system.proposals))

    def check(self, configuration: Configuration) -> CheckResult:
        if self.is_waiting(configuration) and configuration.system.is_quiescent(configuration):
            return self._describe_undecided(configuration, "no more progress is possible")
        return None

    def violation(self, run: Run) -> Violation | None:
        if self.is_waiting(run.last) and (cycle := describe_fair_cycle(run)):
            return Violation(len(run), *self._describe_undecided(run.last, cycle))
        return super().violation(run)

    def _describe_undecided(self, configuration: Configuration, cause: str) -> tuple[tuple[int, ...], str]:
        waiting = self.undecided(configuration)
        names = join_words(configuration.system.names[i] for i in waiting)
        return waiting, f"{cause}, and {names} {'has' if len(waiting) == 1 else 'have'} not decided"

    def is_satisfied(self, configuration: Configuration) -> bool:
        return bool(list_decisions(configuration)) and not self.undecided(configuration)


CONSENSUS = (Agreement(), Validity(), Termination())


# -- Fairness: a run that ends in a weakly fair cycle stands for an infinite run --


def omit_delivered(run: Run) -> Configuration:
    """Return the last configuration without the messages that a lossy network has delivered and need not repeat."""
    if not run.system.network.retains_messages:
        return run.last
    envelopes = [record.envelope for record in run.message_records if record.end is None]
    return run.last.with_network(frozenset((e.sender, e.receiver, e.message, 0) for e in envelopes))


def describe_fair_cycle(run: Run, first: int = 0) -> str | None:
    """Describe the fair cycle that ends `run` and starts at step `first` or later, or return None if there is none."""
    first = max([first, *(step for step, event in enumerate(run.events, 1) if isinstance(event, FAULTS))])
    # If the longest cycle starves an event, so does every shorter one.
    start = next((step for step in range(first, len(run)) if is_repeat(run.configurations[step], run.last)), None)
    if start is None or not _is_fair(run, start):
        return None
    count = len(run) - start
    return f"the last {f'{count} steps' if count > 1 else 'step'} can repeat forever"


def is_repeat(earlier: Configuration, later: Configuration) -> bool:
    """Return whether two configurations are equal, apart from messages to crashed nodes."""
    if earlier.with_network(later.network) != later:
        return False
    return later.crashed.issuperset(receiver for _, receiver, _, _ in earlier.network ^ later.network)


def _is_fair(run: Run, start: int) -> bool:
    """Return whether every event that stays enabled from step `start` on also happens."""
    starved = _find_obligations(omit_delivered(run))
    for step, event in enumerate(run.events[start:], start + 1):
        starved &= _find_obligations(run.configurations[step])
        starved.discard(without_choices(event))
        starved -= {Timeout(event.node, name) for name, after in run.reaction(step).timer_updates if after is not None}
        if not starved:
            return True
    return False


def _find_obligations(config: Configuration) -> set[Event]:
    """Return the enabled non-fault events, counting armed timers regardless of the timeout budget."""
    timeouts = (Timeout(i, name) for i, local in enumerate(config.local_states) for name in local.timers)
    return {*config.system.non_fault_events(config), *timeouts}
