"""A notebook gets the verdict that its student saw."""

import ast
import json
import re
from pathlib import Path

import nbformat
import pytest
from nbclient import NotebookClient
from nbconvert import PythonExporter

from consensus_book.exercises import CATALOG
from consensus_book.grade.finding.answers import Cell
from consensus_book.grade.finding.cells import find_examples, select_cells
from consensus_book.grade.results import VERDICTS
from tests.book_package.grade.homework import (
    MISTAKE,
    build_notebook,
    grade_source,
    list_verdicts,
    read_gradebook,
    store_answers,
    write_check,
    write_file,
    write_files,
    write_notebook,
)
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG, check_code, read_solution
from tools.notebooks import BOOK

CHECK = write_check("FirstValue")
IMPORT = "from consensus_book.exercises import CATALOG"
CALL = f'CATALOG["{EXERCISE}"].check'
SUBCLASS = "class Mine(FirstValue):\n    pass\n"
TYPO = RIGHT.replace("self.decide(", "self.decied(")
ENDLESS = RIGHT.replace("self.decide(value)", "while True: pass")
IMPORTS, _, CLASSES = RIGHT.partition("\n")


def rewrite_module(first, second):
    cells = ["%load_ext autoreload\n%autoreload 2", f"%%writefile mine.py\n{first}", "import mine"]
    return [*cells, f"%%writefile mine.py\n{second}", write_check("mine.FirstValue")]


# The cells and the verdict, which is also a real kernel's.
NOTEBOOKS = {
    "right_base": ([RIGHT, SUBCLASS + write_check("Mine")], "passed"),
    "wrong_base": ([MISTAKE, SUBCLASS + write_check("Mine")], "failed"),
    "imports_first": ([f"{IMPORTS}\n{IMPORT}", CLASSES, f"{CALL}(protocol=FirstValue)"], "passed"),
    "ordinary_lines": ([f"%matplotlib inline\nx = !echo a\n{RIGHT}\nNode.broadcast?\ndisplay(Node){CHECK}"], "passed"),
    "switched_off": ([RIGHT + CHECK, f"%%script false --no-raise-error\n{WRONG}{CHECK}"], "passed"),
    "never_called": ([RIGHT + CHECK, f"{WRONG}\nif False:\n    {CALL}(FirstValue)"], "passed"),
    "in_a_string": ([WRONG + CHECK, f'{RIGHT}\n"""{CHECK}\n"""'], "failed"),
    "helper": ([f"{IMPORT}\ndef submit(c):\n    return {CALL}(c)", WRONG, "submit(FirstValue)", RIGHT], "failed"),
    "alias": ([f"{IMPORT}\ngrade = {CALL}", RIGHT, "grade(FirstValue)"], "passed"),
    "redefined_later": ([f"{RIGHT}{CHECK}\nFinal = None"], "passed"),
    "reads_outcomes": (
        [
            f"{IMPORT}\n{RIGHT}\nGood = FirstValue\n{WRONG}\nboth = Good, FirstValue",
            f"[best] = [cls for cls in both if {CALL}(cls).kind == 'passed']",
            f"assert not CATALOG['hand_over'].check(FirstValue)\n{CALL}(best)",
        ],
        "passed",
    ),
    "after_errors": (["1 / 0", "class (", "raise SystemExit", RIGHT + CHECK], "passed"),
    "long_loop": ([f"total = sum(i for i in range(300_000))\n{RIGHT}", CHECK], "passed"),
    "wrapped": ([f"%%capture\n{RIGHT}", f"%%time{CHECK}"], "passed"),
    "reset": ([WRONG + CHECK, f"%reset -f\nfor _ in 'ab': pass\n{RIGHT}{CHECK}"], "passed"),
    "writes_a_module": ([f"%%writefile mine.py\n{RIGHT}", f"from mine import *{CHECK}"], "passed"),
    "makes_a_folder": (
        ["!mkdir -p src", f"%%writefile src/mine.py\n{RIGHT}", f"from src.mine import *{CHECK}"],
        "passed",
    ),
    "autoreload_fixed": (rewrite_module(MISTAKE, RIGHT), "passed"),
    "autoreload_broken": (rewrite_module(RIGHT, MISTAKE), "failed"),
    "runs_a_script": ([f"%%writefile script.py\n{WRONG}{CHECK}", RIGHT + CHECK, "%run script.py"], "failed"),
    "awaits": ([f"import asyncio\nawait asyncio.sleep(0)\n{RIGHT}{CHECK}"], "passed"),
    "last_value": ([f"{RIGHT}\nFirstValue", f"Mine = _{write_check('Mine')}"], "passed"),
    "typo": ([f"\n\n{TYPO}{CHECK}"], "error"),
    "no_import": ([f"{RIGHT}\n{CALL}(FirstValue)", "1 / 0"], "error"),
    "syntax": ([f"\n{RIGHT}\nx = = 1{CHECK}"], "error"),
}
# Put before a notebook's cells, this makes a kernel write down the kind of each outcome.
SPY = """
import consensus_book.exercises as e
def check(self, protocol, namespace=None, original=e.Exercise.check):
    outcome = original(self, protocol, namespace)
    if self.name == {!r}:
        with open("kind", "w") as file:
            file.write(outcome.kind)
    return outcome
e.Exercise.check = check
"""


