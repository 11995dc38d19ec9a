"""A student's own files come first, and the teacher's exercise is always the one that counts."""

import os
from unittest.mock import patch

import pytest

from tests.book_package.grade.homework import (
    MISTAKE,
    build_zip,
    grade_source,
    list_verdicts,
    read_gradebook,
    write_files,
    write_notebook,
)
from tests.book_package.grading import shop
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG
from tools.notebooks import BOOK

HOMEWORK = f"""
from dataclasses import replace
import starter
from consensus_book.exercises import CATALOG, Case
task = replace(CATALOG["{EXERCISE}"], name="task", cases=(Case(properties=(), sometimes=()),))
"""
HIDDEN_CASES = f"""
from dataclasses import replace
import homework
task = replace(homework.task, cases=homework.CATALOG["{EXERCISE}"].cases)
"""
COURSE = {"homework.py": HOMEWORK, "secret.py": HIDDEN_CASES, "starter.py": WRONG, "solution.py": RIGHT}
REFERENCE = "course/secret.py:task"


def import_from(module):
    return f"from {module} import FirstValue\nclass Mine(FirstValue):\n    pass\n"


@pytest.mark.ci
def test_own_files_come_before_the_handouts(tmp_path):
    write_files(tmp_path / "course", COURSE)
    shown = "from consensus_book.widgets import Exercise\nfrom homework import task\nExercise(task)"
    files = {
        "ada/solution.py": MISTAKE,
        "ada/main.py": import_from("solution"),
        "bob/starter.py": RIGHT,  # The teacher's file has imported its own already.
        "bob/main.ipynb": write_notebook(shown, f"{import_from('starter')}task.check(Mine)"),
        "cy.zip": build_zip({"hw/parts/base.py": RIGHT, "hw/main.py": import_from("parts.base")}),
        "dee.py": import_from("eve"),  # a classmate
        "eve.py": RIGHT,
        "fay/starter.py": import_from("starter"),
        "gus/homework.py": HOMEWORK.replace("import starter", ""),
        "gus/main.ipynb": write_notebook(shown, f"{MISTAKE}\nassert task.check(FirstValue) is not None"),
    }
    write_files(tmp_path / "in", files)
    rows = grade_source(tmp_path, "in", exercise=REFERENCE)
    assert "No module named 'eve'" in rows["dee.py"]["why"]
    verdicts = {student: verdict for student, (verdict, _) in read_gradebook(tmp_path / "out").items()}
    assert verdicts == {
        "ada": "failed",
        "bob": "passed",
        "cy": "passed",
        "dee": "error",
        "eve": "passed",
        "fay": "failed",
        "gus": "failed",
    }
    # A file that is graded again by itself has the same files as before.
    for name in "ada/main.py", "dee.py":
        assert grade_source(tmp_path, f"in/{name}", exercise=REFERENCE) == rows

    # The same file with another module is another attempt.
    write_files(tmp_path / "in", {"ada/solution.py": f"{MISTAKE}\nTRIES = 2"})
    again = grade_source(tmp_path, "in/ada/main.py", exercise=REFERENCE)
    assert again["ada/main.py"]["code_digest"] != rows["ada/main.py"]["code_digest"]


@pytest.mark.ci
def test_files_that_a_course_site_has_renamed_import_each_other(tmp_path):
    files = {"kim_340_2084_main.py": import_from("rules"), "kim_340_2085_rules.py": MISTAKE}
    write_files(tmp_path, {"canvas.zip": build_zip(files)})
    rows = grade_source(tmp_path, "canvas.zip").values()
    assert [(row["verdict"], row["is_attempt"]) for row in rows] == [("failed", "yes"), ("failed", "no")]


@pytest.mark.ci
def test_single_file_imports_the_modules_beside_it(tmp_path):
    write_files(tmp_path / "course", COURSE)
    write_files(tmp_path / "ada", {"solution.py": MISTAKE, "main.py": import_from("solution")})
    assert list_verdicts(grade_source(tmp_path, "ada/main.py", exercise=REFERENCE)) == {"main.py": "failed"}


SHOP = {
    "homework.py": "import limits\nfrom dataclasses import replace\nfrom pathlib import Path\n"
    "from tests.book_package.grading.shop import PAY\n"
    "pay = replace(PAY, starter=Path(__file__).with_name('shop.py'))",
    "shop.py": shop.STARTER.replace("TRIES = 2", "from kit import tries").replace("< TRIES", "< tries.COUNT"),
    "kit/__init__.py": "",
    "kit/tries.py": "COUNT = 2\nOTHER = 1\ndef load():\n    import late",
    "kit/answer.py": shop.RIGHT,
    "late.py": "",
    "limits.py": "",
    "solution.py": shop.RIGHT,
}
FIXED = "class Server(Server):\n    def receive(self, sender, message):\n        self.paid = 1\n"
CHECK = "from homework import pay\npay.check(Server)"


