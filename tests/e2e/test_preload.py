"""Python is a large download, so a page starts it only when the reader is about to need it."""

import pytest

from tests.browser import load_page, scroll_to_widget

FIGURE = "[data-widget=figure]"
# A preload asks for its bundle in an idle callback, and those run in order.
WAIT_UNTIL_IDLE = "new Promise(resolve => requestIdleCallback(() => setTimeout(resolve, 100), { timeout: 2000 }))"


@pytest.fixture
def phone(new_page):
    page = new_page(width=390, height=664, has_touch=True, save_data=False, reduced_motion="reduce", logs=())
    page.context.route("**/pyodide/**", lambda route: route.abort())
    return page


def find_part(page, widget, part):
    scroll_to_widget(page.locator(widget).first)
    return page.locator(widget).first.locator(part).first


def test_stepping_answering_and_suggested_edits_download_no_python(phone, site):
    urls = []
    phone.on("request", lambda request: urls.append(request.url))
    load_page(phone, f"{site}/book/04_paxos.html")
    for part in ".cl-next", ".cl-next", ".cl-play":
        find_part(phone, FIGURE, part).tap()
    phone.keyboard.press("ArrowLeft")
    find_part(phone, "[data-widget=predict]", "[data-choice]").tap()
    find_part(phone, "[data-widget=listing]", "button:not(.cl-edit)").tap()
    phone.locator("dialog .cl-next").tap()
    phone.evaluate(WAIT_UNTIL_IDLE)
    assert not [url for url in urls if "module-python" in url]
    with phone.expect_worker():
        phone.locator("dialog .cm-content").focus()


@pytest.mark.parametrize(
    ("widget", "part"),
    [
        (FIGURE, ".node"),
        (FIGURE, ".cl-explore"),
        ("[data-widget=listing]", ".cl-edit"),
        ("[data-widget=exercise]", ".cm-line"),
    ],
)
def test_tap_that_leads_to_python_starts_it(phone, site, widget, part):
    load_page(phone, f"{site}/book/01_consensus.html")
    target = find_part(phone, widget, part)
    target.wait_for()
    assert not phone.workers
    with phone.expect_worker():
        target.tap()


def test_protocol_playground_starts_python_on_arrival(phone, site):
    with phone.expect_worker():
        phone.goto(f"{site}/book/your_protocol.html")
