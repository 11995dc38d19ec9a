"""An exercise's version depends on its code alone, and the passes that earlier releases stored still count."""

import ast
import sys

import pytest

from consensus_book.grade.records.versions import compute_digest
from tests.book_package.grade.course import FAIL, PASS
from tests.book_package.grade.homework import read_records, write_file, write_records

EARLIER = "passed an earlier version"
EXERCISE = """
from dataclasses import replace
import consensus_book.exercises as book
cake = replace(book.CATALOG["off_by_one"], name="cake", task=f"{'first':>{5}}", title="One, two")
"""
# What version 3 of the table has for that exercise. Python 3.13 and 3.14 agree with 3.11.
OLD = {"3.11": "sha256:b79b4d5eae29e58e", "3.12": "sha256:40a7823a3385da23", "3.15": "sha256:39153c478e7b5e98"}


def digest(code):
    return compute_digest("cake", [ast.parse(code)])


def test_digest_is_the_same_on_every_python_and_ignores_comments():
    assert digest(EXERCISE) == digest(f"# A comment\n{EXERCISE.replace(' = ', '=')}") == "sha256:72196340d38a7a0c"


def test_digest_changes_with_any_code():
    values = ["0", "False", "None", "''", "0.0", "b''", "[]", "()", "'a, b'", "'ab'", "'x=[]'", "f(x=[])", "f()"]
    codes = [*values, "from a import b", "from .a import b", *(f"match x:\n case {each}: pass" for each in values[:3])]
    assert len(set(map(digest, codes))) == len(codes)


def store_old_grades(course, digests):
    """Give Ada, Bob and Cy rows with these digests."""
    write_file(course.folder / "mine.py", EXERCISE)
    course.hand_in("class", {"ada/a.py": PASS, "bob/a.py": FAIL, "cy/a.py": PASS})
    rows = [row | {"exercise_digest": each} for row, each in zip(read_records(course.table), digests, strict=True)]
    write_records(course.table, rows)
    write_file(course.table.with_name(".cake.digest"), digests[-1])


@pytest.mark.parametrize("pythons", [[python] * 3 for python in OLD] + [list(OLD)], ids=" ".join)
def test_old_passes_count_until_the_exercise_changes(course, pythons):
    store_old_grades(course, [OLD[python] for python in pythons])
    expected = {"ada": "passed", "bob": "failed", "cy": "passed"}
    assert course.hand_in("late", {"bob/a.py": f"{FAIL} again"}) == expected

    write_file(course.folder / "mine.py", EXERCISE.replace("One, two", "Onetwo"))  # which has the same old digests
    for _ in range(2):
        assert course.grade("late") == expected | {"ada": EARLIER, "cy": EARLIER}
    write_file(course.folder / "mine.py", EXERCISE)
    assert course.grade("late") == expected


def test_old_attempt_gets_no_second_row(course):
    store_old_grades(course, [OLD["3.11"]] * 3)
    rows = read_records(course.table)
    course.grade("class")
    assert read_records(course.table) == rows


def test_old_passes_do_not_count_for_a_changed_exercise(course):
    store_old_grades(course, [OLD["3.11"]] * 3)
    write_file(course.folder / "mine.py", EXERCISE.replace("two", "three"))
    assert course.hand_in("late", {"bob/a.py": FAIL})["ada"] == EARLIER


LAZY = pytest.param(
    "lazy from rules import limits", marks=pytest.mark.skipif(sys.version_info < (3, 15), reason="needs Python 3.15")
)


@pytest.mark.parametrize("statement", ["def check():\n    import rules.limits", LAZY])
def test_module_that_is_imported_later_is_part_of_the_version(course, statement):
    write_file(course.folder / "mine.py", f"{statement}\n{EXERCISE}")
    write_file(course.folder / "rules" / "limits.py", "def read():\n    from .values import LIMIT")
    for version in "first", "second":
        write_file(course.folder / "rules" / "values.py", f"LIMIT = {version!r}")
        cells = course.hand_in(version, {f"{version}/a.py": PASS}, "--add-students")
    assert cells == {"first": EARLIER, "second": "passed"}
