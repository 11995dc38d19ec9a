"""The list of attempts only grows, and the gradebook depends on nothing but that set and the exercise."""

from pathlib import Path
from tempfile import TemporaryDirectory

from hypothesis import given
from hypothesis import strategies as st

from tests.book_package.grade.course import EMPTY, ERROR, FAIL, LUCKY, PASS, Course
from tests.book_package.grade.homework import read_records, write_file, write_records

EARLIER = "passed an earlier version"
SOURCES = ("class", "late", "export.zip")
# Two folders make each source clearly a class.
FOLDERS = {"ada/notes.txt": "", "bob/notes.txt": ""}
FILES = st.dictionaries(
    st.sampled_from(["ada/cake.py", "ada/b.py", "ada.py", "bob/cake.py", "007/cake.py"]),
    st.sampled_from([PASS, FAIL, ERROR, EMPTY, LUCKY]),
    min_size=1,
)


@st.composite
def orders(draw):
    """Return some sources, and then the same ones in another order and with repeats."""
    sources = draw(st.lists(st.sampled_from(SOURCES), min_size=1, unique=True))
    return sources, draw(st.permutations(sources + draw(st.lists(st.sampled_from(sources), max_size=2))))


@given(st.tuples(FILES, FILES, FILES), orders(), orders())
def test_order_and_repetition_of_sources_do_not_matter(contents, before, after):
    sources = dict(zip(SOURCES, contents))
    results = []
    for first, second in zip(before, after):
        with TemporaryDirectory() as folder:
            course = Course(Path(folder))
            for version, order in ("first", first), ("second", second):
                course.set_version(version)
                for source in order:
                    cells = course.hand_in(source, FOLDERS | sources[source], "--add-students")
            results.append((cells, len(read_records(course.table))))
    assert results[0] == results[1]
    right = {
        name.split("/")[0].removesuffix(".py")
        for each in second
        for name, code in sources[each].items()
        if code == PASS
    }
    assert {student for student, cell in cells.items() if cell == "passed"} == right


def test_any_pass_counts_and_a_failure_beside_it_is_named(course, capsys):
    course.hand_in("class", {"ada/a.py": PASS, "bob/a.py": FAIL, "cy/a.ipynb": PASS, "dee/a.py": EMPTY})
    capsys.readouterr()
    cells = course.hand_in("class", {"ada/a.py": FAIL, "bob/a.py": ERROR, "cy/a.ipynb": EMPTY})
    assert cells == {"ada": "passed", "bob": "error, failed", "cy": "passed", "dee": "missing"}
    assert "a failure in cake, and the pass counts:\n  ada\n\n" in capsys.readouterr().out


def test_rows_only_grow_and_a_page_is_written_once(course):
    def read_pages():
        return {path: path.stat().st_mtime_ns for path in course.folder.rglob("*.html")}

    files = {"ada/a.py": FAIL, "bob/a.py": EMPTY}
    course.hand_in("class", files)
    table, pages = course.table.read_bytes(), read_pages()
    course.hand_in("again.zip", {f"jan5/{name}": code for name, code in files.items()})
    assert course.table.read_bytes() == table
    course.hand_in("class", {"ada/a.py": PASS})
    assert course.table.read_bytes().startswith(table) and len(read_records(course.table)) == 3
    assert read_pages() == pages and len(pages) == 1


def test_pass_of_an_earlier_version_does_not_count_until_it_is_graded_again(course, capsys):
    course.hand_in("class", {"ada/a.py": LUCKY, "bob/a.py": PASS})
    course.hand_in("late work.zip", {"a.py": LUCKY}, "--student", "lars", "--add-students")
    course.set_version("first", comment="A comment makes no version.")
    assert set(course.grade("class").values()) == {"passed"}

    course.set_version("second")
    capsys.readouterr()
    assert course.grade("class") == {"ada": "failed", "bob": "passed", "lars": EARLIER}
    assert course.read_column("passed")["lars"] == "0"
    assert "grade them again:\n  lars: a.py, from 'late work.zip' --student lars\n\n" in capsys.readouterr().out
    assert course.grade("late work.zip", "--student", "lars")["lars"] == "failed"
    assert "again" not in capsys.readouterr().out

    course.set_version("first")
    assert set(course.grade("class").values()) == {"passed"}


