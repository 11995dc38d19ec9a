"""Editable listings, their suggested edits, and how an edit compares with the code that the book prints."""

import ast
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from consensus_book.grading.exercise import Case
from consensus_book.grading.grader import Grader
from consensus_book.grading.outcome import Outcome, Requirement
from consensus_book.grading.submission import SubmissionError
from consensus_lab import (
    Configuration,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Property,
    ProtocolError,
    Run,
    Sometimes,
    System,
    Termination,
)
from consensus_lab.model.node import is_protocol
from consensus_lab.model.text import stable_repr

TERMINATION = (Termination(),)


def create_case(properties: tuple[Property, ...], description: str, **options: Any) -> Case:
    """Return a case that has no `sometimes` conditions unless `options` gives some."""
    return replace(Case(properties=properties, description=description, sometimes=()), **options)


def can_all_decide(*values: str) -> tuple[Sometimes, ...]:
    """Require, for each value, a schedule in which every live node decides it."""

    def has_decided(value: str, c: Configuration) -> bool:
        return all(c.decided_values(i) == (value,) for i in c.system.nodes if i not in c.crashed)

    return tuple(Sometimes(f"every node decides {value}", partial(has_decided, value)) for value in values)


@dataclass(frozen=True)
class Suggestion:
    """An edit that takes one click.

    Attributes
    ----------
    name : str
        A kebab-case ID that is unique in its chapter. Readers' drafts and ``#edit=`` links depend on it, so it must
        not change.
    question : str
        The question that the edit answers, which labels its button.
    old, new : str
        The text to replace, and its replacement.
    why_safe : str, optional
        For an edit that passes, the reason, which Check can't give.
    """

    name: str
    question: str
    old: str
    new: str
    why_safe: str = ""

    def apply(self, code: str) -> str:
        """Return the edited code, raising ValueError unless `old` occurs exactly once."""
        if (count := code.count(self.old)) != 1:
            raise ValueError(f"{self.old!r} must occur once in the listing, got {count} times; update the suggestion")
        return code.replace(self.old, self.new)


@dataclass(frozen=True)
class Listing:
    """A notebook cell that defines a protocol, and the systems in which the surrounding text discusses it.

    Attributes
    ----------
    name : str
        The class that the cell defines.
    chapter : str
        The notebook, without its suffix.
    title : str
        The heading of the editor.
    scope : str
        A few words on what Check verifies, shown beside the button.
    context : str
        Code that defines the names which the cell takes from earlier cells.
    requirements : tuple of Requirement
        What Check verifies, with the most serious failures first. A pass shows the shortest run that meets
        the first one's first `sometimes` condition, if it has any.
    suggestions : tuple of Suggestion
        Edits that take one click.
    fields : tuple of str
        The fields to show on the card of each node that has all of them. Defaults to those that change.
    roles : tuple of str
        A word for each of the first nodes.
    """

    name: str
    chapter: str
    title: str
    scope: str
    context: str
    requirements: tuple[Requirement, ...]
    suggestions: tuple[Suggestion, ...]
    fields: tuple[str, ...] = ()
    roles: tuple[str, ...] = ()

    @property
    def properties(self) -> tuple[Property, ...]:
        """The properties of all the requirements."""
        return tuple({prop.name: prop for item in self.requirements for prop in item.properties}.values())

    def create_grader(
        self, namespace: Mapping[str, Any], printed: Mapping[str, Any], code: str, original: str
    ) -> Grader:
        """Create a grader, given the globals of the reader's code and of the printed code, and the text of each."""
        is_edited = not _is_same_code(code, original)
        protocol: Any = namespace.get(self.name)
        if not is_protocol(protocol):
            raise SubmissionError(f"Check needs a Node subclass named {self.name}. Restore that name, or Reset.")
        originals = {cls: printed[name] for name, cls in namespace.items() if is_protocol(cls) and name in printed}

        def annotate(shown: Outcome, outcomes: Sequence[Outcome]) -> Outcome:
            if shown.passed and not shown.note:
                witness = next((result.run for result in shown.results if result.run), None)
                runs = {"A run of this code": witness} if witness else shown.runs
                shown = replace(shown, headline="No violation", runs=runs, properties=self.properties, step=0)
                if reason := self._explain_pass(code, original):
                    shown = replace(shown, why=f"{reason} {shown.why}")
            if (run := next(iter(shown.runs.values()), None)) is not None:
                shown = replace(shown, cards=self._describe_cards(run.system))
            if shown.kind == "error":
                return shown
            if run is not None and shown.is_new_failure and (step := _find_divergence(run, originals)):
                shown = replace(shown, why=f"{shown.why} Your edit first matters at step {step}.", step=step)
            return replace(shown, comparison=_compare(shown, outcomes, is_edited))

        return Grader(self.requirements, protocol, namespace, annotate)

    def _explain_pass(self, code: str, original: str) -> str:
        """Return why some code is safe, if it is one of the suggested edits."""
        for suggestion in self.suggestions:
            if original.count(suggestion.old) == 1 and _is_same_code(code, suggestion.apply(original)):
                return suggestion.why_safe
        return ""

    def _describe_cards(self, system: System) -> dict[str, list[Any]]:
        fields, roles = self.fields, self.roles
        return {
            "fields": [
                [*fields] if fields and {*fields} <= {*system.default_fields(i)} else None for i in system.nodes
            ],
            "roles": [roles[i] if i < len(roles) else "" for i in system.nodes],
        }


