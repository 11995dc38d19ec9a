"""The three requirements of consensus: Agreement, Validity and Termination."""

from collections.abc import Iterable

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.properties.base import CheckResult, Property, RunLike, Violation
from consensus_lab.model.properties.fairness import describe_fair_cycle
from consensus_lab.model.support.text import join_words
from consensus_lab.model.values import Value, freeze
from consensus_lab.model.values.decisions import is_same_decision, show_decision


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
                one, other = show_decision(agreed, [value]), show_decision(value, [agreed])
                return (first, i), f"{names[first]} decided {one}, {connector} {other}"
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
                text = show_decision(value, proposed)
                return (i,), f"{configuration.system.names[i]} decided {text}, which nobody has proposed"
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

    def violation(self, run: RunLike) -> Violation | None:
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