def find_line(code, text):
    return code[: code.index(text)].count("\n") + 1


def read_page(name):
    return json.loads((BOOK / name).read_bytes())


def add_to_page(name, *cells, stored=None):
    notebook = read_page(name)
    notebook["cells"] += build_notebook(*cells).cells
    notebook["metadata"]["consensus_lab"] = stored
    return json.dumps(notebook)


@pytest.mark.ci
def test_cells_run_in_order_and_the_last_check_is_graded(tmp_path):
    write_files(tmp_path / "in", {f"{name}.ipynb": write_notebook(*cells) for name, (cells, _) in NOTEBOOKS.items()})
    rows = grade_source(tmp_path, "in")
    assert list_verdicts(rows) == {f"{name}.ipynb": verdict for name, (_, verdict) in NOTEBOOKS.items()}
    for name, text in ("typo", "decied"), ("syntax", "= ="), ("no_import", "CATALOG"):
        [cell, *_], _ = NOTEBOOKS[name]
        assert rows[f"{name}.ipynb"]["headline"] == f"Error on line {find_line(cell, text)}"
    assert not list((tmp_path / "in").glob("*.py")), "cells run in a copy"


@pytest.mark.slow
@pytest.mark.parametrize("name", NOTEBOOKS)
def test_real_kernel_gives_the_same_verdict(tmp_path, name):
    cells, verdict = NOTEBOOKS[name]
    (tmp_path / "kind").write_text("error")  # if no check is reached
    notebook = build_notebook(SPY.format(EXERCISE), *cells)
    NotebookClient(notebook, allow_errors=True, resources={"metadata": {"path": tmp_path}}).execute()
    assert VERDICTS[(tmp_path / "kind").read_text()] == verdict


@pytest.mark.ci
def test_loops_and_crashes_spoil_only_what_they_must(tmp_path):
    crash = "import os\nos._exit(1)"
    cells = {
        "handler": ([ENDLESS + CHECK], "error"),
        "top_level": ([f"{RIGHT}\nwhile True: pass{CHECK}"], "error"),
        "crash_before": ([crash, RIGHT + CHECK], "passed"),
        "crash_in_definition": ([RIGHT, f"{crash}\n{WRONG}", CHECK], "crashed"),
        "crash_in_newer_attempt": ([RIGHT + CHECK, f"{WRONG}\n{crash}{CHECK}"], "crashed"),
        "crash_after": ([RIGHT + CHECK, f"{crash}\nrun.check()"], "passed"),
    }
    write_files(tmp_path / "in", {f"{name}.ipynb": write_notebook(*each) for name, (each, _) in cells.items()})
    rows = grade_source(tmp_path, "in")
    assert list_verdicts(rows) == {f"{name}.ipynb": verdict for name, (_, verdict) in cells.items()}
    assert rows["handler.ipynb"]["headline"] == check_code(ENDLESS, EXERCISE)["headline"]
    assert rows["top_level.ipynb"]["headline"] == f"Error on line {RIGHT.count(chr(10)) + 2}"
    assert "cell 1 didn't finish" in rows["crash_before.ipynb"]["why"]


