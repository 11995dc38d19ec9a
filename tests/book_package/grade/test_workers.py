"""Neither a student's process nor the end of the grader's costs anyone else a grade."""

import signal
import subprocess
import sys
import time
from contextlib import suppress

import psutil
import pytest

from consensus_book.grade.running.limits import MAX_WRITTEN_SIZE
from tests.book_package.grade.homework import (
    MISTAKE,
    grade_source,
    list_verdicts,
    read_gradebook,
    read_grades,
    store_answers,
    write_check,
    write_file,
    write_notebook,
)
from tests.book_package.grading.answers import EXERCISE, RIGHT

pytestmark = pytest.mark.ci


def start_child(path):
    """Return code that starts a process, and writes down its ID."""
    return f"""
import os, subprocess
with open("pid", "w") as file:
    file.write(str(subprocess.Popen(["sleep", "600"]).pid))
__import__("shutil").move("pid", {str(path)!r})
"""


def wait_for_end(path):
    with suppress(psutil.NoSuchProcess):
        child = psutil.Process(int(path.read_text()))
        for _ in range(1200):
            if child.status() == psutil.STATUS_ZOMBIE:
                return
            time.sleep(0.05)
        child.kill()
        pytest.fail("the student's process has outlived its worker")


def start_command(folder, *arguments):
    command = [sys.executable, "-m", "consensus_book.grade", EXERCISE, *arguments, "--output=out", "--jobs=1"]
    return subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


def start_slow_command(folder):
    """Return a command that has graded Abe, and is stuck on Bob."""
    write_file(folder / "in" / "abe.py", MISTAKE)
    write_file(folder / "in" / "bob.py", f"{start_child(folder / 'pid')}sum(iter(int, 1))")
    process = start_command(folder, "in")
    while not (folder / "pid").exists():
        assert process.poll() is None
        time.sleep(0.05)
    return process


@pytest.mark.parametrize("name", ["SIGTERM", "SIGHUP"])
def test_signal_stops_the_workers_and_keeps_the_finished_students(tmp_path, name):
    number = getattr(signal, name)
    previous = signal.signal(number, signal.SIG_DFL)  # The tests may be running under nohup.
    with start_slow_command(tmp_path) as process:
        signal.signal(number, previous)
        process.send_signal(number)
        assert "1 of 2 grades were saved" in process.stderr.read()
    wait_for_end(tmp_path / "pid")
    assert read_gradebook(tmp_path / "out") == {"abe": ["failed", "0"], "bob": ["not graded", "0"]}
    assert (tmp_path / "out" / read_grades(tmp_path / "out")["abe.py"]["page"]).is_file()


@pytest.mark.skipif(sys.platform != "linux", reason="elsewhere, workers outlive a grader that is killed")
def test_second_grader_waits_for_the_first_whose_rows_outlast_a_kill(tmp_path):
    write_file(tmp_path / "late" / "cy" / "a.py", RIGHT)
    with start_slow_command(tmp_path) as first, start_command(tmp_path, "late", "--add-students") as second:
        said = second.stderr.readline()
        first.kill()
        second.communicate()
    assert said.startswith("Waiting for another grader")
    wait_for_end(tmp_path / "pid")
    assert read_gradebook(tmp_path / "out") == {"abe": ["failed", "0"], "cy": ["passed", "1"]}


def test_worker_leaves_no_process_and_writes_no_huge_file(tmp_path):
    log = f"with open('log', 'wb') as log:\n    log.truncate({MAX_WRITTEN_SIZE + 1})"
    write_file(tmp_path / "a.py", start_child(tmp_path / "pid") + log)
    assert "File too large" in grade_source(tmp_path, "a.py")["a.py"]["why"]
    wait_for_end(tmp_path / "pid")


def test_worker_that_cannot_start_is_a_grader_error(tmp_path, monkeypatch):
    write_file(tmp_path / "sitecustomize.py", "import sys\nsys.modules['consensus_book.grade.running.shell'] = None")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    stored = store_answers(**{EXERCISE: MISTAKE})
    write_file(tmp_path / "a.ipynb", write_notebook(RIGHT + write_check("FirstValue"), stored=stored))
    rows = grade_source(tmp_path, "a.ipynb")
    assert list_verdicts(rows) == {"a.ipynb": "grader error"}
    assert "ModuleNotFoundError" in rows["a.ipynb"]["why"]


def test_shell_starts_even_if_ipython_runs_a_magic_first(tmp_path):
    """IPython 9.15 and older run ``%colors`` while they start."""
    code = """
from consensus_book.grade.running.shell import GradingShell, create_shell
def init_magics(self):
    super(GradingShell, self).init_magics()
    self.run_line_magic("colors", self.colors)
GradingShell.init_magics = init_magics
create_shell(".")
"""
    subprocess.run([sys.executable, "-c", code], cwd=tmp_path, check=True)


def test_answer_has_an_event_loop(tmp_path):
    code = f"import asyncio\nasyncio.get_event_loop().time()\n{RIGHT}"
    write_file(tmp_path / "in" / "ada.py", code)
    write_file(tmp_path / "in" / "bob.ipynb", write_notebook(code, write_check("FirstValue")))
    assert set(list_verdicts(grade_source(tmp_path, "in")).values()) == {"passed"}


def test_reason_has_no_color_codes(tmp_path, monkeypatch):
    monkeypatch.setenv("FORCE_COLOR", "1")
    monkeypatch.delenv("NO_COLOR", raising=False)
    exercise = (
        f"from consensus_book.exercises import CATALOG\nopen('started', 'x').close()\nmine = CATALOG[{EXERCISE!r}]"
    )
    write_file(tmp_path / "mine.py", exercise)
    write_file(tmp_path / "in" / "ada.py", RIGHT)
    [row] = grade_source(tmp_path, "in", exercise="mine.py:mine").values()
    assert "results.UsageError: mine.py must run" in row["why"]
