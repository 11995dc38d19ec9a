"""What grading a file can end in."""

from typing import Literal, TypedDict

from consensus_book.grading.editor.payload import CheckResult

# The word for the table and the CSV file, by the kind of result. The first five kinds come from a `CheckResult`, and
# the others from a `NoResult`.
VERDICTS = {
    "passed": "passed",
    "violated": "failed",
    "unreachable": "failed",
    "error": "error",
    "inconclusive": "incomplete",
    "timeout": "timed out",
    "crash": "crashed",
    "grader_error": "grader error",
    "unreadable": "unreadable",
    "not_graded": "not graded",
}
# The verdicts that depend only on the code and the exercise, so that a later one replaces an earlier one.
DEFINITE = (VERDICTS["passed"], VERDICTS["violated"], VERDICTS["error"])


class NoResult(TypedDict):
    """Why a submission has no `CheckResult`. The result panel can show this too."""

    kind: Literal["timeout", "crash", "grader_error", "unreadable", "not_graded"]
    headline: str
    why: str


Result = CheckResult | NoResult


class UsageError(Exception):
    """Something that the teacher has to put right. The message says how."""


def skip(headline: str, why: str) -> NoResult:
    """Return the result for a file that has no answer."""
    return NoResult(kind="not_graded", headline=headline, why=why)


def refuse(headline: str, why: str) -> NoResult:
    """Return the result for a file that may have an answer, but can't be read."""
    return NoResult(kind="unreadable", headline=headline, why=why)


def add_note(result: Result, note: str) -> Result:
    """Return a result whose reason ends with one more sentence."""
    noted = result.copy()
    if note:
        why = result["why"]
        noted["why"] = f"{why} {note}" if why.endswith((".", "?")) else f"{why}. {note}"
    return noted