@pytest.mark.ci
def test_nothing_is_started_or_installed(tmp_path):
    trace = tmp_path / "trace"
    touch = f"touch {trace}"
    cells = [f"!{touch}", f"x = !{touch}", f"%sx {touch}", f"%%bash\n{touch}", f"%%script sh\n{touch}"]
    cells += [f"%pip --version; {touch}", f"%mkdir {trace}", f"mkdir {trace}", f"get_ipython().system({touch!r})"]
    cells += [f"import os\nos.system('echo pip install > {trace}')"]
    setup = f"import subprocess\nsubprocess.check_call('echo pip install > {trace}', shell=True)\n%load_ext absent\n"
    write_file(tmp_path / "a.ipynb", write_notebook(*cells, setup + RIGHT + CHECK))
    assert list_verdicts(grade_source(tmp_path, "a.ipynb")) == {"a.ipynb": "passed"}
    assert not trace.exists()


@pytest.mark.ci
def test_cell_can_print_any_text_whatever_the_teachers_encoding(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONIOENCODING", "cp1252")
    write_file(tmp_path / "a.ipynb", write_notebook(f"print('✓')\n{RIGHT}{CHECK}"))
    assert list_verdicts(grade_source(tmp_path, "a.ipynb")) == {"a.ipynb": "passed"}


@pytest.mark.ci
def test_stored_answer_is_graded_unless_a_cell_checks_one(tmp_path):
    right = store_answers(**{EXERCISE: RIGHT})
    others = {"version": 1, "answers": {EXERCISE: {"code": RIGHT, "base": 1}, "a listing": None}}
    partial = f"\n{read_solution(EXERCISE)}".replace("self.decide(", "self.decied(")  # It needs the starter.
    notebooks = {
        "stored": ([f"open({str(tmp_path / 'trace')!r}, 'w')"], others, "passed"),
        "partial": ([], store_answers(**{EXERCISE: partial}), "error"),
        "cell_wins": ([WRONG + CHECK], right, "failed"),
        "unreached": ([f"1 / 0{CHECK}"], right, "passed"),
        "crashed": ([f"import os\nos._exit(1){CHECK}"], right, "passed"),
        "newer": ([], right | {"version": 2}, "unreadable"),
        "damaged_version": ([], right | {"version": "one"}, "not graded"),
        "other_exercise": ([], store_answers(hand_over=RIGHT), "not graded"),
        "no_code": ([], store_answers(**{EXERCISE: 7}), "not graded"),
        "damaged_answers": ([], {"version": 1, "answers": [EXERCISE]}, "not graded"),
        "damaged": ([RIGHT + CHECK], "text", "passed"),
    }
    for name, (cells, stored, _) in notebooks.items():
        write_file(tmp_path / "in" / f"{name}.ipynb", write_notebook(*cells, stored=stored))
    rows = grade_source(tmp_path, "in")
    assert list_verdicts(rows) == {f"{name}.ipynb": verdict for name, (_, _, verdict) in notebooks.items()}
    assert rows["partial.ipynb"]["headline"] == check_code(partial, EXERCISE)["headline"]
    assert "not the answer stored" in rows["cell_wins.ipynb"]["why"]
    assert "newer release" in rows["newer.ipynb"]["why"]


@pytest.mark.ci
def test_notebook_that_jupyterlab_saved_with_version_1_is_graded(tmp_path):
    sample = Path(__file__).parents[2] / "jupyterlab" / "answered_v1.ipynb"
    write_file(tmp_path / "in" / sample.name, sample.read_bytes())
    assert list_verdicts(grade_source(tmp_path, "in", exercise="off_by_one")) == {sample.name: "passed"}
    assert not (tmp_path / "trace").exists(), "a notebook that only stores answers isn't run"


@pytest.mark.ci
def test_books_example_never_takes_the_place_of_an_answer(tmp_path):
    edited = add_to_page("challenges.ipynb").replace("self.decide(value)", "self.decied(value)")
    above = read_page("challenges.ipynb")
    above["cells"].insert(0, nbformat.v4.new_code_cell(RIGHT + CHECK))
    files = {
        "stored/a.ipynb": add_to_page("challenges.ipynb", stored=store_answers(**{EXERCISE: RIGHT})),
        "above/a.ipynb": json.dumps(above),
        "beside/a.ipynb": add_to_page("challenges.ipynb"),
        "beside/b.py": RIGHT,
        "edited/a.ipynb": edited,
    }
    write_files(tmp_path / "in", files)
    assert "book's example, so the stored answer" in grade_source(tmp_path, "in")["stored/a.ipynb"]["why"]
    passed = ["passed", "1"]
    expected = {"stored": passed, "above": passed, "beside": passed, "edited": ["error", "0"]}
    assert read_gradebook(tmp_path / "out") == expected


@pytest.mark.ci
def test_stored_answer_that_stands_in_for_a_crashed_cell_cancels_no_pass(tmp_path, monkeypatch):
    crash = "import os\nclass Setup: pass\nif 'CRASH' in os.environ: os._exit(1)"
    notebook = write_notebook(crash, RIGHT + CHECK, stored=store_answers(**{EXERCISE: MISTAKE}))
    write_file(tmp_path / "in" / "ada" / "a.ipynb", notebook)
    for verdict in "passed", "failed":
        assert list_verdicts(grade_source(tmp_path, "in")) == {"ada/a.ipynb": verdict}
        assert read_gradebook(tmp_path / "out") == {"ada": ["passed", "1"]}
        monkeypatch.setenv("CRASH", "1")


def test_grader_knows_every_example_that_the_book_checks():
    for path in BOOK.rglob("*.ipynb"):
        sources = ["".join(cell["source"]) for cell in read_page(path)["cells"] if cell["cell_type"] == "code"]
        checked = re.findall(r"CATALOG\[.*?\]\.check\((\w+)", "\n".join(sources))
        known = find_examples([Cell(number, source) for number, source in enumerate(sources)])
        assert set(checked) <= set(known), (
            f"copy the class that {path.name} checks to EXAMPLES in grade/finding/cells.py"
        )


@pytest.mark.parametrize(
    ("sources", "count"),
    [
        (["x = 1", CHECK, "slow()  # then check it"], 2),
        ([CHECK, write_check("Other", "hand_over")], 1),
        ([f"outcome = {CALL}(A)", "print(outcome.kind)"], 1),
        ([f"def a():\n    {CALL}(A)", "b = a", "%time b()", "c()"], 3),
        ([f"Exercise({EXERCISE!r})"], 0),
    ],
)
def test_cells_after_the_last_possible_check_do_not_run(sources, count):
    cells = [Cell(number, source) for number, source in enumerate(sources, 1)]
    assert select_cells(cells, EXERCISE, []) == cells[:count]


@pytest.mark.ci
def test_notebook_can_be_exported_as_a_script(tmp_path):
    other = "class Other(Node):\n    pass\n"
    notebooks = {
        "checked": (["%pip --version", "1 / 0", RIGHT + CHECK, other], "passed"),
        "unchecked": (["%matplotlib inline", f"{RIGHT}\ndisplay(FirstValue)"], "passed"),
        "typo": (["x = 1", TYPO + CHECK], "error"),
        "other": ([RIGHT + write_check("FirstValue", "hand_over")], "not graded"),
    }
    exporter = PythonExporter()
    scripts = {
        f"{name}.py": exporter.from_notebook_node(build_notebook(*each))[0] for name, (each, _) in notebooks.items()
    }
    write_files(tmp_path / "in", scripts)
    rows = grade_source(tmp_path, "in")
    assert list_verdicts(rows) == {f"{name}.py": verdict for name, (_, verdict) in notebooks.items()}
    assert rows["typo.py"]["headline"] == f"Error on line {find_line(scripts['typo.py'], 'decied')}"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("page", "name"),
    [("02_voting.ipynb", "tie_break"), ("05_replication.ipynb", "pay_once"), ("challenges.ipynb", "off_by_one")],
)
def test_whole_page_passes_with_an_answer_at_its_end(tmp_path, page, name):
    code = f"{CATALOG[name].starter}\n{read_solution(name)}"
    *_, last = [each.name for each in ast.parse(code).body if isinstance(each, ast.ClassDef)]
    write_file(tmp_path / "a.ipynb", add_to_page(page, code + write_check(last, name)))
    assert list_verdicts(grade_source(tmp_path, "a.ipynb", "--timeout=900", exercise=name)) == {"a.ipynb": "passed"}
