"""Browser tests for the protocol playground."""

import re
import subprocess
import sys

import pytest
from playwright.sync_api import expect

from consensus_book.exercises import read_template
from consensus_book.widgets import YourProtocol
from tests.browser import page_factory, resize
from tests.e2e.editor import (
    check,
    download_code,
    download_file,
    enter_code,
    get_headline,
    list_font_sizes,
    open_playground,
    restore,
    wait_for_effects,
)
from tests.e2e.harness import open_widget
from tests.e2e.sharing import encode_link, explore, simulate_branch


@pytest.fixture(scope="module")
def _book_page(chromium, site):
    """Open one page for the whole module, so that Pyodide starts only once."""
    with page_factory(chromium) as new_page:
        page = new_page(reduced_motion="reduce")
        page.goto(f"{site}/book/your_protocol.html")
        page.locator(".cm-editor").wait_for()
        yield page


@pytest.fixture
def book_page(_book_page):
    yield _book_page
    _book_page.get_by_label("Custom property").clear()


def test_custom_protocol_can_be_checked(book_page, axe):
    page = book_page
    enter_code(page, "# mine")
    page.get_by_label("Start from").select_option(label="Gossip")
    page.get_by_label("Nodes").select_option(label="2")
    page.get_by_label("Crashes").select_option(label="1")
    page.get_by_label("Custom property").fill('never(lambda c: c[0].decided == "red")')
    page.get_by_label("Custom property").press("Enter")
    page.locator(".cl-result .cl-fig").wait_for()
    assert get_headline(page) == 'Agreement, Termination and “never c[0].decided == "red"” are violated'
    assert 'c[0].decided == "red" is true' in page.locator(".cl-lines").inner_text()
    options = page.get_by_label("Run", exact=True).locator("option").all_inner_texts()
    assert options == ["Termination is violated", "Agreement is violated", '“never c[0].decided == "red"” is violated']
    assert_accessible(page, axe, within=".cl-exercise")

    page.get_by_label("Start from").select_option(index=0)
    expect(page.locator(".cm-content")).to_have_text("# mine")
    enter_code(page, "class X(:\n")
    check(page)
    page.locator(".cl-line-error").wait_for()
    assert_accessible(page, axe, within=".cl-work")


IS_UNCOVERED = """element => {
    const { left, top, bottom } = element.getBoundingClientRect();
    return [top + 2, bottom - 2].every(y => element.contains(document.elementFromPoint(left + 30, y)));
}"""


def test_menu_of_runs_and_the_chosen_picture_are_in_view(book_page):
    page = book_page
    page.set_viewport_size({"width": 1280, "height": 800})
    menu = page.get_by_label("Run", exact=True)
    for template in "Gossip", "Ring":
        page.get_by_label("Start from").select_option(label=template)
        page.get_by_label("Nodes").select_option(label="3")
        page.get_by_label("Crashes").select_option(label="1")
        check(page)
        for index in None, 1, 0, 1:
            if index is not None:
                menu.select_option(index=index)
            wait_for_effects(page)
            expect(page.locator(".cl-result .cl-transport")).to_be_in_viewport(ratio=0.95)
            expect(page.locator(".cl-result .cl-view")).to_be_in_viewport(ratio=0.99)
            assert menu.evaluate(IS_UNCOVERED)


def assert_accessible(page, axe, within):
    """Check overflow and accessibility on a dark phone screen and a light desktop screen."""
    for width, scheme in [(320, "dark"), (1280, "light")]:
        page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
        page.locator(f"html[data-theme={scheme}]").wait_for()
        resize(page, width)
        assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        assert axe(page, within) == []


def test_download_saves_the_code(page, harness_url):
    enter_code(open_playground(page, harness_url), "# mine, déjà vu")
    with page.expect_download() as download:
        page.get_by_role("button", name="Download").click()
    assert download.value.suggested_filename == "playground.py"
    assert download.value.path().read_text(encoding="utf-8").startswith("# mine, déjà vu\n")


def test_downloaded_file_repeats_the_check(show, tmp_path):
    page = show(YourProtocol())
    choose(page, "Coordinator")
    page.get_by_label("Nodes").select_option(label="4")
    page.get_by_label("Topology").select_option(label="star with A at the center")
    page.get_by_label("Custom property").fill('never(lambda c: c.crashed, name="No \\"crash\\" é")')
    for crashes, headline in ("1", "are violated"), ("0", "Termination is violated"):
        page.get_by_label("Crashes").select_option(label=crashes)
        check(page)
        file = download_file(page)
        (tmp_path / "playground.py").write_text(file, encoding="utf-8")
        command = [sys.executable, "-X", "utf8", "playground.py"]
        printed = subprocess.check_output(command, cwd=tmp_path, encoding="utf-8")
        assert headline in get_headline(page) and printed.startswith(get_headline(page))
        for shown in page.locator(".cl-why, .cl-lines li").all_inner_texts():
            assert shown in printed
        enter_code(page, file)  # as whoever receives it may


