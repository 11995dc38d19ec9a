"""What the command prints once the grades are saved."""

from collections.abc import Collection, Sequence, Set
from pathlib import PurePosixPath

from consensus_book.grade.finding.class_list import ClassList
from consensus_book.grade.finding.submissions import Source
from consensus_book.grade.records.edits import read_passes
from consensus_book.grade.records.gradebook import Gradebook
from consensus_book.grade.records.grades import GRADES_FILE, Grade
from consensus_book.grade.records.layout import STUDENT, Layout
from consensus_book.grade.records.standings import PASSED
from consensus_book.grade.text import align, to_cell

MAX_NAMES = 20  # in a line; more are only counted
REASSIGN = f"put the right name in the gradebook_row of their rows in {GRADES_FILE}"
WITHDRAW = f"delete that row in {GRADES_FILE}"


def print_grades(grades: Sequence[Grade]) -> None:
    """Print a line for each file, and a summary."""
    grades = sorted(grades, key=lambda grade: PurePosixPath(grade.file))
    print(align([[grade.file, f"{grade.verdict:12}", grade.class_name, grade.headline] for grade in grades]))
    print(f"\n{sum(grade.verdict == PASSED for grade in grades)} of {len(grades)} passed.\n")


def print_gradebook(gradebook: Gradebook, students: Collection[str]) -> None:
    """Print some students' rows."""
    headings = [STUDENT, *gradebook.columns, PASSED]
    rows = [[to_cell(gradebook.rows[student][heading]) for heading in headings] for student in sorted(students)]
    print(align([headings, *rows]), end="\n\n")


def print_folders(gradebook: Gradebook, listed: Set[str]) -> None:
    """Name the exercises that have joined, with any students who weren't `listed`, and the folders that haven't."""
    layout = gradebook.layout
    joined = []
    for exercise in layout.joined:
        new = ", ".join(map(repr, sorted(gradebook.columns[exercise].keys() - listed)))
        joined.append(
            f"{exercise}, from {layout.folders[exercise]}" + (f", with the new students {new}" if new else "")
        )
    _print_list("These exercises have joined the gradebook, and now count:", list(map(to_cell, joined)))
    strays = [to_cell(f"{folder}: {obstacle}") for folder, obstacle in layout.strays.items()]
    _print_list("These folders have a table, but aren't counted:", strays)


def print_edits(gradebook: Gradebook) -> None:
    """Name the teacher's cells that saving has replaced, and the overrides that now cover another verdict."""
    _print_list(f"Check these cells of {gradebook.layout.gradebook}:", gradebook.notes)


def print_skipped(grades: Sequence[Grade]) -> None:
    """Name the files that count for nothing."""
    skipped = {each.file for each in grades} - {each.file for each in grades if each.student and each.code_digest}
    _print_list("These were skipped. If one should count, unpack or rename it, in its student's folder:", skipped)


def print_unclaimed(source: Source, known: ClassList) -> None:
    """Say that a source counts for nobody, and what would make it count."""
    if source.student:
        closest = known.find_closest(source.student)
        reason = f"{source.student!r} isn't in the gradebook. The closest name is {closest}."
        fix = "Correct the name after --student, or if this really is a new student, add --add-students."
    else:
        reason = "it isn't clearly the work of a student in the gradebook."
        fix = "To count it, add --student NAME."
        if not known.is_open:
            fix += " For a new student, add --add-students too."
    print(f"{source._replace(student='')} counts for nobody, because {reason}", fix, sep="\n", end="\n\n")


def print_newcomers(students: Collection[str], known: ClassList) -> None:
    """Name the students who have joined an existing class."""
    new = [name for name in students if known.students and name not in known.students]
    lines = [f"{name!r}; the closest earlier name is {known.find_closest(name)}" for name in new]
    _print_list(f"These students are new. If one isn't, {REASSIGN}:", lines)


def print_shared_files(gradebook: Gradebook, grades: Sequence[Grade]) -> None:
    """Name the students who are credited with a file that has now been graded as someone else's, or as nobody's."""
    lines = set()
    for exercise, column in gradebook.columns.items():
        folder = gradebook.layout.folders[exercise]
        new = {(each.find_file(folder), each.code_digest): each for each in grades if each.graded_for == exercise}
        for student, standing in column.items():
            for old in standing.attempts + standing.outdated:
                same = new.get((old.find_file(folder), old.code_digest))
                if same and same.student != student:
                    lines.add(f"{student}: {old.file}, for {exercise}")
    _print_list(f"The same file already counts for these students. If it isn't theirs, {WITHDRAW}:", lines)


def print_regrades(before: Gradebook, after: Gradebook) -> None:
    """Name the attempts that counted `before`, and whose verdict has been replaced since."""
    for exercise, column in before.columns.items():
        changes = set()
        for student, standing in after.columns[exercise].items():
            counted = column[student].attempts if student in column else []
            for old, new in standing.overruled.items():
                if old in counted:
                    changes.add(f"{student}: {new.file}, from {old.verdict} to {new.verdict}")
        _print_list(f"These were graded again for {exercise}, and the new verdict replaces the old one:", changes)


def print_lost_passes(layout: Layout, earlier: Set[tuple[str, str]]) -> None:
    """Name each of the `earlier` results of `read_passes` that no longer counts, whatever the cause."""
    lost = sorted(earlier - read_passes(layout))
    lines = []
    for exercise in {exercise for exercise, _ in lost}:
        students = [repr(student) for name, student in lost if name == exercise]
        names = ", ".join(students) if len(students) <= MAX_NAMES else f"{len(students)} students"
        lines.append(to_cell(f"{exercise}: {names}"))
    _print_list(
        "\nThese passes counted before this command, and no longer do. If you didn't expect that, restore the "
        f"exercise's latest {GRADES_FILE}, or grade that work again:",
        lines,
    )


def print_notices(gradebook: Gradebook, exercises: Collection[str]) -> None:
    """Name the students with both a pass and a failure, and what to grade again."""
    for exercise, column in gradebook.columns.items():
        passed = {student: standing.attempts for student, standing in column.items() if standing.text == PASSED}
        mixed = [student for student, attempts in passed.items() if any(each.verdict != PASSED for each in attempts)]
        mixed = [student for student in mixed if exercise not in gradebook.find_overrides(student)]
        if exercise in exercises:
            _print_list(f"These students have both a pass and a failure in {exercise}, and the pass counts:", mixed)
        _print_list(
            f"{exercise} has changed, so these attempts don't count. If a file has moved, grade it with "
            f"--student NAME. If it is gone, or another student's has replaced it, {WITHDRAW}. Otherwise, "
            "grade them again:",
            {
                f"{row.student}: {row.file}, from {row.find_source(gradebook.layout.folders[exercise])}"
                for each in column.values()
                for row in each.pending
            },
        )


def _print_list(heading: str, items: Collection[str]) -> None:
    if items:
        print(heading, *sorted(items), sep="\n  ", end="\n\n")
