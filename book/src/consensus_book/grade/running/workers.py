"""Run a job in a process of its own, with a time limit and a copy of the student's files."""

import json
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Event
from typing import NamedTuple

from consensus_book.grade.finding.files import Entry, copy_files
from consensus_book.grade.results import NoResult
from consensus_book.grade.running.jobs import (
    JOB_FILE,
    LOG_FILE,
    PROGRESS_FILE,
    PULSE_FILE,
    WORK_FOLDER,
    Job,
    Progress,
    create_progress,
)
from consensus_lab.checker.search.deadline import Deadline

POLL_SECONDS = 0.05
START_SECONDS = 120  # for loading the teacher's exercise, which isn't the student's time
WORKER = "import sys; from consensus_book.grade.running.checking import run_worker; run_worker(sys.argv[1])"
ENVIRONMENT = {
    "PYTHONHASHSEED": "0",  # Sets iterate in the same order in every run.
    "MPLBACKEND": "agg",  # A plot opens no window.
    "PYTHONIOENCODING": "utf-8:backslashreplace",  # A cell can print any text, as in a kernel.
    "PYTHON_COLORS": "0",  # The last line of a traceback may go into a table.
}


class Ending(NamedTuple):
    """How a worker ended."""

    progress: Progress
    failure: NoResult  # why the worker stopped, for when its progress lacks what the job was to find out


def run_job(job: Job, files: list[Entry], seconds: float, stop: Event) -> Ending:
    """Run a job and discard its output. Kill it if a cell or the editor's code takes `seconds`, or `stop` is set."""
    with TemporaryDirectory(ignore_cleanup_errors=True) as name:
        folder = Path(name).resolve()
        (folder / JOB_FILE).write_text(json.dumps(job), encoding="utf-8")
        (folder / PULSE_FILE).touch()
        (folder / WORK_FOLDER).mkdir()
        copy_files(files, folder / WORK_FOLDER)
        failure = _supervise(folder, seconds, stop)
        try:
            progress = json.loads((folder / PROGRESS_FILE).read_bytes())
        except OSError, ValueError:
            progress = create_progress()
        return Ending(progress, failure)


def _supervise(folder: Path, seconds: float, stop: Event) -> NoResult:
    command = [sys.executable, "-P", "-c", WORKER, str(folder)]  # -P keeps the cwd off `sys.path`.
    deadline = Deadline(max(seconds, START_SECONDS))
    with (
        (folder / PULSE_FILE).open("rb", buffering=0) as pulse,
        (folder / LOG_FILE).open("wb") as log,
        subprocess.Popen(
            command,
            env=os.environ | ENVIRONMENT | {"TMPDIR": str(folder)},  # Its temporary files go when it does.
            stdin=subprocess.PIPE if sys.platform == "linux" else subprocess.DEVNULL,  # See `limits`.
            stdout=subprocess.DEVNULL,
            stderr=log,
            process_group=0,
        ) as child,
    ):
        while (status := child.poll()) is None and not stop.wait(POLL_SECONDS):
            if pulse.read():
                deadline = Deadline(seconds)
            if deadline.remaining == 0:
                break
        _kill_group(child)
        if not (pulse.tell() or pulse.read()):
            *_, cause = ["It didn't say why", *(folder / LOG_FILE).read_text("utf-8", "replace").splitlines()]
            why = f"None of the student's code has run, so fix this and grade again. {cause}"
            return NoResult(kind="grader_error", headline="The grader couldn't start", why=why)
    if status is None:
        why = "The code may loop forever, or it may be right but slow. To allow more time, use --timeout."
        return NoResult(kind="timeout", headline=f"No verdict within {seconds:g} seconds", why=why)
    why = f"Python exited with status {status} before the check had a verdict."
    return NoResult(kind="crash", headline="Python exited", why=why)


def _kill_group(child: subprocess.Popen[bytes]) -> None:
    """End a worker and, except on Windows, the processes that it has started."""
    child.kill()
    if sys.platform != "win32":
        with suppress(ProcessLookupError, PermissionError):  # None is left.
            os.killpg(child.pid, signal.SIGKILL)