def choose(page, title):
    """Switch to a template, whose label may say that it is edited, and return its draft."""
    menu = page.get_by_label("Start from")
    menu.select_option(menu.locator("option", has_text=title).first.get_attribute("value"))
    return download_code(page)


def test_each_template_keeps_its_own_draft(page, harness_url):
    enter_code(open_playground(page, harness_url), "# first")
    assert choose(page, "Gossip") == read_template("gossip_min")
    enter_code(page, "# second")
    assert choose(page, "Echo") == read_template("echo")
    page.get_by_role("textbox", name="Your code").press("Control+z")  # must not bring in another draft
    page.reload()
    page.locator(".cm-editor").wait_for()
    assert download_code(page) == read_template("echo")
    assert page.locator("option", has_text="(edited)").count() == 2
    assert [choose(page, title) for title in ("Gossip", "blank slate")] == ["# second", "# first"]


def test_new_template_has_its_own_menus(page, harness_url):
    open_playground(page, harness_url)
    for title, timeouts in ("Paxos", "1"), ("Echo", "0"):
        page.get_by_label("Crashes").select_option(label="1")
        choose(page, title)
        expect(page.get_by_label("Crashes").locator("option:checked")).to_have_text("0")
        expect(page.get_by_label("Timeouts").locator("option:checked")).to_have_text(timeouts)


def test_each_draft_keeps_its_menus(page, harness_url):
    open_playground(page, harness_url)
    for crashes in "1", "2":
        choose(page, "Coordinator")
        page.get_by_label("Crashes").select_option(label=crashes)
        page.get_by_label("Time limit").select_option(label="5 seconds")
        choose(page, "Echo")
        choose(page, "Coordinator")
        page.reload()
        check(page)
        expect(page.locator(".cl-result h4")).to_have_text("Termination is violated")
        request = page.evaluate("requests[0]")
        assert (request["system"]["crashes"], request["seconds"]) == (int(crashes), 5)


@pytest.mark.parametrize("settings", [{}, {"settings": "x"}, {"settings": {"n": 99, "crashes": [1], "other": 1}}])
def test_draft_with_missing_or_invalid_settings_has_the_default_ones(page, harness_url, settings):
    open_playground(page, harness_url)
    draft = {"text": read_template("coordinator") + "# mine", **settings}
    page.evaluate("draft => localStorage.setItem('consensus-lab exercise playground', JSON.stringify(draft))", draft)
    page.reload()
    check(page)
    expect(page.locator(".cl-why")).to_contain_text("3 nodes, reliable network, A proposes red, B proposes blue, no")
    assert download_code(page) == draft["text"]


def test_menus_say_when_the_code_has_its_own_system(page, harness_url):
    open_playground(page, harness_url)
    code = "from consensus_lab import System\n" + read_template("coordinator")
    note = page.get_by_text("the menus for nodes and faults don’t apply")
    for value, is_system in ("System(Coordinator, 2, {0: 1})", True), ("'a word'", False):
        enter_code(page, f"{code}\nsystem = {value}")
        check(page)
        expect(page.locator(".cl-checked-class")).to_contain_text("the system in" if is_system else "the last protocol")
        expect(note).to_have_count(int(is_system))
        expect(page.get_by_label("Crashes")).to_be_enabled(enabled=not is_system)
        expect(page.get_by_label("Time limit")).to_be_enabled()


def test_menus_are_disabled_only_for_code_whose_system_was_checked(page, harness_url):
    crashes = open_playground(page, harness_url).get_by_label("Crashes")
    code = "from consensus_lab import System\n" + read_template("coordinator")
    own = "system = System(Coordinator, 2, {0: 1})"
    for ending in "system = 3", f'"""\n{own}\n"""', f"{own}\n1 / 0":
        enter_code(page, f"{code}\nif True:\n    {own}")
        check(page)
        expect(crashes).to_be_disabled()
        enter_code(page, f"{code}\n{ending}")
        expect(crashes).to_be_enabled()
        check(page)
        expect(page.locator(".cl-own-system")).to_have_count(0)
        expect(crashes).to_be_enabled()


