"""The command that grades a folder of submissions."""

import re
import subprocess
import sys
from zipfile import ZipFile

import nbformat
import pytest
from nbclient import NotebookClient

from consensus_book.chapters.consensus import exercises
from consensus_book.grade.text import to_cell
from tests.book_package.grade.homework import (
    build_notebook,
    grade_source,
    list_verdicts,
    read_grades,
    run_command,
    store_answers,
    write_check,
    write_file,
    write_notebook,
)
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG, check_code, read_solution
from tools.notebooks import BOOK

# By path: the code and its verdict. The editor gives the same one.
ANSWERS = {
    "ada/answer.py": (RIGHT, "passed"),
    "bob/answer.py": ("", "error"),
    "cy/answer.py": ("class FirstValue(", "error"),
    "dee/answer.py": (WRONG, "failed"),
    "no imports.py": (read_solution(EXERCISE), "passed"),
    "exits.py": (f"{RIGHT}\nraise SystemExit(0)", "error"),
    "prints.py": ("while True:\n    print('passed')", "error"),
}
# The editor never sees these.
ODD_FILES = {
    "notepad.py": (RIGHT.replace("\n", "\r\n").encode("utf-8-sig"), "passed"),
    "latin.py": (f"{RIGHT}# é".encode("latin-1"), "unreadable"),
    "declared.py": (f"# coding: latin-1\n{RIGHT}# é".encode("latin-1"), "passed"),
    "has_a_file.py": (f"{RIGHT}\nassert open(__file__).read().startswith('from')".encode(), "passed"),
    "tie_break (1).py": (RIGHT.encode(), "not graded"),
    "halts.py": (f"{RIGHT}\nimport os\nos._exit(0)".encode(), "crashed"),
    "eve.py.txt": (RIGHT.encode(), "not graded"),
}
OLD_ATTEMPT = """
class FirstTry(Node):
    def propose(self, value):
        self.decide(value)

    def receive(self, sender, message):
        pass
"""


@pytest.mark.ci
def test_each_file_gets_the_editors_verdict_and_affects_no_other(tmp_path):
    files = {name: (code.encode(), verdict) for name, (code, verdict) in ANSWERS.items()} | ODD_FILES
    for name, (data, _) in files.items():
        write_file(tmp_path / "submissions" / name, data)
    write_file(tmp_path / "submissions" / "._ada.py", b"\xff")

    process = run_command(tmp_path, EXERCISE, "submissions/")
    assert process.returncode == 0, process.stderr
    output = tmp_path / "grades" / EXERCISE
    rows = read_grades(output)
    assert {name: row["verdict"] for name, row in rows.items()} == {
        name: verdict for name, (_, verdict) in files.items()
    }
    for name, (code, _) in ANSWERS.items():
        assert rows[name]["headline"] == check_code(code, EXERCISE)["headline"]
    pages = {(output / row["page"]).resolve() for row in rows.values() if row["page"]}
    assert pages == set(tmp_path.rglob("*.html"))
    for row in rows.values():
        assert bool(row["page"]) == (row["is_attempt"] == "yes" and row["verdict"] != "passed")
    assert rows["eve.py.txt"]["page"] == ""
    assert "5 of 14 passed" in process.stdout
    for text in "no sandbox", "Graded 14 of 14":
        assert text in process.stderr


@pytest.mark.ci
def test_same_file_gets_the_same_result_whatever_the_hash_seed(tmp_path, monkeypatch):
    write_file(tmp_path / "a.py", "raise ValueError(list(set('abcdefgh')))")
    results = []
    for seed in "1", "2":
        monkeypatch.setenv("PYTHONHASHSEED", seed)
        results.append(grade_source(tmp_path, "a.py")["a.py"])
    assert results[0]["verdict"] == "error"
    assert results[0] == results[1]


@pytest.mark.ci
def test_endless_loop_is_neither_a_pass_nor_a_wrong_answer(tmp_path):
    write_file(tmp_path / "a.py", f"{RIGHT}\nsum(iter(int, 1))")
    assert list_verdicts(grade_source(tmp_path, "a.py", "--timeout=3")) == {"a.py": "timed out"}


@pytest.mark.ci
def test_everything_in_a_zip_file_has_a_row(tmp_path):
    check = write_check("FirstValue")
    files = {  # the contents, the verdict and the class
        "ada.py": (WRONG, "failed", "FirstValue"),
        "ada.ipynb": (write_notebook("1 / 0", RIGHT + check, WRONG + check), "failed", "FirstValue"),
        "bob/a.ipynb": (write_notebook(WRONG + check, f"%%time\n{RIGHT}{OLD_ATTEMPT}{check}"), "passed", "FirstValue"),
        "cy/a.ipynb": (write_notebook(RIGHT, check, write_check("Other", "tie_break")), "passed", "FirstValue"),
        "dee/a.ipynb": (write_notebook(f'Exercise("{EXERCISE}")'), "not graded", ""),
        "eve/a.ipynb": ("{", "unreadable", ""),
        "fay/a.py": (RIGHT + OLD_ATTEMPT, "failed", "FirstTry"),
        "gus/work.zip": ("", "unreadable", ""),
        "../../hal.py": (WRONG, "failed", "FirstValue"),
        "ian/": ("", "not graded", ""),
    }
    folder = tmp_path / "course" / "week"
    folder.mkdir(parents=True)
    with ZipFile(folder / "export.zip", "w") as archive:
        for name, (text, _, _) in files.items():
            archive.writestr(name, text)
        archive.writestr("__MACOSX/._ada.py", "")
        archive.writestr("jo/.DS_Store", "")

    assert run_command(folder, EXERCISE, "export.zip", "--output", "out").returncode == 0
    rows = read_grades(folder / "out")
    expected = {name.strip("./"): (verdict, class_name) for name, (_, verdict, class_name) in files.items()}
    expected["jo"] = "not graded", ""
    assert {name: (row["verdict"], row["class_name"]) for name, row in rows.items()} == expected
    assert all(folder / "out" in path.parents for path in tmp_path.rglob("*.*") if path.name != "export.zip")


