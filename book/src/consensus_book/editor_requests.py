"""Grade the code in the editor of an exercise, a listing or the playground.

The code always comes from the reader's own editor, never from a link or a file, and it is not sandboxed.
"""

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any, NamedTuple

from consensus_book.catalog import CATALOG, LISTINGS
from consensus_book.grading.editor.user_property import parse_properties
from consensus_book.grading.grader import Grader
from consensus_book.grading.outcome import Outcome
from consensus_book.grading.playground import case_from_settings, create_grader
from consensus_book.grading.submission import (
    STARTER_FILE,
    SUBMISSION_FILE,
    SubmissionError,
    find_last_protocol,
    load_submission,
    to_submission_error,
)
from consensus_lab import Property, ProtocolError, Run
from consensus_lab.model.debugging import CapturedOutput
from consensus_lab.model.node import is_protocol
from consensus_lab.model.properties import require_properties
from consensus_lab.user_code import register_source
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.dispatch import Context, dispatch, handler
from consensus_lab.widgets.findings import build_entry, explain_run

PLAYGROUND = "playground"  # exercise ID for checking any protocol in a system that the reader configures
MAX_SECONDS = 30  # the page times out after a minute
MAX_OUTPUT = 2_000  # characters

# By request: a grader, and the rest of its `check_each` unless that has ended with a search unfinished.
_paused: dict[str, tuple[Grader, Iterator[str] | None]] = {}


class Submission(NamedTuple):
    """The globals that the reader's code defined, and what it printed meanwhile."""

    namespace: dict[str, Any]
    output: str


@handler("check")
def handle_check(request: JsonObject, _context: Context) -> JsonObject:
    """Grade a submission, or report the error that it raised.

    "seconds" sets a time budget, "resume" continues the previous check, and "fuzz_only" restricts it to fuzzing.
    With "stepwise", it replies with its progress before each requirement, and waits to be resumed.
    Without these options the result is deterministic. For a listing, "original" is the code that the book prints.

    The result has an "output" if the code printed as it loaded. What a handler prints is in its step's caption.
    """
    name, code, seconds = request.get("exercise"), _read_code(request), _read_seconds(request)
    if not isinstance(name, str) or name not in (PLAYGROUND, *CATALOG, *LISTINGS):
        raise ProtocolError(f"unknown exercise {name!r}")
    case_from_settings(request.get("system"))  # invalid settings are the request's fault, not the code's
    key = repr((name, code, request.get("system"), request.get("property")))
    grader, steps = _paused.pop(key, (None, None))
    for other in [other for other, (_, rest) in _paused.items() if rest is None]:
        del _paused[other]  # An unfinished search can hold a lot of memory.
    output = ""
    try:
        output = _load(code, name).output  # the traces need its source, even if other code was checked in between
        if grader is None or request.get("resume") is not True:
            grader, steps = _create_grader(name, request), None
        steps = steps or grader.check_each(seconds, request.get("fuzz_only") is True)
        for progress in steps:
            if request.get("stepwise") is True:
                _paused[key] = grader, steps
                return {"progress": progress}
        outcome = grader.conclude()
        if outcome.can_resume:
            _paused[key] = grader, None
        result = encode_outcome(outcome, has_fixed_cards=name in LISTINGS and name not in CATALOG)
    except SubmissionError as error:
        result, output = _encode_error(error), output or error.output
    except KeyboardInterrupt:  # the user interrupted the kernel
        raise ProtocolError("the check was interrupted") from None
    except BaseException as error:  # user code can raise anything, including SystemExit
        result = _encode_error(to_submission_error(error, code or ""))
    return {"check": result | {"output": output} if output else result}


@handler("with")
def handle_with(request: JsonObject, _context: Context) -> JsonObject:
    """Handle a nested request using the protocols defined in the editor's code."""
    name, inner = str(request.get("exercise")), request.get("request")
    if isinstance(inner, dict) and inner.get("type") == "with":
        raise ProtocolError('"with" requests cannot be nested')
    try:
        namespace = load_namespace(_read_code(request), name)
    except SubmissionError as error:
        raise ProtocolError(f"{error.headline}. {error.why}") from None
    protocols = [value for value in namespace.values() if is_protocol(value)]
    protocols.sort(key=lambda cls: cls.__module__ == namespace["__name__"])  # the last one with a name wins
    return dispatch(inner, Context(protocols, _find_context(name)[1]))


def load_namespace(code: str | None, name: str) -> dict[str, Any]:
    """Execute `code` on top of the starter code of the named exercise or listing, and return its globals."""
    return _load(code, name).namespace


def _load(code: str | None, name: str) -> Submission:
    starter, _ = _find_context(name)
    submission = _load_cached(code, starter, needs_starter=name in LISTINGS)
    register_source(starter, STARTER_FILE)  # another submission may have been loaded since
    register_source(code or "", SUBMISSION_FILE)
    return submission


@lru_cache(maxsize=2)
def _load_cached(code: str | None, starter: str, needs_starter: bool) -> Submission:
    with CapturedOutput() as printed:
        try:
            return Submission(load_submission(code, starter, needs_starter), _join_output(printed))
        except SubmissionError as error:
            error.output = _join_output(printed)
            raise


