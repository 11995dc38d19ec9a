"""Save the marks of one command as they come.

A student's rows wait for the last of their files, since only then is it known which are helper modules.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from os.path import relpath
from pathlib import Path, PurePosixPath

from consensus_book.grade.finding.answers import find_named_exercises
from consensus_book.grade.finding.submissions import Submission
from consensus_book.grade.records.feedback import Feedback
from consensus_book.grade.records.gradebook import Gradebook
from consensus_book.grade.records.grades import Grade, GradeTable, build_grade
from consensus_book.grade.records.layout import Layout
from consensus_book.grade.records.standings import PASSED, choose_revision, group_by_student
from consensus_book.grade.results import DEFINITE, UsageError
from consensus_book.grade.running.marking import Mark
from consensus_book.grade.text import align


class Recorder:
    """The grades of one command. `tables` are those of its exercises."""

    def __init__(self, layout: Layout, tables: Mapping[str, GradeTable], submissions: Sequence[Submission]) -> None:
        self._layout = layout
        self._tables = tables
        self._feedback = Feedback(layout.feedback)
        self._expected = Counter(each.student for each in submissions for _ in tables)
        self._waiting: dict[str, list[Mark]] = defaultdict(list)  # by student
        self._current: dict[str, dict[str, list[Grade]]] = {}  # this version's earlier rows, by exercise and student
        for exercise, table in tables.items():
            digests = layout.read_versions(exercise, table).current
            rows = [each for each in table.grades if each.exercise_digest in digests]
            self._current[exercise] = group_by_student(rows, exercise)
        self.grades: list[Grade] = []  # that are saved

    def add(self, mark: Mark) -> None:
        """Keep a mark, and if it is its student's last, save their rows and pages.

        Raises
        ------
        UsageError
            If a table can't be written. The message lists the grades that weren't saved.
        """
        student = mark.submission.student
        self._waiting[student].append(mark)
        if len(self._waiting[student]) < self._expected[student]:
            return
        marks = sorted(self._waiting.pop(student), key=lambda each: each.submission.name)
        imported = {name for each in marks if each.is_attempt for name in each.imports}
        grades = [self._build_grade(each, imported) for each in marks]
        definite = [grade for each, grade in zip(marks, grades) if grade.verdict in DEFINITE and not each.is_fallback]
        grades = [self._add_revision(grade, definite) if grade in definite else grade for grade in grades]
        try:
            for exercise, table in self._tables.items():
                rows = [grade for grade in grades if grade.graded_for == exercise]
                table.add(rows)
                self.grades += rows
        except UsageError as error:
            unsaved = [each for each in grades if each not in self.grades]
            lines = align([[each.student, each.graded_for, each.file, each.verdict] for each in unsaved])
            raise UsageError(f"{error}. Grading stopped before these grades were saved:\n{lines}") from None
        for each, grade in zip(marks, grades):
            if grade.page:
                self._feedback.add_page(grade, each.result)

    def _build_grade(self, mark: Mark, imported: Collection[PurePosixPath]) -> Grade:
        """Return a mark's row. A module that an attempt has `imported` is no attempt itself."""
        exercise = mark.assignment.exercise.name
        file = mark.submission.file
        folder = self._layout.folders[exercise]
        grade = build_grade(mark, folder)
        # A module that passes may be the answer, and the file that imports it an experiment.
        if grade.verdict == PASSED or not (grade.student and mark.is_attempt and file.is_code):
            return grade
        if file.name in imported and exercise not in find_named_exercises(file, mark.assignment.known):
            return grade._replace(is_attempt="no")
        return grade._replace(page=Path(relpath(self._feedback.locate_page(grade), folder)).as_posix())

    def _add_revision(self, grade: Grade, definite: Sequence[Grade]) -> Grade:
        """Return a row with its revision, given all of its student's new rows that have a definite verdict."""
        new = [each for each in definite if each.graded_for == grade.graded_for]
        revision = choose_revision(grade.code_digest, new, self._current[grade.graded_for].get(grade.student, []))
        return grade._replace(verdict_revision=str(revision or ""))

    def sum_up(self) -> Gradebook:
        """Bring the gradebook and the students' folders up to date with the tables."""
        gradebook = Gradebook(self._layout)
        gradebook.save(self._expected.keys() - {""})
        self._feedback.update(gradebook)
        return gradebook
