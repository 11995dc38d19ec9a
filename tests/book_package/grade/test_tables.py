"""No grade and no mark is lost, whoever saved the tables last."""

import shutil
from pathlib import Path

import pytest

from consensus_book.grade.results import UsageError
from tests.book_package.grade.course import EMPTY, FAIL, LUCKY, PASS, compute_digest, mark_submissions
from tests.book_package.grade.homework import read_records, read_rows, write_file, write_records, write_rows

FIRST_TABLE = Path(__file__).with_name("grades_0.1.0.csv")  # as commit 23cab2dd writes it
SECOND_TABLES = Path(__file__).with_name("tables_v2")  # as commit 8c07976b writes them, with a teacher's marks
DOWNLOAD = "single_coordinator.py"


def add_marks(path):
    """Add a column of marks, two without headings, and a row with a total."""
    headings, *rows = read_rows(path)
    rows = [[*row, f"for {row[0]}", "a", "=1+1"] for row in rows]
    write_rows(path, [[*headings, "marks", "", ""], *rows, ["total", *[""] * (len(headings) - 1), "=SUM(M2:M9)"]])


def assert_has_grown(path, before):
    after = read_rows(path)
    assert len(after) > len(before)
    for old, new in zip(before, after):
        assert new[: len(old)] == old


def test_teachers_cells_are_kept_even_if_they_are_saved_during_a_command(course):
    course.hand_in("in", {"ada.py": FAIL, "bob.py": FAIL, "cy.py": FAIL})
    saved = []

    def mark_and_edit(*arguments):
        for mark in mark_submissions(*arguments):
            if mark.submission.student == "cy":
                add_marks(course.table)
                add_marks(course.gradebook)
                saved.extend(read_rows(course.table))
            yield mark

    course.write("in", {"ada.py": PASS, "bob.py": FAIL, "cy.py": PASS})
    cells = {"ada": "passed", "bob": "failed", "cy": "passed"}
    assert course.grade("in", marker=mark_and_edit) == cells | {"total": ""}
    assert_has_grown(course.table, saved)
    assert course.read_column("marks") == {"total": "=SUM(M2:M9)"} | {each: f"for {each}" for each in cells}


@pytest.mark.parametrize("has_key", [True, False])
def test_marks_stay_with_a_student_whose_name_a_spreadsheet_rewrites(course, has_key):
    rewritten = {"007": "7", "21E104": "2.10E+105", "'=eve": "=eve"}
    if has_key:
        rewritten |= {"07": "7", "mar-1": "01-Mar"}
    cells = course.hand_in("in", {f"{name.lstrip(chr(39))}/a.py": PASS for name in rewritten})
    rows = read_records(course.gradebook)
    for row in rows:
        row.update(student=rewritten[row["student"]], marks=row["student"])
        if not has_key:
            del row["gradebook_row"]
    write_records(course.gradebook, rows)
    assert course.grade("in") == cells
    assert course.read_column("marks") == {name: name for name in rewritten}


@pytest.mark.parametrize("heading", ["pie", " Pie"])
def test_teachers_column_with_a_new_exercises_name_is_refused(course, heading):
    course.hand_in("in", {"ada/a.py": PASS})
    write_records(course.gradebook, [row | {heading: "7/10"} for row in read_records(course.gradebook)])
    with pytest.raises(UsageError, match="rename that column"):
        course.grade("in", exercises="mine.py:pie", marker=None)
    course.grade("in")
    assert course.read_column(heading) == {"ada": "7/10"}


def test_column_of_a_command_that_saved_no_grade_is_used_again(course):
    course.hand_in("in", {"ada/a.py": PASS})
    course.grade("in", exercises="mine.py:pie", marker=lambda *_: (mark for mark in ()))
    course.grade("in", exercises="mine.py:pie")
    assert course.read_column("pie") == {"ada": "passed"}


def test_verdicts_and_headings_are_read_in_any_case(course):
    course.hand_in("in", {"ada.py": PASS, "bob.py": FAIL})
    rows = [row | {"verdict": row["verdict"].upper(), "is_attempt": "Yes"} for row in read_records(course.table)]
    write_records(course.table, [{f"{key.title()} ": cell for key, cell in row.items()} for row in rows])
    write_rows(course.gradebook, [["Student", " Cake"]])
    assert course.grade("in", exercises="mine.py:pie") == course.grade("in") == {"ada": "passed", "bob": "failed"}
    assert len(read_records(course.table)) == 2


