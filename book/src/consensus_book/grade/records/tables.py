"""Read and write a CSV file that a teacher may have edited in a spreadsheet.

A table is read strictly or not at all, and every cell that the grader doesn't own is written back as it was.
"""

import csv
import os
import shutil
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from consensus_book.grade.results import UsageError

ENCODING = "utf-8-sig"  # Excel needs a byte order mark to read UTF-8.
MAX_CELL_LENGTH = 2**31 - 1  # The default is shorter than a student's error message can be.
SEPARATORS = {";": "semicolons", "\t": "tabs"}  # that a spreadsheet may use in place of commas
FIX = 'save it again as "CSV UTF-8" with commas, or move it elsewhere to start afresh. It has not been changed'

# A row's cells by heading. A column whose heading repeats an earlier one, as blank ones do, goes by its position.
Row = dict[str | int, str]


@dataclass
class Table:
    """The contents of a CSV file."""

    path: Path
    headings: dict[str | int, str] = field(default_factory=dict)  # by their keys in a `Row`
    rows: list[Row] = field(default_factory=list)
    stamp: tuple[int, int] = (-1, -1)  # that the file had when this last wrote it, if it has

    def add_columns(self, headings: Sequence[str]) -> None:
        """Add the columns that are missing. They go at the end, so that a teacher's formulas stay right."""
        for heading in headings:
            self.headings.setdefault(heading, heading)
            for row in self.rows:
                row.setdefault(heading, "")

    def save(self) -> None:
        """Replace the file in one step, so that it is never half written."""
        path = self.path.resolve()
        draft = path.with_name(f".{path.name}.{os.getpid()}")
        try:
            with draft.open("w", encoding=ENCODING, newline="") as file:
                writer = csv.writer(file)
                writer.writerow(self.headings.values())
                writer.writerows([row.get(key, "") for key in self.headings] for row in self.rows)
                file.flush()
                os.fsync(file.fileno())
            if path.exists():
                shutil.copymode(path, draft)
            draft.replace(path)
            self.stamp = read_stamp(path)
        except OSError as error:
            raise UsageError(_describe_access(self.path, error)) from None
        finally:
            draft.unlink(missing_ok=True)

    def append(self, rows: Sequence[Row]) -> None:
        """Add rows to a file that still has this table's `stamp`, without writing the others again."""
        try:
            with self.path.open("a", encoding="utf-8", newline="") as file:
                csv.writer(file).writerows([[row.get(key, "") for key in self.headings] for row in rows])
        except OSError as error:
            with suppress(OSError):
                os.truncate(self.path, self.stamp[0])  # A full disk leaves half a row.
            raise UsageError(_describe_access(self.path, error)) from None
        self.stamp = read_stamp(self.path)


def read_stamp(path: Path) -> tuple[int, int]:
    """Return a file's size and time, which show whether another program has written it."""
    return (path.stat().st_size, path.stat().st_mtime_ns) if os.path.exists(path) else (0, 0)


def read_table(path: Path, required: Sequence[str], optional: Sequence[str] = ()) -> Table:
    """Read a table that has the `required` headings. If there is no such file, the table is empty.

    Those and the `optional` ones may be in another case, or have spaces around them.

    Raises
    ------
    UsageError
        If the file can't be read for certain, or couldn't be written afterward.
    """
    lines = _read_lines(path) if path.exists() else []
    if not lines:
        return Table(path)
    first, *records = lines
    own = {heading.lower(): heading for heading in (*required, *optional) if heading not in first}
    headings = [own.get(heading.strip().lower(), heading) for heading in first]
    if any(headings.count(heading) != 1 for heading in required):
        requirement = f"the first row of {path} must have one each of the headings {', '.join(required)}"
        raise UsageError(f"{requirement}, got {','.join(headings)!r:.80}; correct that row, and {FIX}")
    table = Table(path)
    for position, heading in enumerate(headings):
        table.headings[position if heading in table.headings else heading] = heading
    for number, cells in enumerate(records, 2):
        if any(cells[len(headings) :]):
            requirement = f"each row of {path} must have at most {len(headings)} cells, one for each heading"
            raise UsageError(f"{requirement}, but row {number} has {len(cells)}; add the heading, and {FIX}")
        table.rows.append(dict.fromkeys(table.headings, "") | dict(zip(table.headings, cells)))
    return table


def _read_lines(path: Path) -> list[list[str]]:
    csv.field_size_limit(MAX_CELL_LENGTH)
    try:
        with path.open("r+", encoding=ENCODING, newline="") as file:  # This fails while Excel has the file open.
            separator = max([",", *SEPARATORS], key=file.readline().count)
            if separator in SEPARATORS:
                raise UsageError(f"{path} must be separated by commas, got {SEPARATORS[separator]}; {FIX}")
            file.seek(0)
            return list(csv.reader(file, strict=True))
    except OSError as error:
        raise UsageError(_describe_access(path, error)) from None
    except UnicodeDecodeError as error:
        raise UsageError(f"{path} must be UTF-8 text, got the byte {error.object[error.start]:#x}; {FIX}") from None
    except csv.Error as error:
        raise UsageError(f"{path} must be CSV that is separated by commas, got the error {error}; {FIX}") from None


def _describe_access(path: Path, error: OSError) -> str:
    return f"{path} must be writable, got the error {error.strerror!r}; close it in any other program, and grade again"
