"""The subprocess that grades one solution for `grading.grade_file`.

It takes two arguments: the job as JSON, and the path to write the JSON result to.
"""

import json
import os
import re
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from consensus_book.exercises.challenges.challenge import Challenge
from consensus_book.exercises.outcome import Outcome
from consensus_book.exercises.submission import (
    SubmissionError,
    find_last_protocol,
    load_submission,
    to_submission_error,
)
from consensus_lab.cli.solutions import Gradable, load_exercises
from consensus_lab.model.node import Node
from consensus_lab.model.serialization.run import encode_run


def grade_submission(file: str, name: str, exercises_file: str | None, pages: str | None) -> dict[str, Any]:
    """Grade a solution file and return the `Grade` fields that depend on its code."""
    exercise = load_exercises(exercises_file)[name]
    code = Path(file).read_text(encoding="utf-8", errors="replace")
    try:
        namespace = load_submission(code, str(exercise.starter))
        outcome = _check(exercise, find_last_protocol(namespace), namespace, code)
    except SubmissionError as error:
        return _describe_error(error)
    except BaseException as error:  # submitted code can raise anything, including SystemExit
        return _describe_error(to_submission_error(error, code))
    fields: dict[str, Any] = {"kind": outcome.kind, "headline": outcome.headline, "text": str(outcome)}
    fields["scores"] = [str(score) for score in getattr(outcome, "scores", ())]
    if outcome.passed or not outcome.runs:
        return fields
    fields["run"] = encode_run(next(iter(outcome.runs.values())))
    return fields | ({"page": _write_replay(outcome, Path(pages), Path(file))} if pages else {})


def _check(exercise: Gradable, protocol: type[Node], namespace: Mapping[str, Any], code: str) -> Outcome:
    """Run the exercise's grader. Challenges also need the source, for their anti-cheat checks."""
    return (
        exercise.create_grader(protocol, namespace, code).resume()
        if isinstance(exercise, Challenge)
        else exercise.check(protocol, namespace)
    )


def _describe_error(error: SubmissionError) -> dict[str, Any]:
    return {"kind": "flaw", "headline": error.why, "text": error.why, "line": error.line}


def _write_replay(outcome: Outcome, folder: Path, file: Path) -> str:
    from consensus_lab.widgets import Stage

    folder.mkdir(parents=True, exist_ok=True)
    page = folder / (re.sub(r"\W+", "-", str(file.with_suffix(""))).strip("-") + ".html")
    Stage(outcome.runs, step=outcome.step or 0).to_html(page)
    return str(page)


if __name__ == "__main__":
    job, result = sys.argv[1:]
    temporary = Path(f"{result}.temporary")
    temporary.write_text(json.dumps(grade_submission(**json.loads(job))), encoding="utf-8")
    temporary.rename(result)  # atomic, so the parent never reads a partial result
    os._exit(0)  # don't wait for threads that the solution started
