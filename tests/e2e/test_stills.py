"""The recorder pictures what each caption describes, and a page fetches a still only when it has to show it."""

import nbformat
import pytest
from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from consensus_book.widgets import Majorities, OutcomeView, RaftLab
from consensus_lab import System, simulate
from consensus_lab.protocols import Coordinator, MajorityVote
from consensus_lab.widgets import Figure
from tests.browser import SETTLE, load_page, print_to_pdf, scroll_to_widget
from tests.house_style import HOUSE_NOTEBOOKS
from tools.screenshots import PICTURES, open_widget, record_still
from tools.stills import find_still, list_pictured_outputs, remove_still


def test_figure_with_a_cliffhanger_is_recorded_at_its_still(chromium):
    run = simulate(System(MajorityVote, 3, {0: "red"}))

    def record(**options):
        figure = Figure(run, moments=[("start", "Asked."), ("decides", "One knows."), ("end", "All know.")], **options)
        return find_still(record_still(chromium, figure.render_html(figure.static_payload)))["image"]

    assert record(still=1, cliffhanger=0) == record(still=1) != record(still=0)


def test_games_are_recorded_in_the_positions_that_their_alt_text_describes(chromium):
    with open_widget(chromium, "majorities", Majorities().payload, scale=1) as page:
        expect(page.locator(".cl-score")).to_contain_text(["a majority", "a majority"])
        expect(page.get_by_role("status")).to_contain_text("C")
    with open_widget(chromium, "raft_lab", RaftLab().payload, scale=1) as page:
        expect(page.locator(".cl-cluster")).to_contain_text("leader")
        expect(page.locator(".entry.committed")).to_have_count(5)


@pytest.mark.slow
@pytest.mark.parametrize("kind", PICTURES)
def test_each_kind_of_widget_gives_the_same_still_twice(kind, chromium):
    outputs = (data for path in HOUSE_NOTEBOOKS for data in list_pictured_outputs(nbformat.read(path, as_version=4)))
    if kind == "outcome":  # No page of the book stores one.
        data, _ = OutcomeView(CATALOG["off_by_one"].check(Coordinator))._repr_mimebundle_()
        outputs = [data]
    html = next(remove_still(data["text/html"]) for data in outputs if f'data-widget="{kind}"' in data["text/html"])
    recorded = record_still(chromium, html)
    assert find_still(recorded) and record_still(chromium, recorded) == recorded


def test_page_fetches_its_stills_only_for_print(site, page):
    urls = set()
    page.on("request", lambda request: "/still-" in request.url and urls.add(request.url))
    load_page(page, f"{site}/book/01_consensus.html")
    scroll_to_widget(page.locator("[data-widget=figure]").last)
    page.evaluate(SETTLE)
    assert not urls
    printed = print_to_pdf(page).count(b"/Subtype /Image")
    assert printed == len(urls) == page.request.get(page.url).text().count('class="cl-still"') > 0


def test_pdf_button_prints_once_the_stills_have_loaded(site, new_page):
    page = new_page(reduced_motion="reduce")
    page.add_init_script("""window.print = () => {
        dispatchEvent(new Event("beforeprint"));
        window.loaded = [...document.querySelectorAll(".cl-still")].filter(image => image.naturalWidth).length;
        dispatchEvent(new Event("afterprint"));
    }""")
    load_page(page, f"{site}/book/01_consensus.html")
    scroll_to_widget(page.locator("[data-widget=figure]").last)
    page.evaluate(SETTLE)
    page.locator(".btn-download-pdf-button").dispatch_event("click")
    page.wait_for_function("'loaded' in window")
    assert page.evaluate("loaded") == page.request.get(page.url).text().count('class="cl-still"') > 0
    expect(page.locator(".cl-stage > figure > .cl-still")).to_have_count(0)


def test_widget_that_fails_to_load_shows_its_still(site, new_page):
    page = new_page(logs=())
    page.context.route("**/_static/module-book-*", lambda route: route.abort())
    page.goto(f"{site}/book/03_flp.html")
    game = page.locator("[data-widget=adversary_game]")
    scroll_to_widget(game)
    expect(game.locator(".cl-still")).to_be_visible()


def test_page_whose_main_script_is_missing_shows_every_still(site, new_page):
    page = new_page(logs=())
    page.context.route("**/_static/widgets-*", lambda route: route.fulfill(status=404))
    page.goto(f"{site}/book/02_voting.html")
    stills = page.locator(".cl-still")
    expect(stills.first).to_be_visible()
    expect(stills.locator("visible=true")).to_have_count(stills.count())
