"""A check says when the connection to the server is lost, and goes on if it comes back."""

from playwright.sync_api import expect

from tests.e2e.editor import download_code, enter_code
from tests.jupyterlab.chapter import NOTEBOOK, open_chapter
from tests.jupyterlab.files import create_notebook, run

KERNEL = f"{NOTEBOOK}.sessionContext.session.kernel"
# Drop the kernel's socket, and keep JupyterLab from opening another, as if the server didn't answer.
CUT = f"""() => {{
    const kernel = {KERNEL};
    const {{ _createSocket: open }} = kernel;
    kernel._createSocket = () => {{}};
    kernel._ws.close();
    window.mend = () => {{ kernel._createSocket = open; open() }};
}}"""
COUNT_TYPING = f"""() => {{
    window.reports = 0;
    {KERNEL}.anyMessage.connect((_, {{ msg }}) => {{ if (msg.content.data?.content?.typing) reports++ }});
}}"""


def test_check_survives_an_outage_and_ends_if_jupyter_gives_up(lab, new_page):
    page = new_page(height=1300, logs=())
    open_chapter(page, lab("stage.ipynb"))
    create_notebook(page, "from consensus_book.widgets import Exercise\nExercise('off_by_one')")
    run(page, ".cl-exercise .cm-editor")
    editor = page.locator(".cl-exercise")
    notice = editor.locator(".cl-tools .cl-note")

    for gives_up in False, True:
        page.evaluate(CUT)
        page.wait_for_function(f"{KERNEL}.connectionStatus === 'connecting'")
        editor.get_by_role("button", name="Check").click()
        expect(notice).to_contain_text("The connection to the server is lost. Jupyter is trying to reconnect.")
        if not gives_up:
            page.evaluate("mend()")
            expect(editor.locator(".cl-result h4")).to_contain_text("is violated")
            expect(notice).to_be_empty()

    page.evaluate(f"{KERNEL}._updateConnectionStatus('disconnected')")
    for _ in range(2):
        expect(notice).to_contain_text("press its Download button. If the server is still running")
        editor.get_by_role("button", name="Dismiss").click()
        editor.get_by_role("button", name="Check").click()
    enter_code(editor, "# mine")
    assert download_code(editor) == "# mine"


def test_typing_reaches_the_kernel_once_a_minute_and_a_lost_kernel_comes_back(lab, new_page):
    page = new_page(height=1300, logs=())
    open_chapter(page, lab("stage.ipynb"))
    create_notebook(page, "from consensus_book.widgets import Exercise\nExercise('off_by_one')")
    run(page, ".cl-exercise .cm-editor")
    editor = page.locator(".cl-exercise")
    page.evaluate(COUNT_TYPING)
    editor.locator(".cm-content").click()
    page.keyboard.press("Control+Home")
    page.keyboard.type("# mine\n")
    page.wait_for_function("reports === 1")
    page.evaluate("() => { const now = Date.now; Date.now = () => now() + 60_000 }")
    editor.locator(".cm-content").dispatch_event("keydown", {"key": "Shift"})  # not the reader's
    assert page.evaluate("reports") == 1
    page.keyboard.type("# too\n")
    page.wait_for_function("reports === 2")

    page.evaluate(f"{NOTEBOOK}.sessionContext.shutdown()")
    editor.get_by_role("button", name="Check").click()
    expect(editor.locator(".cl-tools")).to_contain_text("In the Kernel menu, choose Restart Kernel and Run All Cells.")
    page.get_by_role("menuitem", name="Kernel", exact=True).click()
    page.locator(".lm-Menu").get_by_text("Restart Kernel and Run All Cells").click()
    expect(editor.locator(".cl-tools")).not_to_contain_text("In the Kernel menu")
    expect(editor.locator(".cm-content")).to_contain_text("# too")
    editor.get_by_role("button", name="Check").click()
    expect(editor.locator(".cl-result h4")).to_contain_text("is violated")
