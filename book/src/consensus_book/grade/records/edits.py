"""Find what a teacher has changed in ``gradebook.csv``, by comparing it with a copy of what the command last wrote.

The copy has the verdict under each override, with the override in a column of its own, and none of the teacher's
columns. An edit is kept, or else it stops the command, or else the command names it. A gradebook from an earlier
release has no copy.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from consensus_book.grade.finding.students import to_name
from consensus_book.grade.records.layout import STUDENT, Layout
from consensus_book.grade.records.old_formats import DISAGREE
from consensus_book.grade.records.spreadsheets import is_rounded, is_same_date, is_same_number
from consensus_book.grade.records.standings import EARLIER, MISSING, PASSED
from consensus_book.grade.records.tables import Row, Table, read_table
from consensus_book.grade.results import VERDICTS, UsageError

KEY = "gradebook_row"  # as in an exercise's table
OVERRIDE = "{} override"  # the copy's heading, by exercise
OWN_WORDS = frozenset({*VERDICTS.values(), DISAGREE, EARLIER, MISSING})


def is_override(cell: str) -> bool:
    """Return whether an exercise's cell has text that the grader never writes."""
    return not _read_words(cell) <= OWN_WORDS


def is_pass(cell: str) -> bool:
    """Return whether an exercise's cell counts toward the total, be it a verdict or an override."""
    text = " ".join(cell.lower().split())
    return text.startswith(PASSED) and not text.startswith(EARLIER)


def read_passes(layout: Layout) -> set[tuple[str, str]]:
    """Return the exercise and the student of each pass that counted when the command last wrote the gradebook."""
    table = read_table(layout.copy, [STUDENT, KEY])
    if not table.rows:  # Without a copy, only a key shows that the command wrote a row.
        table = read_table(layout.gradebook, [STUDENT], [KEY, *layout.folders])
        table.rows = [row for row in table.rows if row.get(KEY)]
    headings = table.headings.values()
    exercises = [name for name in headings if name in layout.folders or OVERRIDE.format(name) in headings]
    return {
        (name, to_name(row[KEY]) or to_name(row[STUDENT]))
        for name in exercises
        for row in table.rows
        if is_pass(row.get(OVERRIDE.format(name)) or row[name])
    }


