"""A short visit to each kind of widget in the built book.

A *tour* is a generator that uses a widget as a reader does. It yields whenever the widget has come to rest.
"""

from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from consensus_book.widgets import Exercise, OutcomeView
from consensus_lab.protocols import Coordinator
from tests.browser import load_page, scroll_to_widget
from tests.e2e.editor import check, wait_for_effects
from tests.e2e.games import get_button
from tests.e2e.harness import open_widget
from tests.e2e.raft_lab import B, E, act, open_menu, press

# The widget on tour, and a listing's editor, which is outside its widget.
ROOTS = "[data-toured], .cl-listing-editor"
LIVE = ":is([aria-live], [role=status], [role=alert], [role=log]):not([aria-live=off])"


def press_each(widget, *names):
    for name in names:
        get_button(widget, name).click()
        yield


def tour_figure(widget):
    yield from press_each(widget, "Step through", "Next", "Next")
    widget.locator("[data-node][tabindex]").first.press("Enter")
    yield
    yield from press_each(widget, "Close the inspector", "Explore", "Next event")


def tour_stage(widget):
    for tab, key in ("Events", "End"), ("Diagram", "Home"):
        widget.get_by_role("tab", name=tab).click()
        widget.get_by_label("Timeline").press(key)
        yield


def tour_state_graph(widget):
    for key in "ArrowDown", "End":
        widget.locator(".plot").press(key)
        yield


def tour_experiment(widget):
    for key in "End", "Home":
        widget.get_by_role("slider").first.press(key)
        yield


def tour_predict(widget):
    for choice in range(2):
        widget.locator(f"[data-choice='{choice}']").click()
        widget.locator(".cl-result :is(.cl-fig, .cl-tools > .cl-note)").first.wait_for()
        yield
        yield from press_each(widget, "Ask me again")


def tour_quiz(widget):
    yield from press_each(widget, "Begin", "I don’t know.", "Next")
    while widget.locator("[data-choice]").count():
        widget.locator("[data-choice]").first.press("Enter")
        widget.locator("[data-do=next]").press("Enter")
    widget.locator("summary").first.click()
    yield
    yield from press_each(widget, "Delete my answers")


def tour_derive(widget):
    yield from press_each(widget, "Hint")
    get_button(widget, "Show me").click()
    get_button(widget, "Fix it").wait_for()
    yield
    yield from press_each(widget, "Fix it")
    widget.locator("[data-fix]:not([data-fix=ManyBallots])").first.click()
    yield
    yield from press_each(widget, "Pick another")
    widget.locator("[data-fix=ManyBallots]").click()
    get_button(widget, "See the fix work").wait_for()
    yield


def tour_game(widget):
    yield from press_each(widget, "Hint")
    for index in 1, 0:
        widget.get_by_label("Level").select_option(index=index)
        yield


def tour_raft_lab(widget):
    page = widget.page
    widget.locator("[data-mission]").first.click()
    act(page, B, "Crash")
    expect(widget.locator(".cl-brief")).to_contain_text("No win yet")
    yield
    press(page, "Hint")
    open_menu(page, E)
    yield
    press(page, "Time out now")
    widget.locator("[data-win]").wait_for()
    yield
    yield from press_each(widget, "Next mission", "More…")


def tour_majorities(widget):
    for index in -1, -3:
        widget.locator(".cl-voters button").nth(index).press("Enter")
        yield
    yield from press_each(widget, "7 nodes")


def tour_linearization_points(widget):
    for slider in widget.get_by_role("slider").all():
        slider.press("Enter")
        yield


def tour_exercise(widget):
    check(widget)
    widget.locator(".cl-fig").wait_for()
    yield
    widget.get_by_role("textbox").press("Control+Home")
    widget.page.keyboard.type("draft\n")
    check(widget)
    expect(widget.locator(".cl-why")).to_contain_text("'draft'")
    widget.locator(".cl-solution > summary").click()
    yield


def tour_listing(widget):
    widget.get_by_role("button").last.click()
    editor = widget.page.locator(".cl-listing-dialog")
    editor.locator(".cl-fig").wait_for()
    yield
    yield from press_each(editor, "Step through", "Next")  # It opens at the violation, which is the last step.


def tour_outcome(widget):
    for key in "Home", "End":
        widget.get_by_label("Timeline").press(key)
        yield


# These are toured in the harness. Only a notebook has an outcome, and on a page a Check would have to start Pyodide.
UNPAGED = {
    "exercise": lambda: Exercise("off_by_one"),
    "outcome": lambda: OutcomeView(CATALOG["off_by_one"].check(Coordinator)),
}
# By name: the page, the widget's kind, its index among those of its kind, and the tour.
TOURS = {
    "figure": ("02_voting", "figure", 0, tour_figure),
    "stage": ("deeper/checking", "stage", 0, tour_stage),
    "state_graph": ("03_flp", "state_graph", 0, tour_state_graph),
    "animation": ("02_voting", "experiment", 0, tour_experiment),
    "plot": ("02_voting", "experiment", 1, tour_experiment),
    "predict": ("02_voting", "predict", 0, tour_predict),
    "quiz": ("posttest", "quiz", 0, tour_quiz),
    "derive": ("derive_paxos", "derive", 0, tour_derive),
    "adversary_game": ("03_flp", "adversary_game", 0, tour_game),
    "raft_lab": ("raft_playground", "raft_lab", 0, tour_raft_lab),
    "majorities": ("02_voting", "majorities", 0, tour_majorities),
    "linearization_points": ("05b_building_on_the_log", "linearization_points", 0, tour_linearization_points),
    "exercise": (None, "exercise", 0, tour_exercise),
    "listing": ("02_voting", "listing", 0, tour_listing),
    "outcome": (None, "outcome", 0, tour_outcome),
}


def take_tour(page, name, site, harness_url):
    """Open a widget, and yield it untouched and then at each of its tour's stops."""
    document, kind, index, tour = TOURS[name]
    page.emulate_media(reduced_motion="reduce")
    if document:
        load_page(page, f"{site}/book/{document}.html")
    else:
        open_widget(page, UNPAGED[name](), harness_url)
    widget = page.locator(f"[data-widget={kind}]").nth(index)
    scroll_to_widget(widget)
    widget.evaluate("widget => widget.dataset.toured = ''")
    expect(widget).to_contain_class("cl-stage")
    expect(widget.locator("textarea, .cl-draft:empty")).to_have_count(0)  # These are still loading.
    wait_for_effects(page)
    yield widget
    for _ in tour(widget):
        expect(widget.locator("[aria-busy=true]")).to_have_count(0)
        wait_for_effects(page)
        yield widget