@pytest.mark.parametrize("output", ["grades", "."])
def test_results_are_never_graded(tmp_path, course, output):
    course.write("in", {"ada/a.py": "violated"})
    for _ in range(2):
        course.gradebook = tmp_path / "in" / output / "gradebook.csv"
        assert course.grade("in", "--output", f"in/{output}") == {"ada": "failed"}
    assert list(read_grades(course.gradebook.parent)) == ["ada/a.py"]


@pytest.mark.ci
@pytest.mark.parametrize(("name", "code"), [("a.py", WRONG), ("a.txt", RIGHT)])
def test_exit_status_is_1_if_a_single_file_does_not_pass(tmp_path, name, code):
    write_file(tmp_path / name, code.encode())
    assert run_command(tmp_path, EXERCISE, name).returncode == 1


@pytest.mark.ci
def test_teachers_guide_works_from_handout_to_grades(tmp_path):
    cells = [cell.source for cell in nbformat.read(BOOK / "how_to" / "teach_a_class.ipynb", as_version=4).cells]
    starter, solutions = (next(cell for cell in cells if f"class {name}(" in cell) for name in ("Kitchen", "Careful"))
    homework, recipe, secret = re.findall(r"```python\n(.*?)```", cells[-1], re.DOTALL)
    [arguments] = re.findall(r"^python -m consensus_book.grade (my_exercises.*)", "".join(cells), re.MULTILINE)
    for name, code in {"kitchen.py": starter, "homework.py": homework, "my_exercises.py": secret}.items():
        write_file(tmp_path / name, code.encode())

    answer = f"{starter}\n{solutions.partition('for solution')[0]}"
    tried = write_notebook("Exercise(last_slice)", stored=store_answers(last_slice=answer))
    write_file(tmp_path / "homework.ipynb", tried)
    subprocess.run([sys.executable, "-c", recipe], cwd=tmp_path, check=True)
    handout = {path.name: path.read_text(encoding="utf-8") for path in (tmp_path / "handout").iterdir()}
    assert handout.keys() == {"homework.ipynb", "homework.py", "kitchen.py"}
    assert "Careful" not in str(handout) and "restarts=1" not in str(handout)

    notebook = nbformat.reads(handout["homework.ipynb"], as_version=4)
    nbformat.validate(notebook)
    notebook.metadata["consensus_lab"] = store_answers(last_slice=answer)
    write_file(tmp_path / "submissions" / "stored.ipynb", nbformat.writes(notebook))
    write_file(tmp_path / "submissions" / "careful.py", answer.encode())
    notebook.cells += build_notebook(answer + write_check("Forgetful", "last_slice")).cells
    NotebookClient(notebook, resources={"metadata": {"path": tmp_path / "handout"}}).execute()
    *editors, check = [output.data["text/plain"] for cell in notebook.cells for output in cell.outputs]
    assert editors == ["Exercise('Off by one')", "Exercise('The last slice')"] and check.startswith("Passed")
    nbformat.write(notebook, tmp_path / "submissions" / "forgetful.ipynb")

    assert run_command(tmp_path, *arguments.split()).returncode == 0
    rows = read_grades(tmp_path / "grades" / "last_slice")
    assert {name: (row["class_name"], row["verdict"]) for name, row in rows.items()} == {
        "careful.py": ("Careful", "passed"),
        "forgetful.ipynb": ("Forgetful", "failed"),
        "stored.ipynb": ("Careful", "passed"),
    }

    for typo in "nod.eats", "node.eets":
        write_file(tmp_path / "homework.py", homework.replace("node: node.eats", f"node: {typo}").encode())
        run_command(tmp_path, *arguments.split())
        for row in read_grades(tmp_path / "grades" / "last_slice").values():
            assert row["verdict"] == "grader error" and "homework.py, line" in row["why"]

    # A mistake in a case is reported at once, even if the working directory has another module of that name.
    write_file(tmp_path / "homework.py", homework.replace("Case(**checks)", 'Case(network="slow")').encode())
    write_file(tmp_path / "elsewhere" / "homework.py", homework.encode())
    assert "got 'slow'" in run_command(tmp_path / "elsewhere", "../my_exercises.py:last_slice", ".").stderr


@pytest.mark.ci
@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["raft", "."], "write_raft"),
        (["write_raft,raft,hand_over", "."], "got 'raft'"),
        (["write_raft", "nowhere"], "existing folder"),
        (["write_raft", "."], "has none"),
        (["write_raft", ".", "--student", ""], "must be a name"),
        (["mine.py:cake", "."], "with an existing file"),
        ([f"{BOOK.parent / 'README.md'}:cake", "."], "must run without an error"),
        ([f"{exercises.__file__}:cake", "."], "choose from hand_over, single_coordinator"),
    ],
)
def test_bad_arguments_are_explained(tmp_path, arguments, message):
    process = run_command(tmp_path, *arguments)
    assert process.returncode != 0
    assert message in process.stderr
    assert "Traceback" not in process.stderr


def test_students_text_is_neither_a_formula_nor_an_escape_sequence():
    assert to_cell("\t=1+1") == "'=1+1"
    assert to_cell("a\x1b[2J\nb") == "a [2J b"