def test_table_of_version_1_keeps_its_passes_until_their_files_are_graded_again(course):
    write_file(course.table, FIRST_TABLE.read_bytes())
    add_marks(course.table)
    before = read_rows(course.table)
    cells = {"Zoé": "failed", "ada": "passed", "bob": "passed", "cy": "missing"}
    course.write("in", {f"ada/{DOWNLOAD}": EMPTY, f"bob/{DOWNLOAD}": PASS})
    assert course.grade("in") == cells
    assert course.hand_in("in", {f"ada/{DOWNLOAD}": FAIL}) == cells | {"ada": "failed"}
    assert_has_grown(course.table, before)


def test_table_of_version_1_may_have_a_folder_around_the_class(course):
    rows = [{"file": f"jan4/{name}/a.py", "verdict": "passed"} for name in ("ada", "bob")]
    write_records(course.table, rows)
    assert course.hand_in("in", {"ada/a.py": FAIL}) == {"ada": "failed", "bob": "passed"}


def test_tables_of_version_2_keep_their_passes_and_marks(course):
    shutil.copytree(SECOND_TABLES, course.gradebook.parent)
    before = read_rows(course.table)
    cells = dict.fromkeys(["007", "ada", "bob", "cy", "eve"], "passed") | {"dee": "failed"}
    assert course.hand_in("later", {"cy.py": FAIL}) == cells
    assert course.read_column("marks") == {student: f"for {student}" for student in cells}
    assert_has_grown(course.table, before)


def test_pass_of_version_2_counts_until_its_code_is_graded_again(course):
    names = {"Bo (71)": "Bo_71_assignsubmission_file/", "Bo (72)": "Bo_72_assignsubmission_file/"}
    common = {"verdict": "passed", "graded_from": "../../old.zip/", "code_digest": compute_digest(LUCKY)}
    write_records(course.table, [{"file": f"{name}a.py", "gradebook_row": name, **common} for name in names.values()])
    write_records(course.gradebook, [{"student": old[:-1], "marks": new} for new, old in names.items()])
    course.set_version("second")
    cells = course.hand_in("new.zip", {f"{name}a.py": code for name, code in zip(names.values(), [LUCKY, FAIL])})
    assert cells == {"Bo (71)": "failed", "Bo (72)": "passed"}
    assert course.read_column("marks") == {name: name for name in names}


def test_rows_that_version_2_gave_each_of_a_students_files_become_one(course):
    files = {"kim_340_2084_a.py": "passed", "kim_340_2085_b.py": "error", "kim_340_2086_c.pdf": "not graded"}
    write_records(course.table, [{"file": name, "verdict": files[name], "gradebook_row": name} for name in files])
    write_records(course.gradebook, [{"student": name, "marks": "9" if "_b" in name else ""} for name in files])
    assert course.hand_in("in", {"ada/a.py": FAIL}, "--add-students") == {"kim (340)": "passed", "ada": "failed"}
    assert course.read_column("marks")["kim (340)"] == "9"


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"delimiter": ";"}, "separated by commas, got semicolons"),
        ({"delimiter": "\t"}, "separated by commas, got tabs"),
        ({"encoding": "cp1252"}, "must be UTF-8"),
        ({"encoding": "utf-16"}, "must be UTF-8"),
    ],
)
@pytest.mark.parametrize("name", ["table", "gradebook"])
def test_unreadable_table_stops_the_command_before_any_grading(course, name, options, message):
    course.hand_in("in", {"Zoé/a.py": PASS})
    path = getattr(course, name)
    write_rows(path, read_rows(path), **options)
    before = path.read_bytes()
    with pytest.raises(UsageError, match=message):
        course.grade("in", marker=None)
    assert path.read_bytes() == before


@pytest.mark.parametrize(("ending", "message"), [('a.py,"unclosed', "must be CSV"), ("a," * 9 + "b", "row 7 has 10")])
def test_damaged_table_is_refused(course, ending, message):
    write_file(course.table, FIRST_TABLE.read_bytes() + ending.encode())
    with pytest.raises(UsageError, match=message):
        course.hand_in("in", {"ada/a.py": PASS})


def test_grading_stops_at_a_table_that_cannot_be_written_and_says_what_was_not_saved(course, monkeypatch):
    graded = []
    open_file = Path.open

    def open_unless_in_use(path, *arguments, **options):
        if path.name == "grades.csv" and "bob" in graded:
            raise PermissionError(13, "Permission denied")
        return open_file(path, *arguments, **options)

    def mark_and_record(*arguments):
        for mark in mark_submissions(*arguments):
            graded.append(mark.submission.student)
            yield mark

    course.write("in", {"ada.py": PASS, "bob.py": FAIL, "cy.py": PASS})
    with monkeypatch.context() as patch, pytest.raises(UsageError, match="saved:\nbob  cake  bob.py  failed$"):
        patch.setattr(Path, "open", open_unless_in_use)
        course.grade("in", marker=mark_and_record)
    assert graded == ["ada", "bob"]
    assert [row["file"] for row in read_records(course.table)] == ["ada.py"]