def _is_same_code(first: str, second: str) -> bool:
    """Return whether two programs differ only in their comments and layout."""
    return ast.dump(ast.parse(first)) == ast.dump(ast.parse(second))


def _compare(shown: Outcome, outcomes: Sequence[Outcome], is_edited: bool) -> str:
    """Say what became of the failures of the printed code."""
    known = [outcome for outcome in outcomes if outcome.failure]
    fixed = " and ".join(outcome.failure for outcome in known if outcome.passed)
    kept = " and ".join(outcome.failure for outcome in known if outcome.has_failed)
    if known and shown.is_new_failure:
        ending = f", and Check no longer finds {fixed}" if fixed else ""
        return f"Your edit changed the failure: the printed code doesn't have this one{ending}."
    if not is_edited:
        return kept and f"This is what the text describes: {kept}."
    also = " It also stalls where the printed code doesn't." * any(outcome.is_new_failure for outcome in outcomes)
    if fixed:
        return f"Your edit fixed {fixed} in the schedules checked{kept and f', but kept {kept}'}.{also}"
    return kept and f"Your edit kept {kept}.{also}"


def _find_divergence(run: Run, originals: Mapping[Any, Any]) -> int | None:
    """Replay a run's schedule with each class's original, and return the first step that has a different effect.

    Each version of the code has its own message classes, so values are compared as text. A field counts only if both
    versions have it, and what a crash erases counts at the restart, where the reader sees it, if there is one.
    """
    other = run.system.replace(protocol=[originals.get(cls, cls) for cls in run.system.classes])
    configuration, crash = other.initial(), None
    for step, event in enumerate(run.events, 1):
        if isinstance(event, (Deliver, Drop, Duplicate)):
            envelopes = {repr(envelope): envelope for envelope in configuration.in_flight}
            event = replace(event, envelope=envelopes.get(repr(event.envelope), event.envelope))
        try:
            reaction, configuration = other.react(configuration, event, within_budget=False)
        except ProtocolError:  # the other code can't take this step
            return step
        own, node = run.configurations[step], event.node
        shared = [name for name in own.fields(node) if name in configuration.fields(node)]
        own_effect, other_effect = (
            stable_repr(
                (
                    [c.fields(node)[name] for name in shared],
                    sorted(map(repr, sent)),
                    c.decided_values(node),
                    c.timers(node),
                )
            )
            for c, sent in ((own, run.reaction(step).sent), (configuration, reaction.sent))
        )
        if own_effect != other_effect:
            if not isinstance(event, Crash):
                return step
            crash = crash or step
    return crash
