"""The command never silently undoes what a teacher has typed in the gradebook."""

import os
import re
import shutil
import subprocess
import sys

import pytest

from consensus_book.grade.results import UsageError
from tests.book_package.grade.course import FAIL, PASS
from tests.book_package.grade.homework import read_records, read_rows, write_files, write_records, write_rows

CLASS = {"ada": "passed", "bob": "failed"}


@pytest.fixture(autouse=True)
def first_week(course):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": FAIL})


def edit(course, name, **cells):
    rows = read_records(course.gradebook)
    write_records(course.gradebook, [row | cells if row["student"] == name else row for row in rows])


def assert_stops(course, message):
    before = course.gradebook.read_bytes()
    with pytest.raises(UsageError, match=message):
        course.grade("in", exercises="mine.py:pie", marker=None)
    assert course.gradebook.read_bytes() == before


@pytest.mark.parametrize(
    ("text", "total"), [("excused", "0"), ("Passed on appeal", "1"), ("7", "0"), ("failed, late", "0")]
)
def test_override_stays_until_it_is_cleared(course, capsys, text, total):
    edit(course, "bob", cake=text)
    for _ in range(2):
        assert course.grade("in") == CLASS | {"bob": text}
        assert course.read_column("passed")["bob"] == total
    assert text in capsys.readouterr().out
    edit(course, "bob", cake="")
    assert course.grade("in") == CLASS


@pytest.mark.parametrize("keeps_row", [True, False])
def test_override_that_an_old_file_lacks_is_named_once(course, capsys, keeps_row):
    stale = read_rows(course.gradebook)
    edit(course, "bob", cake="excused")
    course.grade("in")
    write_rows(course.gradebook, stale if keeps_row else stale[:-1])
    assert course.grade("in") == course.grade("in") == CLASS
    assert capsys.readouterr().out.count("bob, cake: 'excused' is gone, so 'failed' counts") == 1


@pytest.mark.parametrize(("name", "key"), [("03/01/2027", "03/01/2027"), ("bÃ¶b", "bÃ¶b/")])
def test_key_that_a_spreadsheet_has_rewritten_stops_the_command(course, name, key):
    edit(course, "bob", student=name, gradebook_row=key, cake="excused")
    assert_stops(course, f"no row had '{key}', and none now has bob/")
    edit(course, name, student="bob", gradebook_row="bob/")
    assert course.grade("in") == CLASS | {"bob": "excused"}


def test_key_that_became_a_date_stops_the_command_without_a_copy_too(course):
    course.gradebook.with_name(".gradebook.copy").unlink()
    edit(course, "bob", student="03/01/2027", gradebook_row="03/01/2027")
    assert_stops(course, "no row had '03/01/2027'")


def test_renamed_total_is_added_again_and_named(course, capsys):
    headings, *rows = read_rows(course.gradebook)
    write_rows(course.gradebook, [[heading.replace("passed", "Total") for heading in headings], *rows])
    course.grade("in")
    assert course.read_column("passed") == course.read_column("Total") == {"ada": "1", "bob": "0"}
    assert "there was no column passed, so it is added" in capsys.readouterr().out


def test_override_is_named_once_when_the_verdict_under_it_changes(course, capsys):
    edit(course, "bob", cake="excused")
    assert course.hand_in("in", {"bob/b.py": PASS})["bob"] == "excused"
    course.grade("in")
    assert capsys.readouterr().out.count("bob, cake: 'excused' stays, but the verdict went from failed to passed") == 1


def test_override_keeps_the_row_of_a_student_whose_attempts_are_withdrawn(course):
    edit(course, "bob", cake="excused")
    write_records(course.table, [row for row in read_records(course.table) if row["gradebook_row"] != "bob/"])
    assert course.grade("in/ada") == CLASS | {"bob": "excused"}


@pytest.mark.parametrize("text", ["passed", "PASSED an earlier version", "error, failed"])
def test_typed_verdict_stops_the_command(course, text):
    edit(course, "bob", cake=text)
    assert_stops(course, f"bob, cake: '{text}' would become 'failed'")


def test_typed_total_stops_the_command_unless_it_is_right(course):
    edit(course, "bob", passed="1")
    assert_stops(course, "bob, passed: '1' would become '0'")
    edit(course, "bob", cake="passed orally", passed="1.00")
    assert course.grade("in")["bob"] == "passed orally"


def test_stale_file_stops_the_command_until_its_cells_are_cleared(course):
    stale = read_rows(course.gradebook)
    course.hand_in("in", {"bob/b.py": PASS})
    write_rows(course.gradebook, stale)
    assert_stops(course, "bob, cake: 'failed' would become 'passed'")
    edit(course, "bob", cake="", passed="")
    assert course.grade("in") == CLASS | {"bob": "passed"}


