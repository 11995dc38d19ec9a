"""The command names every pass that stops counting, whatever the cause, and names it once."""

import shutil

import pytest

from tests.book_package.grade.course import FAIL, LUCKY, PASS
from tests.book_package.grade.homework import read_records, write_records


def read_losses(capsys):
    _, _, notice = capsys.readouterr().out.partition("These passes counted before this command")
    return [line.strip() for line in notice.splitlines()[1:] if line]


@pytest.mark.parametrize("has_copy", [True, False])
@pytest.mark.parametrize(("is_empty", "names"), [(False, "'bob', 'cy'"), (True, "'bob', 'cy', 'dee'")])
def test_older_table_comes_back(course, capsys, has_copy, is_empty, names):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": FAIL, "dee/a.py": PASS})
    older = b"" if is_empty else course.table.read_bytes()
    course.hand_in("late", {"bob/a.py": PASS, "cy/a.py": PASS}, "--add-students")
    assert read_losses(capsys) == []
    course.table.write_bytes(older)
    if not has_copy:
        course.gradebook.with_name(".gradebook.copy").unlink()
    course.grade("in/ada", "--student", "ada")
    assert read_losses(capsys) == [f"cake: {names}"]
    course.grade("in/ada", "--student", "ada")
    assert read_losses(capsys) == []


def test_new_version_takes_only_the_passes_that_grading_does_not_give_back(course, capsys):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": LUCKY})
    course.set_version("second")
    course.grade("in")
    assert read_losses(capsys) == ["cake: 'bob'"]


def test_exercise_has_lost_its_folder(course, capsys):
    course.write("in", {f"student{number}/a.py": PASS for number in range(21)})
    course.grade("in", exercises="mine.py:cake,mine.py:pie")
    shutil.rmtree(course.table.parent.with_name("pie"))
    course.grade("in/student0")
    assert read_losses(capsys) == ["pie: 21 students"]


def test_override_decides_what_counts(course, capsys):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": FAIL})
    for cells, losses in (["passed, well", "passed on appeal"], []), (["", ""], ["cake: 'bob'"]):
        rows = read_records(course.gradebook)
        write_records(course.gradebook, [row | {"cake": cell} for row, cell in zip(rows, cells)])
        course.grade("in")
        assert read_losses(capsys) == losses


def test_interrupted_command_names_them_too(course, capsys):
    def interrupt(*_):
        raise KeyboardInterrupt

    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": FAIL})
    course.table.write_bytes(b"")
    with pytest.raises(SystemExit):
        course.grade("in", marker=interrupt)
    assert read_losses(capsys) == ["cake: 'ada'"]
