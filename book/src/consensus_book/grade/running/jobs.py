"""What the grader and one of its worker processes tell each other, through files in a temporary folder."""

from typing import TypedDict

from consensus_book.grade.results import Result

JOB_FILE = "job.json"
PROGRESS_FILE = "progress.json"
PULSE_FILE = "pulse"  # grows as the student's code or one of its cells starts, which gives the worker more time
LOG_FILE = "log"  # the worker's standard error, until the student's code starts
WORK_FOLDER = "work"  # has the copy of the student's files


class CellJob(TypedDict):
    """A cell to run; see `Cell`."""

    number: int
    source: str
    offset: int


class Job(TypedDict):
    """What to grade: some cells if there are any, and otherwise code that is loaded as the editor's is."""

    reference: str
    file: str  # within the work folder
    cells: list[CellJob]
    code: str
    examples: list[str]  # the names of classes that are the book's, and not the student's
    has_stored_answer: bool


class CellError(TypedDict):
    """An exception that ended a cell."""

    cell: int
    result: Result


class Progress(TypedDict):
    """How far a worker has come. It is saved at each step, since the worker may be killed at any."""

    cell: int  # the number of the latest cell to start, or 0
    checked: int  # the number of the latest cell to check the exercise, or 0
    result: Result | None  # only a check in the last cell has one
    errors: list[CellError]
    imports: list[str]  # the student's files that the code imported, within the work folder
    has_finished: bool


def create_progress() -> Progress:
    """Return the progress of a worker that has done nothing yet."""
    return Progress(cell=0, checked=0, result=None, errors=[], imports=[], has_finished=False)
