"""Grade the code in an editor when the reader presses Check.

One check can span several requests. The editor asks for a reply before each requirement, so that it can show progress,
and a search that runs out of time continues when the reader presses "Search further". In between, the check is
*paused*: its grader is kept here until a request with the same code and settings resumes it. A new failure
comes with the very next reply, so that the reader needn't wait for the requirements that are left.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from consensus_book.grading.editor.check_result import encode_error, encode_outcome
from consensus_book.grading.editor.payload import CheckReply, ProgressReply
from consensus_book.grading.editor.targets import Submission, Target
from consensus_book.grading.editor.user_property import PropertyError, is_property_error
from consensus_book.grading.grader import Grader
from consensus_book.grading.playground import case_from_settings
from consensus_book.grading.submission import (
    describe_grader_error,
    is_grader_error,
    to_submission_error,
)
from consensus_lab import ProtocolError
from consensus_lab.widgets.requests.dispatch import Request

MAX_SECONDS = 30  # The page abandons a request after a minute; see REQUEST_TIMEOUT_MS in pyodide_client.ts.


@dataclass(frozen=True)
class CheckRequest:
    """A validated "check" request. Without a time limit, its result is deterministic."""

    submission: Submission
    seconds: float | None  # the time limit of each search
    resume: bool  # continue the paused check of this submission, if there is one
    fuzz_only: bool  # continue with random schedules only
    stepwise: bool  # pause before each requirement, and reply with the progress


class _PausedCheck(NamedTuple):
    grader: Grader
    # The suspended `Grader.check_each` generator, for a check that paused to report its progress. None for a check that
    # has replied with a result and is waiting for "Search further", which starts a new generator.
    steps: Iterator[str] | None


_paused: dict[str, _PausedCheck] = {}  # by target and submission


def read_check_request(request: Request) -> CheckRequest:
    """Validate a request, raising ProtocolError if it is at fault. Mistakes in its code are reported by the check."""
    seconds = _read_seconds(request)
    submission = Submission(
        code=read_code(request, "code"),
        original=read_code(request, "original"),
        case=case_from_settings(request.get("system")),
        custom_property=request.get("property", ""),
    )
    return CheckRequest(
        submission,
        seconds,
        resume=request.get("resume") is True,
        fuzz_only=request.get("fuzz_only") is True,
        stepwise=request.get("stepwise") is True,
    )


def read_code(request: Request, key: str) -> str | None:
    """Return the code in a field of a request, or None if that isn't text."""
    code = request.get(key)
    return code if isinstance(code, str) else None


def _read_seconds(request: Request) -> float | None:
    seconds = request.get("seconds")
    if seconds is None:
        return None
    if type(seconds) in (int, float) and 0 < seconds <= MAX_SECONDS:
        return seconds
    raise ProtocolError(f"seconds must be a positive number up to {MAX_SECONDS}, got {seconds!r}")


def check_code(target: Target, request: CheckRequest) -> CheckReply | ProgressReply:
    """Start or resume a check, and reply with its result, its progress or the error that the code raised."""
    submission = request.submission
    key = repr((target.name, submission))
    paused = _paused.pop(key, None)
    _discard_unfinished_searches()
    output = ""
    protocol = system = progress = None
    typed = ()
    try:
        # Even a resumed check loads its code, because its replays need the source.
        output = target.load(submission.code).output
        system = target.find_system(submission.code)
        if system is None:
            protocol = target.find_protocol(submission)
        typed = target.parse_custom_properties(submission.code, submission.custom_property)
        if paused and request.resume:
            grader, steps = paused
        else:
            grader = target.create_grader(submission)
            steps = None
        if steps is None:
            steps = grader.check_each(request.seconds, request.fuzz_only)
        # Advancing the generator runs the check that it last announced, and announces the next. A stepwise request
        # advances it once, and any other runs it to the end.
        had_failed = grader.has_new_failure
        for progress in steps:
            if request.stepwise:
                _paused[key] = _PausedCheck(grader, steps)
                if had_failed or not grader.has_new_failure:
                    return {"progress": progress}
                break
        else:
            progress = None
        outcome = grader.conclude()
        if outcome.can_resume:
            _paused[key] = _PausedCheck(grader, None)
        result = encode_outcome(outcome, target.has_fixed_cards, target.is_user_protocol)
    except KeyboardInterrupt:  # the reader interrupted the kernel
        raise ProtocolError("the check was interrupted") from None
    except BaseException as error:  # user code can raise anything, including SystemExit
        if is_grader_error(error, target.requires_field):
            raise ProtocolError(describe_grader_error(error)) from None
        mistake = to_submission_error(error, submission.code or "")
        result = encode_error(PropertyError(mistake.why) if is_property_error(error, typed) else mistake)
        output, progress = output or mistake.output, None
    if output:  # What a handler prints is in its step's caption.
        result["output"] = output
    if protocol:
        result["class_name"] = protocol.__name__
    if system:
        result["has_own_system"] = True
    return {"check": result, "progress": progress} if progress else {"check": result}


def _discard_unfinished_searches() -> None:
    """Forget the checks that are waiting for "Search further", because a search can hold a lot of memory."""
    for key, paused in list(_paused.items()):
        if paused.steps is None:
            del _paused[key]