def grade_shop(folder, files, source="in"):
    write_files(folder, SHOP | files)
    with patch.dict(os.environ, PYTHONPATH=str(BOOK.parent)):
        rows = grade_source(folder, source, exercise="homework.py:pay")
    return {name: f"{row['verdict']}: {row['why']}" for name, row in rows.items()}


@pytest.mark.ci
def test_answer_falls_back_only_on_the_handouts(tmp_path):
    files = {
        "in/ada/a.py": f"import homework, late, limits\nfrom shop import *\n{FIXED}",
        "in/bob/a.py": "from solution import *\nclass Mine(Server): pass",
        "in/cy/a.ipynb": write_notebook("from kit.answer import *", CHECK),
        "in/eve/a.py": f"import shop\n{FIXED.replace('(Server)', '(shop.Server)')}",
        "in/fay/a.ipynb": write_notebook("from shop import *", "from solution import Server", CHECK),
        "in/dee/a.py": f"import importlib\nimportlib.import_module('in.ada.a')\n{shop.RIGHT}",
    }
    rows = grade_shop(tmp_path, files)
    assert rows["ada/a.py"].startswith("passed") and rows["eve/a.py"].startswith("passed")
    assert rows["fay/a.ipynb"].startswith("failed") and "No module named 'solution'" in rows["fay/a.ipynb"]
    for name, module in ("bob/a.py", "solution"), ("cy/a.ipynb", "kit.answer"), ("dee/a.py", "in.ada.a"):
        assert rows[name].startswith(f"error: ModuleNotFoundError: No module named '{module}'. Hand it in")


@pytest.mark.ci
def test_single_file_in_the_teachers_folder_does_not_own_the_solution(tmp_path):
    rows = grade_shop(tmp_path, {"bob.py": "from solution import *\nclass Mine(Server): pass"}, "bob.py")
    assert "No module named 'solution'" in rows["bob.py"]


@pytest.mark.ci
def test_given_code_is_compared_with_the_teachers_wherever_it_is(tmp_path):
    imported = f"from shop import *\n{FIXED}"
    files = {
        "in/ada/a.ipynb": write_notebook(f"%%time\n{SHOP['shop.py']}", FIXED, CHECK),
        "in/bob/a.ipynb": write_notebook(imported, CHECK),
        "in/bob/kit/__init__.py": "",
        "in/bob/kit/tries.py": "COUNT = 2\nOTHER = 5",
        "in/cy/a.ipynb": write_notebook("from shop import *", CHECK),
        "in/cy/kit/__init__.py": "",
        "in/cy/kit/tries.py": "COUNT = 1",
        "in/dee/a.py": "from shop import *\ntries.COUNT = 1\nclass Mine(Server): pass",
    }
    rows = grade_shop(tmp_path, files)
    assert rows["ada/a.ipynb"].startswith("passed") and rows["bob/a.ipynb"].startswith("passed")
    for name in "cy/a.ipynb", "dee/a.py":
        assert rows[name].startswith("error: tries is given") and "tries.COUNT differs" in rows[name]


@pytest.mark.ci
def test_starter_with_a_byte_order_mark_is_imported_and_quoted(tmp_path):
    starter = SHOP["shop.py"]
    files = {
        "shop.py": f"\ufeff{starter}",
        "in/ada/a.py": f"from shop import *\n{FIXED}",
        "in/bob/a.ipynb": write_notebook(starter.replace("sent: int = 0", "sent: int = 1"), CHECK),
    }
    rows = grade_shop(tmp_path, files)
    assert rows["ada/a.py"].startswith("passed")
    assert rows["bob/a.ipynb"].startswith("error") and rows["bob/a.ipynb"].endswith("sent: int = 0")


@pytest.mark.ci
def test_notebook_that_changes_only_given_code_is_an_attempt(tmp_path):
    starter = SHOP["shop.py"]
    cells = starter, "Client.start = lambda self: None", "from homework import pay\npay.check(Server)"
    rows = grade_shop(tmp_path, {"in/ada/a.ipynb": write_notebook(*cells)})
    assert rows["ada/a.ipynb"].startswith("error: Client is given")
    assert list(tmp_path.glob("**/feedback/ada/*.html"))
