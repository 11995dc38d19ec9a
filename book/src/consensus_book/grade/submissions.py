"""Give each file that was handed in its name, its student and the other files that it may import.

A *source* is the folder, zip file or single file on the command line. A file's name is its path within the source, and
a student is a folder or a file at the top of it. Sources that were graded before affect both, so that grading a part of
one again updates the same rows.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from contextlib import ExitStack
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from consensus_book.grade.files import Entry, describe_file, is_collection, list_files
from consensus_book.grade.origins import HANDOUTS, Origin, is_anonymous, match_rows, separate_students
from consensus_book.grade.tables import to_cell


class Submission(NamedTuple):
    """A file or an empty folder."""

    origin: Origin
    file: Entry  # named by its path within the student's own folder
    own_files: list[Entry]  # likewise, and including `file`


def find_submissions(
    path: Path, earlier: Sequence[Origin], exercises: Collection[str], excluded: Collection[Path], cleanup: ExitStack
) -> list[Submission]:
    """List a source. `earlier` are the rows so far, and `exercises` the names that Download may have given a file."""
    path = path.parent.resolve() / path.name if path.is_file() else path.resolve()
    if folder := _find_graded_folder(path, earlier):
        entries = list_files(folder, excluded, cleanup)
        everything = zip(entries, _assign_students(folder, entries, earlier, exercises))
        submissions = [each for entry, each in everything if (folder / entry.name).is_relative_to(path)]
        if submissions:
            return submissions
    if is_collection(path):
        return _assign_students(path, list_files(path, excluded, cleanup), earlier, exercises)
    file = describe_file(path, PurePosixPath(path.name))
    return [Submission(_name_single_file(path, earlier, exercises), file, [file, *_list_modules_beside(path)])]


def _find_graded_folder(path: Path, earlier: Sequence[Origin]) -> Path | None:
    """Return the folder that was graded before, if `path` is one of its files or one of its several students."""
    students = defaultdict(set)
    for origin in earlier:
        students[origin.source].add(origin.student)
    if not is_collection(path):
        return next((folder for folder in path.parents if folder in students), None)
    return path.parent if path not in students and len(students[path.parent]) > 1 else None


def _assign_students(
    source: Path, entries: list[Entry], earlier: Sequence[Origin], exercises: Collection[str]
) -> list[Submission]:
    wrapper = _find_wrapper(entries, earlier) if source.is_file() else PurePosixPath()
    names = [entry.name.relative_to(wrapper) for entry in entries]
    code = [name for name, entry in zip(names, entries) if entry.is_code]
    # Files whose names don't tell students apart, with nothing else beside them, are the work of one student.
    is_one_student = bool(code) and all(len(name.parts) == 1 and name.stem in (*exercises, *HANDOUTS) for name in code)
    submissions = []
    own_files = defaultdict(list)
    for name, entry in zip(names, entries):
        top, *rest = name.parts
        if is_one_student:
            student, own_name = f"{wrapper.name or source.name}/", name
        elif rest:
            student, own_name = f"{top}/", PurePosixPath(*rest)
        else:
            student, own_name = top if callable(entry.contents) else f"{top}/", name
        file = entry._replace(name=own_name)
        own_files[student].append(file)
        origin = Origin(to_cell(entry.name.as_posix()), to_cell(student), source, is_single=False)
        submissions.append(Submission(origin, file, own_files[student]))
    origins = separate_students(source, [each.origin for each in submissions], earlier, exercises)
    return [each._replace(origin=origin) for each, origin in zip(submissions, match_rows(origins, earlier))]


def _find_wrapper(entries: list[Entry], earlier: Sequence[Origin]) -> PurePosixPath:
    """Return the folder that holds everything in a zip file, unless there is none or it is a student's."""
    tops = {entry.name.parts[0] for entry in entries}
    if len(tops) != 1 or any(len(entry.name.parts) == 1 for entry in entries):
        return PurePosixPath()
    [top] = tops
    is_student = any(origin.source and origin.student == to_cell(f"{top}/") for origin in earlier)
    is_students_zip = top.lower().endswith(".zip")
    return PurePosixPath() if is_student or is_students_zip else PurePosixPath(top)


def _name_single_file(path: Path, earlier: Sequence[Origin], exercises: Collection[str]) -> Origin:
    """Name a file by as much of its path as it takes to tell it from the other rows."""
    for origin in earlier:
        if origin.source == path:
            return origin
    _, *parts = path.parts
    needs_folder = _needs_folder(path, earlier, exercises)
    namesake = None
    for length in range(2 if needs_folder and path.parent != Path.cwd() else 1, len(parts) + 1):
        name = to_cell("/".join(parts[-length:]))
        same = next((origin for origin in earlier if origin.name == name), None)
        if same and same.source is None:  # Its source isn't known, so it may be this very file.
            return same._replace(source=path, is_single=True)
        if same and not same.is_single:
            namesake = namesake or same.student
        if not any(f"/{origin.name}".endswith(f"/{name}") for origin in earlier):
            break
    else:
        name = to_cell(path.as_posix())
    folder, slash, _ = name.rpartition("/")
    student = folder + slash if needs_folder and folder else name
    return Origin(name, namesake or student, path, is_single=True)


def _needs_folder(path: Path, earlier: Sequence[Origin], exercises: Collection[str]) -> bool:
    """Return whether it takes a file's folder to say whose it is, as when every student's file has the same name."""
    if is_anonymous(path.name, exercises):
        return True
    folder = to_cell(f"{path.parent.name}/")
    in_folders = [origin for origin in earlier if origin.student.endswith("/")]
    return any(origin.student == folder or origin.name.endswith(f"/{path.name}") for origin in in_folders)


def _list_modules_beside(path: Path) -> list[Entry]:
    """Return the modules and packages that Python would find for a single file, where it lies."""
    files = [file for file in path.parent.glob("*.py") if file != path]
    for marker in path.parent.glob("*/__init__.py"):
        files += marker.parent.rglob("*.py")
    return [describe_file(file, PurePosixPath(file.relative_to(path.parent).as_posix())) for file in files]
