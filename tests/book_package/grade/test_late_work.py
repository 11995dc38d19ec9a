"""Whatever the order and the shape of the sources, the gradebook has each student's latest work."""

import shutil
from contextlib import ExitStack
from pathlib import Path

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grade.gradebook import Layout, update_gradebook
from consensus_book.grade.grades import GradeTable, build_grade
from consensus_book.grade.marking import Mark
from consensus_book.grade.references import load_assignment
from consensus_book.grade.submissions import find_submissions
from tests.book_package.grade.homework import (
    build_zip,
    read_gradebook,
    read_grades,
    write_file,
    write_files,
    write_rows,
)
from tests.book_package.grading.answers import EXERCISE

FILE = f"{EXERCISE}.py"
BOB = f"bob/{FILE}"
# In place of code, a file has the kind of its result.
PASS, FAIL, OTHER_FAIL, EMPTY = "passed", "violated", "violated again", "not_graded"


def hand_in(folder, source, files):
    """Write a source and merge its results, without running any code. Return the gradebook's verdicts."""
    if source.endswith(".zip"):
        write_file(folder / source, build_zip(files))
    else:
        write_files(folder / source, files)
    output = folder / "out"
    output.mkdir(exist_ok=True)
    table = GradeTable(output)
    with ExitStack() as cleanup:
        for submission in find_submissions(folder / source, table.list_origins(), CATALOG, [], cleanup):
            with submission.file.contents() as stream:
                code = stream.read().decode()
            result = {"kind": code.split()[0], "headline": "", "why": "", "class_name": "FirstValue"}
            mark = Mark(load_assignment(EXERCISE), submission, result, code.replace(" ", "-"), code != EMPTY, [])
            table.merge(build_grade(mark, output), None)
    table.save()
    update_gradebook(Layout(output / "gradebook.csv", {EXERCISE: output}))
    return {student: cells[0] for student, cells in read_gradebook(output).items()}


@pytest.mark.parametrize(
    ("steps", "verdict"),
    [
        ([("in", FAIL), ("late", PASS), ("in", FAIL)], "passed"),
        ([("in", PASS), ("late", FAIL), ("in", PASS)], "failed"),
        ([("in", FAIL), ("late", PASS), ("in (1)", FAIL), ("in", FAIL)], "passed"),
        ([("in", FAIL), ("late", FAIL), ("late", PASS), ("in", FAIL)], "passed"),
        ([("in", FAIL), ("late", PASS), ("in", OTHER_FAIL), ("late", PASS)], "failed"),
        ([("in", FAIL), ("in", PASS), ("in", FAIL)], "failed"),
        ([("in", FAIL), ("late", PASS), ("late", FAIL)], "failed"),
        ([("in", FAIL), ("in", OTHER_FAIL), ("late", PASS), ("in", FAIL)], "failed"),
        ([("in", PASS), ("late", FAIL), ("later", PASS)], "passed"),
        ([("in", FAIL), ("late", PASS), ("later", EMPTY), ("in", FAIL)], "passed"),
        ([("in", FAIL), ("late", FAIL), ("late", PASS), ("later", EMPTY), ("in", FAIL)], "passed"),
    ],
)
def test_old_code_counts_again_only_if_the_student_went_back_to_it(tmp_path, steps, verdict):
    gradebooks = [hand_in(tmp_path, source, {BOB: code}) for source, code in steps]
    assert gradebooks[-1] == {"bob": verdict}


def test_old_code_in_a_table_from_the_first_release_stays_replaced(tmp_path):
    (tmp_path / "out").mkdir()
    shutil.copy(Path(__file__).with_name("grades_0.1.0.csv"), tmp_path / "out" / "grades.csv")
    hand_in(tmp_path, "late", {BOB: PASS})
    assert hand_in(tmp_path, "in", {BOB: FAIL})["bob"] == "passed"


