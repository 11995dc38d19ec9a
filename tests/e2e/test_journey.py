"""A reader's way through the first chapter of the built book."""

from playwright.sync_api import expect

from tests.browser import load_page, scroll_to_widget
from tests.e2e.editor import check, download_code, enter_code, get_headline, open_editor
from tests.e2e.sharing import press


def test_reader_steps_through_a_figure_forks_it_and_checks_an_edit(site, new_page):
    page = new_page(reduced_motion="reduce")
    load_page(page, f"{site}/book/consensus.html")
    for widget in page.locator("[data-widget=figure]").all():
        scroll_to_widget(widget)
    figure = page.get_by_role("group", name="Ask the coordinator")
    caption = figure.locator(".cl-narration > [aria-live]")
    expect(caption).to_contain_text("A's request arrives first")
    press(figure, "Step through")
    expect(caption).to_contain_text("A picks Ada")
    press(figure, "Next")
    expect(caption).to_contain_text("A's request arrives first")

    for node, name in enumerate("AB"):
        figure.locator(f"[data-node='{node}']").click()
        press(figure, "Crash")
        expect(caption).to_contain_text(f"{name} crashes")
        press(figure, "Back to the original run")

    editor = open_editor(page, "Coordinator")
    check(editor)
    assert get_headline(editor) == "Termination is violated"
    enter_code(editor, download_code(editor).replace(" if self.value is None", ""))
    check(editor)
    assert get_headline(editor) == "Agreement is violated"
