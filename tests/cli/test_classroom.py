"""The `grade` and `starters` commands, run on a copy of examples/class."""

import json
import re
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest

import consensus_lab
from consensus_book.exercises.challenges import CHALLENGES
from consensus_lab.cli.main import main
from consensus_lab.cli.solutions import load_exercises, render_starter
from tests.book_package.exercises.test_solutions import read_book_solutions
from tests.cli.test_pytest_plugin import run_pytest

ROOT = Path(__file__).resolve().parent.parent.parent
CLASS = ROOT / "examples" / "class"
EXERCISES = {
    name: exercise for name, exercise in load_exercises(CLASS / "exercises.py").items() if name not in CHALLENGES
}
FIXES = {  # (old, new) edits for exercises that have no solution in the book
    "last_slice": (
        ("eats: bool = False", "eats: bool = False\n    given: bool = False"),
        ('("eats",)', '("eats", "given")'),
        ("case MayI():", "case MayI() if not self.given:\n                self.given = True"),
    )
}


def apply_solution(name, text):
    """Turn the text of a starter file into a solution."""
    for old, new in FIXES.get(name, ()):
        assert text.count(old) == 1
        text = text.replace(old, new)
    return text if name in FIXES else f"{text}\n\n{read_book_solutions()[name]}"


@pytest.fixture
def copy(tmp_path):
    """A temporary copy of the class template."""
    return Path(shutil.copytree(CLASS, tmp_path / "class", ignore=shutil.ignore_patterns("__pycache__")))


@pytest.mark.parametrize("name", EXERCISES)
def test_example_starter_files_are_up_to_date(name):
    file = CLASS / "solutions" / f"{name}.py"
    advice = "delete it, and run `consensus-lab starters solutions`"
    assert file.read_text(encoding="utf-8") == render_starter(EXERCISES[name]), advice


def keep_only(copy, *names):
    """Delete all other solution files; tests/course/exercises covers every exercise."""
    for file in (copy / "solutions").glob("*.py"):
        if file.stem not in names:
            file.unlink()


def test_starters_fail_and_solutions_pass(copy, capfd, monkeypatch):
    monkeypatch.chdir(copy)
    keep_only(copy, "keep_promise", "last_slice")
    assert main(["starters", "solutions", "two_voices"]) == 0
    command = ["grade", "solutions", "--junitxml", "grades.xml", "--processes", "2"]
    assert main(command) == 1
    before, errors = capfd.readouterr()
    assert "0 of 3 passed." in before and "One slice, one eater is violated" in before and errors == ""
    assert len(ElementTree.parse("grades.xml").findall(".//failure")) == 3
    for file in Path("solutions").glob("*.py"):
        solution = (
            CHALLENGES[file.stem].solution if file.stem in CHALLENGES else apply_solution(file.stem, file.read_text())
        )
        file.write_text(solution, encoding="utf-8")
    assert main(command) == 0
    after = capfd.readouterr().out
    assert "3 of 3 passed." in after and "3 messages; best known: 3" in after
    suite = ElementTree.parse("grades.xml").find("testsuite")
    assert (suite.get("tests"), suite.get("failures"), suite.get("errors")) == ("3", "0", "0")


def test_pytest_grades_solutions(copy):
    keep_only(copy, "keep_promise", "last_slice")
    file = copy / "solutions" / "keep_promise.py"
    file.write_text(apply_solution("keep_promise", file.read_text(encoding="utf-8")), encoding="utf-8")
    (copy / "solutions" / "last_slize.py").write_text("", encoding="utf-8")
    output = run_pytest(copy)
    assert "2 failed, 1 passed" in output
    assert "B → A MayI" in output and "The shortest counterexample has 4 events." in output and "runtest" not in output
    assert "did you mean last_slice?" in output
    (page,) = (copy / "pages").iterdir()
    assert f"Replay: {page.relative_to(copy)}" in output and "last slice" in page.read_text(encoding="utf-8")