def _join_output(printed: list[str]) -> str:
    text = "".join(map(str, printed))
    return text if len(text) <= MAX_OUTPUT else f"{text[:MAX_OUTPUT]}\n… ({len(text):,} characters in all)"


def _find_context(name: str) -> tuple[str, tuple[Property, ...]]:
    """Return the code that an editor's code builds on, and the properties to check in a fork of its runs."""
    if name in CATALOG:
        return str(CATALOG[name].starter), CATALOG[name].cases[0].properties
    return (LISTINGS[name].context, LISTINGS[name].properties) if name in LISTINGS else ("", ())


def _create_grader(name: str, request: JsonObject) -> Grader:
    code, original = _read_code(request), _read_code(request, "original")
    # The printed code goes first, so that the reader's source is the one that stays registered.
    printed = load_namespace(original, name) if name in LISTINGS and name not in CATALOG else {}
    namespace = load_namespace(code, name)
    if name in CATALOG:
        return CATALOG[name].create_grader(find_last_protocol(namespace), namespace)
    if name in LISTINGS:
        return LISTINGS[name].create_grader(namespace, printed, code or "", original or "")
    declared = require_properties(namespace.get("properties", ()))
    typed = parse_properties(request.get("property", ""), namespace)
    return create_grader(find_last_protocol(namespace), case_from_settings(request.get("system")), (*declared, *typed))


def _read_code(request: JsonObject, key: str = "code") -> str | None:
    code = request.get(key)
    return code if isinstance(code, str) else None


def _read_seconds(request: JsonObject) -> float | None:
    seconds = request.get("seconds")
    if seconds is None or type(seconds) in (int, float) and 0 < seconds <= MAX_SECONDS:
        return seconds
    raise ProtocolError(f"seconds must be a positive number up to {MAX_SECONDS}, got {seconds!r}")


def encode_outcome(outcome: Outcome, has_fixed_cards: bool = False) -> JsonObject:
    """Return the ``CheckResult`` of payload.ts. A listing `has_fixed_cards`, which match its chapter's figures."""
    entries = [
        _encode_run(f"yours-{number}", title, run, outcome.properties, outcome.step if number == 1 else None)
        for number, (title, run) in enumerate(outcome.runs.items(), 1)
    ]
    for entry in entries:
        entry["fields"] = outcome.cards.get("fields") if has_fixed_cards else _choose_fields(entry, outcome)
    result = {
        "line": outcome.line,
        "kind": outcome.kind,
        "headline": outcome.headline,
        "why": outcome.why,
        "hint": outcome.hint,
        "lines": [list(line) for line in outcome.lines],
        "can_resume": outcome.can_resume,
        "comparison": outcome.comparison,
        "stage": {
            "version": 1,
            "open": {"step": entries[0]["step"]},
            "entries": entries,
            "roles": outcome.cards.get("roles"),
        }
        if entries
        else None,
    }
    headline, _, note = outcome.summary.partition(". ")  # A note's first sentence continues the headline.
    return result | {"headline": headline.removesuffix("."), "note": note} if outcome.note else result


def _encode_run(name: str, title: str, run: Run, properties: tuple[Property, ...], step: int | None) -> JsonObject:
    """Build a stage entry that opens at `step`. If that is unknown, analyze the run to find where it went wrong."""
    if step is not None:
        scene = build_scene(run, title, properties=properties)
        return build_entry(name, title, [scene]) | {"step": step}
    scenes = explain_run(run, title, properties)
    too_late = [k for k, mark in scenes[0].get("annotation", {}).get("marks", ()) if mark == "too late"]
    violated = [prop["violated"] for prop in scenes[0]["properties"] if prop["violated"] is not None]
    return build_entry(name, title, scenes) | {"step": min([*too_late, *violated], default=0)}


def _choose_fields(entry: JsonObject, outcome: Outcome) -> list[list[str] | None]:
    """Return the fields on each node's card, or None for its defaults.

    In a failure, they include those that were read or changed where the run went wrong, and in its last step.
    """
    scene = entry["seeds"][0][0]
    fields = [*outcome.cards.get("fields", [None] * len(scene["names"]))]
    steps = [scene["steps"][entry["step"] - 1]] if 0 < entry["step"] <= len(scene["steps"]) else []
    for step in [*steps, *scene["steps"][-1:] * (outcome.kind != "unreachable")] * outcome.has_failed:
        node, source = step["node"], " ".join(scene["code"][row][1] for row, *_ in step.get("lines", ()))
        changed = [name for view in step.get("set", {}).values() for name, _ in view["fields"]]
        touched = {*re.findall(r"\bself\.(\w+)", source), *changed}
        shown = fields[node] or scene["shown"][node]
        fields[node] = [*shown, *(name for name, _ in scene["nodes"][node]["fields"] if name in touched - {*shown})]
    return fields


def _encode_error(error: SubmissionError) -> JsonObject:
    return {"kind": "error", "headline": error.headline, "why": error.why, "line": error.line}