def test_reset_restores_the_templates_menus(page, harness_url):
    choose(open_playground(page, harness_url), "Paxos")
    reset, timeouts = page.get_by_role("button", name="Reset"), page.get_by_label("Timeouts")
    for code, focused in (None, "Check"), ("# mine", "Restore my code"):
        if code:
            enter_code(page, code)
        timeouts.select_option(label="0")
        reset.click()
        expect(timeouts.locator("option:checked")).to_have_text("1")
        expect(reset).to_be_disabled()
        expect(page.get_by_role("button", name=focused)).to_be_focused()


def test_restored_code_has_the_menus_that_were_reset_with_it(page, harness_url):
    open_playground(page, harness_url)
    code, crashes = read_template("coordinator") + "# mine", page.get_by_label("Crashes")
    enter_code(page, code)
    for count in "1", "2":
        crashes.select_option(label=count)
        page.get_by_role("button", name="Reset").click()
        expect(crashes.locator("option:checked")).to_have_text("0")
        page.reload()
        page.get_by_role("button", name="Restore my code").click()
        expect(crashes.locator("option:checked")).to_have_text(count)
        assert download_code(page) == code


def test_changing_a_setting_marks_the_result_as_out_of_date(page, harness_url):
    choose(open_playground(page, harness_url), "Coordinator")
    notice = page.get_by_text("The settings have changed since this check.")
    for checked, other in ("0", "1"), ("1", "2"):
        check(page)
        expect(notice).to_have_count(0)
        for crashes, count in (other, 1), (checked, 0), (other, 1):
            page.get_by_label("Crashes").select_option(label=crashes)
            expect(notice).to_have_count(count)
    check(page)
    expect(notice).to_have_count(0)
    page.get_by_label("Custom property").fill("never(lambda c: c.crashed)")
    expect(notice).to_be_visible()


def test_fork_of_a_result_has_the_property_that_was_checked(show):
    page = show(YourProtocol(), reduced_motion="reduce")
    choose(page, "Coordinator")
    field = page.get_by_label("Custom property")
    field.fill("never(lambda c: c.decisions)")
    check(page)
    field.fill("never(")
    simulate_branch(explore(page))
    assert page.evaluate("requests.findLast(({ type }) => type === 'with').property") == "never(lambda c: c.decisions)"


def test_mistake_in_the_custom_property_is_shown_at_its_field(show, axe):
    page = show(YourProtocol(), width=390, height=640)
    choose(page, "Coordinator")
    field = page.get_by_label("Custom property")
    for name in "value", "votes":
        field.fill(f"never(lambda c: c.{name})")
        expect(field).to_have_attribute("aria-invalid", "false")
        check(page)
        expect(field).to_have_accessible_description(re.compile(f"no attribute '{name}'"))
        expect(page.locator(".cl-property-error")).to_be_in_viewport()
        expect(page.locator(".cl-line-error")).to_have_count(0)
    assert axe(page) == []


def test_every_reset_can_be_undone(page, harness_url):
    open_playground(page, harness_url)
    for code in "# first", "# second":
        enter_code(page, code)
        page.get_by_role("button", name="Reset").click()
    enter_code(page, "# third")
    assert [restore(page) for _ in range(3)] == ["# second", "# first", "# third"]


def test_tabs_stay_in_sync(page, harness_url):
    open_playground(page, harness_url)
    newer = open_playground(page.context.new_page(), harness_url)
    enter_code(newer, "# newer")
    page.locator(".cm-content", has_text="# newer").wait_for()
    page.get_by_role("textbox", name="Your code").press("Control+End")
    page.keyboard.type("!")
    newer.locator(".cm-content", has_text="# newer!").wait_for()
    newer.evaluate("localStorage.clear()")
    assert restore(page) == "# newer!"


@pytest.mark.slow
def test_tab_that_missed_a_change_keeps_a_backup_of_it(page, harness_url):
    page.add_init_script("addEventListener('storage', event => event.stopImmediatePropagation())")
    open_playground(page, harness_url)
    newer = open_playground(page.context.new_page(), harness_url)
    enter_code(newer, "# newer")
    newer.close()
    page.wait_for_function("JSON.stringify(localStorage).includes('# newer')")
    enter_code(page, "# older")
    assert restore(page) == "# newer"