@pytest.mark.parametrize(
    ("first", "second", "name", "students"),
    [
        ("gus.zip", "hal.zip", FILE, ["gus.zip", "hal.zip"]),
        ("gus.zip", "hal.zip", f"homework/{FILE}", ["gus.zip", "hal.zip"]),
        ("gus.zip", "hal.zip", f"hw1/{FILE}", ["hw1", "hal.zip/hw1"]),
        ("gus.zip", "hal.zip", f"hw1/src/{FILE}", ["src", "hal.zip/src"]),
        ("gus.zip", "hal.zip", "answer.py", ["answer.py", "hal.zip/answer.py"]),
        ("gus/hw.zip", "hal/hw.zip", FILE, ["hw.zip", "hal/hw.zip"]),
        ("gus/homework", "hal/homework", FILE, ["homework", "hal/homework"]),
        ("gus", "hal", FILE, ["gus", "hal"]),
    ],
)
def test_students_whose_work_is_graded_one_by_one_keep_their_rows(tmp_path, first, second, name, students):
    for verdict, code in ("failed", FAIL), ("passed", PASS):
        hand_in(tmp_path, first, {name: PASS})
        assert hand_in(tmp_path, second, {name: code}) == dict(zip(students, ["passed", verdict]))
        assert [row["gradebook_row"].removesuffix("/") for row in read_grades(tmp_path / "out").values()] == students


def test_late_zip_files_with_a_helper_module_lose_no_pass(tmp_path):
    hand_in(tmp_path, "gus.zip", {f"hw/{FILE}": PASS, "hw/util.py": EMPTY})
    gradebook = hand_in(tmp_path, "hal.zip", {f"hw/{FILE}": FAIL, "hw/util.py": EMPTY})
    assert (gradebook[FILE], gradebook[f"hal.zip/{FILE}"]) == ("passed", "failed")


def test_late_zip_file_with_a_students_folder_is_that_students(tmp_path):
    hand_in(tmp_path, "class.zip", {f"hw/ada/{FILE}": PASS, f"hw/{BOB}": FAIL})
    hand_in(tmp_path, "late.zip", {f"dee/{FILE}": PASS})
    assert hand_in(tmp_path, "later.zip", {BOB: PASS}) == dict.fromkeys(["ada", "bob", "dee"], "passed")


@pytest.mark.parametrize("again", ["class.zip", "class (1).zip"])
@pytest.mark.parametrize("ending", [f"/{FILE}", ".py"])
def test_wrapping_folder_can_be_renamed(tmp_path, again, ending):
    hand_in(tmp_path, "class.zip", {f"jan4/ada{ending}": PASS, f"jan4/bob{ending}": FAIL})
    gradebook = hand_in(tmp_path, again, {f"jan5/ada{ending}": PASS, f"jan5/bob{ending}": PASS})
    assert list(gradebook.values()) == ["passed", "passed"]
    assert len([name for name in read_grades(tmp_path / "out") if "replaced" not in name]) == 2


def test_wrapping_folder_in_a_table_from_the_first_release_can_be_renamed(tmp_path):
    (tmp_path / "out").mkdir()
    rows = [["file", "verdict"], [f"jan4/ada/{FILE}", "failed"], [f"jan4/{BOB}", "failed"]]
    write_rows(tmp_path / "out" / "grades.csv", rows)
    gradebook = hand_in(tmp_path, "class.zip", {f"jan5/ada/{FILE}": PASS, f"jan5/{BOB}": PASS})
    assert gradebook == {"ada": "passed", "bob": "passed"}


def test_wrapping_folder_in_a_students_zip_file_can_be_renamed(tmp_path):
    hand_in(tmp_path, "in", {"ada.zip": build_zip({FILE: FAIL})})
    assert hand_in(tmp_path, "in", {"ada.zip": build_zip({f"hw/{FILE}": PASS})}) == {"ada.zip": "passed"}


def test_attempts_in_two_folders_both_count(tmp_path):
    hand_in(tmp_path, "in", {f"bob/a/{FILE}": PASS})
    assert hand_in(tmp_path, "late", {f"bob/b/{FILE}": FAIL}) == {"bob": "attempts disagree: failed, passed"}


def test_student_keeps_their_row_after_a_spreadsheet_drops_their_zeros(tmp_path):
    hand_in(tmp_path, "in", {f"00123/{FILE}": FAIL})
    rows = [["student", EXERCISE, "passed", "marks"], ["123", "failed", "0", "9"]]
    write_rows(tmp_path / "out" / "gradebook.csv", rows)
    hand_in(tmp_path, "in", {f"00123/{FILE}": PASS})
    assert read_gradebook(tmp_path / "out") == {"00123": ["passed", "1", "9"]}


def test_answer_that_a_browser_saved_as_text_is_not_missing(tmp_path):
    files = {f"ada/{FILE}.txt": EMPTY, f"{BOB}.txt": EMPTY, BOB: PASS, "cy/hand_over.py.txt": EMPTY}
    assert hand_in(tmp_path, "in", files) == {"ada": "unreadable", "bob": "passed", "cy": "missing"}
