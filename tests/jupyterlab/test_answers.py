"""An editor keeps its code in the notebook, and says which version it shows."""

import json
from pathlib import Path

import nbformat
import pytest
from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from tests.e2e.editor import check, download_code, enter_code
from tests.jupyterlab.chapter import NOTEBOOK, open_chapter, restart_kernel
from tests.jupyterlab.files import (
    build_notebook,
    close_notebooks,
    create_notebook,
    is_dirty,
    open_notebook,
    read_file,
    run,
    save,
    save_as,
    write_notebook,
)

SAMPLE = Path(__file__).with_name("answered_v1.ipynb")
IMPORT = "from consensus_book.widgets import Exercise, YourProtocol\n"
EXERCISE = f"{IMPORT}Exercise('off_by_one')"
EDITORS = ".jp-Notebook:visible .cl-exercise"  # Another tab's panel counts as visible, but its contents don't.
DRAFT_KEY = "consensus-lab exercise off_by_one"


@pytest.fixture
def page(jupyter):
    close_notebooks(jupyter)
    forget_drafts(jupyter)
    return jupyter


def forget_drafts(page):
    page.evaluate("keys => keys.forEach(key => localStorage.removeItem(key))", list(read_storage(page)))


def read_storage(page):
    return page.evaluate(
        "Object.fromEntries(Object.entries(localStorage).filter(([key]) => key.startsWith('consensus-lab')))"
    )


def set_draft(page, text):
    page.evaluate("([key, value]) => localStorage.setItem(key, value)", [DRAFT_KEY, json.dumps({"text": text})])


def encode(**answers):
    return {"version": 1, "answers": {name: {"code": code} for name, code in answers.items()}}


def find_editor(page, index=0):
    editor = page.locator(EDITORS).nth(index)
    editor.scroll_into_view_if_needed()
    editor.locator(".cm-editor").wait_for()
    return editor


def run_editor(page):
    run(page, EDITORS)
    return find_editor(page)


def reopen(page, path):
    close_notebooks(page)
    open_notebook(page, path)
    return run_editor(page)


def expect_code(editor, code, note):
    expect(editor.locator(".cm-content")).to_have_text(code)
    expect(editor.locator(".cl-kept")).to_contain_text(note)


def restore(editor):
    editor.get_by_role("button", name="Restore my code").click()


def save_answers(page, path):
    save(page)
    return read_file(page, path).metadata.get("consensus_lab")


def test_answer_comes_back_in_a_browser_with_empty_storage(page):
    path = create_notebook(page, EXERCISE)
    editor = run_editor(page)
    assert save_answers(page, path) is None
    for code in "# first é </script>", "# second":
        assert not is_dirty(page)
        enter_code(editor, code)
        assert is_dirty(page) and save_answers(page, path) == encode(off_by_one=code)
        forget_drafts(page)
        editor = reopen(page, path)
        expect_code(editor, code, "is kept in this notebook")
        assert save_answers(page, path) == encode(off_by_one=code) and read_storage(page) == {}
    restart_kernel(page)
    page.evaluate("jupyterapp.commands.execute('notebook:clear-all-cell-outputs')")
    save_as(page, f"copy-{path}")
    expect_code(reopen(page, f"copy-{path}"), "# second", "is kept in this notebook")


def test_notebook_saved_with_version_1_opens_with_its_answers(page):
    sample = nbformat.read(SAMPLE, as_version=4)
    answers = sample.metadata.consensus_lab.answers
    editor = reopen(page, write_notebook(page, sample))
    assert download_code(editor).endswith(answers.off_by_one.code)
    check(editor)
    expect(editor.locator(".cl-result h4")).to_have_text("Passed")
    playground = find_editor(page, 1)
    assert download_code(playground) == answers["playground echo"].code
    expect(playground.get_by_label("Custom property")).to_have_value(answers["playground echo"].property)