def test_lost_column_stops_the_command_unless_its_folder_is_gone(course):
    headings, *rows = read_rows(course.gradebook)
    write_rows(course.gradebook, [[heading.replace("cake", "Week 1") for heading in headings], *rows])
    assert_stops(course, "has lost the columns of these exercises.*\n  cake")
    shutil.rmtree(course.table.parent)
    course.read_column = lambda heading: None
    course.grade("in", exercises="mine.py:pie")
    assert [(row["Week 1"], row["passed"]) for row in read_records(course.gradebook)] == [
        ("passed", "1"),
        ("failed", "0"),
    ]


def test_deleted_gradebook_comes_back_with_all_its_columns(course):
    course.gradebook.unlink()
    assert course.grade("in", exercises="mine.py:pie") == CLASS


@pytest.mark.parametrize(("name", "message"), [("dee", "the row of bob/ is named 'dee'"), ("bob", "2 rows have bob/")])
def test_copied_row_stops_the_command_until_its_key_is_cleared(course, name, message):
    ada, bob = read_records(course.gradebook)
    write_records(course.gradebook, [ada, bob, bob | {"student": name}])
    assert_stops(course, message)
    write_records(course.gradebook, [ada, bob, dict.fromkeys(bob, "") | {"student": "dee"}])
    assert course.grade("in") == CLASS | {"dee": ""}


def test_names_that_were_sorted_without_their_rows_stop_the_command(course):
    ada, bob = read_records(course.gradebook)
    write_records(course.gradebook, [ada | {"student": "bob"}, bob | {"student": "ada"}])
    assert_stops(course, "the row of ada/ is named 'bob'")


def test_without_a_copy_overrides_stay_and_other_changes_are_named(course, capsys):
    course.gradebook.with_name(".gradebook.copy").unlink()
    edit(course, "ada", cake="attempts disagree")  # as version 1 of the gradebook says
    edit(course, "bob", cake="excused")
    assert course.grade("in") == CLASS | {"bob": "excused"}
    assert "ada, cake: 'attempts disagree' is now 'passed'" in capsys.readouterr().out


@pytest.mark.ci
def test_name_with_an_accent_works_in_an_ascii_locale(tmp_path_factory):
    tmp_path = tmp_path_factory.mktemp("ascii")
    write_files(tmp_path / "in", {"José/a.py": "", "ada/a.py": ""})
    environment = os.environ | {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    command = [sys.executable, "-m", "consensus_book.grade", "off_by_one", "in"]
    subprocess.run(command, cwd=tmp_path, env=environment, check=True, capture_output=True)
    assert [row["student"] for row in read_records(tmp_path / "grades" / "gradebook.csv")] == ["José", "ada"]


def read_index(course, student):
    return (course.gradebook.parent / "feedback" / student / "index.txt").read_text(encoding="utf-8")


def add_rows(course, *rows):
    write_rows(course.gradebook, [*read_rows(course.gradebook), *rows])


@pytest.mark.parametrize(
    ("student", "text", "total"),
    [("bob", "passed, secret", "1"), ("ada", "secret", "0"), ("bob", "Passed an  earlier version (secret)", "0")],
)
def test_index_says_whether_an_override_counts_and_keeps_its_text_private(course, student, text, total):
    edit(course, student, cake=text)
    course.grade("in")
    effect = "counts" if total == "1" else "doesn't count"
    assert course.read_column("passed")[student] == total and "secret" not in read_index(course, student)
    assert f"cake: overridden by your teacher, and {effect} as a pass" in read_index(course, student)
    edit(course, student, cake="")
    course.grade("in")
    assert f"cake: {CLASS[student]}\n" in read_index(course, student)


def test_override_counts_for_a_student_who_was_added_by_hand(course, capsys):
    own = [["count", '=COUNTIF(B2:B3,"passed")', "=SUM(C2:C3)", ""], ["", "passed = 1 point", "", ""]]
    add_rows(course, ["dee", "passed orally", "", ""], *own)
    for _ in range(2):
        course.grade("in")
        assert read_rows(course.gradebook)[3:] == [["dee", "passed orally", "1", ""], *own]
    assert "counts as a pass" in read_index(course, "dee")
    edit(course, "dee", cake="")
    for _ in range(2):
        course.grade("in")
        assert read_rows(course.gradebook)[3:] == [["dee", "", "0", ""], *own]
    assert capsys.readouterr().out.count("dee, cake: 'passed orally' is gone") == 1
    assert not (course.gradebook.parent / "feedback" / "dee").exists()


def test_student_who_was_added_by_hand_can_hand_in_work(course):
    add_rows(course, ["dee", "passed orally", "", ""])
    course.grade("in")
    course.write("in", {"dee/a.py": PASS})
    course.grade("in", exercises="mine.py:pie")
    assert course.read_column("passed")["dee"] == "2"


def test_bare_pass_in_a_row_that_was_added_by_hand_is_named(course, capsys):
    add_rows(course, ["dee", "passed", "", ""])
    course.grade("in")
    assert "dee, cake: 'passed' doesn't count; add a word" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("name", "other"),
    [
        ("s1003", "Cy Young (s1003)"),
        ("s1003", "s1030"),
        ("1003", "1004"),
        ("123456789012", "123456789013"),
        ("123456789012", "1.33457E+11"),
        ("kim (3400)", "Kim A (3400)"),
        ("2027-01-03", "1/4/2027"),
        ("mar-1", "Mark 1"),
        ("20-31", "31-20"),
    ],
)
def test_rename_stops_the_command_even_with_a_digit(course, name, other):
    course.hand_in("in", {f"{name}/a.py": PASS}, "--add-students")
    edit(course, name, student=other)
    assert_stops(course, re.escape(f"is named {other!r}"))


