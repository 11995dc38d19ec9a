"""Use the editor of an exercise, a listing or the playground as a reader does."""

from pathlib import PurePosixPath
from urllib.parse import urlsplit

from consensus_book.catalog import LISTINGS
from consensus_book.widgets import YourProtocol
from tests.book.variables import list_exercises
from tests.browser import scroll_to_widget
from tests.e2e.harness import open_widget


def find_exercise(page, name):
    """Locate an exercise in the chapter that is open, wherever on the page it is."""
    chapter = PurePosixPath(urlsplit(page.url).path).stem
    return page.locator("[data-widget=exercise]").nth(list_exercises(chapter).index(name))


def enter_code(exercise, code):
    box = exercise.get_by_role("textbox", name="Your code")
    box.press("Control+a")
    box.page.keyboard.insert_text(code)


def check(exercise):
    exercise.get_by_role("button", name="Check").click()
    exercise.get_by_role("button", name="Check").wait_for()  # the button reads "Cancel" during the check


def wait_for_effects(page):
    """Wait until Preact has run its deferred effects, which follow the next paint."""
    for _ in range(2):
        page.evaluate("new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve)))")


def download_code(editor):
    """Return what Download saves, without the check that the playground adds."""
    code, _, _ = download_file(editor).partition("\n\n\n# Run this file to repeat")
    return code


def download_file(editor):
    with editor.locator(".cl-task").page.expect_download() as download:
        editor.get_by_role("button", name="Download", exact=True).click()
    return download.value.path().read_text(encoding="utf-8")


def list_font_sizes(editor):
    fields = editor.locator(".cm-content, .cl-task :is(textarea, input, select)")
    return fields.evaluate_all("fields => fields.map(field => parseFloat(getComputedStyle(field).fontSize))")


def get_headline(exercise):
    return exercise.locator(".cl-result h4").inner_text()


def find_buttons(page, name):
    """Mount the buttons under a listing and return them."""
    listings = [listing.name for listing in LISTINGS.values() if listing.chapter == LISTINGS[name].chapter]
    element = page.locator("[data-widget=listing]").nth(listings.index(name))
    scroll_to_widget(element)
    return element.get_by_role("group", name=f"Edit {LISTINGS[name].title}", exact=True)


def open_editor(page, name, button="Edit"):
    find_buttons(page, name).get_by_role("button", name=button).first.click()
    editor = page.locator(".cl-listing-dialog")
    editor.locator(".cm-editor").wait_for()
    return editor


def open_playground(page, url):
    open_widget(page, YourProtocol(), url)
    page.locator(".cm-editor").wait_for()
    return page


def restore(page):
    page.get_by_role("button", name="Restore my code").click()
    return download_code(page)