def test_browsers_draft_goes_in_the_notebook_only_with_check(page):
    set_draft(page, "# older draft")
    path = create_notebook(page, EXERCISE)
    editor = run_editor(page)
    expect_code(editor, "# older draft", "isn't in the notebook yet")
    assert save_answers(page, path) is None
    check(editor)
    expect_code(editor, "# older draft", "is kept in this notebook")
    assert is_dirty(page) and save_answers(page, path) == encode(off_by_one="# older draft")
    check(editor)
    assert not is_dirty(page)
    editor.get_by_role("button", name="Reset").click()
    assert save_answers(page, path) == encode()
    restore(editor)
    assert save_answers(page, path) == encode(off_by_one="# older draft")


def test_check_stores_a_step_that_starts_from_the_previous_one(page):
    second = next(exercise for exercise in CATALOG.values() if exercise.follows)
    stored = encode(**{second.follows: "# step one"})
    path = create_notebook(page, f"{IMPORT}Exercise({second.name!r})", consensus_lab=stored)
    editor = run_editor(page)
    expect_code(editor, "# step one", "from an earlier step")
    assert save_answers(page, path) == stored
    check(editor)
    assert save_answers(page, path) == encode(**{second.follows: "# step one", second.name: "# step one"})


def test_each_open_notebook_shows_its_own_answer_and_recovers_its_unsaved_edit(page):
    set_draft(page, "# teacher")
    paths = {}
    for student in "ada", "bob":
        paths[student] = write_notebook(page, build_notebook(EXERCISE, consensus_lab=encode(off_by_one=f"# {student}")))
        open_notebook(page, paths[student])
        editor = run_editor(page)
        expect_code(editor, f"# {student}", "This is the notebook's code")
        check(editor)
    assert json.loads(read_storage(page)[DRAFT_KEY])["text"] == "# teacher"
    for student, path in paths.items():
        open_notebook(page, path)
        expect_code(find_editor(page), f"# {student}", "This is the notebook's code")
        enter_code(find_editor(page), f"# {student} saved")
        save(page)
        enter_code(find_editor(page), f"# {student} unsaved")
    for student, path in paths.items():
        editor = reopen(page, path)
        expect_code(editor, f"# {student} unsaved", "your unsaved edit")
        restore(editor)
        expect_code(editor, f"# {student} saved", "is kept in this notebook")
    for _ in json.loads(read_storage(page)[DRAFT_KEY])["backups"]:
        restore(editor)
        if download_code(editor) == "# teacher":
            return
    pytest.fail("the browser's draft is lost")


def test_second_tab_keeps_showing_what_it_would_save(page):
    path = create_notebook(page, EXERCISE, consensus_lab=encode(off_by_one="# stored"))
    first = run_editor(page)
    with page.context.new_page() as tab:
        base, _, _ = page.url.partition("/lab/")
        is_lite = base.endswith("/lite")
        open_chapter(
            tab,
            f"{base}/lab/index.html?workspace=tab&path={path}"
            if is_lite
            else f"{base}/lab/workspaces/tab/tree/{path}?reset",
        )
        second = run_editor(tab)
        for number in range(2):
            enter_code(first, f"# first {number}")
            expect_code(second, "# second 0" if number else "# stored", "This is the notebook's code")
            enter_code(second, f"# second {number}")
            expect_code(first, f"# first {number}", "This is the notebook's code")
    assert save_answers(page, path) == encode(off_by_one="# first 1")
    restore(first)
    expect(first.locator(".cm-content")).to_have_text("# second 1")


def test_reverted_notebook_shows_the_files_answer(page):
    create_notebook(page, EXERCISE, consensus_lab=encode(off_by_one="# stored"))
    enter_code(run_editor(page), "# unwanted")
    page.evaluate(f"{NOTEBOOK}.context.revert()")
    expect_code(run_editor(page), "# stored", "This is the notebook's code")


def test_editor_says_how_to_use_a_cell_if_the_notebook_cannot_keep_its_code(page):
    later = {"version": 2, "answers": {"off_by_one": {"code": "# from a later release"}}}
    path = create_notebook(page, EXERCISE, consensus_lab=later)
    editor = run_editor(page)
    expect(editor.locator(".cl-advice")).to_contain_text('CATALOG["off_by_one"].check(')
    enter_code(editor, "# mine")
    assert save_answers(page, path) == later
    expect(editor.locator(".cl-kept")).to_have_count(0)
