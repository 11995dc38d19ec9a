"""Run the command in this process, and run no student's code: a file has the kind of its result in place of code."""

from contextlib import ExitStack, chdir
from hashlib import sha256
from unittest.mock import patch

from consensus_book.grade import __main__ as command
from consensus_book.grade.records import feedback
from consensus_book.grade.running.marking import Mark
from tests.book_package.grade.homework import build_zip, read_records, write_file, write_files

PASS, FAIL, ERROR, EMPTY = "passed", "violated", "error", "not_graded"
LUCKY = "lucky"  # passes only the first version of the exercise
PAGE = '<div data-widget="outcome">'
EXERCISE = """
from dataclasses import replace
from consensus_book.exercises import CATALOG
cake = replace(CATALOG["off_by_one"], name="cake", task="{}")
pie = replace(cake, name="pie")
"""


def compute_digest(code):
    return f"sha256:{sha256(code.encode()).hexdigest()[:16]}"


def mark_submissions(assignments, submissions, *_):
    for submission in submissions:
        for assignment in assignments:
            code = EMPTY
            if submission.file.is_code:
                with submission.file.contents() as stream:
                    code = stream.read().decode()
            kind = code.split()[0]
            if kind == LUCKY:
                kind = PASS if assignment.exercise.task == "first" else FAIL
            result = {"kind": kind, "headline": "", "why": ""}
            digest = compute_digest(code) if submission.file.is_code else ""
            yield Mark(assignment, submission, result, digest, kind != EMPTY, [])


class Course:
    """A teacher's folder."""

    def __init__(self, folder):
        self.folder = folder
        self.gradebook = folder / "grades" / "gradebook.csv"
        self.table = folder / "grades" / "cake" / "grades.csv"
        self.set_version("first")

    def set_version(self, version, comment=""):
        write_file(self.folder / "mine.py", f"# {comment}\n{EXERCISE.format(version)}")

    def write(self, source, files):
        if source.endswith(".zip"):
            write_file(self.folder / source, build_zip(files))
        else:
            write_files(self.folder / source, files)

    def grade(self, *arguments, exercises="mine.py:cake", marker=mark_submissions):
        """Return the gradebook's cells for the cake."""
        with (
            chdir(self.folder),
            patch.object(command, "mark_submissions", marker),
            patch.object(feedback, "save_page", lambda path, *_: write_file(path, PAGE)),
            ExitStack() as cleanup,
        ):
            command.grade(command.create_parser().parse_args([exercises, *arguments]), cleanup)
        return self.read_column("cake")

    def hand_in(self, source, files, *options):
        self.write(source, files)
        return self.grade(source, *options)

    def read_column(self, heading):
        rows = read_records(self.gradebook)
        column = {row["student"]: row[heading] for row in rows}
        assert len(column) == len(rows), "each student has one row"
        return column
