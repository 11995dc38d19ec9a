"""List the files in a folder or a zip file, without reading them.

A zip file inside is listed as if it were a folder, one level deep. Hidden files and virtual environments are left out.
"""

import os
import shutil
from collections.abc import Callable, Collection, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory
from typing import IO, NamedTuple
from zipfile import BadZipFile, ZipFile, ZipInfo

from consensus_book.grade.results import NoResult, UsageError, refuse, skip
from consensus_lab.model.errors import format_error

MAX_FILE_SIZE = 50 * 2**20  # bytes; a notebook includes its outputs
MAX_TOTAL_SIZE = 5 * 2**30  # bytes, unpacked; that is 10 MB for each student in a class of 500
CODE_SUFFIXES = (".py", ".ipynb")
HIDDEN = (".", "__pycache__", "__MACOSX")  # prefixes of the names that tools leave behind
INSTALLED = ("site-packages", "node_modules")
# What a virtual environment has, in lowercase. A student may keep their own work beside these.
ENVIRONMENT_PARTS = ("bin", "etc", "include", "lib", "lib64", "man", "scripts", "share", "pyvenv.cfg")


class Entry(NamedTuple):
    """A file, or something else that needs a row, such as an empty folder."""

    name: PurePosixPath  # within what was handed in
    size: int
    contents: Callable[[], AbstractContextManager[IO[bytes]]] | NoResult  # opens the file, or says why there is none

    @property
    def is_code(self) -> bool:
        """Whether this is a Python file or a notebook."""
        return callable(self.contents) and self.name.suffix.lower() in CODE_SUFFIXES


EMPTY_FOLDER = skip("Empty folder", "Nothing was handed in.")


def is_collection(path: Path) -> bool:
    """Return whether a path is a folder or a zip file, as opposed to one submission."""
    return path.is_dir() or _is_zip(path.name)


def _is_zip(name: str) -> bool:
    return name.lower().endswith(".zip")


def describe_file(path: Path, name: PurePosixPath) -> Entry:
    """Return the entry for a file on the disk."""
    size = path.stat().st_size if path.is_file() else 0
    return Entry(name, size, partial(_open_file, path))


def _open_file(path: Path) -> IO[bytes]:
    if not path.is_file():  # Opening a pipe would wait forever.
        raise OSError("it isn't a regular file")
    return path.open("rb")


def list_files(path: Path, excluded: Collection[Path], cleanup: ExitStack) -> list[Entry]:
    """List a folder or a zip file in order, without the `excluded` paths. The entries last until `cleanup` is closed.

    Raises
    ------
    UsageError
        If `path` itself can't be opened, or holds more than `MAX_TOTAL_SIZE`.
    """
    try:
        if path.is_dir():
            outer = list(_list_folder(path.resolve(), PurePosixPath(), [other.resolve() for other in excluded]))
        else:
            archive = cleanup.enter_context(ZipFile(path, metadata_encoding="utf-8"))
            outer = _list_archive(archive, archive.open)
    except (OSError, BadZipFile) as error:
        raise UsageError(f"submissions must be readable, but {path} isn't: {error}; download it again") from None
    except UnicodeDecodeError as error:
        problem = f"the names in {path} must be UTF-8 text, got {error.object!r}"
        raise UsageError(f"{problem}; unzip it on the kind of system that made it, and grade the folder") from None
    total = _measure(outer)
    _require_size(path, total)
    scratch = Path(cleanup.enter_context(TemporaryDirectory(ignore_cleanup_errors=True)))
    entries = []
    for number, entry in enumerate(outer):
        inner = _list_inner_archive(entry, scratch / f"{number}.zip") if _is_zip(entry.name.name) else [entry]
        total += _measure(inner) - _measure([entry])
        _require_size(path, total)
        entries += inner
    return sorted(entries, key=lambda entry: entry.name)


def _measure(entries: list[Entry]) -> int:
    """Return the total size, without large files of other kinds, such as videos, which are never opened."""
    return sum(
        entry.size for entry in entries if entry.is_code or _is_zip(entry.name.name) or entry.size <= MAX_FILE_SIZE
    )


def _require_size(path: Path, size: int) -> None:
    if size > MAX_TOTAL_SIZE:
        raise UsageError(
            f"submissions must unpack to at most {MAX_TOTAL_SIZE / 2**30:g} GB, but {path} has {size / 2**30:.1f} GB "
            "or more; remove the largest files, or grade the class in parts"
        )


