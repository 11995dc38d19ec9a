"""Say whose each file is, from its path alone.

A *source* is the folder, zip file or single file on the command line. It holds either a class, whose students are at
its top, or the work of one student, whom ``--student`` or the source's own name gives. A source that may be either is
refused. A *lone file* is a source by itself, or all that is in one. Its name says too little to start a student.
"""

import shlex
from collections import defaultdict
from collections.abc import Collection
from contextlib import ExitStack
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from consensus_book.grade.finding.class_list import ClassList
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
    known: ClassList,
    excluded: Collection[Path],
    handouts: Collection[Path],
    cleanup: ExitStack,
) -> list[Submission]:
    """List a source. If it is a student's in the nearest folder that was `graded` before, it is a part of that.

    `handouts` are the teacher's own folders. A single file in one of those doesn't own the modules beside it.

    Raises
    ------
    UsageError
        If it isn't clear whose the files are, or a student is new and may not join.
    """
    path = source.path
    if is_collection(path):
        entries = list_files(path, excluded, cleanup)
        lone_file = _find_lone_file(path, entries, known)
    else:
        entries = [describe_file(path, PurePosixPath(path.name))]
        lone_file = path

    folder = next((each for each in (path, *path.parents) if each in graded), path)
    part = []
    if folder != path and not source.student:
        part = _list_part(source, Source(folder, ""), list_files(folder, excluded, cleanup), known)

    if lone_file:
        submissions = part or _list_lone_file(source, lone_file, entries, known, handouts)
        if submissions[0].student in known.students or (source.student and known.is_open):
            return submissions
        return [each._replace(student="") for each in submissions]

    submissions = part or _list_collection(source, entries, known)
    known.require_known({each.student: _locate(each) for each in submissions if each.student})
    return submissions


def _find_lone_file(path: Path, entries: list[Entry], known: ClassList) -> Path | None:
    """Return the only thing in a folder, if that is a file, and not the zip file of a class."""
    tops = _list_tops(entries)
    if len(tops) != 1:
        return None
    file = path / tops.pop()
    wrapper = find_wrapper([entry.name for entry in entries], known.exercises)
    return file if file.is_file() and not (wrapper and wrapper.parts) else None


def _list_tops(entries: list[Entry]) -> set[str]:
    return {entry.name.parts[0] for entry in entries}


def _locate(submission: Submission) -> str:
    """Return the file or folder that has given a submission its student."""
    source = submission.source
    if source.student or match_site(source.path.name):
        return str(source._replace(student=""))
    if source.path.is_dir():
        return str(Source(source.path / submission.name.parts[0], ""))
    return f"{source}, as {to_cell(submission.name.parts[0])}"


def _list_lone_file(
    source: Source, path: Path, entries: list[Entry], known: ClassList, handouts: Collection[Path]
) -> list[Submission]:
    """Give a file to the known student whose name it or its folder has, unless those are two students."""
    named = known.find_students([path.name, path.parent.name])
    student = source.student or (named.pop() if len(named) == 1 else "")
    if source.path == path:
        [file] = entries
        modules = [] if path.parent in handouts else _list_modules_beside(path)
        return [Submission(student, source, file.name, file, [file, *modules])]
    if source.student:
        return _give_to(student, source, entries)
    return [each._replace(student=student) for each in _split_class(source, entries, known)]


def _list_part(source: Source, folder: Source, entries: list[Entry], known: ClassList) -> list[Submission]:
    """Return the students' submissions in a source, as grading the `folder` around it would."""
    owner = _find_owner(folder, known)
    everything = _give_to(owner, folder, entries) if owner else _split_class(folder, entries, known)
    part = PurePosixPath(source.path.relative_to(folder.path).as_posix())
    submissions = [each for each in everything if each.student and each.name.is_relative_to(part)]
    inside = [each.name.relative_to(part) for each in submissions if each.name != part]
    if find_wrapper(inside, known.exercises) == PurePosixPath() and submissions[0].student not in known.students:
        raise UsageError(f"{source} {UNCLEAR} For a class, move it out of {folder}")
    return submissions


def _list_collection(source: Source, entries: list[Entry], known: ClassList) -> list[Submission]:
    owner = _find_owner(source, known)
    if not owner:
        wrapper = _find_class(source, entries, known)
        entries = [
            entry._replace(name=entry.name.relative_to(wrapper)) if wrapper in entry.name.parents else entry
            for entry in entries
        ]
        return _split_class(source, entries, known)
    if others := known.find_students(_list_tops(entries)) - {owner}:
        raise UsageError(
            f"{source} must hold only the work of {owner!r}, but has a file or folder that is named after "
            f"{min(others)!r}; grade each student's own file or folder, or rename whichever has the wrong name"
        )
    return _give_to(owner, source, entries)


def _find_owner(source: Source, known: ClassList) -> str:
    """Return the student whose work all of a folder or a zip file is, or "" if none is named."""
    name = source.path.name
    if not source.student and (match_site(name) or known.find_students([name])):
        return name_students([require_text(name)])[name]
    return source.student


def _give_to(student: str, source: Source, entries: list[Entry]) -> list[Submission]:
    return [Submission(student, source, entry.name, entry, entries) for entry in entries]


def _is_somebodys(entry: Entry) -> bool:
    """Return whether an entry is anything but a loose file that isn't code."""
    top, *rest = entry.name.parts
    return bool(rest or match_site(top) or SUFFIX.search(top)) or not callable(entry.contents)


def _split_class(source: Source, entries: list[Entry], known: ClassList) -> list[Submission]:
    """Give each file to the student that the first part of its name gives."""
    students = name_students(require_text(entry.name.parts[0]) for entry in entries if _is_somebodys(entry))
    submissions = []
    own_files = defaultdict(list)  # Code imports only from its own folder or zip file, or its own upload to a site.
    for entry in entries:
        top, *rest = entry.name.parts
        site = match_site(top)
        student = "" if is_anonymous(top, known.exercises) else students.get(top, "")
        file = entry._replace(name=PurePosixPath(*rest or [site.get("file") or top]))
        neighbors = own_files[(student, site.get("time")) if site and not rest else top]
        neighbors.append(file)
        submissions.append(Submission(student, source, entry.name, file, neighbors))
    return submissions


def _find_class(source: Source, entries: list[Entry], known: ClassList) -> PurePosixPath:
    """Return where in a source its class is, or raise UsageError if that isn't clear."""
    paths = [entry.name for entry in entries if _is_somebodys(entry)]
    wrapper = find_wrapper(paths, known.exercises)
    if wrapper == PurePosixPath() or all(known.find_students([path.parts[0]]) for path in paths):
        return PurePosixPath()
    if not source.path.is_dir():
        if wrapper and len(wrapper.parts) == 1 and not SUFFIX.search(wrapper.name):
            return wrapper
        raise UsageError(
            f"{source} {UNCLEAR} For a class, unzip it, and grade the folder that has the students at its top"
        )
    if wrapper:
        raise UsageError(f"{source} {UNCLEAR} For a class, grade {Source(source.path / wrapper, '')}")
    if anonymous := [path for path in paths if is_anonymous(path.parts[0], known.exercises)]:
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
