"""What a worker process does: load the teacher's exercise, run the student's code, and report on it.

While cells run, `Exercise.check` is replaced. A check of the graded exercise is recorded, and in the last cell it is
carried out, against the teacher's exercise. It has to be carried out there and then, because a later line may redefine
a name that the class uses. Every other check is put off until something reads its outcome, which is usually never.
"""

import asyncio
import builtins
import json
import linecache
import os
import sys
from collections.abc import Callable, Mapping
from functools import cached_property, partial
from pathlib import Path
from traceback import walk_tb
from typing import Any

from consensus_book.catalog import CATALOG
from consensus_book.grade.results import NoResult, Result, add_note
from consensus_book.grade.running.imports import HandoutFinder, list_modules, prefer_own_files
from consensus_book.grade.running.installers import disable_installers
from consensus_book.grade.running.jobs import JOB_FILE, PROGRESS_FILE, PULSE_FILE, WORK_FOLDER, Job, create_progress
from consensus_book.grade.running.limits import limit_process
from consensus_book.grade.running.references import list_shared_files, load_assignment
from consensus_book.grading.editor.check_result import encode_error, encode_outcome
from consensus_book.grading.editor.checking import check_code, read_check_request
from consensus_book.grading.editor.targets import ExerciseTarget
from consensus_book.grading.exercise import Exercise
from consensus_book.grading.given.definitions import MODULE
from consensus_book.grading.handler_errors import find_submitted_file
from consensus_book.grading.loop_guard import MAX_ITERATIONS, limit_loops
from consensus_book.grading.outcome import Outcome
from consensus_book.grading.submission import (
    SubmissionError,
    describe_grader_error,
    is_grader_error,
    to_submission_error,
)
from consensus_lab.model.node import is_protocol
from consensus_lab.model.values.text import capitalize
from consensus_lab.widgets.requests.dispatch import handle_json

MAX_CELL_ITERATIONS = 30_000_000  # Outside a check, a long loop is ordinary, so the editor's limit is too low.
CELL_FILES = ("<ipython-input-", "<timed ")  # how the names start under which IPython compiles a cell
ORIGINAL_CHECK = Exercise.check


def check_protocol(exercise: Exercise, protocol: Any, namespace: Mapping[str, Any] | None) -> Outcome:
    """Carry out a check, with the editor's limit on loops."""
    with limit_loops(MAX_ITERATIONS):
        return ORIGINAL_CHECK(exercise, protocol, namespace)


class DeferredOutcome:
    """Stands in for an `Outcome`, and carries out its check only if it is used for more than printing."""

    def __init__(self, check: Callable[[], Outcome]) -> None:
        self._check = check

    @cached_property
    def _outcome(self) -> Outcome:
        return self._check()

    @property
    def __class__(self) -> type:  # pyright: ignore[reportIncompatibleMethodOverride]
        return Outcome  # for `isinstance`

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):  # IPython looks for such methods in order to display a value.
            raise AttributeError(name)
        return getattr(self._outcome, name)

    def __bool__(self) -> bool:
        return bool(self._outcome)


