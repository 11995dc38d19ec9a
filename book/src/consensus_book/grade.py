"""Grade every Python file in a folder: ``python -m consensus_book.grade EXERCISE FOLDER``.

Each file's text goes to the editor's own grader, in a new process with a time limit: `grade_file` starts the process,
and `run_worker` runs in it. The results are a table, a CSV file, and a page with the hint and replay of each failure.

This runs the students' code with your permissions. There is no sandbox.
"""

import argparse
import csv
import json
import os
import resource
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress
from html import escape
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Literal, NamedTuple, TypedDict

import consensus_book.widgets  # noqa: F401  registers the bundle that draws a result
from consensus_book.catalog import CATALOG
from consensus_book.grading.editor.payload import CheckResult
from consensus_book.worker import handle_request_json
from consensus_lab.widgets.base import BaseWidget

MAX_MEMORY = 4 * 2**30  # bytes per process
# The program that `grade_file` passes to ``python -c``.
WORKER = "import sys; from consensus_book.grade import run_worker; run_worker(*sys.argv[1:])"
MAX_DEFAULT_JOBS = 4
MAX_TIMEOUT = 1e6  # seconds
# The word for the table and the CSV file, by the kind of result. The first five kinds come from a `CheckResult`, and
# the others from a `NoResult`.
VERDICTS = {
    "passed": "passed",
    "violated": "failed",
    "unreachable": "failed",
    "error": "error",
    "inconclusive": "incomplete",
    "timeout": "timed out",
    "crash": "crashed",
    "unreadable": "unreadable",
}


class NoResult(TypedDict):
    """Why a file has no `CheckResult`. The result panel can show this too."""

    kind: Literal["timeout", "crash", "unreadable"]
    headline: str
    why: str


Result = CheckResult | NoResult


class Grade(NamedTuple):
    """A row of the CSV file."""

    file: str
    verdict: str
    headline: str
    why: str
    hint: str
    page: str  # its path within the output folder, or "" for a pass


class ResultPage(BaseWidget):
    """The editor's result panel, for a result that came from another process."""

    kind = "outcome"
    bundle = "book"

    def __init__(self, title: str, result: Result) -> None:
        self._title = title
        self._result = result
        super().__init__(payload={"result": {**result, "can_resume": False}})

    def __repr__(self) -> str:
        return self._title

    @property
    def fallback_html(self) -> str:
        """The verdict and the hint, as text."""
        paragraphs = self._result["headline"], self._result["why"], self._result.get("hint", "")
        return "".join(f"<p>{escape(text)}</p>" for text in paragraphs)


def run_worker(exercise: str, path: str, result_path: str) -> None:
    """Check one file, write its result, and end the process, even if the file has started threads."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C then ends even a loop inside a builtin.
    with suppress(ValueError):  # macOS doesn't support this limit.
        resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY, MAX_MEMORY))
    result = _check_file(exercise, Path(path))
    Path(result_path).write_text(json.dumps(result, ensure_ascii=False), encoding="utf-8", errors="replace")
    os._exit(0)


def _check_file(exercise: str, path: Path) -> Result:
    try:
        code = path.read_text(encoding="utf-8-sig")
    except UnicodeDecodeError as error:
        why = f"The file must be UTF-8 text, but byte {error.start} isn't. Download it from the editor again."
        return NoResult(kind="unreadable", headline="Not UTF-8", why=why)
    except OSError as error:
        return NoResult(kind="unreadable", headline="The file can't be opened", why=f"{error.strerror}.")
    request = json.dumps({"type": "check", "exercise": exercise, "code": code})
    reply = json.loads(handle_request_json(request))
    if "error" in reply:
        return NoResult(kind="crash", headline="The check stopped", why=reply["error"])
    return reply["check"]


def grade_file(exercise: str, path: Path, seconds: float) -> Result:
    """Check a file in a new process, which has an empty working directory and whose output is discarded."""
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        result_path = Path(folder, "result.json")
        # -P keeps the working directory off `sys.path`.
        command = [sys.executable, "-P", "-c", WORKER, exercise, path.absolute(), result_path]
        environment = os.environ | {"PYTHONHASHSEED": "0"}  # Sets then iterate in the same order in every run.
        discard = subprocess.DEVNULL
        try:
            process = subprocess.run(
                command, cwd=folder, env=environment, stdin=discard, stdout=discard, stderr=discard, timeout=seconds
            )
        except subprocess.TimeoutExpired:
            why = "The code may loop forever, or it may be right but slow. To allow more time, use --timeout."
            return NoResult(kind="timeout", headline=f"No verdict within {seconds:g} seconds", why=why)
        try:
            return json.loads(result_path.read_bytes())
        except (OSError, ValueError):
            why = f"Python exited with status {process.returncode} before the check had a verdict."
            return NoResult(kind="crash", headline="Python exited", why=why)


def grade_files(exercise: str, paths: list[Path], seconds: float, jobs: int) -> list[Result]:
    """Check some files, `jobs` at a time, and report progress on standard error."""
    pool = ThreadPoolExecutor(jobs)
    try:
        futures = [pool.submit(grade_file, exercise, path, seconds) for path in paths]
        print(f"Graded 0 of {len(paths)}", end="", file=sys.stderr, flush=True)
        for count, _ in enumerate(as_completed(futures), 1):
            print(f"\rGraded {count} of {len(paths)}", end="", file=sys.stderr, flush=True)
        return [future.result() for future in futures]
    finally:
        print(file=sys.stderr)
        pool.shutdown(cancel_futures=True)


def save_page(output: Path, name: Path, result: Result) -> str:
    """Save the page of a submission that didn't pass, and return its path within `output`, or "" if it has none."""
    page = name.with_suffix(".html")
    (output / page).unlink(missing_ok=True)  # An earlier version of the submission may have failed.
    if result["kind"] == "passed":
        return ""
    (output / page).parent.mkdir(parents=True, exist_ok=True)
    ResultPage(to_cell(name.as_posix()), result).to_html(output / page)
    return page.as_posix()


