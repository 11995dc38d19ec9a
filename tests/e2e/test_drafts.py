"""The reader's code is kept, or the editor says that it can't be."""

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import YourProtocol
from tests.browser import STORAGE_BLOCKED, STORAGE_FULL
from tests.e2e.editor import download_code, enter_code, open_playground, restore
from tests.e2e.harness import open_widget

FILL_STORAGE = """() => {
    for (let size = 1 << 22, n = 0; size >= 1; )
        try { localStorage.setItem(`${n++}`, "x".repeat(size)); } catch { size >>= 1; }
}"""
DRAFT = "".join(f"# line {i} of my Raft\n" for i in range(20))


def open_page(page, site):
    page.goto(f"{site}/book/your_protocol.html")
    page.locator(".cm-editor").wait_for()
    return page.locator(".cl-save-warning")


def test_storage_that_is_blocked_when_the_page_opens_is_reported(page, site):
    page.add_init_script(STORAGE_BLOCKED)
    for _ in range(2):
        warning = open_page(page, site)
        enter_code(page, "# mine")
        assert "can't save your code" in warning.inner_text() and download_code(page) == "# mine"


def test_storage_that_is_full_when_the_page_opens_is_reported_until_there_is_room(page, site):
    open_page(page, site)
    enter_code(page, "# saved")
    page.evaluate(FILL_STORAGE)
    warning = open_page(page, site)
    assert download_code(page) == "# saved"
    enter_code(page, DRAFT)
    assert "can't save your code" in warning.inner_text()
    page.evaluate("localStorage.removeItem('0')")
    page.keyboard.type("#")
    assert warning.inner_text() == ""
    open_page(page, site)
    assert download_code(page) == f"{DRAFT}#"


def test_browser_asks_before_leaving_only_if_some_code_is_unsaved(page, harness_url):
    dialogs = []
    page.on("dialog", lambda dialog: (dialogs.append(dialog.type), dialog.accept()))
    open_playground(page, harness_url)
    for script, expected in ("", []), (STORAGE_FULL, ["beforeunload"]), ("", []):
        dialogs.clear()
        page.evaluate(f"() => {{ {script} }}")
        page.get_by_role("textbox", name="Your code").press_sequentially("# mine")
        page.get_by_label("Start from").select_option(index=1)
        page.reload()
        page.locator(".cm-editor").wait_for()
        assert dialogs == expected


@pytest.fixture(params=[".cm-content", "textarea"])
def box(request, new_page, harness_url):
    """Return the text box of an editor that holds `DRAFT`."""
    page = new_page(permissions=["clipboard-read", "clipboard-write"])
    if request.param == "textarea":
        page.route("**/editor.js", lambda route: route.fulfill(body="", content_type="text/javascript"))
    open_widget(page, YourProtocol(), harness_url)
    page.locator(request.param).wait_for()
    enter_code(page, DRAFT)
    return page.locator(request.param)


def paste(box, text):
    box.page.evaluate("text => navigator.clipboard.writeText(text)", text)
    box.press("Control+v")


def test_edit_that_removes_most_of_a_draft_can_be_restored_after_a_reload(box):
    page, lookalike = box.page, DRAFT.replace("line 9", "line nine")
    for edit in lambda: paste(box, "# theirs"), lambda: paste(box, lookalike), lambda: box.press("Delete"):
        box.press("Control+a")
        edit()
        assert download_code(page) != DRAFT
        page.reload()
        box.wait_for()
        assert restore(page) == DRAFT


def test_small_edits_make_no_backups(box):
    for key in "Control+End", "Shift+ArrowUp", "Delete", "x", "Backspace":
        box.press(key)
    assert box.page.get_by_role("button", name="Restore my code").count() == 0
    code = download_code(box.page)
    for key in "Control+a", "x", "y", "Backspace", "Backspace":
        box.press(key)
    assert restore(box.page) == code


def test_newest_backup_comes_first_even_if_it_is_a_repeat(page, harness_url):
    open_playground(page, harness_url)
    for code in "# mine", "# theirs", "# mine", "# another":
        enter_code(page, code)
    assert [restore(page) for _ in range(3)] == ["# mine", "# theirs", "# another"]


def test_backups_are_limited_but_the_first_and_the_latest_are_kept(page, harness_url):
    key, backups = "consensus-lab exercise playground", [f"# {i}" for i in range(51)]
    stored = {"text": backups[-1], "backups": backups[:-1]}
    open_playground(page, harness_url)
    page.evaluate("([key, stored]) => localStorage.setItem(key, JSON.stringify(stored))", [key, stored])
    page.reload()
    expect(page.locator(".cm-content")).to_have_text("# 50")
    enter_code(page, "pass")
    assert restore(page) == "# 50"
    for code in "# one more", "# and another":
        enter_code(page, code)
    kept = page.evaluate("key => JSON.parse(localStorage[key]).backups.map(({ text }) => text)", key)
    assert len(kept) == 50 and {"# 0", "# 50", "pass", "# one more"} <= set(kept)
