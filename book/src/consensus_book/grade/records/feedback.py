"""The folder to send back to each student, with an index of their verdicts and a page for each failed attempt.

A page lasts as long as the index lists its attempt. Any other file in the folder is the teacher's, and is left alone.
"""

import re
import sys
from collections.abc import Callable, Collection
from contextlib import suppress
from hashlib import sha256
from pathlib import Path, PurePosixPath

from consensus_book.grade.records.edits import is_pass
from consensus_book.grade.records.gradebook import Gradebook
from consensus_book.grade.records.grades import Grade
from consensus_book.grade.records.pages import is_page, save_page, to_file_name
from consensus_book.grade.results import Result

INDEX_FILE = "index.txt"
PAGE_NAME = re.compile(r"(?P<exercise>.+)-[0-9a-f]{8}\.html")


class Feedback:
    """The students' folders."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._names = {path.name.casefold(): path.name for path in root.glob("*")}

    def _locate_folder(self, student: str) -> Path:
        """Return a folder that is no other student's, even on a disk that ignores case."""
        name = to_file_name(student)
        is_own = name == student and self._names.setdefault(name.casefold(), name) == name
        return self._root / (name if is_own else f"{name}-{_abbreviate(student)}")

    def locate_page(self, grade: Grade) -> Path:
        """Return the path of an attempt's page, which is no other attempt's."""
        name = f"{to_file_name(grade.graded_for)}-{_abbreviate(grade.identity)}.html"
        return self._locate_folder(grade.student) / name

    def add_page(self, grade: Grade, result: Result) -> None:
        """Save an attempt's page, unless it is there already."""
        if not (path := self.locate_page(grade)).exists():
            self._save(path, lambda draft: save_page(draft, grade.file, result))

    def update(self, gradebook: Gradebook) -> None:
        """Write each student's index, and remove what was written for rows that are gone or no longer count."""
        exercises = set(map(to_file_name, gradebook.columns))
        students = gradebook.students.union(filter(gradebook.find_overrides, gradebook.rows))
        for student in sorted(students):
            pages = self._write_index(student, gradebook)
            _remove_pages(self._locate_folder(student), exercises, kept=pages)
        for index in sorted(self._root.glob(f"*/{INDEX_FILE}")):
            student = _read_student(index)
            # A teacher's copy of a student's folder has another name.
            if student and student not in students and self._locate_folder(student) == index.parent:
                _remove_pages(index.parent, exercises, kept=())
                _remove(index)
                with suppress(OSError):  # The teacher has added a file.
                    index.parent.rmdir()

    def _write_index(self, student: str, gradebook: Gradebook) -> set[str]:
        """Write a student's verdicts and the attempts behind them, and return the names of those attempts' pages."""
        folder = self._locate_folder(student)
        lines = [student]
        pages = set()
        overrides = gradebook.find_overrides(student)
        for exercise, column in gradebook.columns.items():
            standing = column.get(student)
            if exercise in overrides:  # Its text may be private.
                effect = "counts" if is_pass(overrides[exercise]) else "doesn't count"
                lines += ["", f"{exercise}: overridden by your teacher, and {effect} as a pass"]
            elif standing:
                lines += ["", f"{exercise}: {standing.text}"]
            if standing:
                lines += [_describe(each, folder) for each in standing.attempts]
                lines += [f"{_describe(each, folder)} (earlier version)" for each in standing.outdated]
                for each in standing.attempts + standing.outdated:
                    pages.add(PurePosixPath(each.page).name or self.locate_page(each).name)
        self._save(folder / INDEX_FILE, lambda draft: draft.write_text("\n".join(lines) + "\n", encoding="utf-8"))
        return pages

    def _save(self, path: Path, write: Callable[[Path], object]) -> None:
        """Write a file in one step. If that fails, go on without it, since the grades matter more."""
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            write(self._root / ".draft")
            (self._root / ".draft").replace(path)
        except OSError as error:
            print(f"\n{path} couldn't be saved: {error.strerror}. Grade again to write it.", file=sys.stderr)


def _read_student(index: Path) -> str:
    """Return the first line of an index, or "" if it can't be read."""
    with suppress(OSError, UnicodeError), index.open(encoding="utf-8-sig") as file:
        return file.readline().rstrip("\n")
    return ""


def _remove_pages(folder: Path, exercises: Collection[str], kept: Collection[str]) -> None:
    for path in sorted(folder.glob("*.html")):
        name = PAGE_NAME.fullmatch(path.name)
        if name and name["exercise"] in exercises and path.name not in kept and is_page(path):
            _remove(path)


def _remove(path: Path) -> None:
    try:
        path.unlink()
    except OSError as error:
        print(f"\n{path} couldn't be removed: {error.strerror}. Delete it before you send it back.", file=sys.stderr)


def _describe(grade: Grade, folder: Path) -> str:
    page = PurePosixPath(grade.page).name
    details = f". See {page}" if page and (folder / page).exists() else ""
    return f"  {grade.file}: {grade.verdict}{details}"


def _abbreviate(value: object) -> str:
    return sha256(ascii(value).encode()).hexdigest()[:8]
