"""What the command prints once the grades are saved."""

from collections.abc import Collection, Sequence
from pathlib import PurePosixPath

from consensus_book.grade.records.gradebook import Gradebook
from consensus_book.grade.records.grades import GRADES_FILE, Grade
from consensus_book.grade.records.layout import STUDENT
from consensus_book.grade.records.standings import PASSED
from consensus_book.grade.text import align


def print_grades(grades: Sequence[Grade]) -> None:
    """Print a line for each file, and a summary."""
    grades = sorted(grades, key=lambda grade: PurePosixPath(grade.file))
    print(align([[grade.file, f"{grade.verdict:12}", grade.class_name, grade.headline] for grade in grades]))
    print(f"\n{sum(grade.verdict == PASSED for grade in grades)} of {len(grades)} passed.\n")


def print_gradebook(gradebook: Gradebook, students: Collection[str]) -> None:
    """Print some students' rows."""
    rows = [list(gradebook.describe(student).values()) for student in sorted(students) if student]
    print(align([[STUDENT, *gradebook.columns, PASSED], *rows]), end="\n\n")


def print_notices(gradebook: Gradebook, exercises: Collection[str], grades: Sequence[Grade]) -> None:
    """Name the files that count for nothing, the students with both a pass and a failure, and what to grade again."""
    skipped = {each.file for each in grades} - {each.file for each in grades if each.student and each.code_digest}
    _print_list("These were skipped. If one should count, unpack or rename it, in its student's folder:", skipped)
    for exercise, column in gradebook.columns.items():
        passed = {student: standing.attempts for student, standing in column.items() if standing.text == PASSED}
        mixed = [student for student, attempts in passed.items() if any(each.verdict != PASSED for each in attempts)]
        if exercise in exercises:
            _print_list(f"These students have both a pass and a failure in {exercise}, and the pass counts:", mixed)
        _print_list(
            f"{exercise} has changed, so these attempts don't count. If a file has moved, grade it with "
            f"--student NAME. If it is gone, delete its row in {GRADES_FILE}. Otherwise, grade them again:",
            {
                f"{row.student}: {row.file}, from {row.find_source(gradebook.layout.folders[exercise])}"
                for each in column.values()
                for row in each.pending
            },
        )


def _print_list(heading: str, items: Collection[str]) -> None:
    if items:
        print(heading, *sorted(items), sep="\n  ", end="\n\n")