def test_student_whose_file_has_moved_is_named_until_it_is_graded(course, capsys):
    course.hand_in("class", {"ada/a.py": PASS, "bob/a.py": PASS})
    (course.folder / "class" / "bob").rename(course.folder / "moved")
    course.set_version("second")
    assert course.grade("class")["bob"] == EARLIER
    assert "grade them again:\n  bob: bob/a.py, from class\n\n" in capsys.readouterr().out
    assert course.grade("moved", "--student", "bob")["bob"] == "passed"
    assert "again" not in capsys.readouterr().out


def test_module_that_the_exercise_imports_is_part_of_its_version(course):
    for version in "first", "second":
        write_file(course.folder / "base.py", (course.folder / "mine.py").read_text().replace("first", version))
        write_file(course.folder / "secret.py", "from base import cake")
        course.write(version, {f"{version}/a.py": PASS})
        cells = course.grade(version, "--add-students", exercises="secret.py:cake")
    assert cells == {"first": EARLIER, "second": "passed"}


def test_versions_outlast_the_loss_of_hidden_files(course):
    course.hand_in("class", {"ada/a.py": PASS})
    course.set_version("second")
    course.hand_in("late", {"bob/a.py": PASS}, "--add-students")
    course.table.with_name(".cake.digest").unlink()
    assert course.grade("late", exercises="mine.py:pie") == {"ada": EARLIER, "bob": "passed"}


def test_attempt_is_withdrawn_by_deleting_its_row(course):
    course.hand_in("in", {"ada/a.py": PASS, "ada/b.py": FAIL, "bob/a.py": PASS})
    write_records(course.table, [row for row in read_records(course.table) if row["verdict"] != "passed"])
    assert course.grade("in/ada/b.py") == {"ada": "failed"}


def test_answer_that_a_browser_saved_as_text_is_not_missing(course):
    files = {"ada/cake.py.txt": "", "bob/cake.py.txt": "", "bob/cake.py": PASS, "cy/hand_over.py.txt": ""}
    assert course.hand_in("in", files) == {"ada": "unreadable", "bob": "passed", "cy": "missing"}


def test_one_output_folder_keeps_the_grades_of_two_exercises(course):
    course.hand_in("in", {"ada/a.py": PASS}, "--output", "grades")
    course.write("in", {"ada/a.py": FAIL})
    assert course.grade("in", "--output", "grades", exercises="mine.py:pie") == {"ada": "passed"}
    assert course.read_column("pie") == {"ada": "failed"}


def test_each_student_has_one_folder_to_send_back(course):
    long = "x" * 50
    course.write(
        "in", {"ada/a.py": FAIL, "ada/b.py": PASS, "ada/c.py": EMPTY, f"{long}1.py": FAIL, f"{long}2.py": FAIL}
    )
    course.write("late.zip", {"Ada/a.py": FAIL, "bob/a.py": EMPTY})
    for source in "in", "late.zip":
        course.grade(source, "--add-students", exercises="mine.py:cake,mine.py:pie")
    folders = list((course.folder / "grades" / "feedback").iterdir())
    assert len({folder.name.lower() for folder in folders}) == 5

    [ada] = [folder for folder in folders if folder.name == "ada"]
    cake, pie = sorted(path.name for path in ada.glob("*.html"))
    assert (ada / "index.txt").read_text(encoding="utf-8") == (
        f"ada\n\ncake: passed\n  ada/a.py: failed. See {cake}\n  ada/b.py: passed\n"
        f"\npie: passed\n  ada/a.py: failed. See {pie}\n  ada/b.py: passed\n"
    )
    assert (course.table.parent / read_records(course.table)[0]["page"]).samefile(ada / cake)


def test_page_that_cannot_be_saved_costs_no_grade(course, capsys):
    write_file(course.folder / "grades" / "feedback" / "ada", "in the way")
    assert course.hand_in("in", {"ada/a.py": FAIL}) == {"ada": "failed"}
    assert "couldn't be saved" in capsys.readouterr().err
