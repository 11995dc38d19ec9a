"""Leads-to (liveness) properties under weak fairness.

Weak fairness means that an event that stays enabled eventually happens: a message to a live node arrives, an armed
timer fires, and faults stop. See Lamport, "The temporal logic of actions" (1994),
https://doi.org/10.1145/177492.177726. A counterexample either ends too early or repeats a fair cycle forever.

On a lossy network, losses need not stop. Its links are *fair-loss*: only a message that is sent infinitely often must
be delivered.
"""

from __future__ import annotations

from functools import partial

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties.base import Property, RunLike, Violation, evaluate, omit_delivered
from consensus_lab.model.properties.fairness import describe_fair_cycle
from consensus_lab.model.properties.invariants import Condition, describe_function, evaluate_condition


class LeadsTo(Property):
    """The property that whenever `trigger` holds, `response` holds then or later; see `leads_to`."""

    eventual = True
    vacuous_reason = "its trigger never occurs"

    def __init__(self, trigger: Condition, response: Condition, name: str | None) -> None:
        for condition in (trigger, response):
            if not callable(condition):
                raise ProtocolError(f"leads_to() requires two functions of a configuration, got {condition!r:.80}")
        self.name = name or f"{describe_function(trigger)} leads to {describe_function(response)}"
        self._trigger, self._response = trigger, response

    def is_triggered(self, configuration: Configuration) -> bool:
        """Return whether the trigger condition holds."""
        return bool(evaluate(self, partial(evaluate_condition, self._trigger), configuration))

    def is_exercised(self, configuration: Configuration) -> bool:
        return self.is_triggered(configuration)

    def has_response(self, configuration: Configuration) -> bool:
        """Return whether the response condition holds."""
        return bool(evaluate(self, partial(evaluate_condition, self._response), configuration))

    def check(self, configuration: Configuration) -> None:
        """Return None, since no single configuration violates a leads-to property."""
        return None

    def find_pending(self, run: RunLike) -> tuple[int | None, int]:
        """Return the step of the first unanswered trigger, or None, and the first step after the latest response."""
        triggered_at, first = None, 0
        for step, configuration in enumerate(run.configurations):
            if self.has_response(configuration):
                triggered_at, first = None, step + 1
            elif triggered_at is None and self.is_triggered(configuration):
                triggered_at = step
        return triggered_at, first

    def violation(self, run: RunLike) -> Violation | None:
        """Return a violation if the run ends quiescent or in a fair cycle while a response is pending, or else None."""
        triggered_at, first = self.find_pending(run)
        if triggered_at is None:
            return None
        summary = f"triggered after {triggered_at} event{'s' * (triggered_at != 1)} but never satisfied"
        if run.system.is_quiescent(omit_delivered(run)):
            return Violation(len(run), (), f"{summary}: no more progress is possible")
        cycle = describe_fair_cycle(run, first)
        return Violation(len(run), (), f"{summary}: {cycle}") if cycle else None


def leads_to(trigger: Condition, response: Condition, name: str | None = None) -> LeadsTo:
    """Require that whenever one condition holds, another holds then or later, in every weakly fair run.

    Parameters
    ----------
    trigger, response : function of a Configuration
        The condition that creates the obligation, and the one that fulfills it.
    name : str, optional
        The property's name. Defaults to the conditions' names or source.

    Returns
    -------
    Property
        A property for `explore`, `fuzz` or `verdict`. `fuzz` finds only counterexamples that terminate.

    Examples
    --------
    A tied vote leaves every node waiting.

    >>> from consensus_lab import System, explore
    >>> from consensus_lab.protocols import MajorityVote
    >>> ends = leads_to(lambda c: c.proposed, lambda c: c.decisions, name="a proposal leads to a decision")
    >>> explore(System(MajorityVote, 2, {0: "red", 1: "blue"}), properties=[ends]).violations
    {'a proposal leads to a decision': <run: MajorityVote, 2 nodes, reliable network, 6 events>}
    """
    return LeadsTo(trigger, response, name)