def to_cell(text: str) -> str:
    """Return a student's text in a form that neither a terminal nor a spreadsheet will interpret."""
    text = "".join(character if character.isprintable() else " " for character in text).strip()
    # A spreadsheet reads a cell that starts with one of these characters as a formula, unless a quote comes first.
    return f"'{text}" if text.startswith(("=", "+", "-", "@")) else text


def build_grade(name: Path, result: Result, page: str) -> Grade:
    """Return the row for a submission."""
    return Grade(
        file=to_cell(name.as_posix()),
        verdict=VERDICTS[result["kind"]],
        headline=to_cell(result["headline"]),
        why=to_cell(result["why"]),
        hint=to_cell(result.get("hint", "")),
        page=to_cell(page),
    )


def write_csv(path: Path, grades: list[Grade]) -> None:
    """Save the grades, under a row of headings."""
    with path.open("w", encoding="utf-8-sig", newline="") as file:  # Excel needs a byte order mark to read UTF-8.
        writer = csv.writer(file)
        writer.writerow(Grade._fields)
        writer.writerows(grades)


def print_grades(grades: list[Grade], csv_path: Path) -> None:
    """Print a line for each submission, and a summary."""
    width = max(len(grade.file) for grade in grades)
    for grade in grades:
        print(f"{grade.file:{width}}  {grade.verdict:10}  {grade.headline}")
    passed = [grade for grade in grades if grade.verdict == "passed"]
    print(f"\n{len(passed)} of {len(grades)} passed. The grades are in {csv_path}, beside a page for each failure.")


def parse_arguments() -> argparse.Namespace:
    """Read and validate the command line."""
    parser = argparse.ArgumentParser(
        prog="python -m consensus_book.grade",
        description="Grade every .py file in a folder and its subfolders, as the book's editor would.",
        epilog="This runs the students' code with your permissions. There is no sandbox.",
    )
    parser.add_argument("exercise", choices=CATALOG, metavar="exercise", help=f"one of: {', '.join(CATALOG)}")
    parser.add_argument("folder", type=Path, help="the folder of submissions")
    parser.add_argument("--output", type=Path, help="the folder for the results (default: grades/EXERCISE)")
    parser.add_argument("--timeout", type=float, default=120, help="seconds for each file (default: %(default)s)")
    jobs = min(os.cpu_count() or 1, MAX_DEFAULT_JOBS)
    parser.add_argument("--jobs", type=int, default=jobs, help="files to check at once (default: %(default)s)")
    arguments = parser.parse_args()
    if not arguments.folder.is_dir():
        parser.error(f"folder must be an existing folder, got {str(arguments.folder)!r}; put the .py files in one")
    if not (0 < arguments.timeout < MAX_TIMEOUT and arguments.jobs > 0):
        parser.error(f"--timeout and --jobs must be positive, got {arguments.timeout:g} and {arguments.jobs}")
    if arguments.output is None:
        arguments.output = Path("grades", arguments.exercise)
    return arguments


def list_submissions(folder: Path) -> list[Path]:
    """Return the paths of the Python files within a folder, and report any other file that isn't hidden."""
    names = []
    for path in sorted(folder.rglob("*")):
        name = path.relative_to(folder)
        is_hidden = any(part.startswith((".", "__pycache__")) for part in name.parts)
        is_searched = path.is_dir() and not path.is_symlink()  # `rglob` lists the files in such a folder too.
        if is_hidden or is_searched:
            continue
        if name.suffix == ".py":
            names.append(name)
        else:
            print(f"Skipping {to_cell(name.as_posix())}, which isn't a .py file", file=sys.stderr)
    return names


def main() -> None:
    """Grade the folder that the command line names."""
    arguments = parse_arguments()
    folder = arguments.folder
    output = arguments.output
    names = list_submissions(folder)
    if not names:
        sys.exit(f"The folder must contain a .py file, but {folder} has none. Students get one by pressing Download.")
    try:
        output.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        sys.exit(
            f"The results need a folder, but {output} can't be created: {error.strerror}. Choose one with --output."
        )
    print("This runs the students' code with your permissions. There is no sandbox.", file=sys.stderr)
    results = grade_files(arguments.exercise, [folder / name for name in names], arguments.timeout, arguments.jobs)

    grades = []
    for name, result in zip(names, results):
        page = save_page(output, name, result)
        grades.append(build_grade(name, result, page))
    csv_path = output / "grades.csv"
    write_csv(csv_path, grades)
    print_grades(grades, csv_path)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("Interrupted. The grades were not saved.")
