"""Where the results go, and the lock that gives their folder to one grader at a time."""

import sys
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from filelock import FileLock, Timeout

from consensus_book.grade.records.grades import GRADES_FILE, GradeTable
from consensus_book.grade.records.tables import Row, read_table
from consensus_book.grade.records.versions import Versions
from consensus_book.grade.results import VERDICTS, UsageError

GRADEBOOK_FILE = "gradebook.csv"
COPY_FILE = ".gradebook.copy"
FEEDBACK_FOLDER = "feedback"
STUDENT = "student"  # the heading that makes a table a gradebook


class Layout(NamedTuple):
    """The places of the results."""

    gradebook: Path
    feedback: Path  # has a folder for each student
    folders: dict[str, Path]  # of the table of each exercise in the gradebook, by its name
    joined: list[str]  # those exercises that the gradebook doesn't have yet, although they have a table
    strays: dict[Path, str]  # the other folders that have a table, and why each isn't counted

    @property
    def copy(self) -> Path:
        """The file with what the command last wrote to the gradebook."""
        return self.gradebook.with_name(COPY_FILE)

    def read_versions(self, exercise: str, table: GradeTable) -> Versions:
        """Return the versions that an exercise had when it was graded."""
        path = self.folders[exercise] / f".{exercise.replace('/', '_')}.digest"
        return Versions(path, [each.exercise_digest for each in table.grades if each.graded_for == exercise])


def claim_layout(output: Path | None, exercises: Sequence[str], cleanup: ExitStack) -> Layout:
    """Give each exercise a folder beside the gradebook, unless `output` is named for one exercise alone.

    No other grader has the gradebook until `cleanup` is closed. `claim_tables` creates the exercises' folders.
    """
    root = output or Path("grades")
    if output and [root.resolve().name] == list(exercises) and (root.resolve().parent / GRADEBOOK_FILE).exists():
        root = root.resolve().parent
    _claim(root, cleanup)
    layout = _find_tables(root)
    folders = layout.folders
    is_alone = root == output and len(exercises) == 1 and all(folder == root for folder in folders.values())
    rows = read_table(root / GRADEBOOK_FILE, [STUDENT], exercises).rows
    for name in exercises:
        # A command that was stopped before its first grade leaves a column that has no table, and only "not graded".
        if name not in folders and any(row.get(name, "") not in ("", VERDICTS["not_graded"]) for row in rows):
            raise UsageError(
                f"{name} needs a column of its own, but {root / GRADEBOOK_FILE} has one with that heading, whose cells "
                f"would be lost; rename that column, for example to '{name} mark', and grade again"
            )
        layout.strays.pop(folders.setdefault(name, root if is_alone else root / name), None)
    return layout


def claim_tables(layout: Layout, exercises: Sequence[str], cleanup: ExitStack) -> dict[str, GradeTable]:
    """Return the tables of some exercises, which no other grader has until `cleanup` is closed."""
    for folder in sorted({layout.folders[name] for name in exercises} - {layout.gradebook.parent}):
        _claim(folder, cleanup)
    return {name: GradeTable(layout.folders[name]) for name in exercises}


def _claim(folder: Path, cleanup: ExitStack) -> None:
    """Create a folder, and wait until no other grader has it."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
        lock = FileLock(folder / ".lock")
        try:
            cleanup.enter_context(lock.acquire(timeout=0))
        except Timeout:
            print(f"Waiting for another grader to finish with {folder}.", file=sys.stderr, flush=True)
            cleanup.enter_context(lock.acquire())
    except OSError as error:
        problem = f"{folder} can't be written: {error.strerror}"
        raise UsageError(f"the results need a folder, but {problem}; use --output") from None


def _find_tables(root: Path) -> Layout:
    """Return the layout with each exercise that has been graded into a folder, in the order of the gradebook."""
    folders = {path.parent.name: path.parent for path in sorted(root.glob(f"*/{GRADES_FILE}"))}
    folders |= {grade.graded_for: root for grade in GradeTable(root).grades if grade.graded_for}
    names = {name.lower(): name for name in folders}  # A teacher may have retyped a heading.

    def read_exercises(file: str) -> list[str]:
        headings = read_table(root / file, [STUDENT]).headings.values()
        return list(filter(None, (each if each in folders else names.get(each.strip().lower()) for each in headings)))

    listed = read_exercises(GRADEBOOK_FILE)
    known = read_exercises(COPY_FILE) if (root / COPY_FILE).exists() else listed
    rows = read_table(root / GRADEBOOK_FILE, [STUDENT], list(folders)).rows
    obstacles = {name: _find_obstacle(name, folder, rows) for name, folder in folders.items() if name not in known}
    counted = {name: folders[name] for name in (*listed, *known, *folders) if not obstacles.get(name)}
    joined = [name for name in counted if name not in known]
    strays = {folders[name]: obstacle for name, obstacle in obstacles.items() if obstacle}
    return Layout(root / GRADEBOOK_FILE, root / FEEDBACK_FOLDER, counted, joined, strays)


def _find_obstacle(exercise: str, folder: Path, rows: Sequence[Row]) -> str:
    """Say why the table in a folder can't join a gradebook's `rows` as that of an exercise, or return "" if it can."""
    try:
        exercises = {grade.graded_for for grade in GradeTable(folder).grades} - {""}
    except UsageError as error:
        return str(error)
    if exercise not in exercises:
        return f"its rows were graded for {', '.join(sorted(exercises)) or 'no exercise'}, and not for {exercise}"
    cells = {row.get(exercise, "") for row in rows} - {""}
    if cells and cells.isdisjoint(VERDICTS.values()):  # They would all be taken for overrides.
        return f"the gradebook has a column of yours with that heading; rename it, for example to '{exercise} mark'"
    return ""
