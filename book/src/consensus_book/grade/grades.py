"""An exercise's ``grades.csv``, with a row for each file that was ever graded, and a page for each failure.

New grades are always merged into the table. A file has the row of its name. If another source gave that name to other
code, the earlier grade stays too, in a row that is marked as replaced. Seeing that code again doesn't bring it back.
"""

import math
import os
import re
import shutil
from hashlib import sha256
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from consensus_book.grade.marking import Mark
from consensus_book.grade.origins import Origin
from consensus_book.grade.pages import choose_page
from consensus_book.grade.results import VERDICTS
from consensus_book.grade.tables import Row, read_table, to_cell

GRADES_FILE = "grades.csv"
REPLACED = re.compile(r" \(replaced( \d+)?\)$")  # ends the name in a row that another has taken the place of


class Grade(NamedTuple):
    """The cells of a row that belong to the grader."""

    file: str
    verdict: str
    class_name: str  # of the protocol that was graded, or "" if there was none
    headline: str
    why: str
    hint: str
    page: str  # its path within the output folder, or "" if it has none
    gradebook_row: str  # the student; a folder ends with a slash, so that a spreadsheet doesn't turn 007 into 7
    is_attempt: str  # "yes" or "no"
    graded_for: str  # the exercise
    graded_from: str  # the source, as a path from the output folder; a folder or a zip file ends with a slash
    code_digest: str
    seen_digests: str = ""  # the code that each source had last, as PLACE=DIGEST, separated by spaces

    @property
    def is_replaced(self) -> bool:
        """Whether other code from another source has taken this row's name."""
        return bool(REPLACED.search(self.file))

    @property
    def place(self) -> str:
        """A short text that stands for where the file was, whether it was graded by itself or with its folder."""
        path = self.graded_from if _is_single(self) else self.graded_from + self.name
        return f"path:{sha256(Path(os.path.normpath(path)).as_posix().encode()).hexdigest()[:8]}"

    @property
    def seen(self) -> dict[str, str]:
        """The digest of the code that each place had last."""
        return {place: digest for place, _, digest in (each.partition("=") for each in self.seen_digests.split())}

    @property
    def version(self) -> float:
        """A number that is larger for the later of two rows with one name."""
        mark = REPLACED.search(self.file)
        return int(mark[1] or 1) if mark else math.inf

    @property
    def name(self) -> str:
        """The name that the file has or had."""
        return REPLACED.sub("", self.file)


def build_grade(mark: Mark, folder: Path) -> Grade:
    """Return a row for the table in `folder`. Its reason is followed by each check that mentions timeouts."""
    origin = mark.submission.origin
    result = mark.result
    assert origin.source is not None, "only a row from a table can lack its source"
    limits = [f"{line}." for _, line in result.get("lines", ()) if "timeout" in line]
    try:
        source = Path(os.path.relpath(origin.source, folder.resolve()))  # The course's folder can then be moved.
    except ValueError:  # It is on another drive.
        source = origin.source
    is_plain = source.is_absolute() or source.as_posix().startswith(".")  # A spreadsheet takes it for text.
    source_text = source.as_posix() if is_plain else f"./{source.as_posix()}"
    return Grade(
        file=origin.name,
        verdict=VERDICTS[result["kind"]],
        class_name=to_cell(result.get("class_name", "")),
        headline=to_cell(result["headline"]),
        why=to_cell(" ".join([result["why"], *limits])),
        hint=to_cell(result.get("hint", "")),
        page="",
        gradebook_row=origin.student,
        is_attempt="yes" if mark.is_attempt else "no",
        graded_for=mark.assignment.exercise.name,
        graded_from=source_text.encode(errors="replace").decode() + ("" if origin.is_single else "/"),
        code_digest=mark.digest,
    )


def _to_grade(row: Row) -> Grade:
    """Read a row. If it doesn't say whose it is or whether it is an attempt, its name and its verdict do."""
    grade = Grade._make(row[column] for column in Grade._fields)
    top, slash, _ = grade.name.partition("/")
    is_attempt = "no" if grade.verdict == VERDICTS["not_graded"] else "yes"
    return grade._replace(gradebook_row=grade.gradebook_row or top + slash, is_attempt=grade.is_attempt or is_attempt)


