"""Keys that are pressed in a widget don't edit the notebook, until the reader leaves the widget."""

import re

import pytest
from nbformat.v4 import new_code_cell
from playwright.sync_api import expect

from tests.jupyterlab.chapter import NOTEBOOK
from tests.jupyterlab.files import EXPERIMENT, FIGURE, create_notebook, run, wait_until

QUESTION = "from consensus_book.widgets import Predict\nPredict('any-rule')"
KEYS = [*"amberxddvyz", "Shift+M", "Shift+A", "Control+Backspace", "Control+Shift+M", "Control+Shift+ArrowUp"]
RECORD_COMMANDS = """() => {
    const commands = window.commands = [];
    jupyterapp.commands.commandExecuted.connect((_, { id, args }) => args._luminoEvent && commands.push(id));
}"""
LISTEN = """capture => {
    document.removeEventListener("keydown", jupyterapp, !capture);
    document.addEventListener("keydown", jupyterapp, capture);
}"""


@pytest.fixture(params=["after the widget", "before the widget"])
def page(request, jupyter):
    """Yield Jupyter, handling keys when JupyterLab does, and then when Notebook does."""
    is_before = request.param == "before the widget"
    jupyter.evaluate(LISTEN, is_before)
    yield jupyter
    jupyter.evaluate(LISTEN, False)


def test_typing_in_a_widget_runs_no_command(page):
    create_notebook(page, FIGURE, new_code_cell(EXPERIMENT), new_code_cell(QUESTION))
    run(page)
    page.evaluate(RECORD_COMMANDS)
    controls = page.locator(".cl-next").first, page.locator(".noUi-handle"), page.locator("[data-choice]").first
    for index, control in enumerate(controls, 1):
        page.evaluate(f"{NOTEBOOK}.content.scrollToItem({index}, 'center')")
        control.click()
        for key in KEYS * 2:
            page.keyboard.press(key)
    page.keyboard.press("Shift+Enter")
    wait_until(page, "commands.length")
    assert page.evaluate("commands") == ["runmenu:run"]


def test_typing_after_a_click_beside_a_sliders_handle_runs_no_command(page):
    create_notebook(page, "Experiment(lambda nodes: {'Majority': nodes // 2 + 1}, nodes=[3, 5, 7])")
    run(page, ".noUi-handle")
    page.evaluate(RECORD_COMMANDS)
    for selector, x in (".noUi-base", 90), (".widget-label", 5), (".widget-html-content", 5), (".noUi-base", 5):
        page.locator(".jp-InputPrompt:visible").last.click()
        page.locator(f".widget-vbox {selector}:visible").first.click(position={"x": x, "y": 2})
        for key in KEYS:
            page.keyboard.press(key)
    page.keyboard.press("Shift+Enter")
    wait_until(page, "commands.length")
    assert page.evaluate("commands") == ["runmenu:run"]


def test_propose_puts_the_focus_in_its_field(page):
    create_notebook(page, "Figure(simulate(System(MajorityVote, 3, {0: 'red'})).rewind(1))")
    run(page)
    figure = page.locator(".cl-fig")
    for node, value in ("B", "amber"), ("C", "cyan"):
        figure.locator(".cl-moments > ol li").first.click()
        figure.get_by_role("button", name=re.compile(f"^{node}(:|$)")).dispatch_event("click")
        figure.get_by_role("button", name="Propose…").click()
        expect(figure.get_by_label("Another value")).to_be_focused()
        page.keyboard.type(f"{value}\n")
        expect(figure).to_contain_text(f"{node} proposes {value}")
    assert page.evaluate(f"{NOTEBOOK}.model.cells.length") == 2


@pytest.mark.parametrize("way", ["prompt", "Escape"])
def test_leaving_a_widget_gives_the_keys_back(page, way):
    create_notebook(page, FIGURE, new_code_cell(EXPERIMENT), new_code_cell(QUESTION))
    run(page)
    for selector in [".cl-next", ".noUi-handle", ".cl-choices"] * 2:
        cell = page.locator(".jp-Cell", has=page.locator(selector)).first
        cell.locator(selector).click()
        if way == "prompt":
            cell.locator(".jp-InputPrompt").click()
        else:
            page.keyboard.press("Escape")
        expect(cell).to_be_focused()
    page.keyboard.press("b")
    wait_until(page, f"{NOTEBOOK}.model.cells.length === 5")


def test_escape_first_closes_what_is_open(page):
    create_notebook(page, FIGURE)
    run(page)
    node = page.locator(".cl-fig [data-node='1']").first
    for opener, opened in [(node, ".cl-popup"), (page.locator(".cl-explore"), ".cl-explorer")] * 2:
        opener.press("Enter")
        expect(page.locator(opened)).to_be_visible()
        page.keyboard.press("Escape")
        expect(page.locator(opened)).to_have_count(0)
        expect(page.locator(".cl-fig :focus")).to_have_count(1)
        page.keyboard.press("Escape")
        expect(page.locator(".jp-Cell").last).to_be_focused()
