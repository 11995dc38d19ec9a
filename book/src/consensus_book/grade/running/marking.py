"""Choose what to grade in a file, and grade a class's files a few at a time.

In a notebook, the last class that a cell checks comes first. If no check is reached, the answer that the editor stored
is graded, and without one, the result is the first error. A .py file is graded as the editor's code is, unless it was
exported from a notebook that checks a class.
"""

import re
from collections.abc import Generator, Iterator, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from contextlib import suppress
from functools import cached_property
from hashlib import sha256
from pathlib import PurePosixPath
from threading import Event
from typing import NamedTuple

from consensus_book.grade.finding.answers import METADATA_VERSION, Answer, Cell, find_named_exercises, read_answer
from consensus_book.grade.finding.cells import find_definitions, find_examples, is_same_code, select_cells
from consensus_book.grade.finding.files import MAX_FILE_SIZE, Entry, describe_file
from consensus_book.grade.finding.other_exercises import find_other_exercise
from consensus_book.grade.finding.submissions import Submission
from consensus_book.grade.results import Result, add_note, refuse, skip
from consensus_book.grade.running.jobs import CellJob, Job
from consensus_book.grade.running.references import Assignment
from consensus_book.grade.running.workers import Ending, run_job
from consensus_book.grading.submission import MAX_CODE_LENGTH, NO_PROTOCOL

DEFINITION = re.compile(r"^[ \t]*(class|def) ", re.MULTILINE)
CLASS = re.compile(r"^[ \t]*class ", re.MULTILINE)
CHECK = re.compile(rb"\.check\b")
IMPORT_ERRORS = ("ImportError", "ModuleNotFoundError")
NO_ANSWER = "No answer to this exercise"


class Mark(NamedTuple):
    """The result for one file and one exercise."""

    assignment: Assignment
    submission: Submission
    result: Result
    digest: str  # of the code, and after a plus sign, of its `imports`; "" if none was read
    is_attempt: bool  # as opposed to an unchanged starter, a file without a protocol, and so on
    imports: list[PurePosixPath]  # the student's other files that this one imported
    is_fallback: bool = False  # whether the result may be due to a cell that timed out or crashed


