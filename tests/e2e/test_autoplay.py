"""A figure in the book plays once when it scrolls into view, unless it should wait."""

from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.book.variables import read_cells, read_payloads
from tests.browser import load_page, scroll_to_widget

WAIT_FOR_OBSERVERS = "async () => { for (let i = 0; i < 4; i++) await new Promise(requestAnimationFrame) }"


def open_figure(page, title):
    """Mount a figure by scrolling to its cell, and return it."""
    figures = read_payloads(read_cells(Path(page.url).stem), "figure")
    index = [figure["entries"][0]["title"] for figure in figures].index(title)
    widget = page.locator("[data-widget=figure]").nth(index)
    page.add_style_tag(content="html { scroll-behavior: auto !important }")
    scroll_to_widget(widget)
    widget.locator(".cl-picture > svg").first.wait_for(state="attached")
    return widget.locator(".cl-fig")


def reveal(figure, share):
    """Scroll until this share of a figure shows at the bottom of the window, and return its button's label."""
    figure.evaluate(
        """(figure, share) => {
            const { top, height } = figure.getBoundingClientRect();
            scrollBy({ top: top + share * height - innerHeight, behavior: "instant" });
        }""",
        share,
    )
    figure.page.evaluate(WAIT_FOR_OBSERVERS)
    return figure.locator(".cl-toggle").get_attribute("aria-label")


@pytest.fixture
def open_chapter(site, new_page):
    def open_chapter(name, **options):
        page = new_page(**options)
        load_page(page, f"{site}/book/{name}.html")
        return page

    return open_chapter


@pytest.mark.parametrize(
    ("width", "height"),
    [(390, 844), pytest.param(1280, 800, marks=pytest.mark.slow), pytest.param(844, 320, marks=pytest.mark.slow)],
)
def test_plays_with_its_caption_in_view_pauses_out_of_view_and_never_loops(open_chapter, width, height):
    figure = open_figure(open_chapter("consensus", width=width, height=height), "Ask the coordinator")
    for _ in range(2):
        assert [reveal(figure, share) for share in (-0.5, 0.75, 0.95, 0.5, 0.1)] == "Play Play Pause Pause Play".split()
    reveal(figure, 0.95)
    expect(figure.get_by_role("button", name="Replay")).to_be_attached()
    assert [reveal(figure, share) for share in (-0.5, 0.95)] == ["Replay", "Replay"]


def test_stays_paused_once_the_reader_has_paused_it(open_chapter):
    figure = open_figure(open_chapter("consensus"), "Ask the coordinator")
    assert reveal(figure, 1) == "Pause"
    figure.get_by_role("button", name="Pause").click()
    assert [reveal(figure, share) for share in (-0.5, 1)] == ["Play", "Play"]


def test_waits_under_reduced_motion(open_chapter):
    assert reveal(open_figure(open_chapter("consensus", reduced_motion="reduce"), "Ask the coordinator"), 1) == "Play"


def test_waits_for_a_guess_in_the_prose(open_chapter):
    assert reveal(open_figure(open_chapter("paxos"), "Two ballots"), 1) == "Play"


def test_waits_for_the_answer_to_a_question(open_chapter):
    page = open_chapter("consensus", height=1400)
    question = page.locator("[data-widget=predict]").first
    scroll_to_widget(question)
    question.locator(".cl-question").wait_for()
    figure = open_figure(page, "A is faster")
    assert reveal(figure, 1) == "Play"
    question.locator(".cl-choice").last.click()
    assert reveal(figure, 1) == "Pause"


def test_figures_take_turns(open_chapter):
    page = open_chapter("replication", height=8000)
    first, second = (page.get_by_role("group", name=name) for name in ("Two commands, one log", "Prepare once"))
    playing = page.locator(".cl-fig:has([aria-label=Pause])")
    expect(second.get_by_role("button", name="Play")).to_be_in_viewport()
    expect(playing).to_have_attribute("aria-label", "Two commands, one log")
    for figure in second, first:
        figure.get_by_role("button", name="Play").click()
        expect(playing).to_have_count(1)
        expect(figure.get_by_role("button", name="Pause")).to_be_visible()
    first.get_by_label("Timeline").press("End")
    expect(playing).to_have_attribute("aria-label", "Prepare once")
