"""Say whose each file is, from its path alone.

A *source* is the folder, zip file or single file on the command line. It holds either a class, whose students are at
its top, or one student's work. A source that may be either is refused.
"""

import shlex
from collections import defaultdict
from collections.abc import Collection
from contextlib import ExitStack
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from consensus_book.grade.finding.files import Entry, describe_file, is_collection, list_files
from consensus_book.grade.finding.students import (
    SUFFIX,
    find_wrapper,
    is_anonymous,
    match_site,
    name_students,
    require_text,
)
from consensus_book.grade.results import UsageError
from consensus_book.grade.text import to_cell

UNCLEAR = "must clearly be a class or a student, but may be either. For a student, add --student NAME."


class Source(NamedTuple):
    """What to grade."""

    path: Path  # absolute
    student: str  # whose all of it is, or "" if the teacher hasn't said

    def __str__(self) -> str:
        """Return the arguments that grade this source."""
        path = self.path.relative_to(Path.cwd()) if self.path.is_relative_to(Path.cwd()) else self.path
        return shlex.join([to_cell(path.as_posix()), *(["--student", self.student] if self.student else [])])


class Submission(NamedTuple):
    """A file or an empty folder."""

    student: str  # or "" if it is nobody's
    source: Source
    name: PurePosixPath  # within the source, or within the folder that wraps the class
    file: Entry  # named by its path within the student's own folder
    own_files: list[Entry]  # likewise, and including `file`


def find_submissions(
    source: Source,
    graded: Collection[Path],
    exercises: Collection[str],
    excluded: Collection[Path],
    cleanup: ExitStack,
) -> list[Submission]:
    """List a source. If it is a student's in the nearest folder that was `graded` before, it is a part of that.

    Raises
    ------
    UsageError
        If it isn't clear whose the files are.
    """
    path = source.path
    folder = next((each for each in (path, *path.parents) if each in graded), path)
    if folder != path and not source.student:
        everything = _assign_students(Source(folder, ""), list_files(folder, excluded, cleanup), exercises)
        part = PurePosixPath(path.relative_to(folder).as_posix())
        if submissions := [each for each in everything if each.student and each.name.is_relative_to(part)]:
            inside = [each.name.relative_to(part) for each in submissions if each.name != part]
            if find_wrapper(inside, exercises) == PurePosixPath():
                raise UsageError(f"{source} {UNCLEAR} For a class, move it out of {Source(folder, '')}")
            return submissions
    if is_collection(path):
        return _assign_students(source, list_files(path, excluded, cleanup), exercises)
    file = describe_file(path, PurePosixPath(path.name))
    student = source.student
    if not student and _is_somebodys(file):
        student = _name_after(path.parent if is_anonymous(path.name, exercises) else path, exercises)
    return [Submission(student, source, file.name, file, [file, *_list_modules_beside(path)])]


def _is_somebodys(entry: Entry) -> bool:
    """Return whether an entry is anything but a loose file that isn't code."""
    top, *rest = entry.name.parts
    return bool(rest or match_site(top) or SUFFIX.search(top)) or not callable(entry.contents)


def _name_after(path: Path, exercises: Collection[str]) -> str:
    if not path.name or is_anonymous(path.name, exercises):
        raise UsageError(f"a student needs a name, but anyone's work may be called {path.name!r}; add --student NAME")
    return name_students([require_text(path.name)])[path.name]


def _assign_students(source: Source, entries: list[Entry], exercises: Collection[str]) -> list[Submission]:
    wrapper = None if source.student else _find_class(source, entries, exercises)
    if wrapper is None:
        student = source.student or _name_after(source.path, exercises)
        return [Submission(student, source, entry.name, entry, entries) for entry in entries]

    entries = [
        entry._replace(name=entry.name.relative_to(wrapper)) if wrapper in entry.name.parents else entry
        for entry in entries
    ]
    students = name_students(require_text(entry.name.parts[0]) for entry in entries if _is_somebodys(entry))
    submissions = []
    own_files = defaultdict(list)  # Code imports only from its own folder or zip file, or its own upload to a site.
    for entry in entries:
        top, *rest = entry.name.parts
        site = match_site(top)
        student = "" if is_anonymous(top, exercises) else students.get(top, "")
        file = entry._replace(name=PurePosixPath(*rest or [site.get("file") or top]))
        neighbors = own_files[(student, site.get("time")) if site and not rest else top]
        neighbors.append(file)
        submissions.append(Submission(student, source, entry.name, file, neighbors))
    return submissions


def _find_class(source: Source, entries: list[Entry], exercises: Collection[str]) -> PurePosixPath | None:
    """Return where in a source its class is, or None if it is one student's. Raise UsageError if that isn't clear."""
    paths = [entry.name for entry in entries if _is_somebodys(entry)]
    wrapper = find_wrapper(paths, exercises)
    if match_site(source.path.name):
        return None
    if not paths or wrapper == PurePosixPath():
        return PurePosixPath()
    if not source.path.is_dir():
        if wrapper and len(wrapper.parts) == 1 and not SUFFIX.search(wrapper.name):
            return wrapper
        raise UsageError(
            f"{source} {UNCLEAR} For a class, unzip it, and grade the folder that has the students at its top"
        )
    if wrapper:
        raise UsageError(f"{source} {UNCLEAR} For a class, grade {Source(source.path / wrapper, '')}")
    # Files with numbers, such as homework (1).ipynb, may be several students' downloads.
    if all(is_anonymous(part, exercises) and "(" not in part for path in paths for part in path.parts):
        return None
    if anonymous := [path for path in paths if is_anonymous(path.parts[0], exercises)]:
        raise UsageError(
            f"{source} {UNCLEAR} For a class, move {anonymous[0].parts[0]!r} into a folder with its student's name"
        )
    return PurePosixPath()


def _list_modules_beside(path: Path) -> list[Entry]:
    """Return the modules and packages that Python would find for a single file, where it lies."""
    files = [file for file in path.parent.glob("*.py") if file != path]
    for marker in path.parent.glob("*/__init__.py"):
        files += marker.parent.rglob("*.py")
    return [describe_file(file, PurePosixPath(file.relative_to(path.parent).as_posix())) for file in files]
