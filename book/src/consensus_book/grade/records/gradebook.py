"""``gradebook.csv``: a row for each student, a column for each exercise, and the number passed.

The exercises' own tables are the record, and these cells are computed from them each time. The exercises in earlier
commands keep their columns, and so does whatever the teacher has added. An *override*, such as "excused", stays in
place of its verdict; see `edits`. A spreadsheet may rewrite a name such as 007 or 21E104, so each row also has a *key*:
the name and a slash. A row without one is the teacher's, until a student of that name has work. Only its total is
computed, and only once it has an override that counts.
"""

from collections import defaultdict
from collections.abc import Collection, Set

from consensus_book.grade.finding.students import to_name
from consensus_book.grade.records.edits import KEY, OVERRIDE, Edits, is_override, is_pass
from consensus_book.grade.records.grades import GradeTable
from consensus_book.grade.records.layout import STUDENT, Layout
from consensus_book.grade.records.spreadsheets import NUMBER
from consensus_book.grade.records.standings import PASSED, Standing, list_standings
from consensus_book.grade.records.tables import Row, Table, read_table
from consensus_book.grade.results import VERDICTS


class Gradebook:
    """The standings that the exercises' tables give."""

    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.columns: dict[str, dict[str, Standing]] = {}  # by exercise and then by student
        self.tables = {name: GradeTable(folder) for name, folder in layout.folders.items()}
        for name, table in self.tables.items():
            self.columns[name] = list_standings(table.grades, name, layout.read_versions(name, table).current)
        self._old_names = {old: new for table in self.tables.values() for old, new in table.old_names.items()}
        self._own_columns = [STUDENT, *self.columns, PASSED, KEY]
        self.students = {student for column in self.columns.values() for student in column}
        self._by_lowercase = {student.casefold(): student for student in sorted(self.students)}
        self.rows: dict[str, Row] = {}  # by student, as `save` has written them
        self.notes: list[str] = []  # what it has to say about the teacher's edits

    def _describe(self, student: str) -> Row:
        """Return a student's cells by heading, without overrides. Some exercises may have no grade for them."""
        columns = self.columns.items()
        cells = {name: each[student].text if student in each else VERDICTS["not_graded"] for name, each in columns}
        return {STUDENT: student, **cells, PASSED: str(list(cells.values()).count(PASSED))}

    def read_names(self) -> set[str]:
        """Return the students that the file lists, including any that the teacher has typed in."""
        table = read_table(self.layout.gradebook, [STUDENT], self._own_columns)
        table.add_columns([KEY])
        rows = table.rows
        self._add_keys(rows, self.students)
        keys = {to_name(row[KEY]) for row in rows}
        typed = {to_name(row[STUDENT]) for row in rows if not row[KEY].strip() and row[STUDENT] not in self._old_names}
        return (keys | typed) - {""}

    def save(self, expected: Set[str]) -> None:
        """Update the file, or raise UsageError unless that is safe. The `expected` students need no grade yet."""
        edits = Edits(self.layout)
        table = self._read(edits)
        students = {*self.students, *expected}
        edits.require_names(table.rows, students)
        self._add_keys(table.rows, students)
        # A row goes if its student has no attempts left or has another row, unless the teacher has written in it.
        marked = [self._is_marked(row) for row in table.rows]
        unlisted = students - {to_name(row[KEY]) for row, is_marked in zip(table.rows, marked) if is_marked}
        rows = []
        for row, is_marked in zip(table.rows, marked):
            student = to_name(row[KEY])
            updated = self._update(row, student, edits) if student else self._update_added(row, edits)
            if is_marked or student in unlisted or not (student or row[STUDENT] in self._old_names):
                rows.append(updated)
            unlisted.discard(student)
        edits.require_no_conflicts()
        blank: Row = dict.fromkeys(self._own_columns, "")
        table.rows = rows + [self._update(blank | {KEY: f"{each}/"}, each, edits) for each in sorted(unlisted)]
        table.save()
        named = [(to_name(row[KEY]) or self._find_added_student(row, edits), row) for row in table.rows]
        edits.save_copy([self._copy_row(row, student) for student, row in named if student])
        self.rows, self.notes = {student: row for student, row in named if student}, edits.notes

    def find_overrides(self, student: str) -> Row:
        """Return a student's overrides by exercise, as `save` has left them."""
        return self._read_overrides(self.rows[student])

    def _read_overrides(self, row: Row) -> Row:
        return {name: row[name] for name in self.columns if is_override(row[name])}

    def _read(self, edits: Edits) -> Table:
        table = read_table(self.layout.gradebook, [STUDENT], self._own_columns)
        if table.headings:
            edits.require_columns(table.headings, [name for name in self.columns if self.tables[name].grades])
        # Without the teacher's columns, no formula can refer to a position, so the total can move.
        if not table.headings.keys() - self._own_columns:
            table.headings.clear()
        table.add_columns(self._own_columns)
        return table

    def _is_marked(self, row: Row) -> bool:
        return bool(self._read_overrides(row)) or any(row[key] for key in row.keys() - self._own_columns)

    def _update(self, row: Row, student: str, edits: Edits) -> Row:
        """Return a row with the verdicts that are due, apart from its overrides."""
        due = self._describe(student)
        overrides = self._read_overrides(row)
        due[PASSED] = str(sum(is_pass(overrides.get(name, due[name])) for name in self.columns))
        for heading in *self.columns, PASSED:
            edits.compare(student, heading, row[heading], due[heading])
        return row | due | overrides

    def _find_added_student(self, row: Row, edits: Edits) -> str:
        """Return the name in a row that has no key, if the row has had an override that counts, and has no formula."""
        name = to_name(row[STUDENT])
        has_formula = any(row[heading].startswith("=") for heading in (*self.columns, PASSED))
        has_pass = any(map(is_pass, self._read_overrides(row).values()))
        return name if (has_pass or edits.has_row(name)) and not has_formula else ""

    def _update_added(self, row: Row, edits: Edits) -> Row:
        """Return a row that has no key, with its total if it is a student's."""
        typed = to_name(row[STUDENT])
        if namesake := self._by_lowercase.get(typed.casefold()):
            edits.notes.append(f"{typed}: this row is counted apart from {namesake!r}; if they are one, use that name")
        if student := self._find_added_student(row, edits):
            updated = self._update(row, student, edits)
            return {key: updated[key] if cell else "" for key, cell in row.items()} | {PASSED: updated[PASSED]}
        for name in self.columns:
            if typed and is_pass(row[name]) and not is_override(row[name]):
                fix = 'add a word to it, as in "passed on paper"'
                edits.notes.append(f"{typed}, {name}: {row[name]!r} doesn't count; {fix}")
        return row

    def _copy_row(self, row: Row, student: str) -> Row:
        overrides: Row = {OVERRIDE.format(name): text for name, text in self._read_overrides(row).items()}
        return row | self._describe(student) | {PASSED: row[PASSED]} | overrides

    def _add_keys(self, rows: Collection[Row], names: Collection[str]) -> None:
        """Match the rows of an old gradebook, and those that the teacher has added, with their students."""
        students = {name: name for name in names} | self._old_names
        numbers = defaultdict(list)  # the names that a spreadsheet may have rewritten, by their value
        for name in students.keys() - {row[STUDENT] for row in rows}:
            if NUMBER.fullmatch(name):
                numbers[float(name)].append(name)
        for row in rows:
            name = to_name(row[STUDENT])
            if name not in students and NUMBER.fullmatch(name) and len(numbers[float(name)]) == 1:
                [name] = numbers[float(name)]
            if not row[KEY].strip() and students.get(name):
                row[KEY] = f"{students[name]}/"
