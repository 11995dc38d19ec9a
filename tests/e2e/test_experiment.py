"""The built book's sliders work without Python."""

from itertools import pairwise, product

import pytest
from playwright.sync_api import expect

from tests.book.variables import evaluate
from tests.browser import load_page, scroll_to_widget, stopped_clock, sweep
from tests.e2e.legibility import VIEWPORT_HEIGHT, find_defects, visit_moments
from tests.house_style import HOUSE_NOTEBOOKS
from tools.notebooks import BOOK

CHAPTERS = "01_consensus", "02_voting", "03_flp", "04_paxos", "05_replication"
PAGES = [
    path.relative_to(BOOK).with_suffix("")
    for path in HOUSE_NOTEBOOKS
    if "# Figure: the plot of" in path.read_text("utf-8")
]


@pytest.fixture
def open_experiments(new_page, site):
    """Return a function that opens a page, with Pyodide blocked, and yields its plots or its animations."""
    page = new_page()
    page.context.route("**/pyodide/**", lambda route: route.abort())

    def open_experiments(name, kind=".cl-bench"):
        load_page(page, f"{site}/book/{name}.html")
        for experiment in page.locator("[data-widget=experiment]").all():
            scroll_to_widget(experiment)
            experiment.get_by_role("group", name="Experiment").wait_for()
            if experiment.locator(kind).count():
                yield experiment

    return open_experiments


def drag(slider, fraction):
    """Drag a slider from its middle to a fraction of its length."""
    size = slider.bounding_box()
    slider.drag_to(slider, target_position={"x": 1 + fraction * (size["width"] - 2), "y": size["height"] / 2})


@pytest.mark.parametrize("name", sweep(CHAPTERS, "01_consensus"))
def test_every_slider_shows_another_ending_and_waits_for_play(name, open_experiments):
    (experiment,) = open_experiments(name, ".cl-trial")
    figure, requests = experiment.locator(".cl-fig"), []
    experiment.page.on("request", lambda request: requests.append(request.url))
    experiment.scroll_into_view_if_needed()
    for slider in experiment.locator(".cl-sliders input").all():
        slider.press("End")
        for key in "Home", "End":
            figure.locator(".cl-picture > svg").evaluate("picture => picture.dataset.old = ''")
            slider.press(key)
            expect(figure.locator(".cl-picture > svg:not([data-old])")).to_be_visible()
            expect(figure.locator(".cl-fig-outcome")).to_be_in_viewport()
            expect(figure.locator(".cl-moments li:last-child > [aria-current]")).to_be_visible()
            expect(figure.locator(".cl-stops i:not(.passed)")).to_have_count(0)
            with stopped_clock(experiment.page):
                figure.get_by_role("button", name="Play", exact=True).click()
                expect(figure.locator(".cl-next")).to_have_text("Next")
    assert [url for url in requests if "python" in url or "pyodide" in url] == []


def test_explore_shows_the_code_of_every_setting(open_experiments):
    (experiment,) = open_experiments("05_replication", ".cl-trial")
    for key in "Home", "End":
        experiment.get_by_role("slider", name="Spread").press(key)
        experiment.get_by_role("button", name="Explore").click()
        experiment.get_by_role("tab", name="Code").click()
        expect(experiment.locator(".cl-source")).to_contain_text("def on_request_vote")
        experiment.get_by_role("button", name="Back to the text").click()


def test_recorded_figure_offers_no_moves(open_experiments):
    (experiment,) = open_experiments("01_consensus", ".cl-trial")
    experiment.locator("[data-node='0']").dispatch_event("click")
    expect(experiment.locator(".cl-inspector button")).to_have_count(1)  # It closes the inspector.
    experiment.get_by_role("button", name="Explore").click()
    expect(experiment.get_by_role("tab")).to_have_text(["Code", "Events", "Diagram"])


def test_animation_shows_the_run_of_its_setting(open_experiments):
    (experiment,) = open_experiments("02_voting", ".cl-trial")
    experiment.get_by_role("slider", name="Crashes").press("End")
    for key, status in ("Home", "Two against two"), ("ArrowRight", "decided blue"), ("End", "Two against two"):
        experiment.get_by_role("slider", name="Seed").press(key)
        expect(experiment.locator(".cl-fig-outcome")).to_contain_text(status, use_inner_text=True)


@pytest.mark.parametrize("name", sweep(PAGES, PAGES[0]), ids=str)
def test_every_slider_changes_the_plot(name, open_experiments):
    plots = []
    for experiment in open_experiments(name):
        plot = experiment.get_by_role("img")
        for slider in experiment.get_by_role("slider").all():
            for fraction in (0, 1):
                drag(slider, fraction)
                plot.evaluate("image => image.decode()")
                plots.append(plot.get_attribute("src"))
    assert plots and all(low != high for low, high in zip(plots[::2], plots[1::2]))


def test_measurements_match_the_function(open_experiments):
    (experiment,) = open_experiments("01_consensus")
    drag(experiment.get_by_role("slider", name="Percent down"), 1)
    experiment.get_by_role("slider", name="Nodes").press("ArrowRight")
    crashes, minutes = evaluate("01_consensus", "downtime(nodes=4, percent_down=25)").values()
    expect(experiment.locator("dd")).to_have_text([str(crashes), f"{minutes:,.0f}"])
    assert "marked at Nodes 4" in experiment.get_by_role("img").get_attribute("alt")


def test_time_axis_is_linear(open_experiments):
    (experiment,) = open_experiments("03_flp", ".cl-trial")
    for key in "Home", "End":
        experiment.get_by_role("slider", name="Timeout").press(key)
        ticks = experiment.locator(".tick").evaluate_all("ticks => ticks.map(tick => +tick.getAttribute('x'))")
        gaps = [right - left for left, right in pairwise(ticks)]
        assert len(gaps) > 1
        assert max(gaps) - min(gaps) < 1


def test_timeline_has_a_bar_for_each_ballot(open_experiments):
    (experiment,) = open_experiments("04_paxos", ".cl-trial")
    experiment.get_by_role("slider", name="Proposers").press("Home")
    expect(experiment.locator(".ballot")).to_have_count(3)  # 1A is outbid, 1B wins, and 2A comes too late.
    expect(experiment.locator(".ballot .gave-up")).to_have_count(1)
    expect(experiment.locator(".focus-label")).to_have_text("blue is chosen: 3 of 5 in 1B")


@pytest.mark.slow
@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("name", CHAPTERS)
def test_every_setting_is_legible(name, width, open_experiments):
    (experiment,) = open_experiments(name, ".cl-trial")
    experiment.page.set_viewport_size({"width": width, "height": VIEWPORT_HEIGHT})
    experiment.page.emulate_media(reduced_motion="reduce")  # Otherwise, the list of steps is measured as it scrolls.
    figure = experiment.locator(".cl-fig")
    sliders = experiment.locator(".cl-sliders input").all()
    defects = []
    for setting in product(*(range(int(slider.get_attribute("max")) + 1) for slider in sliders)):
        for slider, index in zip(sliders, setting, strict=True):
            slider.fill(str(index))
        for caption in visit_moments(figure):
            defects += [f"{setting}, {caption:.30}: {defect}" for defect in find_defects(figure)]
    assert not defects, "\n".join(defects)
