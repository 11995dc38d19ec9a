"""A student is a name, which comes from the path."""

import sys

import pytest

from consensus_book.grade.results import UsageError
from tests.book_package.grade.course import EMPTY, FAIL, PASS
from tests.book_package.grade.homework import build_zip, read_records, write_file

TIME = "attempt_2027-01-05-10-00-00"
BOTH = {"ada": "passed", "bob": "failed"}


def test_folder_zip_file_and_code_file_are_one_student_in_either_unicode_form(course):
    course.hand_in("class", {"Jos\u00e9.py": FAIL, "bob.zip": build_zip({"a.py": FAIL}), "roster.txt": ""})
    assert course.hand_in("late", {"Jose\u0301/a.py": PASS, "bob/a.txt": ""}) == {
        "Jos\u00e9": "passed",
        "bob": "failed",
    }


@pytest.mark.parametrize(
    ("source", "files", "cells"),
    [
        ("a.zip", {"ada/a.py": PASS, "bob/a.py": FAIL}, BOTH),
        ("a.zip", {"hw/ada/a.py": PASS, "hw/bob/a.py": FAIL, "index.html": ""}, BOTH),
        ("a.zip", {"ada.zip": build_zip({"a.py": PASS}), "bob.zip": build_zip({"a.py": FAIL})}, BOTH),
        ("in", {"ada.py": PASS, "bob.ipynb": FAIL}, BOTH),
        ("in", {"ada/a.py": PASS, "bob/a.py": FAIL, "homework.ipynb": FAIL, "handout/kitchen.py": FAIL}, BOTH),
        ("Bo Li_7_assignsubmission_file", {"a.py": PASS, "b.py": EMPTY}, {"Bo Li": "passed"}),
        (
            "canvas.zip",
            {"kim_340_2084_a.py": PASS, "kim_340_2085_b.py": EMPTY, "kim_LATE_341_2086_a.py": FAIL},
            {"kim (340)": "passed", "kim (341)": "failed"},
        ),
        (
            "moodle.zip",
            {"Bo_71_assignsubmission_file/a.py": PASS, "Bo_72_assignsubmission_file_a.py": FAIL},
            {"Bo (71)": "passed", "Bo (72)": "failed"},
        ),
        (
            "blackboard.zip",
            {f"PS1_a_ng_{TIME}.txt": "", f"PS1_a_ng_{TIME}_a.py": PASS, f"PS1_b_ng_{TIME}.txt": ""},
            {"a_ng": "passed", "b_ng": "missing"},
        ),
    ],
)
def test_clear_source_gives_a_row_to_each_student(course, source, files, cells):
    assert course.hand_in(source, files) == cells


def test_moodles_number_may_change_between_assignments(course):
    course.hand_in("1.zip", {"Bo_71_assignsubmission_file/a.py": FAIL, "Bo_71_assignsubmission_onlinetext/a.html": ""})
    assert course.hand_in("2.zip", {"Bo_95_assignsubmission_file/a.py": PASS}) == {"Bo": "passed"}


@pytest.mark.parametrize(
    ("source", "files", "fix"),
    [
        ("hw.zip", {"cake.py": PASS}, "unzip it"),
        ("hw.zip", {"ada.py": PASS, "bob.py": PASS}, "unzip it"),
        ("hw.zip", {"hw1/cake.py": PASS}, "unzip it"),
        ("hw.zip", {"a/b/ada/a.py": PASS, "a/b/bob/a.py": PASS}, "unzip it"),
        ("in", {"a/b/ada/a.py": PASS, "a/b/bob/a.py": PASS}, "grade in/a/b"),
        ("in", {"all.zip": build_zip({"ada/a.py": PASS, "bob/a.py": PASS})}, "grade in/all.zip"),
        ("in", {"cake.py": PASS, "util.py": EMPTY}, "move 'cake.py'"),
        ("in", {"cake.py": PASS, "cake (1).py": PASS}, "move 'cake"),
        ("in", {"homework/ada.py": PASS, "homework/bob.py": PASS}, "move 'homework'"),
        ("gus", {"handout/homework.ipynb": PASS, "handout/kitchen.py": EMPTY}, "move 'handout'"),
        ("Downloads", {"cake.py": PASS, "homework.ipynb": EMPTY, "notes.txt": ""}, "move 'cake.py'"),
    ],
)
def test_unclear_source_is_refused_until_its_student_is_named(course, source, files, fix):
    with pytest.raises(UsageError, match="--student NAME") as error:
        course.hand_in(source, files)
    assert fix in str(error.value)
    assert not course.table.exists()
    assert course.grade(source, "--student", "gus") == {"gus": "passed"}


