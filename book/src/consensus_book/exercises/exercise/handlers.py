"""Grade the code in an exercise editor or the playground.

The code always comes from the reader's own editor, never from a link or a file, and it is not sandboxed.
"""

from functools import lru_cache
from typing import Any

from consensus_book.exercises import CATALOG
from consensus_book.exercises.definition import Case
from consensus_book.exercises.exercise.user_property import parse_properties
from consensus_book.exercises.grader import CaseSearch, Grader
from consensus_book.exercises.interpreter_state import InterpreterSnapshot
from consensus_book.exercises.outcome import Outcome
from consensus_book.exercises.playground import case_from_settings, check_playground, create_playground_grader
from consensus_book.exercises.submission import (
    STARTER_FILE,
    SUBMISSION_FILE,
    SubmissionError,
    find_last_protocol,
    load_submission,
    to_submission_error,
)
from consensus_book.listings import LISTINGS
from consensus_lab.model.class_source import register_source
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import require_properties
from consensus_lab.model.user_code import find_protocols
from consensus_lab.viz._types import JsonObject
from consensus_lab.widgets.dispatch import Context, dispatch, handler
from consensus_lab.widgets.stage.findings import build_entry, explain_run

PLAYGROUND = "playground"  # exercise ID for checking any protocol in a system that the reader configures
MAX_SECONDS = 30  # the page times out after a minute

_paused_graders: dict[str, Grader] = {}  # at most one entry, because a paused search can hold a lot of memory
_load_cached = lru_cache(maxsize=2)(load_submission)


@handler("check")
def handle_check(request: JsonObject, _context: Context) -> JsonObject:
    """Grade a submission, or report the error that it raised.

    "seconds" sets a time budget, "resume" continues the previous check, and "fuzz_only" restricts it to fuzzing.
    Without these options the result is deterministic.
    """
    name, code, seconds = request.get("exercise"), _read_code(request), _read_seconds(request)
    if not isinstance(name, str) or name not in (PLAYGROUND, *CATALOG, *LISTINGS):
        raise ProtocolError(f"unknown exercise {name!r}")
    case = case_from_settings(request.get("system")) if name == PLAYGROUND else None
    key = repr((name, code, request.get("system"), request.get("property")))
    grader = _paused_graders.get(key) if request.get("resume") is True else None
    _paused_graders.clear()
    try:
        with InterpreterSnapshot():
            grader = grader or _create_grader(request, case, load_namespace(code, name))
            check = check_playground if name == PLAYGROUND else Grader.grade
            outcome = check(grader, seconds, request.get("fuzz_only") is True)
            if outcome.can_resume:
                _paused_graders[key] = grader
            return {"check": _encode_outcome(outcome)}
    except SubmissionError as error:
        return {"check": _encode_error(error)}
    except KeyboardInterrupt:  # the user interrupted the kernel
        raise ProtocolError("the check was interrupted") from None
    except BaseException as error:  # user code can raise anything, including SystemExit
        return {"check": _encode_error(to_submission_error(error, code or ""))}


@handler("with")
def handle_with(request: JsonObject, _context: Context) -> JsonObject:
    """Handle a nested request using the protocols defined in the editor's code."""
    name, inner = request.get("exercise"), request.get("request")
    if isinstance(inner, dict) and inner.get("type") == "with":
        raise ProtocolError('"with" requests cannot be nested')
    with InterpreterSnapshot():
        try:
            namespace = load_namespace(_read_code(request), name if isinstance(name, str) else PLAYGROUND)
        except SubmissionError as error:
            raise ProtocolError(error.why) from None
        return dispatch(inner, Context(find_protocols(namespace)))


def load_namespace(code: str | None, name: str) -> dict[str, Any]:
    """Execute `code` on top of the named exercise's starter code and return its globals."""
    starter = str(CATALOG[name].starter) if name in CATALOG else LISTINGS[name].context if name in LISTINGS else ""
    namespace = _load_cached(code, starter)
    register_source(starter, STARTER_FILE)  # another submission may have been loaded since
    register_source(code or "", SUBMISSION_FILE)
    return namespace


def _create_grader(request: JsonObject, playground_case: Case | None, namespace: dict[str, Any]) -> Grader:
    if listing := LISTINGS.get(request["exercise"]):
        return Grader([CaseSearch(case, case.system(namespace[listing.name])) for case in listing.cases])
    if playground_case is None:
        return CATALOG[request["exercise"]].create_grader(find_last_protocol(namespace), namespace)
    declared = require_properties(namespace.get("properties", ()))
    typed = parse_properties(request.get("property", ""), namespace)
    return create_playground_grader(find_last_protocol(namespace), playground_case, (*declared, *typed))


def _read_code(request: JsonObject) -> str | None:
    code = request.get("code")
    return code if isinstance(code, str) else None


def _read_seconds(request: JsonObject) -> float | None:
    seconds = request.get("seconds")
    if seconds is None or type(seconds) in (int, float) and 0 < seconds <= MAX_SECONDS:
        return seconds
    raise ProtocolError(f"seconds must be a positive number up to {MAX_SECONDS}, got {seconds!r}")


def _encode_outcome(outcome: Outcome) -> JsonObject:
    entries = [
        build_entry(f"yours-{number}", title, explain_run(run, title, outcome.properties))
        for number, (title, run) in enumerate(outcome.runs.items(), 1)
    ]
    return {
        "line": outcome.line,
        "kind": outcome.kind,
        "headline": outcome.headline,
        "why": outcome.why,
        "hint": outcome.hint,
        "lines": [list(line) for line in outcome.lines],
        "can_resume": outcome.can_resume,
        "stage": {"version": 1, "open": {"step": outcome.step or 0}, "entries": entries} if entries else None,
    }


def _encode_error(error: SubmissionError) -> JsonObject:
    return {"kind": "error", "headline": error.headline, "why": error.why, "line": error.line}
