"""Editable listings and their suggested edits.

A *listing* is a cell of a chapter that defines a protocol. The built book puts an Edit button under it, and a button
for each `Suggestion`. Check then grades the edited code in the systems that the surrounding text discusses. Each
chapter describes its listings in its own ``listings.py``, and ``book/_extensions/book_listings.py`` adds the buttons.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from consensus_book.grading.edit_comparison import describe_effect, find_divergence, is_same_code
from consensus_book.grading.exercise import Case
from consensus_book.grading.grader import Grader, get_known_failure
from consensus_book.grading.outcome import Cards, Outcome, Requirement
from consensus_book.grading.submission import SubmissionError
from consensus_lab import (
    Configuration,
    Property,
    Sometimes,
    System,
    Termination,
)
from consensus_lab.model.node import is_protocol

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
        count = code.count(self.old)
        if count != 1:
            raise ValueError(
                f"the suggested edit {self.name!r} replaces {self.old!r}, which must occur once in the listing, "
                f"got {count} times; update the edit's old and new text"
            )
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
        by_name = {}
        for requirement in self.requirements:
            for prop in requirement.properties:
                by_name[prop.name] = prop
        return tuple(by_name.values())

    def create_grader(
        self, namespace: Mapping[str, Any], printed: Mapping[str, Any], code: str, original: str
    ) -> Grader:
        """Create a grader, given the globals of the reader's code and of the printed code, and the text of each."""
        protocol: Any = namespace.get(self.name)
        if not is_protocol(protocol):
            raise SubmissionError(f"Check needs a Node subclass named {self.name}. Restore that name, or Reset.")
        is_edited = not is_same_code(code, original)
        has_known = any(map(get_known_failure, self.requirements))
        # Pair each of the reader's protocol classes with the printed class of the same name.
        originals = {cls: printed[name] for name, cls in namespace.items() if is_protocol(cls) and name in printed}

        def annotate(shown: Outcome, outcomes: Sequence[Outcome]) -> Outcome:
            """Add to the outcome that the reader sees how it compares with that of the printed code."""
            if shown.passed and not shown.note:
                shown = self._present_pass(shown, self._find_why_safe(code, original))
            run = shown.first_run
            if run is not None:
                shown = replace(shown, cards=self._describe_cards(run.system))
            if shown.kind == "error":
                return shown
            if run is not None and shown.is_new_failure:
                step = find_divergence(run, originals)
                if step is not None:
                    shown = replace(shown, why=f"{shown.why} Your edit first matters at step {step}.", step=step)
            return replace(shown, comparison=describe_effect(shown, outcomes, is_edited, has_known))

        return Grader(self.requirements, protocol, namespace, annotate)

    def _present_pass(self, outcome: Outcome, why_safe: str) -> Outcome:
        """Show a pass with a run that meets a `sometimes` condition, if there is one, from its start."""
        # No property is violated in a pass, so a result can only have a run because it meets a `sometimes` condition.
        witnesses = [result.run for result in outcome.results if result.run]
        runs = {"A run of this code": witnesses[0]} if witnesses else outcome.runs
        why = f"{why_safe} {outcome.why}" if why_safe else outcome.why
        return replace(outcome, headline="No violation", why=why, runs=runs, properties=self.properties, step=0)

    def _find_why_safe(self, code: str, original: str) -> str:
        """Return why some code is safe, if it is one of the suggested edits."""
        for suggestion in self.suggestions:
            if original.count(suggestion.old) == 1 and is_same_code(code, suggestion.apply(original)):
                return suggestion.why_safe
        return ""

    def _describe_cards(self, system: System) -> Cards:
        """Return the fields and the role to show on each node's card. None leaves a node with its default fields."""
        fields = []
        roles = []
        for node in system.nodes:
            has_fields = self.fields and set(self.fields).issubset(system.default_fields(node))
            fields.append(list(self.fields) if has_fields else None)
            roles.append(self.roles[node] if node < len(self.roles) else "")
        return {"fields": fields, "roles": roles}