class Edits:
    """The differences between a gradebook and its copy.

    Attributes
    ----------
    notes : list of str
        The edits that are undone, and the overrides that have ended or whose verdict has changed.
    """

    def __init__(self, layout: Layout) -> None:
        self._layout = layout
        self._copy = read_table(layout.copy, [STUDENT, KEY])
        self._last = {to_name(row[KEY]) or to_name(row[STUDENT]): row for row in self._copy.rows}
        self._conflicts: list[str] = []
        self.notes: list[str] = []

    def has_row(self, student: str) -> bool:
        """Return whether the command wrote a student's total last time."""
        return student in self._last

    def require_columns(self, headings: Mapping[str | int, str], exercises: Iterable[str]) -> None:
        """Raise UsageError if the column of one of the graded `exercises` has been deleted or renamed."""
        missing = [name for name in (*exercises, PASSED) if name not in headings]
        self._require_none(
            [name for name in missing if name in self._copy.headings and name != PASSED],  # A total holds no edits.
            "has lost the columns of these exercises",
            "If you renamed one, put its heading back. If you deleted it, add an empty column with that heading.\n"
            f"To remove an exercise, move its folder out of {self._layout.gradebook.parent} too.",
        )
        self.notes += [f"there was no column {name}, so it is added" for name in missing]
        repeated = {name for key, name in headings.items() if key != name and name in self._layout.folders}
        self.notes += [f"{name} is the heading of several columns, and only the first counts" for name in repeated]
        had_table = [name for name in self._copy.headings if OVERRIDE.format(name) in self._copy.headings]
        gone = [name for name in had_table if name not in self._layout.folders]
        self.notes += [f"{name} no longer has a folder with its grades, so the totals leave it out" for name in gone]

    def require_names(self, rows: Sequence[Row], students: Collection[str]) -> None:
        """Raise UsageError if a row that has a key may now be meant for somebody else."""
        keyed = [(to_name(row[KEY]), to_name(row[STUDENT])) for row in rows if row[KEY].strip()]
        counts = Counter(key for key, _ in keyed)
        earlier = Counter(to_name(row[KEY]) for row in self._copy.rows if row[KEY])
        problems = [f"{count} rows have {key}/" for key, count in counts.items() if 0 < earlier[key] < count]
        # A spreadsheet can rewrite a key too, if it takes it for a date or reads the file in another encoding.
        gone = ", ".join(f"{key}/" for key in earlier if key not in counts)
        for text in filter(None, (row[KEY].strip() for row in rows)):
            if to_name(text) not in students and to_name(text) not in earlier and (gone or not text.endswith("/")):
                problems.append(f"no row had {text!r}" + (f", and none now has {gone}" if gone else ""))
        for key, name in keyed:
            if name in ("", key) or is_same_number(name, key):
                continue
            may_be_automatic = name.casefold() == key.casefold() or is_rounded(name, key) or is_same_date(name, key)
            if name in students or name in counts or not may_be_automatic:
                problems.append(f"the row of {key}/ is named {name!r}")
            else:
                self.notes.append(f"{key}: the name {name!r} is {key!r} again")
        self._require_none(
            problems,
            f"has rows whose name and {KEY} may not belong together",
            f"If a row is for a new student, clear its {KEY}, its verdicts and its total.\n"
            f"Otherwise, put its name and {KEY} back, or delete the extra row. Another name can go in a column of "
            "your own.",
        )

    def compare(self, student: str, heading: str, cell: str, due: str) -> None:
        """Note whether writing what is `due` in a cell would undo an edit, or an override is affected."""
        last, override = (self._last.get(student, {}).get(each) for each in (heading, OVERRIDE.format(heading)))
        if override and not is_override(cell):  # It was cleared, or else a spreadsheet saved an old version.
            self.notes.append(f"{student}, {heading}: {override!r} is gone, so {due!r} counts")
        if heading != PASSED and is_override(cell):
            if last not in (None, due):
                self.notes.append(f"{student}, {heading}: {cell!r} stays, but the verdict went from {last} to {due}")
        elif cell.strip() and not any(_is_same(cell, each) for each in (due, last or "")):
            if heading in self._copy.headings:
                self._conflicts.append(f"{student}, {heading}: {cell!r} would become {due!r}")
            else:
                self.notes.append(f"{student}, {heading}: {cell!r} is now {due!r}")

    def require_no_conflicts(self) -> None:
        """Raise UsageError if `compare` has seen a word of the grader's that the grader didn't write."""
        self._require_none(
            self._conflicts,
            "has cells that differ both from what this command last wrote and from the grades",
            'If you typed a verdict, add a word to it, as in "passed on appeal". A total is always computed.\n'
            "If a spreadsheet saved an old version of the file, clear these cells.",
        )

    def save_copy(self, rows: Sequence[Row]) -> None:
        """Replace the copy."""
        headings = dict.fromkeys(
            [STUDENT, KEY, *self._layout.folders, PASSED, *map(OVERRIDE.format, self._layout.folders)]
        )
        Table(self._layout.copy, {heading: heading for heading in headings}, list(rows)).save()

    def _require_none(self, problems: list[str], summary: str, fix: str) -> None:
        if problems:
            lines = [f"{self._layout.gradebook} {summary}, so it has not been changed:", *problems]
            raise UsageError("\n  ".join(lines) + f"\n{fix}")


def _read_words(cell: str) -> set[str]:
    return {" ".join(word.split()) for word in cell.lower().split(",")} - {""}


def _is_same(cell: str, other: str) -> bool:
    return _read_words(cell) == _read_words(other) or is_same_number(cell.strip(), other)
