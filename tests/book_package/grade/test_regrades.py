"""One piece of code has one verdict, and a student's folder has only the pages of the attempts that count."""

import shutil

import pytest

from tests.book_package.grade.course import ERROR, FAIL, PASS, compute_digest, mark_submissions
from tests.book_package.grade.homework import read_records, write_file, write_records

INDEFINITE = ["timeout", "crash", "grader_error", "inconclusive"]


def regrade(course, kind, source="in", **changes):
    """Grade as if a data file had changed, and return Ada's cell."""

    def mark_again(*arguments):
        for mark in mark_submissions(*arguments):
            yield mark._replace(result=mark.result | {"kind": kind}, **changes)

    return course.grade(source, marker=mark_again)["ada"]


def list_feedback(course):
    root = course.folder / "grades" / "feedback"
    return sorted(path.relative_to(root).as_posix() for path in root.rglob("*") if path.is_file())


def test_newer_verdict_holds_however_the_rows_are_sorted(course, capsys):
    old = course.hand_in("in", {"ada/a.py": PASS})["ada"]
    for count, (kind, new) in enumerate([(FAIL, "failed"), (PASS, "passed"), (ERROR, "error"), (FAIL, "failed")], 2):
        assert regrade(course, kind) == new
        assert f"replaces the old one:\n  ada: ada/a.py, from {old} to {new}\n\n" in capsys.readouterr().out
        write_records(course.table, sorted(read_records(course.table), key=lambda row: row["verdict"]))
        assert regrade(course, kind) == new
        assert "replaces" not in capsys.readouterr().out
        assert len(read_records(course.table)) == count
        assert len(list_feedback(course)) == (1 if kind == PASS else 2)
        old = new


def test_newer_verdict_covers_each_copy_of_a_students_code_and_no_other_code(course):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": PASS})
    course.write("late", {"ada/copy.py": PASS})
    course.write("other", {"ada/a.py": f"{PASS} too"})
    assert regrade(course, FAIL, "late") == "failed"
    assert course.grade("other") == {"ada": "passed", "bob": "passed"}
    assert regrade(course, FAIL) == "passed"


def test_overruled_pass_is_no_pass_of_an_earlier_version(course):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": PASS})
    regrade(course, FAIL)
    course.set_version("second")
    assert course.grade("in/bob")["ada"] == "failed"


def test_result_that_stands_in_for_a_cell_that_timed_out_cancels_nothing(course):
    course.hand_in("in", {"ada/a.py": PASS})
    assert regrade(course, FAIL, is_fallback=True) == "passed"


@pytest.mark.parametrize("version", [1, 2, 3, 4])
def test_only_a_definite_verdict_replaces_a_row_of_any_release(course, capsys, version):
    course.hand_in("in", {"ada/a.py": PASS})
    [row] = read_records(course.table)
    assert row["code_digest"] == compute_digest(PASS)
    for column in ["code_digest", "exercise_digest", "verdict_revision"][version - 1 :]:
        del row[column]
    write_records(course.table, [row])
    assert [regrade(course, kind) for kind in INDEFINITE] == ["passed"] * len(INDEFINITE)
    assert "failed" in regrade(course, FAIL).split(", ")
    assert "from passed to failed" in capsys.readouterr().out


def test_two_verdicts_of_version_3_both_count_until_their_code_is_graded_again(course):
    course.hand_in("in", {"ada/a.py": PASS, "bob/a.py": PASS})
    rows = read_records(course.table)
    write_records(course.table, [*rows, rows[0] | {"verdict": "failed"}])
    assert course.grade("in/bob")["ada"] == "passed"
    assert regrade(course, FAIL) == "failed"


def test_withdrawn_attempt_leaves_no_page_and_the_teachers_files_stay(course):
    course.hand_in("in", {"ada/a.py": FAIL, "bob/a.py": PASS, "bob/by_cy.py": FAIL, "cy/a.py": FAIL, "dee/a.py": FAIL})
    root = course.folder / "grades" / "feedback"
    [page] = (root / "bob").glob("*.html")
    shutil.copy(page, root / "bob" / "annotated.html")
    shutil.copytree(root / "cy", root / "cy as sent")
    for name in "bob/cake-20270108.html", "cy/marks.txt":
        write_file(root / name, "7 of 10")
    before = list_feedback(course)

    write_records(course.table, [row for row in read_records(course.table) if row["file"] in ("ada/a.py", "bob/a.py")])
    course.grade("in/ada")
    gone = [name for name in before if name.startswith(("cy/cake", "cy/index", "dee/"))] + [f"bob/{page.name}"]
    assert len(gone) == 5 and list_feedback(course) == [name for name in before if name not in gone]
    assert not (root / "dee").exists()