class GradeTable:
    """The table in a folder. Reading it raises UsageError unless it can be merged safely."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._table = read_table(folder / GRADES_FILE, required=("file", "verdict"))
        self._table.add_columns(Grade._fields)
        # A row without a verdict is the teacher's, such as one with totals.
        self._rows: dict[str, Row] = {}
        for row in self._table.rows:
            if row["file"] and row["verdict"]:
                self._rows.setdefault(row["file"], row)
        self._pages = {row["page"].removeprefix("'").lower() for row in self._table.rows}
        self._single_files = {
            self._find_source(grade): grade.file
            for grade in self.list_grades()
            if _is_single(grade) and not grade.is_replaced
        }

    def list_grades(self) -> list[Grade]:
        """Return the grader's part of each row."""
        return [_to_grade(row) for row in self._table.rows if row["file"] and row["verdict"]]

    def list_origins(self) -> list[Origin]:
        """Return where each row's file came from."""
        grades = self.list_grades()
        return [Origin(each.name, each.gradebook_row, self._find_source(each), _is_single(each)) for each in grades]

    def _find_source(self, grade: Grade) -> Path | None:
        return Path(os.path.normpath(self._folder.resolve() / grade.graded_from)) if grade.graded_from else None

    def merge(self, grade: Grade, page: Path | None) -> str:
        """Add or update a row, and move `page` into place. If the file has two versions, say what became of them."""
        row = self._find_row(grade)
        seen = (_to_grade(row).seen if row else {}) | {grade.place: grade.code_digest}
        seen_digests = " ".join(f"{place}={digest}" for place, digest in seen.items())
        notice = ""
        if row and not self._is_update(row, grade):
            if self._is_outdated(row, grade):
                row["seen_digests"] = seen_digests
                if replaced := self._find_replaced_row(grade):
                    self._write(replaced, grade._replace(file=replaced["file"]), page)
                return f"keeps {grade.file} from {row['graded_from']}, which replaced the code that was just graded."
            notice = f"had another {grade.file}, which is now {self._set_aside(row, grade)}."
            if row["file"] == grade.file and any(row[key] for key in row.keys() - Grade._fields):
                notice += " Your own cells stay in the current row, so check them."
            row = self._rows.get(grade.file)
        self._write(row or self._add_row(grade.file), grade._replace(seen_digests=seen_digests), page)
        return notice

    def _add_row(self, file: str) -> Row:
        row = dict.fromkeys(self._table.headings, "")
        row["file"] = file
        self._table.rows.append(row)
        return row

    def _write(self, row: Row, grade: Grade, page: Path | None) -> None:
        """Overwrite the grader's cells in a row, and its page."""
        self._rows.pop(row["file"], None)
        self._rows[grade.file] = row
        if earlier_page := self._release_page(row):
            earlier_page.unlink()
        row.update(grade._asdict().items())
        name = PurePosixPath(grade.name.removeprefix("'"))
        self._attach_page(row, page, name.with_stem(name.stem + grade.file.removeprefix(grade.name)))

    def _find_row(self, grade: Grade) -> Row | None:
        """Return the row of a file, or of the empty folder or damaged zip file that it has since appeared in."""
        source = self._find_source(grade)
        if source and (name := self._single_files.pop(source / grade.file, None)) and grade.file not in self._rows:
            return self._rows.get(name)  # It was graded by itself, before its folder was.
        if grade.file in self._rows:
            return self._rows[grade.file]
        for parent in PurePosixPath(grade.file).parents:
            row = self._rows.get(parent.as_posix())
            if row and not row["code_digest"] and row["verdict"] in (VERDICTS["not_graded"], VERDICTS["unreadable"]):
                return row
        return None

    def _is_update(self, row: Row, grade: Grade) -> bool:
        """Return whether a grade can overwrite a row without the loss of another grade."""
        earlier = _to_grade(row)
        if earlier.graded_for not in ("", grade.graded_for):  # One folder was named for two exercises.
            return False
        if earlier.file != grade.file or self._locate(earlier) == self._locate(grade):
            return True
        if not earlier.graded_from:
            return _has_same_code(earlier, grade) or earlier.is_attempt == "no"
        is_same = earlier.verdict == grade.verdict and _has_same_code(earlier, grade)
        return is_same and (earlier.gradebook_row == grade.gradebook_row or earlier.is_attempt == "no")

    def _is_outdated(self, row: Row, grade: Grade) -> bool:
        """Return whether a grade is for code that a row has moved on from, and brings no pass that the row lacks."""
        current = _to_grade(row)
        if not _is_same_work(current, grade) or _has_same_code(current, grade):
            return False
        replaced = self._find_replaced_row(grade)
        last_seen = current.seen.get(grade.place)
        if last_seen not in (None, grade.code_digest):  # The student has changed this file, if only back.
            return False
        if not replaced and grade.code_digest not in current.seen.values():
            return False
        if grade.verdict != VERDICTS["passed"] or current.verdict == grade.verdict:
            return True
        # Unless this very file passed before, the student may have gone back to it, or have fixed what it imports.
        return bool(last_seen and replaced and replaced["verdict"] == grade.verdict)

    def _locate(self, grade: Grade) -> Path | None:
        source = self._find_source(grade)
        return source / grade.name if source and not _is_single(grade) else source

    def _set_aside(self, row: Row, grade: Grade) -> str:
        """Keep a row's grade and its page under a name that is marked as replaced, and return that name."""
        file = self._name_replaced_row(row["file"])
        earlier = Grade._make(row[column] for column in Grade._fields)._replace(file=file, seen_digests="")
        page = self._release_page(row)
        # What the teacher added stays with the student's current work, as it does when one source is graded again.
        self._write(self._add_row(file) if _is_same_work(_to_grade(row), grade) else row, earlier, page)
        return file

    def _name_replaced_row(self, file: str) -> str:
        versions = [_to_grade(row).version for name, row in self._rows.items() if name.startswith(f"{file} (replaced")]
        number = max(filter(math.isfinite, versions), default=0) + 1
        return f"{file} (replaced {number})" if number > 1 else f"{file} (replaced)"

    def _find_replaced_row(self, grade: Grade) -> Row | None:
        """Return the latest replaced row that has the code of a grade."""
        rows = [_to_grade(row) for file, row in self._rows.items() if file.startswith(f"{grade.file} (replaced")]
        matches = [each for each in rows if _is_same_work(each, grade) and _has_same_code(each, grade)]
        return self._rows[max(matches, key=lambda each: each.version).file] if matches else None

    def _release_page(self, row: Row) -> Path | None:
        """Take a row's page from it, and return that file if it is a page within the folder."""
        name = row["page"].removeprefix("'")
        row["page"] = ""
        self._pages.discard(name.lower())
        path = (self._folder / name).resolve()
        is_page = path.suffix == ".html" and path.is_relative_to(self._folder.resolve()) and os.path.isfile(path)
        return path if is_page else None

    def _attach_page(self, row: Row, page: Path | None, name: PurePosixPath) -> None:
        if page is None:
            return
        path = choose_page(name, self._pages)
        try:
            (self._folder / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.move(page, self._folder / path)
        except OSError as error:  # The grade matters more than its page.
            row["why"] += f" The page couldn't be saved: {error.strerror}."
            return
        self._pages.add(path.lower())
        row["page"] = to_cell(path)

    def save(self) -> None:
        """Write the table."""
        self._table.save()


def _is_same_work(earlier: Grade, grade: Grade) -> bool:
    """Return whether two grades are for one student and one exercise, as far as the earlier one says."""
    is_same = (earlier.gradebook_row, earlier.graded_for) == (grade.gradebook_row, grade.graded_for)
    return is_same or not earlier.graded_from


def _has_same_code(earlier: Grade, grade: Grade) -> bool:
    if not earlier.graded_from:  # Nothing is known about its code, except for its result.
        return (earlier.verdict, earlier.class_name) == (grade.verdict, grade.class_name)
    return earlier.code_digest == grade.code_digest


def _is_single(grade: Grade) -> bool:
    return bool(grade.graded_from) and not grade.graded_from.endswith("/")
