"""The words that the book's figures depend on are visible, on a phone and on a laptop."""

import pytest
from playwright.sync_api import expect

from tests.book.variables import read_cells, read_payloads
from tests.browser import load_page, scroll_to_widget, slow
from tests.e2e.figures import seek
from tests.e2e.legibility import VIEWPORT_HEIGHT, find_defects, visit_moments
from tests.e2e.sharing import explore


@pytest.fixture(params=[(360, 640), slow((1366, 768))], ids=["phone", "laptop"])
def open_figure(site, new_page, request):
    """Return a function that opens a page of the book, and returns its figure with some title."""

    def open_figure(name, title):
        width, height = request.param
        titles = [figure["entries"][0]["title"] for figure in read_payloads(read_cells(name), "figure")]
        page = new_page(width=width, height=height, reduced_motion="reduce")
        load_page(page, f"{site}/book/{name}.html")
        widget = page.locator("[data-widget=figure]").nth(titles.index(title))
        scroll_to_widget(widget)
        widget.locator(".cl-picture svg").first.wait_for()
        page.set_viewport_size({"width": width, "height": VIEWPORT_HEIGHT})
        return widget

    return open_figure


@pytest.mark.parametrize(("name", "title"), [("04_paxos", "Asking first"), ("03_flp", "C crashes")])
def test_tick_before_a_violation_says_so_far(open_figure, name, title):
    figure = open_figure(name, title)
    expect(figure.locator(".cl-chip:visible").last.get_by_text("holds so far")).to_be_visible()
    expect(explore(figure).locator(".cl-props").get_by_text("holds so far").first).to_be_visible()


def test_table_of_five_acceptors_has_whole_words(open_figure):
    figure = open_figure("04_paxos", "Why Paxos is safe")
    for _ in visit_moments(figure):
        assert find_defects(figure) == []
        parts = figure.locator(".cl-history, .cl-history [role=cell]")
        assert parts.evaluate_all("parts => parts.every(part => part.scrollWidth <= part.clientWidth)")


def test_compared_rings_are_alike_and_the_observer_is_not_clipped(open_figure):
    figure = open_figure("04_paxos", "Red is chosen")
    places = [node.get_attribute("transform") for node in figure.locator(".node").all()]
    assert len(places) == 10 and places[:5] == places[5:]
    for _ in visit_moments(figure):
        assert find_defects(figure) == []
    expect(figure.locator(".cl-likeness")).to_have_text("E can’t tell them apart")
    assert figure.locator(".cl-observed").first.evaluate("view => view.scrollWidth <= view.clientWidth")


def test_summary_labels_every_message_and_the_choice(open_figure):
    figure = open_figure("reference/paxos_summary", "All of Paxos")
    labels = ["Prepare", "Promise", "Accept", "Accepted", "Decided", "blue is chosen: 2 of 3 in 1C"]
    expect(figure.locator(".focus-label .pill-name")).to_have_text(labels)


def test_heartbeat_has_the_previous_term_where_it_is_checked(open_figure):
    broken = open_figure("05a_raft_rules", "Matching by index")
    seek(broken, 3)
    expect(broken.locator(".msg.focus .chip")).to_have_text(["T3"])
    repaired = open_figure("05a_raft_rules", "Repairing a log")
    seek(repaired, 0)
    expect(repaired.locator(".msg.focus .chip")).to_have_text(["T3", "T2"])
