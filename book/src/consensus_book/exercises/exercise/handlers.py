"""Grade the code in an exercise editor or the playground.

The code comes from the user's own editor. A shared link can prefill it, but such code runs only when the user presses
Check, and in a sandboxed worker without network access.
"""

from collections.abc import Callable, Hashable
from functools import lru_cache
from typing import Any

from consensus_book.exercises import CATALOG
from consensus_book.exercises.challenges import CHALLENGES
from consensus_book.exercises.definition import Case, Exercise
from consensus_book.exercises.exercise.user_property import parse_properties
from consensus_book.exercises.grader import Grader
from consensus_book.exercises.interpreter_state import InterpreterSnapshot
from consensus_book.exercises.outcome import Outcome
from consensus_book.exercises.playground import PlaygroundGrader, case_from_settings
from consensus_book.exercises.submission import (
    SUBMISSION_FILE,
    SubmissionError,
    find_last_protocol,
    load_submission,
    to_submission_error,
)
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.node import Node
from consensus_lab.model.properties import require_properties
from consensus_lab.model.user_code import find_protocols
from consensus_lab.viz._types import JsonObject
from consensus_lab.widgets.dispatch import Context, dispatch, handler
from consensus_lab.widgets.parsing import read_code
from consensus_lab.widgets.stage.findings import build_entry, build_report_entries, explain_run

PLAYGROUND = "own"  # exercise ID for checking any protocol in a user-configured system
MAX_SECONDS = 30  # the page times out after a minute


@handler("check")
def handle_check(request: JsonObject, _context: Context) -> JsonObject:
    """Grade an exercise submission.

    "seconds" sets a time budget, "further" resumes the previous check, and "hunt" restricts it to fuzzing. Without
    these options the result is deterministic.
    """
    name = request.get("exercise")
    exercise = CATALOG.get(name) if isinstance(name, str) else None
    if name != PLAYGROUND and exercise is None:
        raise ProtocolError(f"unknown exercise {name!r}")
    case = case_from_settings(request.get("system")) if name == PLAYGROUND else None
    code = read_code(request)
    key = name, code, repr((request.get("system"), request.get("property")))
    fuzz_only = {"fuzz_only": True} if name == PLAYGROUND and request.get("hunt") is True else {}

    def create_grader() -> Grader | PlaygroundGrader:
        return _create_grader(request, exercise, case, load_namespace(code, name))

    return {"check": run_grader(create_grader, key, code, request, outcome_to_json, **fuzz_only)}


@handler("with")
def handle_with(request: JsonObject, _context: Context) -> JsonObject:
    """Handle a nested request using the protocols defined in the user's code."""
    exercise, inner = request.get("exercise"), request.get("request")
    if isinstance(inner, dict) and inner.get("type") == "with":
        raise ProtocolError('"with" requests cannot be nested')
    with InterpreterSnapshot():
        protocols = load_protocols(read_code(request), exercise if isinstance(exercise, str) else None)
        return dispatch(inner, Context(protocols))


def run_grader(
    create_grader: Callable[[], Grader | PlaygroundGrader],
    key: Hashable,
    code: str | None,
    request: JsonObject,
    to_json: Callable[..., JsonObject],
    **options: bool,
) -> JsonObject:
    """Start or resume a grader and serialize its outcome, or the error that the submission raised.

    A request can resume a paused grader only if it has the same `key`. `options` are passed to the grader.
    """
    seconds = _read_seconds(request)
    try:
        with InterpreterSnapshot():
            grader = _paused_graders.pop(key, None) if request.get("further") is True else None
            if grader is None:
                grader = create_grader()
            outcome = grader.resume(seconds, **options)
            _paused_graders.clear()  # a paused grader can hold a lot of memory
            if outcome.can_resume:
                _paused_graders[key] = grader
            return to_json(outcome)
    except SubmissionError as submission_error:
        return _error_to_json(submission_error)
    except KeyboardInterrupt:  # the user interrupted the kernel
        raise ProtocolError("the check was interrupted") from None
    except BaseException as error:  # user code can raise anything, including SystemExit
        return _error_to_json(to_submission_error(error, code or ""))


_paused_graders: dict[Hashable, Any] = {}  # at most one entry: the latest resumable check


def _create_grader(
    request: JsonObject, exercise: Exercise | None, case: Case | None, namespace: dict[str, Any]
) -> Grader | PlaygroundGrader:
    if exercise:
        return exercise.create_grader(find_last_protocol(namespace), namespace)
    assert case is not None
    declared = require_properties(namespace.get("properties", ()))
    typed = parse_properties(request.get("property", ""), namespace)
    return PlaygroundGrader(find_last_protocol(namespace), case, (*declared, *typed))


def _read_seconds(request: JsonObject) -> float | None:
    seconds = request.get("seconds")
    if seconds is None or type(seconds) in (int, float) and 0 < seconds <= MAX_SECONDS:
        return seconds
    raise ProtocolError(f"seconds must be a positive number up to {MAX_SECONDS}, got {seconds!r}")


def load_protocols(code: str | None, exercise: str | None = None) -> tuple[type[Node], ...]:
    """Return the node classes that `code` defines, raising `ProtocolError` if it cannot run."""
    try:
        return tuple(find_protocols(load_namespace(code, exercise)))
    except SubmissionError as error:
        raise ProtocolError(error.why) from None


@lru_cache(maxsize=2)
def load_namespace(code: str | None, exercise: str | None) -> dict[str, Any]:
    """Execute `code` on top of the exercise's starter code and return its globals."""
    task = (CATALOG.get(exercise) or CHALLENGES.get(exercise)) if isinstance(exercise, str) else None
    return load_submission(code, str(task.starter) if task else "")


def outcome_to_json(outcome: Outcome) -> JsonObject:
    """Serialize a grading outcome."""
    failures = [local.failure for run in outcome.runs.values() for local in run.last.local_states if local.failure]
    return {
        **({"line": failures[0].line} if failures and failures[0].file == SUBMISSION_FILE else {}),
        "kind": outcome.kind,
        "headline": outcome.headline,
        "why": outcome.why,
        "lines": [list(line) for line in outcome.lines],
        "more": outcome.can_resume,
        "stage": _build_stage(outcome),
    }


def _error_to_json(error: SubmissionError) -> JsonObject:
    headline = f"Line {error.line} of your code" if error.line else "Your code cannot be run yet"
    return {"kind": "flaw", "headline": headline, "why": error.why, "line": error.line}


def _build_stage(outcome: Outcome) -> JsonObject | None:
    """Build a stage payload from the outcome's runs and any other findings, or return None if it has none."""
    findings = build_report_entries(outcome.verdict) if getattr(outcome.verdict, "counterexamples", None) else {}
    entries = [
        build_entry(f"yours-{number}", title, explain_run(run, title, outcome.properties))
        for number, (title, run) in enumerate(outcome.runs.items(), 1)
        if outcome.kind == "broken" or not findings
    ]
    entries += [finding_entry for title, (_, finding_entry) in findings.items() if title not in outcome.runs]
    position = {"entry": 0, "seed": 0, "branch": 0, "step": outcome.step or 0}
    return {"version": 1, "open": position, "entries": entries} if entries else None
