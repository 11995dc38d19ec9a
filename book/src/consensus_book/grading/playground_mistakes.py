"""Explain the mistakes that only the playground allows, since there the reader writes the handlers and properties."""

from collections.abc import Generator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from difflib import get_close_matches

from consensus_book.grading.outcome import Outcome
from consensus_book.grading.submission import SubmissionError, is_grader_error
from consensus_lab import Node, Property, ProtocolError, System
from consensus_lab.model.errors import format_error
from consensus_lab.model.node import handles_proposals
from consensus_lab.model.properties.definitions import CONSENSUS
from consensus_lab.model.values.text import BUILT_IN_PROPERTIES, join_words, quote_property

CONDITION_ADVICE = (
    "The condition of every_step takes two arguments, as in every_step(lambda before, after: ...). "
    "Any other condition takes one, as in never(lambda c: c.crashed)."
)


@contextmanager
def blame_properties(properties: Sequence[Property]) -> Generator[None]:
    """Raise SubmissionError if one of the reader's properties can't be called, so none of their code is running."""
    own_names = [prop.name for prop in properties if prop.name not in BUILT_IN_PROPERTIES]
    try:
        yield
    except ProtocolError as error:
        # The library starts the error of a property with its name.
        names = [name for name in own_names if str(error).startswith(f"{name}: ")]
        if not names or not is_grader_error(error, lambda _field: True):
            raise
        why = f"The condition of {quote_property(names[0])} failed with {format_error(error.__cause__ or error)}."
        raise SubmissionError(f"{why} {CONDITION_ADVICE}") from error


def explain_missing_propose(outcome: Outcome, system: System) -> Outcome:
    """Say that the protocol has no ``propose`` if it needs one, and make that an error if nothing can happen."""
    classes = list(dict.fromkeys(system.classes))
    has_raised = "Assertion" in outcome.results.counterexamples
    if has_raised or any(map(handles_proposals, classes)):
        return outcome
    names = [name for cls in classes for name in dir(cls) if callable(getattr(cls, name)) and not hasattr(Node, name)]
    misspellings = get_close_matches("propose", names, n=1, cutoff=0.7)
    is_idle = system.initial().is_quiescent() and not system.initial().decisions
    needs_proposals = any(prop in CONSENSUS for prop in outcome.properties) and not outcome.passed
    if not (needs_proposals or (misspellings and is_idle)):
        return outcome

    subject = join_words(cls.__name__ for cls in classes)
    verb = "has" if len(classes) == 1 else "have"
    fix = f"Rename {misspellings[0]} to propose." if misspellings else "Define propose(self, value)."
    text = f"{subject} {verb} no propose method, so nothing is proposed. {fix}"
    if is_idle:
        raise SubmissionError(text)
    return replace(outcome, why=f"{text} {outcome.why}")
