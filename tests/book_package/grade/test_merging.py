"""No grade is ever lost."""

import shutil
from pathlib import Path

import pytest

from consensus_book.grade.grades import GradeTable
from consensus_book.grade.results import UsageError
from tests.book_package.grade.homework import (
    MISTAKE,
    build_zip,
    grade_source,
    list_verdicts,
    read_gradebook,
    read_grades,
    read_rows,
    run_command,
    write_file,
    write_files,
    write_rows,
)
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG

DOWNLOAD = f"{EXERCISE}.py"
FIRST_TABLE = Path(__file__).with_name("grades_0.1.0.csv")  # as commit 23cab2dd writes it


def add_marks(path):
    """Add a column of marks, two without headings, and a row with a total."""
    headings, *rows = read_rows(path)
    rows = [[*row, f"marks for {row[0]}", "a", "=1+1"] for row in rows]
    write_rows(path, [[*headings, "marks", "", ""], *rows, ["total", *[""] * (len(headings) - 1), "=SUM(M2:M9)"]])


@pytest.mark.ci
def test_late_work_and_regrades_keep_every_grade(tmp_path):
    write_files(tmp_path / "class", {f"ada/{DOWNLOAD}": MISTAKE, f"bob/{DOWNLOAD}": MISTAKE})
    grade_source(tmp_path, "class")
    add_marks(tmp_path / "out" / "grades.csv")

    write_files(tmp_path / "late", {f"cy/{DOWNLOAD}": MISTAKE, f"dee/{DOWNLOAD}": MISTAKE})
    write_file(tmp_path / "eve.zip", build_zip({f"eve/{DOWNLOAD}": RIGHT}))
    for source in f"late/cy/{DOWNLOAD}", f"late/dee/{DOWNLOAD}", "eve.zip":
        grade_source(tmp_path, source)
    for name in f"class/ada/{DOWNLOAD}", f"late/dee/{DOWNLOAD}":
        write_file(tmp_path / name, RIGHT)
        grade_source(tmp_path, name)
    write_file(tmp_path / "second" / "bob" / DOWNLOAD, RIGHT)
    rows = grade_source(tmp_path, "second")

    verdicts = {"ada": "passed", "bob": "passed", "cy": "failed", "dee": "passed", "eve": "passed"}
    replaced = f"bob/{DOWNLOAD} (replaced)"
    expected = {f"{student}/{DOWNLOAD}": verdict for student, verdict in verdicts.items()}
    assert list_verdicts(rows) == expected | {replaced: "failed", "total": ""}
    assert {student: verdict for student, (verdict, _) in read_gradebook(tmp_path / "out").items()} == verdicts
    pages = {path.relative_to(tmp_path / "out").as_posix() for path in tmp_path.rglob("*.html")}
    assert pages == {rows[replaced]["page"], rows[f"cy/{DOWNLOAD}"]["page"]}
    _, ada, bob, total, *_ = read_rows(tmp_path / "out" / "grades.csv")
    assert ada[-3:] == [f"marks for ada/{DOWNLOAD}", "a", "=1+1"]
    assert bob[-3] == f"marks for bob/{DOWNLOAD}" and total[-3] == "=SUM(M2:M9)"

    assert (bob[0], rows[replaced]["marks"]) == (f"bob/{DOWNLOAD}", "")

    # Grading the first folder again doesn't undo the correction, and loses neither.
    rows = grade_source(tmp_path, "class")
    assert rows[f"bob/{DOWNLOAD}"]["marks"] == f"marks for bob/{DOWNLOAD}"
    assert list_verdicts(rows) == expected | {replaced: "failed", "total": ""}
    assert read_gradebook(tmp_path / "out")["bob"] == ["passed", "1"]


@pytest.mark.ci
def test_zip_file_that_is_downloaded_again_updates_its_rows(tmp_path):
    write_file(tmp_path / "export.zip", build_zip({"ada.py": WRONG, "bob/": "", "cy.zip": "damaged"}))
    grade_source(tmp_path, "export.zip")
    again = build_zip({"ada.py": RIGHT, "bob/a.py": RIGHT, "cy.zip": build_zip({"a.py": RIGHT})})
    for name in "export.zip", "export (1).zip":
        write_file(tmp_path / name, again)
        rows = grade_source(tmp_path, name)
        assert list_verdicts(rows) == dict.fromkeys(["ada.py", "bob/a.py", "cy.zip/a.py"], "passed")


