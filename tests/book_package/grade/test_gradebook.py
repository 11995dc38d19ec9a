"""A problem set is one command."""

import json
import re

import nbformat
import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grade.finding.other_exercises import find_other_exercise
from tests.book_package.grade.homework import (
    MISTAKE,
    build_zip,
    read_gradebook,
    read_rows,
    run_command,
    store_answers,
    write_check,
    write_file,
    write_files,
    write_notebook,
    write_rows,
)
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG, read_solution
from tools.notebooks import BOOK

OTHER = "hand_over"
BOTH = f"{EXERCISE},{OTHER}"


@pytest.mark.ci
def test_each_student_has_a_row_and_each_exercise_a_column(tmp_path):
    files = {
        "007/work.ipynb": write_notebook(stored=store_answers(**{EXERCISE: RIGHT, OTHER: read_solution(OTHER)})),
        f"bob/{EXERCISE}.py": f"import base\n{RIGHT}",
        "bob/base.py": MISTAKE,
        "bob/starter.py": f"# as it was handed out\n{WRONG}",
        "bob/util.py": "LIMIT = 3",
        f"cy/{EXERCISE}.py": RIGHT,
        f"cy/{EXERCISE} (1).py": MISTAKE,
        "dee.ipynb": write_notebook(WRONG + write_check("FirstValue")),
        "=eve.pdf": "",
    }
    write_file(tmp_path / "class.zip", build_zip({f"export/{name}": data for name, data in files.items()}))
    process = run_command(tmp_path, BOTH, "class.zip")
    assert process.returncode == 0 and "both a pass and a failure" in process.stdout
    expected = {
        "007": ["passed", "passed", "2"],
        "bob": ["passed", "missing", "1"],
        "cy": ["passed", "missing", "1"],
        "dee": ["missing", "missing", "0"],
    }
    assert read_gradebook(tmp_path / "grades") == expected

    # Late work for one exercise updates the gradebook, however the folder is named, and keeps the teacher's column.
    headings, *rows = read_rows(tmp_path / "grades" / "gradebook.csv")
    assert headings == ["student", EXERCISE, OTHER, "passed", "gradebook_row"]
    write_rows(tmp_path / "grades" / "gradebook.csv", [[*headings, "marks"], *[[*row, "5"] for row in rows]])
    expected = {student: [*cells, "5"] for student, cells in expected.items()}
    for student, options in ("fay", []), ("gus", ["--output", "grades"]), ("hal", ["--output", f"grades/{OTHER}"]):
        write_file(tmp_path / student / f"{OTHER}.py", read_solution(OTHER))
        options += ["--student", student, "--add-students"]
        assert run_command(tmp_path, OTHER, f"{student}/{OTHER}.py", *options).returncode == 0
        expected[student] = ["not graded", "passed", "1", ""]
    assert read_gradebook(tmp_path / "grades") == expected


@pytest.mark.ci
def test_renamed_answer_is_an_attempt_at_its_own_exercise_alone(tmp_path):
    files = {"cy/ex1.py": RIGHT, "cy/ex4.py": f"{CATALOG[OTHER].starter}\n{read_solution(OTHER)}", "di/ex1.py": MISTAKE}
    write_files(tmp_path / "in", files | {f"ed/{OTHER}.py": RIGHT})
    run_command(tmp_path, BOTH, "in")
    expected = {"cy": ["passed", "passed", "2"], "di": ["failed", "missing", "0"], "ed": ["missing", "error", "0"]}
    assert read_gradebook(tmp_path / "grades") == expected


@pytest.mark.parametrize(
    ("code", "has_passed", "other"),
    [
        (str(CATALOG["tie_break"].starter), True, "tie_break"),
        ("class MyPaxos(Node):\n    x = = 1", False, "write_paxos"),
        ("class MyPaxos(Node): pass", True, None),
        ("class Mine(Handover): pass", False, "hand_over"),
        ("class Round(TidyVote): pass", False, None),
        ("class Mine(Node): pass", False, None),
    ],
)
def test_answer_to_another_exercise_is_recognized_by_its_classes(code, has_passed, other):
    assert find_other_exercise(code, CATALOG["off_by_one"], CATALOG.values(), has_passed) is CATALOG.get(other)


@pytest.mark.ci
def test_single_file_has_to_pass_every_exercise(tmp_path):
    write_file(tmp_path / "ada.ipynb", write_notebook(stored=store_answers(**{EXERCISE: RIGHT})))
    assert run_command(tmp_path, BOTH, "ada.ipynb").returncode == 1


@pytest.mark.ci
def test_guides_class_of_three_gives_the_guides_gradebook(tmp_path):
    def solve(name):
        return f"{CATALOG[name].starter}\n{read_solution(name)}"

    def save_challenges(**answers):
        notebook = json.loads((BOOK / "challenges.ipynb").read_bytes())
        notebook["metadata"]["consensus_lab"] = store_answers(**answers)
        return json.dumps(notebook)

    guide = "".join(cell.source for cell in nbformat.read(BOOK / "how_to" / "teach_a_class.ipynb", as_version=4).cells)
    [(exercises, folder)] = re.findall(r"^python -m consensus_book.grade (\w+,\S+) (submissions/)$", guide, re.M)
    attempt = f"{CATALOG['off_by_one'].starter}\nTRIES = 1"
    files = {
        "ada/challenges.ipynb": save_challenges(off_by_one=solve("off_by_one"), hand_over=solve("hand_over")),
        "bob/challenges.ipynb": save_challenges(off_by_one=attempt),
        "cy/hand_over.py": solve("hand_over"),
        "cy/off_by_one.py": attempt,
        "cy/off_by_one (1).py": solve("off_by_one"),
    }
    write_files(tmp_path / folder, files)
    assert run_command(tmp_path, exercises, folder).returncode == 0
    for row in read_rows(tmp_path / "grades" / "gradebook.csv"):
        assert f"| {' | '.join(row[:-1])} |" in guide
