"""A link to a figure's step opens the chapter at that figure, with the same picture and caption."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import expect

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure
from tests.book.variables import read_cells, read_payloads
from tests.browser import load_page, scroll_to_widget, slow
from tests.e2e.figures import SPLIT, VOTE
from tests.e2e.legibility import list_pages
from tests.e2e.sharing import copy_link, explore, follow_link, open_tab, press, simulate_branch

BUTTON = "Copy link to this step"
MOMENTS = [("start", "A and D propose."), ("C crashes", "C crashes."), ("end", "It's a tie.")]
READ_FIGURE = """figure => ({
    caption: figure.querySelector(".cl-narration > [aria-live]").textContent,
    position: figure.querySelector(".cl-track input").valueAsNumber,
    stepCount: Number(figure.querySelector(".cl-track input").max) + 1,
    glyphs: [...figure.querySelectorAll(".cl-picture [aria-label]")].map(glyph => glyph.ariaLabel).sort(),
    isObserving: !!figure.querySelector(".observed"),
})"""
REDUCED = {"reduced_motion": "reduce"}


def copy_fragment(page):
    return "#" + copy_link(page, BUTTON).partition("#")[2]


def seek(scope, moment):
    scope.locator(".cl-track input").fill(str(moment))


def assert_received(figure, sent):
    expect(figure.locator(".cl-narration > [aria-live]")).to_have_text(sent["caption"])
    assert figure.evaluate(READ_FIGURE) == sent
    assert figure.page.locator("dialog[open]").count() == 0


def assert_link_round_trips(show, page, widget):
    sent, fragment = page.locator(".cl-fig").evaluate(READ_FIGURE), copy_fragment(page)
    page.evaluate("sessionStorage.clear()")
    page = show(widget, fragment=fragment, **REDUCED)
    assert_received(page.locator(".cl-fig"), sent)
    assert copy_fragment(page) == fragment
    return fragment


def crash(page, node, side=0):
    page.locator(".cl-pane").nth(side).locator(f".node[data-node='{node}']").dispatch_event("click")
    press(page, "Crash")
    expect(page.get_by_role("button", name="Back to the original run")).to_be_visible()
    expect(page.locator(".cl-popup")).to_have_count(0)


def test_link_names_the_title_and_the_numbered_step(show):
    figure = Figure(SPLIT, "A split vote", moments=MOMENTS, cliffhanger=0)
    page = show(figure, **REDUCED)
    seek(page, 1)
    assert assert_link_round_trips(show, page, figure) == "#figure=a-split-vote&step=2"
    expect(page.locator(".cl-note")).to_have_text("Link to step 2 copied.")
    expect(page.locator(".cl-moments li").last).to_contain_text("What happens next?")


@pytest.mark.parametrize(("moment", "nodes"), [(2, [0, 1]), slow(0, [0, 1]), slow(0, [0]), slow(2, [0])], ids=str)
def test_link_carries_a_fork_with_its_steps(show, moment, nodes):
    figure = Figure(simulate(System(MajorityVote, 5, {0: "red", 3: "blue"}, crashes=2), seed=1))
    page = show(figure, **REDUCED)
    for node in nodes:
        seek(page, moment)
        crash(page, node)
    last = int(page.locator(".cl-track input").get_attribute("max"))
    for step in range(last + 1):
        seek(page, step)
        assert "&data=1." in assert_link_round_trips(show, page, figure)


def test_link_to_a_fork_of_one_side_shows_both_as_they_were(show):
    figure = Figure({"Left": simulate(VOTE, seed=1), "Right": simulate(VOTE, seed=2)})
    page = show(figure, **REDUCED)
    seek(page, 2)
    crash(page, 0, side=1)
    seek(page, 1)
    assert re.match(r"#figure=right&step=2&event=\d+&fork=", assert_link_round_trips(show, page, figure))


@pytest.mark.parametrize("step", [1, 99])
def test_link_to_an_automatic_moment_goes_by_its_event(show, step):
    figure = Figure(simulate(VOTE, seed=1), "Vote")
    page = show(figure, fragment=f"#figure=vote&step={step}&event={figure.steps[3]}", **REDUCED)
    expect(page.locator(".cl-track input")).to_have_value("3")
    page = show(figure, fragment="#figure=vote&step=99", **REDUCED)  # An earlier release wrote no event.
    expect(page.locator(".cl-track input")).to_have_value(str(len(figure.steps) - 1))


@pytest.mark.parametrize("sides", [[0], [0, 1]], ids=str)
def test_link_to_a_fork_keeps_a_narrated_other_run_where_it_was(show, sides):
    runs = {"Left": simulate(VOTE, seed=1), "Right": simulate(VOTE, seed=2)}
    figure = Figure(runs, moments=[("start", "They start."), ((4, 14), "One is ahead."), ("end", "They end.")])
    page = show(figure, **REDUCED)
    seek(page, 1)
    for side in sides:
        page.locator(".cl-pane").nth(side).locator(".node[data-node='1']").dispatch_event("click")
        press(page, "Crash")
        expect(page.locator(".cl-pane").nth(side).locator(".node[data-state=crashed]")).to_have_count(1)
    assert ("&other-data=" in assert_link_round_trips(show, page, figure)) == (len(sides) == 2)


def test_link_carries_a_run_that_was_simulated_in_explore(show):
    figure = Figure(SPLIT, moments=MOMENTS)
    page = show(figure, **REDUCED)
    simulate_branch(explore(page))
    press(page, "Back to the text")
    seek(page, 1)
    assert_link_round_trips(show, page, figure)


@pytest.mark.parametrize("switches", [0, 1])
def test_link_keeps_the_observer_s_view(show, switches):
    figure = Figure(SPLIT, moments=MOMENTS, observer="B")
    page = show(figure, **REDUCED)
    for _ in range(switches):
        press(page, "What B sees")
    assert assert_link_round_trips(show, page, figure).endswith("&observer=on") == bool(switches)


@pytest.mark.parametrize("query", ["step=4", "step=0", "step=1.5", "step=last", "step=1&branch=2"])
def test_link_to_a_missing_step_rests_and_says_so(show, query):
    page = show(Figure(SPLIT, "Vote", moments=MOMENTS, still=1), fragment=f"#figure=vote&{query}")
    expect(page.locator(".cl-note")).to_contain_text("a step that this figure no longer has")
    expect(page.locator("[aria-current=step]")).to_contain_text("C crashes.")
    follow_link(page, "#figure=vote&step=3")
    expect(page.locator("[aria-current=step]")).to_contain_text("It's a tie.")
    expect(page.locator(".cl-note")).to_be_empty()


def test_damaged_fork_is_reported(show):
    page = show(Figure(SPLIT, "Vote"), fragment="#figure=vote&step=1&fork=999&data=1.eJx")
    expect(page.locator(".cl-note")).to_contain_text("This link cannot be opened: it is damaged.")


def test_link_to_a_missing_figure_opens_the_page_and_says_so(site, page):
    for fragment in "figure=gone&step=2", "run=gone", "edit=gone", "figure=dueling-proposers&Proposers=99":
        load_page(page, f"{site}/book/04_paxos.html#{fragment}")  # After the first, only the fragment changes.
        expect(page.get_by_role("alert")).to_contain_text("no longer on this page")
        expect(page.get_by_role("alert")).to_be_in_viewport(ratio=1)
        press(page, "Dismiss")
        expect(page.get_by_role("alert")).to_have_count(0)


def send_from_the_book(new_page, site, name, selector, prepare):
    """Copy a link on a laptop, check what it opens on a phone, and return its fragment."""
    page = new_page(width=1366, height=650, **REDUCED)
    load_page(page, f"{site}/book/{name}.html")
    widget = page.locator(selector).first
    scroll_to_widget(widget)
    prepare(widget)
    sent = widget.evaluate(READ_FIGURE)
    link = copy_link(page, BUTTON, scope=widget)
    friend = new_page(width=390, height=844)
    load_page(friend, link)
    widget = friend.locator(selector).first
    assert_received(widget, sent)
    expect(widget).to_be_in_viewport(ratio=0.95)
    return link.partition("#")[2]


def test_partition_figure_is_received_as_it_was_sent(new_page, site):
    selector = "#surviving-a-partition [data-widget=figure]"
    fragment = send_from_the_book(new_page, site, "05_replication", selector, lambda widget: seek(widget, 3))
    assert fragment == "figure=raft-survives-a-partition&step=4"


def test_link_to_a_narrated_fork_needs_no_data(new_page, site):
    def crash_e(widget):
        widget.locator(".node[data-node='4']").dispatch_event("click")

    assert (
        send_from_the_book(new_page, site, "00_intro", "[data-widget]", crash_e)
        == "figure=a-split-vote&step=1&branch=5"
    )


def test_link_to_an_experiment_sets_its_sliders(new_page, site):
    def move_sliders(widget):
        widget.get_by_label("Node to crash").fill("2")
        seek(widget, 2)

    fragment = send_from_the_book(new_page, site, "01_consensus", "[data-widget=experiment]", move_sliders)
    assert fragment == "figure=one-node-crashes&step=3&event=2&Node+to+crash=C&Crash+time=1"


@pytest.mark.parametrize(
    ("view", "picture", "tab"), [("cards", ".cl-cards", "Diagram"), ("spacetime", ".cl-time", "Nodes")]
)
def test_explore_keeps_the_figure_s_view(show, view, picture, tab):
    stage = explore(show(Figure(SPLIT, view=view), **REDUCED))
    open_tab(stage, tab)
    expect(stage.locator(".cl-picture > svg")).to_have_count(2)
    expect(stage.locator(picture)).to_have_count(1)
    expect(stage.locator(f".cl-main {picture}")).to_be_visible()


def test_explore_keeps_the_ring_of_a_cluster(site, page):
    load_page(page, f"{site}/book/05_replication.html#run=raft-survives-a-partition&step=40")
    expect(page.locator("dialog .cl-main .cl-ring.cl-logs")).to_be_visible()


@pytest.mark.parametrize("name", list_pages("Figure"), ids=lambda name: Path(name).name)
def test_figure_titles_are_unique_on_their_page(name):
    """Otherwise a link would depend on the order of the figures."""
    ids = [entry["id"] for payload in read_payloads(read_cells(name), "figure") for entry in payload["entries"]]
    assert len(ids) == len(set(ids))