def test_failed_save_is_reported(page, harness_url):
    warning = open_playground(page, harness_url).locator(".cl-save-warning")
    enter_code(page, "# saved")
    assert warning.inner_text() == ""
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('full'); }; }")
    enter_code(page, "# not saved")
    assert "can't save your code" in warning.inner_text()
    choose(page, "Echo")
    assert choose(page, "blank slate") == "# not saved" and warning.inner_text()


def test_code_in_a_link_is_ignored(show):
    data = encode_link({"own": {"code": "# from a stranger", "property": "exit()"}}).rpartition("=")[2]
    page = show(YourProtocol(), fragment=f"#own={data}")
    page.locator(".cm-editor").wait_for()
    page.get_by_role("button", name="Check").click()
    page.locator(".cl-result h4").wait_for()
    request = page.evaluate("requests[0]")
    assert (request["code"], request["property"]) == (read_template("empty"), "")


def test_run_of_the_readers_code_has_no_link(show):
    page = show(YourProtocol(), reduced_motion="reduce")
    page.locator(".cm-editor").wait_for()
    enter_code(page, read_template("first_heard"))
    page.get_by_role("button", name="Check").click()
    stage = explore(page)
    assert stage.get_by_role("button", name="Copy link").count() == 0


@pytest.mark.parametrize("action", ["paste", "drop"])
@pytest.mark.parametrize("field", [".cm-content", "textarea", "input"])
def test_unusual_spaces_are_converted(new_page, harness_url, field, action):
    page = new_page(permissions=["clipboard-read", "clipboard-write"])
    if field == "textarea":
        page.route("**/editor.js", lambda route: route.fulfill(body="", content_type="text/javascript"))
    open_widget(page, YourProtocol(), harness_url)
    box = page.locator(field)
    box.fill("")
    text = "\ufeffa\xa0=\u2003\u202f\u3000b\u200b\u2060 + '👩\u200d💻'"
    if action == "paste":
        page.evaluate("text => navigator.clipboard.writeText(text)", text)
        box.press("Control+v")
    else:
        bounds, session = box.bounding_box(), page.context.new_cdp_session(page)
        data = {"items": [{"mimeType": "text/plain", "data": text}], "dragOperationsMask": 1}
        for kind in "dragEnter", "dragOver", "drop":
            point = {"x": bounds["x"] + 40, "y": bounds["y"] + 15}
            session.send("Input.dispatchDragEvent", {"type": kind, "data": data, **point})
    page.get_by_role("button", name="Check").click()
    page.locator(".cl-result").wait_for()
    assert page.evaluate("requests[0]")["property" if field == "input" else "code"] == "a =   b + '👩\u200d💻'"


def test_conversion_in_a_plain_field_keeps_the_caret_and_can_be_undone(show):
    page = show(YourProtocol())
    field = page.get_by_label("Custom property")
    field.press_sequentially("ad")
    field.press("ArrowLeft")
    page.keyboard.insert_text("\u200bb\xa0")
    page.keyboard.type("c")
    expect(field).to_have_value("ab cd")
    values = {field.press("Control+z") or field.input_value() for _ in range(4)}
    assert "ad" in values


def test_text_is_large_enough_that_a_phone_does_not_zoom(new_page, harness_url):
    page = open_playground(new_page(width=390, has_touch=True, is_mobile=True), harness_url)
    check(page)
    page.locator(".cl-fig").wait_for()
    assert min(list_font_sizes(page)) >= 16
    assert page.evaluate("document.documentElement.scrollWidth <= 390")


PAYMENT = """
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from uuid import UUID

from consensus_lab import Message, Node

class Pay(Message):
    value: str
    details: object

class Shop(Node):
    def propose(self, value):
        self.send((self.id + 1) % len(self.nodes), Pay(value, {}))

    def receive(self, sender, message):
        self.decide(message.value)
"""


def test_violation_is_drawn_or_else_shown_as_text(book_page, axe):
    page = book_page
    for _ in range(2):
        enter_code(
            page, PAYMENT.format('(Decimal("9.90"), datetime(2026, 1, 1, tzinfo=UTC), timedelta(1), UUID(int=1))')
        )
        check(page)
        expect(page.locator(".cl-result .cl-fig")).to_contain_text("9.90")
        expect(page.locator(".cl-run-text")).to_have_count(0)

        enter_code(page, PAYMENT.format('Path("<b>bill")'))
        check(page)
        expect(page.locator(".cl-run-text pre")).to_contain_text("Pay(value=red, details=<b>bill): decides red")
        assert "Agreement" in get_headline(page)
    assert_accessible(page, axe, within=".cl-exercise")