class Worker:
    """Does the job in a folder."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._job: Job = json.loads((folder / JOB_FILE).read_bytes())
        self._progress = create_progress()
        self._has_own_check = False  # of a class that isn't one of the book's examples
        # The teacher's exercise is loaded before any of the student's files can be.
        assignment = load_assignment(self._job["reference"])
        self._exercise = assignment.exercise
        CATALOG[self._exercise.name] = self._exercise  # A cell may check it without having shown its editor.

        self._work = folder / WORK_FOLDER
        self._file = self._work / self._job["file"]
        if not (self._file.is_relative_to(self._work) and os.path.isfile(self._file)):  # It couldn't be copied.
            self._file = self._work / "answer.py"
        elif assignment.folder and (assignment.folder / self._file.name).exists():
            # It may import the handout that it is named after, and must not find itself.
            self._file = self._file.replace(self._file.with_stem(f"{self._file.stem} (handed in)"))
        self._own_folders = list(dict.fromkeys([self._file.parent, self._work]))
        prefer_own_files(self._own_folders, assignment.folder)
        if assignment.folder:
            shared = list_shared_files(assignment, assignment.folder)
            HandoutFinder(assignment.folder, shared, str(self._exercise.starter)).install()
        os.chdir(self._file.parent)

    def run(self) -> None:
        """Run the student's code."""

        def check(exercise: Exercise, protocol: Any, namespace: Mapping[str, Any] | None = None) -> Any:
            return self._intercept(exercise, protocol, namespace)

        setattr(Exercise, "check", check)  # noqa: B010  pyright allows no assignment to a method
        # These are builtins, because a replay numbers the lines differently if the globals have a `__file__`.
        builtins.__dict__["display"] = lambda *objects, **options: None
        if self._file.suffix.lower() == ".py":
            builtins.__dict__["__file__"] = str(self._file)
        sys.argv = [str(self._file)]
        asyncio.set_event_loop(asyncio.new_event_loop())  # A kernel and a page both have one.
        disable_installers()
        if self._job["cells"]:
            self._run_cells()
        else:
            self._check_code()
        self._progress["has_finished"] = True
        self._save()

    def _check_code(self) -> None:
        """Do what the editor does when Check is pressed."""
        if "get_ipython" in self._job["code"]:
            self._create_shell()
        target = ExerciseTarget(self._exercise)
        self._start_clock()
        request = json.dumps({"type": "check", "code": self._job["code"]})
        reply = json.loads(handle_json(request, lambda request: check_code(target, read_check_request(request))))
        self._progress["result"] = _blame_grader(reply["error"]) if "error" in reply else reply["check"]

    def _start_clock(self) -> None:
        """Tell the grader that some of the student's code starts now."""
        os.dup2(1, 2)  # Standard error is now discarded, as standard output is.
        with (self._folder / PULSE_FILE).open("ab") as pulse:
            pulse.write(b".")

    def _create_shell(self) -> Any:
        from consensus_book.grade.running.shell import (
            create_shell,  # Most .py files are graded sooner than IPython loads.
        )

        shell = create_shell(str(self._folder))
        builtins.__dict__["get_ipython"] = shell.get_ipython
        return shell

    def _run_cells(self) -> None:
        shell = self._create_shell()
        sys.path.append("")  # for a cell that changes the working directory
        shell.events.register("post_run_cell", self._record_error)  # %%capture runs a cell within a cell.
        for cell in self._job["cells"]:
            self._progress["cell"] = cell["number"]
            self._save()
            self._start_clock()
            shell.line_offset = cell["offset"]
            with limit_loops(MAX_CELL_ITERATIONS):
                shell.run_cell(cell["source"], store_history=True)

    def _record_error(self, execution: Any) -> None:
        error = execution.error_before_exec or execution.error_in_exec
        if error is None:
            return
        if isinstance(error, SyntaxError) and str(error.filename).startswith((*CELL_FILES, "<unknown>", "<tokenize>")):
            result = encode_error(SubmissionError(f"Syntax error: {error.msg}.", error.lineno))
        else:
            files = [file for file in _list_files(error) if file.startswith(CELL_FILES)]
            # The cell's own line comes first, unless that is the line of %%time.
            file = next((file for file in files if file.startswith("<timed ")), files[0] if files else "")
            result = _explain(error, file)
        self._progress["errors"].append({"cell": self._progress["cell"], "result": result})

    def _intercept(self, exercise: Exercise, protocol: Any, namespace: Mapping[str, Any] | None) -> Any:
        """Take the place of `Exercise.check`."""
        deferred = DeferredOutcome(partial(check_protocol, exercise, protocol, namespace))
        cells = self._job["cells"]
        # While that module exists, this is a starter's check of itself, and the starter runs only to be compared with.
        if not cells or exercise.name != self._exercise.name or MODULE in sys.modules:
            return deferred
        is_example = getattr(protocol, "__name__", None) in self._job["examples"]
        if is_example and (self._has_own_check or self._job["has_stored_answer"]):
            return deferred
        self._has_own_check = not is_example
        self._progress["checked"] = self._progress["cell"]
        self._progress["result"] = None
        self._save()
        if self._progress["cell"] != cells[-1]["number"]:
            return deferred
        outcome = self._grade(protocol, namespace)
        return outcome if exercise is self._exercise else deferred  # The student's version may lack some cases.

    def _grade(self, protocol: Any, namespace: Mapping[str, Any] | None) -> Outcome:
        """Check a class against the teacher's exercise, and report the result or the exception."""
        try:
            outcome = check_protocol(self._exercise, protocol, namespace)
            self._save_result(encode_outcome(outcome), protocol)
        except BaseException as error:  # The student's code can raise anything.
            self._save_result(self._explain_check(error, protocol), protocol)
            raise
        return outcome

    def _explain_check(self, error: BaseException, protocol: Any) -> Result:
        own = [file for file in _list_files(error) if file.startswith((*CELL_FILES, str(self._work)))]
        file = own[-1] if own else find_submitted_file([protocol] if is_protocol(protocol) else [])
        if is_grader_error(error, ExerciseTarget(self._exercise).requires_field, file):
            return _blame_grader(describe_grader_error(error))
        result = _explain(error, file)
        is_in_module = result.get("line") and file.startswith(str(self._work))
        return add_note(result, f"That line is in {Path(file).name}.") if is_in_module else result

    def _save_result(self, result: Any, protocol: Any) -> None:
        if is_protocol(protocol):
            result["class_name"] = protocol.__name__
        self._progress["result"] = result
        self._save()

    def _save(self) -> None:
        files = [file for folder in self._own_folders for file in list_modules(folder).values()]
        self._progress["imports"] = [file.relative_to(self._work).as_posix() for file in files]
        draft = self._folder / f"{PROGRESS_FILE}.new"
        draft.write_text(json.dumps(self._progress, ensure_ascii=False), encoding="utf-8", errors="replace")
        draft.replace(self._folder / PROGRESS_FILE)


def _list_files(error: BaseException) -> list[str]:
    """Return the file of each call that led to an exception and then to its cause, outermost first."""
    files = []
    for each in error, error.__cause__:
        files += [frame.f_code.co_filename for frame, _ in walk_tb(each and each.__traceback__)]
    return files


def _explain(error: BaseException, file: str) -> Result:
    return encode_error(to_submission_error(error, "".join(linecache.getlines(file)), file))


def _blame_grader(why: str) -> NoResult:
    return NoResult(kind="grader_error", headline="The check stopped", why=capitalize(why))


def run_worker(folder: str) -> None:
    """Do the job in a folder, and end the process, even if it has started threads."""
    limit_process()
    Worker(Path(folder)).run()
    os._exit(0)
