"""Which files are graded, and at what cost."""

from contextlib import ExitStack
from pathlib import PurePosixPath
from zipfile import ZIP_DEFLATED

import pytest
from ipywidgets.widgets import widget

from consensus_book.exercises import CATALOG
from consensus_book.grade.finding import files
from consensus_book.grade.finding.answers import find_named_exercises
from consensus_book.grade.finding.files import EMPTY_FOLDER, Entry, list_files
from consensus_book.grade.records.pages import save_page
from consensus_book.grade.results import UsageError
from tests.book_package.grade.homework import build_zip, write_file, write_files
from tests.book_package.grading.answers import check_code, read_solution


def list_names(path):
    with ExitStack() as cleanup:
        return [entry.name.as_posix() for entry in list_files(path, [], cleanup)]


def test_virtual_environments_are_skipped_and_work_beside_them_is_not(tmp_path):
    kept = ["ada/a.py", "ada/lib/mine.py", "bob/a.py", "cy/venv/a.py", "dee/env/a.py"]
    skipped = ["ada/e/pyvenv.cfg", "ada/e/Lib/x.py", "bob/pyvenv.cfg", "bob/bin/x.py", "cy/venv/lib/x.py"]
    skipped += ["dee/c/conda-meta/history", "dee/c/x.py", "dee/.venv/x.py", "dee/site-packages/x.py"]
    everything = dict.fromkeys(kept + skipped, "")
    write_files(tmp_path / "in", everything)
    write_file(tmp_path / "in.zip", build_zip(everything))
    assert list_names(tmp_path / "in") == list_names(tmp_path / "in.zip") == kept


def test_zip_files_are_opened_one_level_deep(tmp_path):
    inner = build_zip({"a.py": "", "deeper.zip": build_zip({"b.py": ""}), "__MACOSX/._a.py": ""})
    write_files(tmp_path, {"in/ada.zip": inner, "in.zip": build_zip({"ada.zip": inner})})
    assert list_names(tmp_path / "in") == list_names(tmp_path / "in.zip") == ["ada.zip/a.py", "ada.zip/deeper.zip"]


def test_total_size_includes_inner_zip_files(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "MAX_TOTAL_SIZE", 2_000)
    write_file(tmp_path / "in.zip", build_zip({"a.py": "x" * 900, "ada.zip": build_zip({"a.py": "x" * 900})}))
    assert len(list_names(tmp_path / "in.zip")) == 2
    write_file(tmp_path / "in" / "ada.zip", build_zip({"a.py": "x" * 100_000}, ZIP_DEFLATED))
    with pytest.raises(UsageError, match="must unpack to at most"):
        list_names(tmp_path / "in")


@pytest.mark.parametrize(
    ("name", "exercises"),
    [
        ("tie_break.py", ["tie_break"]),
        ("Tie_Break (2).PY", ["tie_break"]),
        ("okafor_1003_5004_tie_break-1.py", ["tie_break"]),
        ("split_vote.py", ["split_vote"]),
        ("withdrawal.py", []),
        ("tie_break.ipynb", []),
    ],
)
def test_downloads_name_is_recognized(name, exercises):
    assert find_named_exercises(Entry(PurePosixPath(name), 0, EMPTY_FOLDER), [*CATALOG, "vote"]) == exercises


def test_saving_a_page_leaves_no_widget_behind(tmp_path):
    before = set(widget._instances)
    save_page(tmp_path / "a.html", "a.py", EMPTY_FOLDER)
    assert "Empty folder" in (tmp_path / "a.html").read_text(encoding="utf-8")
    assert set(widget._instances) == before


@pytest.mark.ci
def test_variation_on_the_customer_is_never_the_answer():
    code = f"{read_solution('pay_once')}\nclass Patient(Customer):\n    pass\nclass Calm(Patient):\n    pass\n"
    result = check_code(code, "pay_once")
    assert (result["class_name"], result["kind"]) == ("Till", "passed")
