"""The command that grades a folder of submissions."""

import csv
import subprocess
import sys

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grade import grade_file, to_cell
from tests.book_package.grading.answers import check_code, read_solution

WRONG = CATALOG["off_by_one"].starter
RIGHT = WRONG.replace(">= len", "> len")
# By path: the code and its verdict. The editor gives the same one.
ANSWERS = {
    "ada/off_by_one.py": (RIGHT, "passed"),
    "bob/off_by_one.py": ("", "error"),
    "cy/off_by_one.py": ("class TidyVote(", "error"),
    "dee/off_by_one.py": (WRONG, "failed"),
    "no imports.py": (read_solution("off_by_one"), "passed"),
    "exits.py": (f"{RIGHT}\nraise SystemExit(0)", "error"),
    "prints.py": ("while True:\n    print('passed')", "error"),
}
# The editor never sees these.
ODD_FILES = {
    "notepad.py": (RIGHT.replace("\n", "\r\n").encode("utf-8-sig"), "passed"),
    "latin.py": (f"{RIGHT}# é".encode("latin-1"), "unreadable"),
    "halts.py": (f"{RIGHT}\nimport os\nos._exit(0)".encode(), "crashed"),
}


def run_command(folder, *arguments):
    command = [sys.executable, "-m", "consensus_book.grade", *arguments]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True)


def write_file(path, data):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(data)


def read_grades(output):
    with (output / "grades.csv").open(encoding="utf-8-sig", newline="") as file:
        return {row["file"]: row for row in csv.DictReader(file)}


@pytest.mark.ci
def test_each_file_gets_the_editors_verdict_and_affects_no_other(tmp_path):
    files = {name: (code.encode(), verdict) for name, (code, verdict) in ANSWERS.items()} | ODD_FILES
    for name, (data, _) in files.items():
        write_file(tmp_path / "submissions" / name, data)
    write_file(tmp_path / "submissions" / "eve.txt", RIGHT.encode())
    write_file(tmp_path / "submissions" / "._ada.py", b"\xff")

    process = run_command(tmp_path, "off_by_one", "submissions/")
    assert process.returncode == 0, process.stderr
    output = tmp_path / "grades" / "off_by_one"
    rows = read_grades(output)
    assert {name: row["verdict"] for name, row in rows.items()} == {
        name: verdict for name, (_, verdict) in files.items()
    }
    for name, (code, _) in ANSWERS.items():
        assert rows[name]["headline"] == check_code(code, "off_by_one")["headline"]
    pages = {path.relative_to(output).as_posix() for path in output.rglob("*.html")}
    assert pages == {row["page"] for row in rows.values() if row["verdict"] != "passed"}
    assert "3 of 10 passed" in process.stdout
    for text in "no sandbox", "Skipping eve.txt", "Graded 10 of 10":
        assert text in process.stderr


@pytest.mark.ci
def test_grading_again_removes_the_page_of_a_fixed_answer(tmp_path):
    for code, has_page in (WRONG, True), (RIGHT, False):
        write_file(tmp_path / "in" / "ada.py", code.encode())
        run_command(tmp_path, "off_by_one", "in", "--output", "out")
        assert (tmp_path / "out" / "ada.html").exists() == has_page


@pytest.mark.ci
def test_same_file_gets_the_same_result_whatever_the_hash_seed(tmp_path, monkeypatch):
    write_file(tmp_path / "sets.py", b"raise ValueError(list(set('abcdefgh')))")
    results = []
    for seed in "1", "2":
        monkeypatch.setenv("PYTHONHASHSEED", seed)
        results.append(grade_file("off_by_one", tmp_path / "sets.py", seconds=600))
    assert results[0]["kind"] == "error"
    assert results[0] == results[1]


@pytest.mark.ci
def test_endless_loop_is_neither_a_pass_nor_a_wrong_answer(tmp_path):
    write_file(tmp_path / "loops.py", f"{RIGHT}\nsum(iter(int, 1))".encode())
    assert grade_file("off_by_one", tmp_path / "loops.py", seconds=3)["kind"] == "timeout"


@pytest.mark.ci
@pytest.mark.parametrize(
    ("arguments", "message"),
    [(["raft", "."], "write_raft"), (["write_raft", "nowhere"], "existing folder"), (["write_raft", "."], "has none")],
)
def test_bad_arguments_are_explained(tmp_path, arguments, message):
    process = run_command(tmp_path, *arguments)
    assert process.returncode != 0
    assert message in process.stderr
    assert "Traceback" not in process.stderr


def test_students_text_is_neither_a_formula_nor_an_escape_sequence():
    assert to_cell("\t=1+1") == "'=1+1"
    assert to_cell("a\x1b[2J\nb") == "a [2J b"