def test_requirements_pin_package_version():
    assert f"=={consensus_lab.__version__}\n" in (CLASS / "requirements.txt").read_text(encoding="utf-8")


def test_readme_lists_every_exercise():
    named = re.findall(r"`(\w+)`", (CLASS / "README.md").read_text(encoding="utf-8").partition("| chapter |")[2])
    assert set(EXERCISES) <= set(named)


MISBEHAVING = {
    "keep_promise": ("import sys\nsys.exit(0)\n", "flaw", 2, "SystemExit"),
    "compare_and_set": ("import os\nos._exit(0)\n", "ended", None, "exited early"),
    "off_by_one": ("x = 1\ndef f(:\n", "flaw", 2, "Syntax error"),
    "tie_brake": ("", "unknown", None, "did you mean tie_break?"),
    "one_voice": ("import os\n" + CHALLENGES["one_voice"].solution, "refused", None, "against the rules"),
    "give_in": ("import consensus_lab\nconsensus_lab.Node.decide = None\n", "flaw", None, "no protocol"),
}  # fmt: skip


def test_misbehaving_solutions_are_isolated(tmp_path, capfd):
    for name, (code, *_) in MISBEHAVING.items():
        (tmp_path / f"{name}.py").write_text(code, encoding="utf-8")
    (tmp_path / "two_votes.py").write_text(
        "import threading, time\nthreading.Thread(target=time.sleep, args=(999,)).start()\n"
        "print('I pass')\nfrom consensus_book.exercises import two_votes\nexec(two_votes.starter)\n"
        "class Mine(TwoVotes):\n    phase_1 = at_least(3, 4)\n",
        encoding="utf-8",
    )
    assert main(["grade", str(tmp_path), "--json", "--processes", "4"]) == 1
    output, errors = capfd.readouterr()
    grades = {grade["exercise"]: grade for grade in json.loads(output)}
    assert errors == "" and grades.pop("two_votes")["kind"] == "passed"
    assert grades.keys() == MISBEHAVING.keys()
    for name, (_, kind, line, expected) in MISBEHAVING.items():
        assert (grades[name]["kind"], grades[name]["line"]) == (kind, line) and expected in grades[name]["text"]


def test_infinite_loop_times_out(tmp_path, capfd):
    (tmp_path / "give_in.py").write_text("while True: print('x')\n", encoding="utf-8")
    assert main(["grade", str(tmp_path), "--seconds", "2"]) == 1
    assert "Timed out after 2 seconds" in capfd.readouterr().out


@pytest.mark.parametrize(
    "files, expected",
    [
        ({}, "no such file or folder"),
        ({"solutions/test_mine.py": ""}, "no solutions found"),
        ({"solutions/mine.py": "", "exercises.py": "import consensus_lab\nx = 1 / 0"}, "exercises.py:2: ZeroDivision"),
        ({"solutions/mine.py": "", "exercises.py": "import consensus_lab"}, "no exercises found"),
        (
            {
                "solutions/mine.py": "",
                "exercises.py": "from consensus_book.exercises import Exercise\n"
                "mine = Exercise('give_in', '', '', 'X', (), 'x = 1')",
            },
            "'give_in' is the name of a built-in exercise",
        ),
    ],
)
def test_invalid_input_exits_with_status_2(tmp_path, capsys, files, expected):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    assert main(["grade", str(tmp_path / "solutions")]) == 2
    assert expected in capsys.readouterr().err


def test_starters_ignores_unrelated_and_existing_files(tmp_path, capsys):
    (tmp_path / "solutions").mkdir()
    (tmp_path / "exercises.py").write_text("raise SystemExit('this must not run')", encoding="utf-8")
    assert main(["starters", str(tmp_path / "solutions"), "off_by_one"]) == 0
    assert main(["starters", str(tmp_path / "solutions"), "off_by_one"]) == 0
    assert "already exists" in capsys.readouterr().out
    assert main(["starters", str(tmp_path / "solutions"), "off_by_two"]) == 2
    assert "did you mean off_by_one?" in capsys.readouterr().err
