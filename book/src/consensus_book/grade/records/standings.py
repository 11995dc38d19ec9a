"""How a student stands in an exercise. That depends only on the set of their rows, and its latest version.

Any pass counts, but one piece of code has one verdict. If it is graded again and gets another definite verdict, as
after a correction to a data file, its new row has a higher *revision*, and overrules the earlier ones.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import NamedTuple

from consensus_book.grade.records.grades import Grade
from consensus_book.grade.records.old_formats import list_old_codes
from consensus_book.grade.results import DEFINITE, VERDICTS

PASSED = VERDICTS["passed"]
MISSING = "missing"
EARLIER = "passed an earlier version"


class Standing(NamedTuple):
    """A cell of the gradebook, and the rows behind it."""

    text: str
    attempts: list[Grade]  # that count
    outdated: list[Grade]  # attempts at an earlier version, whose code hasn't been graded since
    pending: list[Grade]  # those of them whose source may still have that code, and may now change the cell
    overruled: dict[Grade, Grade]  # attempts that would count, and the rows whose other verdict has replaced theirs


def group_by_student(grades: Sequence[Grade], exercise: str) -> dict[str, list[Grade]]:
    """Return the rows for an exercise by student, with nobody's under ""."""
    students = defaultdict(list)
    for grade in grades:
        if grade.graded_for.lower() in ("", exercise.lower()):
            students[grade.student].append(grade)
    return students


def list_standings(grades: Sequence[Grade], exercise: str, digests: Collection[str]) -> dict[str, Standing]:
    """Return the standing of each student who has a row for an exercise, whose latest version has the `digests`."""
    students = group_by_student(grades, exercise)
    return {student: _find_standing(rows, exercise, digests) for student, rows in students.items() if student}


def choose_revision(code_digest: str, new: Sequence[Grade], current: Sequence[Grade]) -> int:
    """Return the revision of the `new` rows for some code, given those that its student has for this version."""
    verdicts = {each.verdict for each in new if each.code_digest == code_digest}
    same_code = [each for each in current if each.code_digest == code_digest and each.verdict in DEFINITE]
    holding = _drop_overruled(same_code)
    revision = max((each.revision for each in holding), default=0)
    return revision if all(each.verdict in verdicts for each in holding) else revision + 1


def _drop_overruled(grades: Sequence[Grade]) -> list[Grade]:
    """Return the rows for one version, without the definite verdicts that a higher revision has replaced."""
    latest: dict[str, int] = defaultdict(int)
    for each in grades:
        latest[each.code_digest] = max(latest[each.code_digest], each.revision)
    return [each for each in grades if each.verdict not in DEFINITE or each.revision == latest[each.code_digest]]


def _find_standing(grades: list[Grade], exercise: str, digests: Collection[str]) -> Standing:
    """Return the standing of the student who has some rows. Their order doesn't matter."""
    # Each row is either `current`, or among the `others`. Those include the `unversioned` ones, which may be for any
    # version, and the rest are for earlier versions.
    current = [each for each in grades if each.exercise_digest in digests]
    others = [each for each in grades if each.exercise_digest not in digests]
    unversioned = [each for each in others if not each.exercise_digest]
    # `holding` is a subset of `current`. All its definite verdicts on one piece of code have the same revision.
    holding = _drop_overruled(current)
    # Each value of `regraded` is in `holding`. No row of `others` counts if its code is a key.
    regraded = _index_by_code(holding)

    # Only `attempts` can give a pass. They are from `holding` and `unversioned`.
    attempts = _list_attempts([each for each in unversioned if _get_code(each) not in regraded] + holding)

    # `outdated` has only rows for earlier versions, so it shares none with `attempts`.
    outdated = []
    for version in dict.fromkeys(each.exercise_digest for each in others if each.exercise_digest):
        rows = _drop_overruled([each for each in others if each.exercise_digest == version])
        outdated += _list_attempts([each for each in rows if _get_code(each) not in regraded])

    # No key of `overruled` is in `attempts` or `outdated`. Its value is in `holding`, and has another verdict.
    overruled = {}
    for each in _list_attempts(unversioned + current):
        newer = regraded.get(_get_code(each))
        if newer and newer.verdict != each.verdict and each not in attempts:
            overruled[each] = newer

    if any(each.verdict == PASSED for each in attempts):
        return Standing(PASSED, attempts, outdated, [], overruled)

    # `pending` is a subset of `outdated`: the files that haven't been graded for this version, whatever their code.
    seen = {(each.graded_from, each.file) for each in current}
    pending = [each for each in outdated if (each.graded_from, each.file) not in seen]
    verdicts = {EARLIER if each.verdict == PASSED else each.verdict for each in attempts + outdated}
    text = ", ".join(sorted(verdicts)) or _describe_absence(grades, exercise)
    return Standing(text, attempts, outdated, pending, overruled)


def _list_attempts(grades: list[Grade]) -> list[Grade]:
    return [each for each in grades if each.is_attempt == "yes"]


def _get_code(grade: Grade) -> str:
    return grade.code_digest or grade.file


def _index_by_code(grades: list[Grade]) -> dict[str, Grade]:
    """Return the rows that settle what some code is worth, by each value that `_get_code` may give for that code."""
    settled = [each for each in grades if each.verdict in (*DEFINITE, VERDICTS["not_graded"])]
    index = {}
    for each in settled:
        index |= dict.fromkeys(list_old_codes(each.code_digest, each.file, each.is_attempt == "yes"), each)
    return index | {each.code_digest: each for each in settled}


def _describe_absence(grades: list[Grade], exercise: str) -> str:
    """Return the cell of a student who has no attempt."""
    misnamed = re.compile(rf"({re.escape(exercise)}[^/]*\.py|\.ipynb)\.(txt|json)$", re.IGNORECASE)  # by a browser
    return VERDICTS["unreadable"] if any(misnamed.search(each.file) for each in grades) else MISSING