class Task:
    """The grading of one file for one exercise. Only `run` may be called in another thread, since it parses no code."""

    def __init__(self, assignment: Assignment, submission: Submission, seconds: float, stop: Event) -> None:
        self._assignment = assignment
        self._submission = submission
        self._seconds = seconds
        self._stop = stop
        self._name = assignment.exercise.name
        self._is_script = submission.file.name.suffix.lower() == ".py"
        self._imports: list[str] = []
        self._has_graded_a_cell = False
        self._has_stalled = False

        contents = read_answer(submission.file, self._name, assignment.known)
        self._answer = contents if isinstance(contents, Answer) else Answer([], None)
        self._obstacle = None if isinstance(contents, Answer) else contents
        modules = self._list_modules_that_may_check() if self._answer.cells else []
        self._cells = select_cells(self._answer.cells, self._name, modules)
        self._examples = find_examples(self._cells)

    def _list_modules_that_may_check(self) -> list[str]:
        """Return the names of the student's modules and the handouts, if any of those has a check."""
        files = [file for file in self._submission.own_files if file.name.suffix == ".py"]
        files = [file for file in files if file.name != self._submission.file.name]
        if self._assignment.folder:
            files += [describe_file(path, PurePosixPath(path.name)) for path in self._assignment.folder.glob("*.py")]
        if not any(CHECK.search(_read_code(file)) for file in files):
            return []
        return [part for file in files for part in file.name.with_suffix("").parts]

    def run(self) -> Result:
        """Grade the file."""
        if self._obstacle:
            return self._obstacle
        result = self._grade_cells() if self._cells else None
        if self._is_script:
            return result if result and self._has_graded_a_cell else self._grade_script()
        if self._answer.newer_version:
            return self._mention_newer_version(result)
        if self._answer.code is None:
            return result or self._describe_missing_answer()
        if result and self._has_graded_a_cell:
            return add_note(result, "The class that a cell checks was graded, and not the answer stored by the editor.")
        stored = self._grade_code(self._answer.code)
        if result:
            return add_note(stored, "No cell got as far as a check, so the stored answer was graded.")
        if self._examples:
            return add_note(stored, "No cell checks a class but the book's example, so the stored answer was graded.")
        return stored

    def _run_job(self, cells: list[Cell], code: str = "") -> Ending:
        job = Job(
            reference=self._assignment.reference,
            file=self._submission.file.name.as_posix(),
            cells=[CellJob(number=cell.number, source=cell.source, offset=cell.offset) for cell in cells],
            code=code[: MAX_CODE_LENGTH + 1],  # enough for the editor's grader to refuse it
            examples=self._examples,
            has_stored_answer=self._has_stored_answer,
        )
        ending = run_job(job, self._submission.own_files, self._seconds, self._stop)
        self._imports = ending.progress["imports"]
        self._has_stalled |= not ending.progress["has_finished"]
        return ending

    @cached_property
    def _has_stored_answer(self) -> bool:
        return not self._is_script and (self._answer.code is not None or bool(self._answer.newer_version))

    def _grade_code(self, code: str) -> Result:
        progress, failure = self._run_job([], code)
        return progress["result"] or failure

    def _grade_script(self) -> Result:
        code = self._answer.code or ""
        if self._answer.cells and not self._cells:
            others = [name for name in self._assignment.known if re.search(rf"{re.escape(name)}\W*\.check\(", code)]
            if others:
                why = f"It was exported from a notebook that checks {others[0]}, but not {self._name}."
                return skip(NO_ANSWER, f"{why} An export leaves out the editor's code, so hand in the notebook.")
        result = self._grade_code(code)
        known = self._assignment.known
        if find_named_exercises(self._submission.file, known):
            return result
        if other := find_other_exercise(code, self._assignment.exercise, known.values(), result["kind"] == "passed"):
            why = f"It has that exercise's class, {other.class_name}. If it is for {self._name}, name it"
            return skip(f"The file is for {other.name}", f"{why} {self._name}.py.")
        return result

    def _grade_cells(self) -> Result | None:
        """Return the result of the last check, or else what kept the cells from reaching one, if anything did."""
        cells = self._cells
        notes = []
        stoppage = None
        while not self._stop.is_set():
            progress, failure = self._run_job(cells)
            if failure["kind"] == "grader_error":  # No cell has run, so nothing else may be graded in their place.
                return self._accept(failure, [])
            errors = [add_note(each["result"], f"That is in code cell {each['cell']}.") for each in progress["errors"]]
            if progress["checked"] == cells[-1].number:
                result = progress["result"] or failure
                if result.get("class_name") in self._examples:
                    return errors[0] if errors else self._accept(result, ["This class is the book's own example."])
                # A module that is missing may be why the check lacks a class, or has an old one.
                imports = [each["why"] for each in errors if each["why"].startswith(IMPORT_ERRORS)]
                return self._accept(result, notes if result["kind"] == "passed" else notes + imports[:1])

            unfinished = [] if progress["has_finished"] else [cell for cell in cells if cell.number >= progress["cell"]]
            if unfinished:
                stuck, *rest = unfinished
                stoppage = stoppage or add_note(failure, f"That is in code cell {stuck.number}.")
                notes.append(f"Code cell {stuck.number} didn't finish.")
                if rest and progress["checked"] != stuck.number and not DEFINITION.search(stuck.source):
                    # As after an error, the later cells go on. This one defines nothing that they could be missing.
                    cells = [cell for cell in cells if cell is not stuck]
                    continue
            if not progress["checked"]:
                return stoppage or next(iter(errors), None)
            if stoppage and any(
                self._name in cell.source for cell in unfinished
            ):  # A newer class may be checked there.
                return self._accept(stoppage, [])
            # The cells after the last check may have changed what its class means, so start again without them.
            later = [each["cell"] for each in progress["errors"] if each["cell"] > progress["checked"]]
            notes += [f"Code cell {number} comes after this check, and raised an error." for number in later[:1]]
            cells = [cell for cell in cells if cell.number <= progress["checked"]]
        return stoppage

    def _accept(self, result: Result, notes: list[str]) -> Result:
        self._has_graded_a_cell = True
        return add_note(result, " ".join(notes))

    def _mention_newer_version(self, result: Result | None) -> Result:
        version = self._answer.newer_version
        why = f"A newer release stored this notebook's answers, in version {version} and not {METADATA_VERSION}."
        if result and self._has_graded_a_cell:
            return add_note(result, f"{why} The class that a cell checks was graded.")
        return refuse("Saved by a newer release", f"{why} Upgrade consensus-lab, and grade it again.")

    def _describe_missing_answer(self) -> Result:
        return skip(
            NO_ANSWER,
            "The notebook stores none, and no cell checks one. In JupyterLab, Notebook or JupyterLite, press Check and "
            "then save. Elsewhere, hand in the editor's Download, or copy its code into a cell that ends with "
            f'CATALOG["{self._name}"].check(...).',
        )

    def conclude(self, result: Result) -> Mark:
        """Return the mark for the result of `run`."""
        digest = "" if self._obstacle else self._answer.digest
        imports = sorted(set(map(PurePosixPath, self._imports)) - {self._submission.file.name})
        if modules := [_read_code(file) for file in self._submission.own_files if file.name in imports]:
            digest += f"+{sha256(repr(modules).encode()).hexdigest()[:8]}"
        is_fallback = self._has_stalled and (result["kind"] == "error" or not self._has_graded_a_cell)
        return Mark(self._assignment, self._submission, result, digest, self._is_attempt(result), imports, is_fallback)

    def _is_attempt(self, result: Result) -> bool:
        if result["kind"] in ("passed", "unreadable", "not_graded"):
            return result["kind"] != "not_graded"
        starter = str(self._assignment.exercise.starter)
        code = self._answer.code
        if self._has_graded_a_cell:
            class_name = result.get("class_name", "")
            if class_name in self._examples:
                return False
            definitions = find_definitions(self._cells, class_name)
            is_starter = bool(class_name and definitions) and is_same_code(definitions[-1], starter)
            return self._has_stored_answer or not is_starter or "original" in result  # It has changed given code.
        if code is None:
            return True
        if not self._is_script or find_named_exercises(self._submission.file, self._assignment.known):
            return not is_same_code(code, starter)
        has_protocol = CLASS.search(code) and result["why"] != NO_PROTOCOL
        starters = [str(exercise.starter) for exercise in self._assignment.known.values()]
        return bool(has_protocol) and not any(is_same_code(code, other) for other in starters)


def _read_code(file: Entry) -> bytes:
    if callable(file.contents) and file.size <= MAX_FILE_SIZE:
        with suppress(Exception), file.contents() as stream:  # A file that can't be read says so in its own row.
            return stream.read(MAX_CODE_LENGTH)
    return b""


def mark_submissions(
    assignments: Sequence[Assignment], submissions: Sequence[Submission], seconds: float, jobs: int
) -> Generator[Mark]:
    """Yield each mark as it is ready. Only `jobs` files are in memory at a time. Closing this stops the workers."""
    stop = Event()
    running: dict[Future[Result], Task] = {}

    def finish_some() -> Iterator[Mark]:
        finished, _ = wait(running, return_when=FIRST_COMPLETED)
        for future in finished:
            yield running.pop(future).conclude(future.result())

    with ThreadPoolExecutor(jobs) as pool:
        try:
            for submission in submissions:
                for assignment in assignments:
                    task = Task(assignment, submission, seconds, stop)
                    running[pool.submit(task.run)] = task
                    if len(running) == jobs:
                        yield from finish_some()
            while running:
                yield from finish_some()
        finally:
            stop.set()
