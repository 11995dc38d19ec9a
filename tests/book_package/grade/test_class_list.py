"""The gradebook is the class list, and a lone file never starts a student."""

import pytest

from consensus_book.grade.results import UsageError
from tests.book_package.grade.course import EMPTY, FAIL, PASS, mark_submissions
from tests.book_package.grade.homework import build_zip, read_records, write_records, write_rows

CLASS = {"ada": "failed", "bob": "failed", "libo (3401)": "failed"}


@pytest.fixture
def course(course):
    files = {"ada/hw1.py": FAIL, "bob/hw1.py": FAIL, "libo_3401_208401_hw1.py": FAIL}
    assert course.hand_in("class", files) == CLASS
    return course


def list_results(course):
    return {path: path.is_file() and path.read_bytes() for path in (course.folder / "grades").rglob("*")}


@pytest.mark.parametrize(
    ("source", "files", "options", "line"),
    [
        ("late", {"ada/a.py": PASS, "Bob/a.py": PASS}, [], "'Bob', in late/Bob; the closest name is 'bob'"),
        ("late", {"libo/a.py": PASS}, [], "'libo', in late/libo; the closest name is 'libo (3401)'"),
        ("late.zip", {"ada/a.py": PASS, "bobb/a.py": PASS}, [], "'bobb', in late.zip, as bobb; the closest name"),
        ("Downloads", {"a.py": PASS, "util.py": EMPTY}, [], "'util', in Downloads/util.py"),
        ("hw.zip", {"a.py": PASS}, ["--student", "Ada"], "'Ada', in hw.zip; the closest name is 'ada'"),
        ("class/dee", {"a.py": PASS, "b.py": PASS}, [], "'dee', in class/dee"),
    ],
)
def test_new_name_stops_the_command_before_anything_changes(course, source, files, options, line):
    course.write(source, files)
    course.set_version("second")
    before = list_results(course)
    with pytest.raises(UsageError, match=r"(?s)--student NAME.*--add-students") as error:
        course.grade(source, *options, exercises="mine.py:cake,mine.py:pie", marker=None)
    assert line in str(error.value)
    assert list_results(course) == before
    assert course.grade(source, *options, "--add-students").keys() > CLASS.keys()


def test_closest_name_includes_its_namesakes(course):
    course.hand_in("more.zip", {"libo_3402_208402_a.py": FAIL}, "--add-students")
    with pytest.raises(UsageError, match=r"'libo \(3401\)' or 'libo \(3402\)'"):
        course.hand_in("late", {"Libo/a.py": PASS})


@pytest.mark.parametrize(
    ("source", "files"),
    [
        ("late/bob", {"hw1.py": PASS}),
        ("late/bob", {"hw1.zip": build_zip({"a.py": PASS, "b.py": EMPTY})}),
        ("late/bob", {"hw1.py": PASS, "util.py": EMPTY}),
        ("late/bob", {"part1/a.py": PASS, "part2/a.py": EMPTY}),
        ("late", {"bob/part1/a.py": PASS, "bob/part2/a.py": EMPTY}),
        ("class/bob", {"part1/a.py": PASS, "part2/a.py": EMPTY}),
        ("late", {"bob.py": PASS}),
        ("bob.zip", {"cake.py": PASS, "util.py": EMPTY}),
        ("late.zip", {"ada.py": FAIL, "bob.py": PASS}),
    ],
)
def test_known_name_needs_no_option(course, source, files):
    assert course.hand_in(source, files) == CLASS | {"bob": "passed"}


@pytest.mark.parametrize("options", [[], ["--add-students"]])
@pytest.mark.parametrize("is_folder", [False, True])
@pytest.mark.parametrize("path", ["Downloads/cake.py", "late/hw1.py", "Bob/hw1.py", "bob/ada.py", "class/dee/ada.py"])
def test_lone_file_of_no_known_student_counts_for_nobody(course, capsys, path, is_folder, options):
    course.write(".", {path: PASS})
    source = path.rpartition("/")[0] if is_folder else path
    assert course.grade(source, *options) == CLASS
    assert f"{source} counts for nobody" in capsys.readouterr().out
    row = read_records(course.table)[-1]
    assert (row["verdict"], row["gradebook_row"]) == ("passed", "")
    assert course.grade(source, "--student", "libo (3401)") == CLASS | {"libo (3401)": "passed"}


def test_lone_file_of_a_new_student_needs_both_options(course, capsys):
    course.write(".", {"hw.py": PASS})
    assert course.grade("hw.py", "--student", "Bob") == CLASS
    assert "The closest name is 'bob'" in capsys.readouterr().out
    assert course.grade("hw.py", "--student", "dee", "--add-students") == CLASS | {"dee": "passed"}


def test_lone_file_starts_no_class_list(course):
    course.gradebook = course.folder / "new" / "gradebook.csv"
    assert course.hand_in("Downloads", {"dee.py": PASS}, "--output", "new") == {}
    assert course.grade("class", "--output", "new") == CLASS


@pytest.mark.parametrize(("source", "options"), [("late", ["--student", "libo (3401)"]), ("bob", [])])
def test_one_student_never_gets_a_classmates_folder(course, source, options):
    with pytest.raises(UsageError, match="named after 'ada'"):
        course.hand_in(source, {"ada/a.py": PASS, "libo/a.py": FAIL}, *options)


def test_name_that_the_teacher_has_typed_in_is_known(course):
    rows = read_records(course.gradebook)
    write_records(course.gradebook, [*rows, dict.fromkeys(rows[0], "") | {"student": "dee"}])
    assert course.hand_in("late/dee", {"hw1.py": PASS}) == CLASS | {"dee": "passed"}

    write_rows(course.folder / "gradebook.csv", [["student"], ["ada"]])
    with pytest.raises(UsageError, match="'bob', in class/bob"):
        course.grade("class", "--output", ".")


def test_interrupted_command_has_listed_its_new_students(course):
    def mark_one(*arguments):
        yield next(mark_submissions(*arguments))
        raise KeyboardInterrupt

    course.write("more", {"dee/a.py": PASS, "eve/a.py": PASS})
    with pytest.raises(SystemExit):
        course.grade("more", "--add-students", marker=mark_one)
    assert course.grade("more") == CLASS | {"dee": "passed", "eve": "passed"}


def test_new_students_are_named_and_a_wrong_one_can_be_corrected(course, capsys):
    course.hand_in("late", {"Bob/a.py": PASS, "ada/a.py": FAIL}, "--add-students")
    assert "grades.csv:\n  'Bob'; the closest earlier name is 'bob'\n\n" in capsys.readouterr().out
    rows = read_records(course.table)
    write_records(course.table, [row | {"gradebook_row": row["gradebook_row"].replace("Bob", "bob")} for row in rows])
    assert course.grade("class") == CLASS | {"bob": "passed"}


@pytest.mark.parametrize("options", [[], ["--student", "bob"]])
def test_file_that_counts_for_another_student_is_named(course, capsys, options):
    course.hand_in("Downloads", {"cake.py": PASS}, "--student", "ada")
    assert "already counts" not in capsys.readouterr().out
    course.grade("Downloads/cake.py", *options)
    assert "delete that row in grades.csv:\n  ada: cake.py, for cake\n\n" in capsys.readouterr().out
