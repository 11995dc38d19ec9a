"""Tell a mistake in the submitted code from a failed ``assert``.

When a handler raises an exception, its node halts, and the checker reports a violation of `Assertion` either way. But a
failed ``assert`` is a property that the reader wrote, while a `NameError` is a bug to fix before anything else. This
module replays the run to get the exception and its traceback, and finds the line to mark in the editor.
"""

import linecache
from collections.abc import Iterable
from dataclasses import replace
from types import FunctionType

from consensus_book.grading.outcome import Outcome
from consensus_book.grading.submission import STARTER_FILE, SUBMISSION_FILE, add_callers, to_submission_error
from consensus_lab import ProtocolError, Run

PACKAGES = ("consensus_lab", "consensus_book")


def explain_handler_error(outcome: Outcome) -> Outcome:
    """Add the line at which a handler failed, if one did, and make the outcome an error unless that was an ``assert``.

    An error hides the other violations, since a node that has halted may cause them.
    """
    run = outcome.results.counterexamples.get("Assertion")
    if run is None:
        return outcome
    error = find_error(run)
    if error is None:
        return outcome
    file = find_submitted_file(run.system.classes)
    mistake = to_submission_error(error, "".join(linecache.getlines(file)), file)
    # The library wraps a handler's exception in a `ProtocolError`, so the original is the cause.
    if isinstance(error.__cause__, AssertionError):
        return replace(outcome, why=add_callers(outcome.why, error, file), line=mistake.line)
    runs = {"The run that reaches the error": run}
    return Outcome("error", mistake.headline, mistake.why, outcome.results, outcome.properties, runs, line=mistake.line)


def find_error(run: Run) -> ProtocolError | None:
    """Raise again, and return with its traceback, the exception that halted a node."""
    try:
        _ = Run(run.system.replace(halt_on_error=False), run.events).last  # A run is lazy until this is read.
    except ProtocolError as error:
        return error
    return None


def find_submitted_file(classes: Iterable[type]) -> str:
    """Return the file or notebook cell that defines the submitted methods.

    Code from the editor is compiled as `SUBMISSION_FILE`. A class that was passed to `Exercise.check` comes from
    elsewhere, so look for a method that belongs to neither the book's packages nor the starter code.
    """
    files = []
    for cls in classes:
        for base in cls.__mro__:
            package, _, _ = base.__module__.partition(".")
            if package not in PACKAGES:
                files += _list_method_files(base)
    files = [file for file in files if file != STARTER_FILE]
    if not files or SUBMISSION_FILE in files:
        return SUBMISSION_FILE
    return files[0]


def _list_method_files(cls: type) -> list[str]:
    return [member.__code__.co_filename for member in vars(cls).values() if isinstance(member, FunctionType)]