@pytest.mark.parametrize(
    ("name", "other"),
    [
        ("s1003", "S1003"),
        ("1003", "1,003"),
        ("123456789012", "1.23457E+11"),
        ("12345678901234567", "12345678901234500"),
        ("2027-01-03", "1/3/27"),
        ("1-3", "03-Jan"),
        ("sept2", "09/02/2027 00:00"),
    ],
)
def test_name_that_a_spreadsheet_has_rewritten_is_put_back(course, name, other):
    cells = course.hand_in("in", {f"{name}/a.py": PASS}, "--add-students")
    edit(course, name, student=other)
    assert course.grade("in") == cells


def test_exercise_that_was_graded_elsewhere_joins_and_its_copy_does_not(course, capsys):
    grades = course.gradebook.parent
    shutil.copytree(grades, course.folder / "theirs")
    course.write("late", {"bob/a.py": PASS, "cy/a.py": PASS})
    course.grade("late", "--output", "theirs", "--add-students", exercises="mine.py:pie")
    for name in "pie", "pie_old":
        shutil.copytree(course.folder / "theirs" / "pie", grades / name)
    write_files(grades, {"notes/grades.csv": "name,mark"})
    for _ in range(2):
        course.grade("in")
        assert course.read_column("passed") == {"ada": "1", "bob": "1", "cy": "1"}
    assert read_rows(course.gradebook)[0] == ["student", "cake", "pie", "passed", "gradebook_row"]
    printed = capsys.readouterr().out.replace(os.sep, "/")
    assert printed.count("now count:\n  pie, from grades/pie, with the new students 'cy'") == 1
    assert (
        printed.count("grades/pie_old: its rows were graded for pie") == printed.count("grades/notes: the first") == 2
    )


def test_pass_under_an_override_is_not_said_to_count(course, capsys):
    edit(course, "ada", cake="copied")
    course.hand_in("in", {"ada/b.py": FAIL, "bob/b.py": PASS})
    assert "and the pass counts:\n  bob\n" in capsys.readouterr().out


def test_exercise_waits_to_join_until_the_teachers_column_is_renamed(course, capsys):
    course.grade("in", exercises="mine.py:pie")
    course.gradebook.with_name(".gradebook.copy").write_text("student,gradebook_row,cake,passed", encoding="utf-8")
    write_rows(course.gradebook, [["student", "cake", "pie"], ["ada", "passed", "8"], ["bob", "failed", "9"]])
    course.grade("in")
    assert "pie: the gradebook has a column of yours" in capsys.readouterr().out
    assert "overridden" not in read_index(course, "ada")
    headings, *rows = read_rows(course.gradebook)
    write_rows(course.gradebook, [[heading.replace("pie", "pie mark") for heading in headings], *rows])
    course.grade("in")
    assert course.read_column("passed") == {"ada": "2", "bob": "0"}


def test_what_the_totals_leave_out_is_named(course, capsys):
    course.grade("in", exercises="mine.py:pie")
    (course.gradebook.parent / "pie").rename(course.folder / "pie")
    headings, *rows = read_rows(course.gradebook)
    write_rows(course.gradebook, [[*headings, "cake"], *rows, ["Bob", "passed orally"]])
    course.grade("in")
    printed = capsys.readouterr().out
    for note in "pie no longer has a folder", "cake is the heading of several", "Bob: this row is counted apart from":
        assert note in printed
