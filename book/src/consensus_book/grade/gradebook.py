"""``gradebook.csv``: a row for each student, a column for each exercise, and the number passed.

The exercises' own tables are the record, and these cells are computed from them each time. The exercises in earlier
commands keep their columns, and so does whatever the teacher has added.
"""

import os
import re
from collections import defaultdict
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import NamedTuple

from consensus_book.grade.grades import GRADES_FILE, Grade, GradeTable
from consensus_book.grade.results import VERDICTS
from consensus_book.grade.tables import Row, Table, read_table

GRADEBOOK_FILE = "gradebook.csv"
STUDENT = "student"
PASSED = "passed"
MISSING = "missing"
DISAGREE = "attempts disagree"


class Layout(NamedTuple):
    """Where the results go."""

    gradebook: Path
    folders: dict[str, Path]  # of the table of each exercise in the gradebook, by its name


def choose_layout(output: Path | None, exercises: Sequence[str]) -> Layout:
    """Give each exercise a folder beside the gradebook, unless `output` is named for one exercise alone."""
    root = output or Path("grades")
    first, *others = exercises
    if output and not others:
        parent = output.resolve().parent
        if output.resolve().name == first and (parent / GRADEBOOK_FILE).exists():
            root = parent
    folders = _find_tables(root)
    is_alone = root == output and not others and all(folder == root for folder in folders.values())
    for name in exercises:
        folders.setdefault(name, root if is_alone else root / name)
    return Layout(root / GRADEBOOK_FILE, folders)


def _find_tables(root: Path) -> dict[str, Path]:
    """Return the folder of each exercise that a gradebook already has."""
    beside = {grade.graded_for for grade in GradeTable(root).list_grades()}
    folders = {}
    for name in filter(None, read_gradebook(root / GRADEBOOK_FILE).headings.values()):
        if name in beside:
            folders[name] = root
        elif _has_table(root / name):
            folders[name] = root / name
    return folders


def _has_table(folder: Path) -> bool:
    return os.path.isfile(folder / GRADES_FILE)  # A heading may be no valid name for a folder.


def read_gradebook(path: Path) -> Table:
    """Read a gradebook, or raise UsageError unless it can be updated safely."""
    return read_table(path, required=[STUDENT])


def update_gradebook(layout: Layout) -> Table:
    """Compute the gradebook from the exercises' tables, and save it."""
    columns = {name: _summarize(GradeTable(folder), name) for name, folder in layout.folders.items()}
    students = {student for column in columns.values() for student in column}
    table = read_gradebook(layout.gradebook)
    _restore_zeros(table, students)
    own_columns = [STUDENT, *columns, PASSED]
    if not table.headings.keys() - own_columns:  # No formula can refer to a position, so the total can stay last.
        table.headings.clear()
    table.add_columns(own_columns)
    # A student whose rows were deleted goes too, unless the teacher has written something in their row.
    table.rows = [row for row in table.rows if row[STUDENT] in students or not _is_computed(row, columns)]
    listed = {row[STUDENT] for row in table.rows}
    for student in sorted(students - listed):
        table.rows.append({STUDENT: student})
    for row in table.rows:
        if row[STUDENT] in students:
            # A student may have been graded for only some of the exercises.
            verdicts = {name: column.get(row[STUDENT], VERDICTS["not_graded"]) for name, column in columns.items()}
            row.update(verdicts.items())
            row[PASSED] = str(list(verdicts.values()).count(VERDICTS["passed"]))
    table.save()
    return table


def _restore_zeros(table: Table, students: set[str]) -> None:
    """Put back the zeros that a spreadsheet has dropped from the start of a student's number."""
    numbers = defaultdict(list)
    for student in students - {row[STUDENT] for row in table.rows}:
        if student.isdigit():
            numbers[student.lstrip("0") or "0"].append(student)
    for row in table.rows:
        if row[STUDENT] not in students and len(numbers[row[STUDENT]]) == 1:
            row[STUDENT] = numbers[row[STUDENT]].pop()


def _is_computed(row: Row, exercises: Collection[str]) -> bool:
    """Return whether a row has nothing that a teacher wrote."""
    if not row[PASSED].isdigit() or any(row[key] for key in row.keys() - {STUDENT, PASSED, *exercises}):
        return False
    return all(row[name] in ("", MISSING, *VERDICTS.values()) or row[name].startswith(DISAGREE) for name in exercises)


def _summarize(table: GradeTable, exercise: str) -> dict[str, str]:
    """Return the cell of each student who has a row in an exercise's table."""
    grades = [grade for grade in table.list_grades() if grade.graded_for in ("", exercise)]
    verdicts = {grade.gradebook_row.removesuffix("/"): set[str]() for grade in grades if _may_count(grade)}
    # A replaced row still counts if the rows that took its name are another student's, or have no answer.
    attempts = [grade for grade in grades if _may_count(grade) and grade.is_attempt == "yes"]
    latest = {
        (grade.gradebook_row, grade.name): grade.version for grade in sorted(attempts, key=lambda grade: grade.version)
    }
    for grade in attempts:
        if grade.version == latest[grade.gradebook_row, grade.name]:
            verdicts[grade.gradebook_row.removesuffix("/")].add(grade.verdict)
    misnamed = re.compile(rf"({re.escape(exercise)}[^/]*\.py|\.ipynb)\.(txt|json)$", re.IGNORECASE)  # by a browser
    for grade in grades:
        student = grade.gradebook_row.removesuffix("/")
        if misnamed.search(grade.file) and not verdicts[student]:
            verdicts[student].add(VERDICTS["unreadable"])
    return {student: _describe(sorted(each)) for student, each in verdicts.items()}


def _may_count(grade: Grade) -> bool:
    return bool(grade.graded_from) or not grade.is_replaced  # Without its source, a row's student is only a guess.


def _describe(verdicts: list[str]) -> str:
    if len(verdicts) > 1:
        return f"{DISAGREE}: {', '.join(verdicts)}"
    return verdicts[0] if verdicts else MISSING
