"""Find the error or violation at which a run of a reader's own Raft stops, and describe it for the playground."""

import linecache
from typing import TypedDict

from consensus_book.grading.handler_errors import find_error
from consensus_book.grading.submission import SUBMISSION_FILE, to_submission_error
from consensus_lab import Assertion, ProtocolError, Run
from consensus_lab.model.values.text import humanize_class_name
from consensus_lab.protocols.raft import FIGURE_3


class Stop(TypedDict):
    """Why a run has stopped."""

    text: str
    line: int | None  # of the reader's code, for an error


def stop_at_failure(run: Run, loop_error: ProtocolError | None) -> tuple[Run, Stop | None]:
    """Return a run up to its first error or violation, and a description of that, if there is one.

    `loop_error` is the endless loop that ended the simulation after the run's last step, if any.
    """
    properties = {prop.name: prop for prop in (Assertion(), *FIGURE_3)}
    violations = run.check(properties.values())
    if not violations:
        return run, describe_error(loop_error) if loop_error else None
    name = min(violations, key=lambda name: violations[name].step)
    violation = violations[name]
    run = run.rewind(violation.step)
    error = find_error(run) if name == Assertion.name else None
    if error:
        return run, describe_error(error)
    reason = run.explain(violation, properties[name])
    return run, {"text": f"{humanize_class_name(name)} is violated: {reason}.", "line": None}


def describe_error(error: ProtocolError) -> Stop:
    """Describe an error in the code that the reader submitted, as the editor does."""
    code = "".join(linecache.getlines(SUBMISSION_FILE))
    mistake = to_submission_error(error, code)
    return {"text": f"{mistake.headline}: {mistake.why}", "line": mistake.line}
