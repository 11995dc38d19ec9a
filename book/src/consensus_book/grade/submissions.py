"""Read what students have handed in: a file, a folder or a zip file.

Every file and every empty folder becomes a `Submission`, which has either an `Answer` or the reason why there is none.
A zip file is read in memory, so the names in it are never used to write anything.
"""

import json
import re
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path, PurePosixPath
from typing import IO, Literal, NamedTuple, TypedDict
from zipfile import ZipFile

from consensus_lab.model.errors import format_error

MAX_FILE_SIZE = 50 * 2**20  # bytes; a notebook includes its outputs
HIDDEN = (".", "__pycache__", "__MACOSX")  # prefixes of the names that tools leave behind
# The line with which the editor tells students to end a cell, and a line that only IPython can run.
CHECK_LINE = re.compile(r"""^(?![#\s]).*?\bCATALOG\[["'](?P<exercise>.+?)["']\]\.check\(\s*(?P<name>\w+).*""", re.M)
MAGIC_LINE = re.compile(r"^[%!].*", re.M)


class Answer(NamedTuple):
    """The code to grade."""

    code: str
    class_name: str | None = None  # the protocol that a notebook checks; by default, the last one in the code


class NoResult(TypedDict):
    """Why a submission has no `CheckResult`. The result panel can show this too."""

    kind: Literal["timeout", "crash", "grader_error", "unreadable", "not_graded"]
    headline: str
    why: str


class Submission(NamedTuple):
    """A file or an empty folder, with its path within what was handed in."""

    name: PurePosixPath
    contents: Answer | NoResult


class _Entry(NamedTuple):
    name: PurePosixPath
    open: Callable[[], IO[bytes]] | None  # None for a folder


def is_collection(path: Path) -> bool:
    """Return whether a path has the work of a whole class, as opposed to one submission."""
    return path.is_dir() or path.suffix.lower() == ".zip"


def read_submissions(path: Path, exercise: str, output: Path) -> list[Submission]:
    """Read a file, or everything in a folder or a zip file, except for hidden files and the `output` folder.

    Raises
    ------
    OSError, zipfile.BadZipFile
        If `path` itself can't be opened.
    """
    if path.is_dir():
        return _read_entries(_list_folder(path, output), exercise)
    if is_collection(path):
        with ZipFile(path) as archive:
            return _read_entries(_list_archive(archive), exercise)
    entry = _Entry(PurePosixPath(path.name), partial(_open_file, path))
    return [Submission(entry.name, _read_entry(entry, exercise))]


def _list_folder(folder: Path, output: Path) -> list[_Entry]:
    entries = []
    for path in folder.rglob("*"):
        is_searched = path.is_dir() and not path.is_symlink()  # `rglob` lists the files in such a folder too.
        opener = None if is_searched else partial(_open_file, path)
        entries.append(_Entry(PurePosixPath(path.relative_to(folder).as_posix()), opener))
    if folder.resolve() not in output.resolve().parents:
        return entries
    results = PurePosixPath(output.resolve().relative_to(folder.resolve()).as_posix())
    return [entry for entry in entries if not (entry.name.is_relative_to(results) or entry.name in results.parents)]


def _open_file(path: Path) -> IO[bytes]:
    if not path.is_file():  # Opening a pipe would wait forever.
        raise OSError("it isn't a regular file")
    return path.open("rb")


def _list_archive(archive: ZipFile) -> list[_Entry]:
    entries = []
    for member in archive.infolist():
        path = member.filename.replace("\\", "/")
        parts = [part for part in path.split("/") if part not in ("", ".", "..")]
        if parts:
            opener = None if path.endswith("/") else partial(archive.open, member)
            entries.append(_Entry(PurePosixPath(*parts), opener))
    return entries


def _read_entries(entries: Iterable[_Entry], exercise: str) -> list[Submission]:
    entries = sorted(entries, key=lambda entry: entry.name)
    visible = [entry for entry in entries if not _is_hidden(entry.name)]
    # A zip file needn't list its folders, so also take those that its files imply.
    folders = {entry.name for entry in visible if entry.open is None}
    folders |= {parent for entry in entries for parent in entry.name.parents[:-1] if not _is_hidden(parent)}
    files = [entry for entry in visible if entry.open is not None]
    occupied = {parent for name in (*folders, *(entry.name for entry in files)) for parent in name.parents}

    submissions = [Submission(entry.name, _read_entry(entry, exercise)) for entry in files]
    for folder in folders - occupied:
        submissions.append(Submission(folder, _skip("Empty folder", "Nothing was handed in.")))
    return sorted(submissions, key=lambda submission: submission.name)


def _is_hidden(name: PurePosixPath) -> bool:
    return any(part.startswith(HIDDEN) for part in name.parts)


def _read_entry(entry: _Entry, exercise: str) -> Answer | NoResult:
    assert entry.open is not None, "a folder has no contents"
    suffix = entry.name.suffix.lower()
    if suffix not in (".py", ".ipynb"):
        fix = "Unpack it" if suffix == ".zip" else "If it is Python code, rename it"
        return _skip("Not a .py or .ipynb file", f"Only those are graded. {fix}, and grade it again.")
    try:
        with entry.open() as file:
            data = file.read(MAX_FILE_SIZE + 1)
    except Exception as error:  # A damaged or encrypted zip file raises many kinds.
        return _refuse("The file can't be opened", f"{format_error(error)}.")
    if len(data) > MAX_FILE_SIZE:
        return _refuse("The file is too large", f"The limit is {MAX_FILE_SIZE // 2**20} MB.")
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        why = f"The file must be UTF-8 text, but byte {error.start} isn't. Download it from the editor again."
        return _refuse("Not UTF-8", why)
    if suffix == ".ipynb":
        return _read_notebook(text, exercise)
    return Answer(text.replace("\r\n", "\n"))


def _read_notebook(text: str, exercise: str) -> Answer | NoResult:
    """Return the class that a notebook last checks against an exercise, with the code of the cell that defines it."""
    try:
        cells = ["".join(cell["source"]) for cell in json.loads(text)["cells"] if cell["cell_type"] == "code"]
    except (ValueError, LookupError, TypeError, RecursionError):
        return _refuse("Not a notebook", "The file is damaged. Save it from Jupyter again.")
    checks = [
        (index, line)
        for index, cell in enumerate(cells)
        for line in CHECK_LINE.finditer(cell)
        if line["exercise"] == exercise
    ]
    if not checks:
        why = f"The editor's code isn't in the notebook. Copy it into a cell that ends with CATALOG[\"{exercise}\"]"
        return _skip("No cell checks this exercise", f"{why}.check(...).")
    index, line = checks[-1]
    class_name = line["name"]
    for cell in reversed([*cells[:index], cells[index][: line.start()]]):
        if re.search(rf"^class +{class_name}\b", cell, re.M):
            return Answer(CHECK_LINE.sub("", MAGIC_LINE.sub("", cell)), class_name)
    return _skip(f"No cell defines {class_name}", "Copy all of the editor's code into the cell that checks it.")


def _skip(headline: str, why: str) -> NoResult:
    return NoResult(kind="not_graded", headline=headline, why=why)


def _refuse(headline: str, why: str) -> NoResult:
    return NoResult(kind="unreadable", headline=headline, why=why)