@pytest.mark.ci
def test_single_file_with_a_classmates_name_gets_a_longer_one(tmp_path):
    write_files(tmp_path, {"in/bob.py": WRONG, "late/bob.py": RIGHT})
    grade_source(tmp_path, "in")
    assert run_command(tmp_path, EXERCISE, "late/bob.py", "--output", "out").returncode == 0
    assert list_verdicts(read_grades(tmp_path / "out")) == {"bob.py": "failed", "late/bob.py": "passed"}


@pytest.mark.ci
def test_one_output_folder_keeps_the_grades_of_two_exercises(tmp_path):
    write_file(tmp_path / "in" / "ada.py", RIGHT.replace("FirstValue", "Mine"))
    grade_source(tmp_path, "in")
    rows = grade_source(tmp_path, "in", exercise="hand_over")
    assert list_verdicts(rows) == {"ada.py (replaced)": "passed", "ada.py": "error"}
    assert read_gradebook(tmp_path / "out") == {"ada.py": ["passed", "error", "1"]}


@pytest.mark.ci
def test_table_from_the_first_release_merges(tmp_path):
    table = tmp_path / "out" / "grades.csv"
    table.parent.mkdir()
    shutil.copy(FIRST_TABLE, table)
    add_marks(table)
    before = read_rows(table)
    write_file(tmp_path / "dee.py", RIGHT)
    grade_source(tmp_path, "dee.py")
    for old, new in zip(before, read_rows(table)):
        assert new[: len(old)] == old

    write_files(tmp_path / "class", {f"ada/{DOWNLOAD}": RIGHT, f"bob/{DOWNLOAD}": RIGHT})
    rows = grade_source(tmp_path, "class")
    assert rows[f"ada/{DOWNLOAD}"]["marks"] == f"marks for ada/{DOWNLOAD}"
    assert rows[f"bob/{DOWNLOAD} (replaced)"]["verdict"] == "failed"
    assert rows[f"bob/{DOWNLOAD}"]["marks"] == f"marks for bob/{DOWNLOAD}"
    verdicts = {student: verdict for student, (verdict, _) in read_gradebook(tmp_path / "out").items()}
    passed = dict.fromkeys(["ada", "bob", "dee.py"], "passed")
    assert verdicts == passed | {"Zoé.py": "failed", "cy": "missing", "notes.txt": "missing"}


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"delimiter": ";"}, "separated by commas"),
        ({"delimiter": "\t"}, "separated by commas"),
        ({"encoding": "cp1252"}, "must be UTF-8"),
        ({"encoding": "utf-16"}, "must be UTF-8"),
    ],
)
def test_table_is_read_strictly(tmp_path, options, message):
    write_rows(tmp_path / "grades.csv", read_rows(FIRST_TABLE), **options)
    with pytest.raises(UsageError, match=message):
        GradeTable(tmp_path)


@pytest.mark.parametrize(("ending", "message"), [('a.py,"unclosed', "must be CSV"), ("a," * 9 + "b", "row 7 has 10")])
def test_damaged_table_is_refused(tmp_path, ending, message):
    write_file(tmp_path / "grades.csv", FIRST_TABLE.read_bytes() + ending.encode())
    with pytest.raises(UsageError, match=message):
        GradeTable(tmp_path)


@pytest.mark.ci
@pytest.mark.parametrize("name", ["grades.csv", "gradebook.csv"])
def test_unreadable_table_stops_the_command_before_any_grading(tmp_path, name):
    text = b"student;file;verdict\r\nada;ada.py;passed\r\n"
    write_files(tmp_path, {f"out/{name}": text, "a.py": RIGHT})
    process = run_command(tmp_path, EXERCISE, "a.py", "--output", "out")
    assert process.returncode == 2 and "CSV UTF-8" in process.stderr and "Graded" not in process.stderr
    assert (tmp_path / "out" / name).read_bytes() == text


@pytest.mark.ci
def test_attempt_is_withdrawn_by_deleting_its_row_and_grading_the_students_folder(tmp_path):
    write_files(tmp_path / "in", {"ada/notes.txt": "", "cy/new.py": RIGHT, "cy/old.py": MISTAKE})
    grade_source(tmp_path, "in")
    (tmp_path / "in" / "cy" / "old.py").unlink()
    table = tmp_path / "out" / "grades.csv"
    write_rows(table, [row for row in read_rows(table) if row[0] != "cy/old.py"])
    assert list(grade_source(tmp_path, "in/cy")) == ["ada/notes.txt", "cy/new.py"]
    assert read_gradebook(tmp_path / "out") == {"ada": ["missing", "0"], "cy": ["passed", "1"]}
