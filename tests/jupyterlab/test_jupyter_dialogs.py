"""Jupyter's dialogs come in front of Full window and Explore, which stay as they are."""

import pytest
from playwright.sync_api import expect

from tests.e2e.editor import download_code, enter_code
from tests.e2e.sharing import expect_step, go_to
from tests.jupyterlab.chapter import NOTEBOOK, explore
from tests.jupyterlab.files import CONTENTS, create_notebook, read_file, run, wait_until

FAIL_TO_SAVE = f"""() => {{
    const contents = {CONTENTS};
    contents.save = async () => {{ delete contents.save; throw new Error("The server has stopped.") }};
    {NOTEBOOK}.context.save().catch(() => {{}});
}}"""

# Full window starts with a textarea, which CodeMirror replaces unless it has the focus.
FOCUS_TEXTAREA = """() => new MutationObserver((_, observer) => {
    const textarea = document.querySelector(".cl-workspace[open] textarea");
    if (!textarea) return;
    observer.disconnect();
    textarea.focus();
}).observe(document.body, { childList: true, subtree: true })"""


def open_full_window(page, name="off_by_one", box=".cm-content"):
    path = create_notebook(page, f"from consensus_book.widgets import Exercise\nExercise({name!r})")
    run(page, ".cl-exercise .cm-editor")
    if box == "textarea":
        page.evaluate(FOCUS_TEXTAREA)
    page.get_by_role("button", name="Full window").press("Enter")
    editor = page.locator(".cl-workspace")
    editor.locator(box).wait_for()
    return path, editor


def close(page):
    page.get_by_role("button", name="Back to the text").last.click()


@pytest.mark.parametrize("box", [".cm-content", "textarea"])
def test_failed_save_is_shown_and_typing_goes_on(jupyter, box):
    page = jupyter
    _, editor = open_full_window(page, box=box)
    dialog = page.locator(".jp-Dialog")
    enter_code(editor, "# ")
    for key in "Escape", "Enter":
        page.evaluate(FAIL_TO_SAVE)
        expect(dialog).to_contain_text("File Save Error")
        button = dialog.locator(".jp-Dialog-footer button")
        expect(button).to_be_focused()
        button.click(trial=True)  # Nothing covers it.
        page.wait_for_timeout(1500)  # A textarea is replaced a second after it loses the focus.
        page.keyboard.press(key)
        expect(dialog).to_have_count(0)
        page.keyboard.type(key)
    expect(editor.locator(box)).to_be_focused()
    assert download_code(editor) == "# EscapeEnter"
    expect(editor.locator(".cl-save-warning")).to_contain_text("The notebook wasn't saved")
    page.keyboard.press("Control+s")
    expect(editor.locator(".cl-save-warning")).to_be_empty()
    close(page)
    expect(page.locator("dialog")).to_have_count(0)


def test_changed_file_can_be_overwritten(jupyter):
    page = jupyter
    path, editor = open_full_window(page)
    for code in "# first", "# second":
        enter_code(editor, code)
        other = read_file(page, path)
        other.cells[0].source = f"Changed before {code}"
        # Without a hash of the file, Jupyter allows its time to differ by half a second.
        wait_until(page, f"Date.now() > Date.parse({NOTEBOOK}.context.contentsModel.last_modified) + 1000")
        page.evaluate(f"content => {CONTENTS}.save('{path}', {{ type: 'notebook', format: 'json', content }})", other)
        page.keyboard.press("Control+s")
        page.locator(".jp-Dialog").get_by_role("button", name="Overwrite").click()
        wait_until(page, f"!{NOTEBOOK}.model.dirty")
        assert read_file(page, path).metadata.consensus_lab.answers.off_by_one.code == code
    close(page)
    expect(page.locator("dialog")).to_have_count(0)


def test_queued_dialogs_are_shown_over_explore_inside_full_window(jupyter):
    page = jupyter
    _, editor = open_full_window(page, "hand_over")  # The other tests leave a draft of theirs.
    editor.get_by_role("button", name="Check").click()
    stage = explore(editor)
    go_to(stage, 2)
    page.evaluate("for (const _ of [1, 2]) void jupyterapp.commands.execute('kernelmenu:restart')")
    for _ in range(2):
        page.locator(".jp-Dialog .jp-mod-reject", has_text="Cancel").click()
    expect(page.locator(".jp-Dialog")).to_have_count(0)
    expect_step(stage, 2)
    for remaining in 1, 0:
        close(page)
        expect(page.locator("dialog")).to_have_count(remaining)
