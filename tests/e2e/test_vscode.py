"""Widgets in an imitation of VS Code, whose outputs share one tall frame that passes its keys to the editor."""

import io

import pytest
from matplotlib.figure import Figure as Plot
from PIL import Image
from playwright.sync_api import expect

from consensus_book.widgets import Exercise, RaftLab
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz import Picture
from consensus_lab.widgets import Figure
from tests.e2e.editor import check
from tests.e2e.harness import open_widget

IMITATE = """() => {
    document.body.className = document.body.dataset.vscodeThemeKind = "vscode-dark";
    document.body.style.cssText = "padding-block: 2000px; --jp-layout-color0: white";
    window.keys = [];
    addEventListener("keydown", ({ key }) => key === "Control" || keys.push(key));
}"""


@pytest.fixture
def open_output(new_page, harness_url):
    def open_output(widget, height=5000):
        page = new_page(height=height, color_scheme="dark", reduced_motion="reduce")
        open_widget(page, widget, harness_url)
        page.evaluate(IMITATE)
        return page

    return open_output


@pytest.fixture
def figure():
    return Figure(simulate(System(MajorityVote, 3, {0: "red"})))


def is_inside(inner, outer):
    inner, outer = inner.bounding_box(), outer.bounding_box()
    return outer["y"] <= inner["y"] and inner["y"] + inner["height"] <= outer["y"] + outer["height"]


def test_widget_has_dark_text_in_the_dark_theme(open_output, figure):
    expect(open_output(figure).locator(".cl-stage")).to_have_css("color", "rgb(23, 28, 34)")


@pytest.mark.parametrize("system, background", [("light", (255, 255, 255)), ("dark", (20, 24, 30))])
def test_plot_has_the_background_that_its_colors_need(new_page, system, background):
    page = new_page(color_scheme=system)
    image = Picture.of(Plot(), "An empty plot").themed_image
    page.set_content(f'<body style="background: gray; color-scheme: {system}">{image}')
    screenshot = Image.open(io.BytesIO(page.locator("img").screenshot()))
    assert screenshot.convert("RGB").getpixel((9, 9)) == background


def test_each_figure_is_explored_in_its_own_place(open_output, figure):
    page = open_output(figure)
    mount = "payload => void mountAnother(here.parentNode.appendChild(document.createElement('div')), payload)"
    page.evaluate(mount, figure.payload)
    first, second = page.locator(".cl-figure").all()
    for _ in range(2):
        for widget in first, second:
            widget.get_by_role("button", name="Explore").click()
            assert is_inside(widget.locator("dialog"), widget)
            expect(widget.locator(".cl-fig")).to_have_attribute("inert", "")
        page.keyboard.press("Escape")
        expect(second.get_by_role("button", name="Explore")).to_be_focused()
        first.get_by_role("button", name="Back to the text").click()
        expect(page.locator("dialog")).to_have_count(0)


def test_dialogs_cover_the_part_of_a_tall_widget_that_is_in_view(open_output):
    page = open_output(Exercise("tie_break"), height=700)
    check(page)
    widget = page.locator(".cl-exercise")
    page.evaluate("document.body.style.cssText = 'position: fixed; inset: -500px 0 auto'")  # An output can't scroll.
    for _ in range(2):
        for name in "Full window", "Explore":
            page.get_by_role("button", name=name).click()
            expect(page.locator("dialog").last).to_be_in_viewport(ratio=0.99)
            assert is_inside(page.locator("dialog").last, widget) and widget.bounding_box()["y"] < 0
        for remaining in 1, 0:
            page.keyboard.press("Escape")
            expect(page.locator("dialog")).to_have_count(remaining)
        page.locator(".cm-editor").wait_for()


def test_menu_stays_inside_its_widget(open_output):
    page = open_output(RaftLab())
    page.get_by_role("button", name="More…").click()
    assert is_inside(page.locator(".cl-popup"), page.locator(".cl-raft_lab"))


def test_editor_keeps_its_own_keys_and_passes_on_the_one_that_saves(open_output):
    page = open_output(Exercise("tie_break"))
    for button in "Full window", "Back to the text":
        page.get_by_role("button", name=button).press("Enter")
        for key in "b", "Control+z", "Control+Enter", "Control+s":
            page.locator(".cm-content").press(key)
        expect(page.locator(".cl-result h4")).to_have_text("Agreement is violated")
    assert page.evaluate("keys") == ["s", "s"]
