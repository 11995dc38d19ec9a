"""An exercise's ``grades.csv``, with a row for each attempt. Rows are added, and never changed or removed."""

import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from consensus_book.grade.finding.files import is_collection
from consensus_book.grade.finding.students import to_name
from consensus_book.grade.finding.submissions import Source
from consensus_book.grade.records.old_formats import upgrade_rows
from consensus_book.grade.records.tables import Row, read_stamp, read_table
from consensus_book.grade.results import VERDICTS
from consensus_book.grade.running.marking import Mark
from consensus_book.grade.text import to_cell

GRADES_FILE = "grades.csv"
REQUIRED = ("file", "verdict")


class Grade(NamedTuple):
    """The grader's cells in a row."""

    file: str
    verdict: str
    class_name: str
    headline: str
    why: str
    hint: str
    page: str  # its path from the table's folder, or "" if it has none
    gradebook_row: str  # the student and a slash, so that a spreadsheet doesn't turn 007 into 7; "" for nobody
    is_attempt: str  # "yes" or "no"
    graded_for: str  # the exercise
    graded_from: str  # the source, as a path from the table's folder; a folder or a zip file ends with a slash
    code_digest: str
    exercise_digest: str  # "" in a row from before exercises had versions
    named_by: str  # "option" if --student named the student, and otherwise "path"
    verdict_revision: str  # how often the verdict on this code had changed, or "" for never; rows may be sorted

    @property
    def student(self) -> str:
        """Whose row this is, or "" if it is nobody's."""
        return to_name(self.gradebook_row)

    @property
    def revision(self) -> int:
        """The number in `verdict_revision`, however a spreadsheet has formatted it."""
        digits = re.search(r"\d+", self.verdict_revision)
        return int(digits[0]) if digits else 0

    @property
    def identity(self) -> tuple[str, ...]:
        """What two rows for the same attempt have in common, besides their revision."""
        digests = self.code_digest, self.exercise_digest
        return self.student, to_name(self.file), self.graded_for, *digests, self.verdict, self.is_attempt

    def find_source(self, folder: Path) -> Source:
        """Return what was graded, given the table's folder."""
        path = Path(os.path.normpath(folder.resolve() / self.graded_from))
        return Source(path, self.student if self.named_by == "option" else "")

    def find_file(self, folder: Path) -> Path:
        """Return where the file was, given the table's folder."""
        path = self.find_source(folder).path
        return path / self.file if self.graded_from.endswith("/") else path


def build_grade(mark: Mark, folder: Path) -> Grade:
    """Return a row for the table in `folder`. Its reason is followed by each check that mentions timeouts."""
    student, source, name, _, _ = mark.submission
    result = mark.result
    limits = [f"{line}." for _, line in result.get("lines", ()) if "timeout" in line]
    originals = [f"The starter code has: {text}"] if (text := result.get("original")) else []
    try:
        path = Path(os.path.relpath(source.path, folder.resolve()))  # The course's folder can then be moved.
    except ValueError:  # It is on another drive.
        path = source.path
    is_plain = path.is_absolute() or path.as_posix().startswith(".")  # A spreadsheet takes it for text.
    source_text = path.as_posix() if is_plain else f"./{path.as_posix()}"
    return Grade(
        file=to_name(name.as_posix()),
        verdict=VERDICTS[result["kind"]],
        class_name=to_cell(result.get("class_name", "")),
        headline=to_cell(result["headline"]),
        why=to_cell(" ".join([result["why"], *originals, *limits])),
        hint=to_cell(result.get("hint", "")),
        page="",
        gradebook_row=student and f"{student}/",
        is_attempt="yes" if mark.is_attempt else "no",
        graded_for=mark.assignment.exercise.name,
        graded_from=source_text.encode(errors="replace").decode() + ("/" if is_collection(source.path) else ""),
        code_digest=mark.digest,
        exercise_digest=mark.assignment.digest,
        named_by="option" if source.student else "path",
        verdict_revision="",
    )


class GradeTable:
    """The table in a folder. Reading it raises UsageError unless it can be added to safely."""

    def __init__(self, folder: Path) -> None:
        self._table = read_table(folder / GRADES_FILE, REQUIRED, Grade._fields)
        # A row without a verdict is the teacher's, such as one with totals.
        rows = [_read_cells(row) for row in self._table.rows if row["file"].strip() and row["verdict"].strip()]
        self.old_names = upgrade_rows([row for row in rows if not row["exercise_digest"]])
        self.grades = [Grade(**row) for row in rows]
        self._identities = {(grade.identity, grade.revision) for grade in self.grades}

    def add(self, grades: Sequence[Grade]) -> None:
        """Save the attempts that the table didn't have when it was opened. What a teacher has saved since is kept."""
        by_identity = {(grade.identity, grade.revision): grade for grade in grades}
        new = [grade for identity, grade in by_identity.items() if identity not in self._identities]
        if self._table.stamp != read_stamp(self._table.path):
            self._table = read_table(self._table.path, REQUIRED, Grade._fields)
            self._table.add_columns(Grade._fields)
            self._table.save()
        self._table.append([dict(grade._asdict().items()) for grade in new])


def _read_cells(row: Row) -> dict[str, str]:
    """Return the grader's cells, whatever the case of its words."""
    cells = {column: row.get(column, "").strip() for column in Grade._fields}
    return cells | {column: cells[column].lower() for column in ("verdict", "is_attempt")}