def _is_skipped(name: PurePosixPath, exists: Callable[[PurePosixPath], bool]) -> bool:
    """Return whether a file or folder was put where it is by a tool."""
    if name.name.startswith(HIDDEN) or name.name in INSTALLED or exists(name / "conda-meta"):
        return True
    return name.name.lower() in ENVIRONMENT_PARTS and _is_environment(name.parent, exists)


def _is_environment(folder: PurePosixPath, exists: Callable[[PurePosixPath], bool]) -> bool:
    return folder.name == "venv" or exists(folder / "pyvenv.cfg")


def _list_folder(root: Path, folder: PurePosixPath, excluded: list[Path]) -> Iterator[Entry]:
    def exists(name: PurePosixPath) -> bool:
        return os.path.exists(root / name)

    for path in sorted((root / folder).iterdir()):
        name = folder / path.name
        if path in excluded or _is_skipped(name, exists):
            continue
        if path.is_symlink() or not path.is_dir():
            yield describe_file(path, name)
            continue
        try:
            entries = list(_list_folder(root, name, excluded))
        except OSError as error:
            entries = [Entry(name, 0, refuse("The folder can't be opened", f"{format_error(error)}."))]
        yield from entries
        if not (entries or _is_environment(name, exists) or any(other.is_relative_to(path) for other in excluded)):
            yield Entry(name, 0, EMPTY_FOLDER)


def _list_archive(archive: ZipFile, open_member: Callable[[ZipInfo], AbstractContextManager[IO[bytes]]]) -> list[Entry]:
    files = []
    folders = set()
    for member in archive.infolist():
        path = member.filename.replace("\\", "/")
        name = PurePosixPath(*[part for part in path.split("/") if part not in ("", ".", "..")])
        folders.update(name.parents)  # A zip file needn't list its folders.
        if path.endswith("/"):
            folders.add(name)
        elif name.parts:
            files.append(Entry(name, member.file_size, partial(open_member, member)))
    names = folders | {entry.name for entry in files}
    skipped = {name for name in names if name.parts and _is_skipped(name, names.__contains__)}
    visible = {name for name in names if name.parts and skipped.isdisjoint([name, *name.parents])}
    parents = {name.parent for name in visible}
    visible -= {name for name in folders - parents if _is_environment(name, names.__contains__)}
    empty = (folders & visible) - {name.parent for name in visible}
    return [entry for entry in files if entry.name in visible] + [Entry(name, 0, EMPTY_FOLDER) for name in empty]


def _list_inner_archive(entry: Entry, copy: Path) -> list[Entry]:
    """List a student's zip file. It is copied to the disk first, because reading a zip file takes many seeks."""
    if not callable(entry.contents):
        return [entry]
    try:
        with entry.contents() as source, copy.open("wb") as target:
            shutil.copyfileobj(source, target)
        with ZipFile(copy) as archive:
            entries = _list_archive(archive, partial(_open_member, copy))
    except Exception as error:  # A damaged or encrypted zip file raises many kinds.
        why = f"{format_error(error)}. Ask the student to hand it in again."
        return [Entry(entry.name, 0, refuse("The zip file can't be opened", why))]
    return [inner._replace(name=entry.name / inner.name) for inner in entries] or [Entry(entry.name, 0, EMPTY_FOLDER)]


@contextmanager
def _open_member(path: Path, member: ZipInfo) -> Iterator[IO[bytes]]:
    """Open a zip file only while one of its members is read, since a class has more of them than can be open."""
    with ZipFile(path) as archive, archive.open(member) as file:
        yield file


def copy_files(entries: list[Entry], folder: Path) -> None:
    """Copy files into a folder: Python first, and then the smallest, until they add up to `MAX_FILE_SIZE`."""
    room = MAX_FILE_SIZE
    for entry in sorted(entries, key=lambda entry: (entry.name.suffix != ".py", entry.size)):
        path = folder.joinpath(*entry.name.parts)
        # On Windows, a name such as C: would lead out of the folder.
        if entry.size > room or not callable(entry.contents) or not path.is_relative_to(folder):
            continue
        room -= entry.size
        with suppress(Exception):  # A file that can't be read says so in its own row.
            path.parent.mkdir(parents=True, exist_ok=True)
            with entry.contents() as source, path.open("wb") as target:
                shutil.copyfileobj(source, target)
