"""How a student stands in an exercise. That depends only on the set of their rows, and its latest version."""

import re
from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import NamedTuple

from consensus_book.grade.records.grades import Grade
from consensus_book.grade.results import VERDICTS

PASSED = VERDICTS["passed"]
MISSING = "missing"
EARLIER = "passed an earlier version"


class Standing(NamedTuple):
    """A cell of the gradebook, and the rows behind it."""

    text: str
    attempts: list[Grade]  # that count
    outdated: list[Grade]  # attempts at an earlier version, whose code hasn't been graded since
    pending: list[Grade]  # those of them whose source may still have that code, and may now change the cell


def list_standings(grades: Sequence[Grade], exercise: str, digests: Collection[str]) -> dict[str, Standing]:
    """Return the standing of each student who has a row for an exercise, whose latest version has the `digests`."""
    students = defaultdict(list)
    for grade in grades:
        if grade.graded_for.lower() in ("", exercise.lower()) and (student := grade.student):
            students[student].append(grade)
    return {student: _find_standing(rows, exercise, digests) for student, rows in students.items()}


def _find_standing(grades: list[Grade], exercise: str, digests: Collection[str]) -> Standing:
    current = [each for each in grades if each.exercise_digest in digests]
    conclusive = [each for each in current if each.verdict != VERDICTS["grader_error"]]
    # An old row's digest leaves out the modules that the code imports, and the oldest rows have only the file's name.
    regraded = {code for each in conclusive for code in (each.code_digest, each.code_digest.partition("+")[0])}
    regraded |= {each.file for each in conclusive if each.is_attempt == "yes"}
    others = [each for each in grades if each not in current and (each.code_digest or each.file) not in regraded]
    outdated = [each for each in others if each.is_attempt == "yes" and each.exercise_digest]
    # A row without a version may be for this one, so it counts.
    attempts = [each for each in others + current if each.is_attempt == "yes" and each not in outdated]
    if any(each.verdict == PASSED for each in attempts):
        return Standing(PASSED, attempts, outdated, [])

    verdicts = {EARLIER if each.verdict == PASSED else each.verdict for each in attempts + outdated}
    misnamed = re.compile(rf"({re.escape(exercise)}[^/]*\.py|\.ipynb)\.(txt|json)$", re.IGNORECASE)  # by a browser
    nothing = VERDICTS["unreadable"] if any(misnamed.search(each.file) for each in grades) else MISSING
    seen = {(each.graded_from, each.file) for each in current}
    pending = [each for each in outdated if (each.graded_from, each.file) not in seen]
    return Standing(", ".join(sorted(verdicts)) or nothing, attempts, outdated, pending)