def test_one_path_can_hold_each_students_work_in_turn(course):
    course.hand_in("hw.zip", {"cake.py": PASS}, "--student", "ada")
    assert course.hand_in("hw.zip", {"cake.py": FAIL}, "--student", "bob", "--add-students") == BOTH


@pytest.mark.parametrize(("path", "student"), [("ada/cake.py", "ada"), ("cy.py", "cy")])
def test_student_option_holds_for_one_command(course, path, student):
    course.hand_in("class", {f"{student}/a.py": FAIL, "dee/a.py": FAIL})
    course.hand_in("Downloads", {"cake.py": FAIL}, "--student", "dee")
    course.write("Downloads", {path: PASS})
    assert course.grade(f"Downloads/{path}") == {"dee": "failed", student: "passed"}


@pytest.mark.parametrize("order", [("in", "in/late"), ("in/late", "in")])
def test_late_folder_inside_a_class_is_no_student(course, order):
    course.write("in", {"ada/a.py": FAIL, "bob/a.py": FAIL, "late/ada/a.py": PASS, "late/bob/a.py": FAIL})
    for source in order:
        cells = course.grade(source)
    assert cells == BOTH


def test_class_inside_a_graded_folder_is_refused(course):
    course.hand_in("in", {"ada/a.py": FAIL, "bob/a.py": FAIL})
    with pytest.raises(UsageError, match="--student NAME. For a class, move it out of in$"):
        course.hand_in("in/tardy", {"ada/a.py": PASS, "bob/a.py": FAIL})


def test_files_that_count_for_nothing_are_named(course, capsys):
    course.write("in", {"ada/a.py": PASS, "bob/a.rar": "", "ned.tar.gz": "", "cake.py": FAIL})
    assert course.grade("in", exercises="mine.py:cake,mine.py:pie") == {"ada": "passed", "bob": "missing"}
    assert "folder:\n  bob/a.rar\n  cake.py\n  ned.tar.gz\n\n" in capsys.readouterr().out
    assert not list(course.folder.rglob("*.html"))


@pytest.mark.parametrize(
    "path",
    [
        "ada.py",
        "ada/cake.py",
        "ada/cake (1).py",
        "ada/Homework.ipynb",
        "ada/homework-Copy1.ipynb",
        "ada/Untitled2.ipynb",
        "ada/kitchen.py",
    ],
)
def test_lone_file_belongs_to_its_own_name_or_its_folders(course, path):
    course.hand_in("class", {"ada/a.py": FAIL})
    course.write("late", {path: PASS})
    assert course.grade(f"late/{path}") == {"ada": "passed"}


@pytest.mark.parametrize("path", ["in/ada", "in/ada/src", "in/ada/src/answer.py"])
def test_path_in_a_graded_folder_is_part_of_it(course, path):
    course.hand_in("in", {"ada/src/answer.py": FAIL})
    course.write("in", {"ada/src/answer.py": PASS, "bob.py": PASS})
    assert course.grade(path) == {"ada": "passed"}
    assert {row["file"] for row in read_records(course.table)} == {"ada/src/answer.py"}


def test_names_in_a_zip_file_are_utf_8_even_without_the_flag(course):
    def write_zip(name):
        placeholder = "X" * len(name)  # `zipfile` would set the flag.
        data = build_zip({f"{placeholder}/a.py": PASS, "ann/a.py": FAIL})
        write_file(course.folder / "in.zip", data.replace(placeholder.encode(), name))

    write_zip("Müller".encode("cp850"))
    with pytest.raises(UsageError, match="must be UTF-8"):
        course.grade("in.zip")
    write_zip("Müller".encode())
    assert course.grade("in.zip") == {"Müller": "passed", "ann": "failed"}


@pytest.mark.skipif(sys.platform != "linux", reason="other systems allow only text in a file's name")
@pytest.mark.parametrize("name", ["M\udcfcller", "M\x81ller", "M\ufffdller"])
def test_name_that_has_lost_a_letter_is_refused(course, name):
    with pytest.raises(UsageError, match="must be UTF-8"):
        course.hand_in("in", {f"{name}/a.py": PASS})
