"""Browser tests for the GraphView widget."""

import json
import re

import pytest
from playwright.sync_api import expect

from consensus_lab import System, explore
from consensus_lab.protocols import Coordinator, MajorityVote
from consensus_lab.widgets import GraphView
from tests.e2e.harness import PYTHON

# Opening a run narrows the plot, which is then laid out again.
IS_LAID_OUT = (
    "document.querySelector('.plot > svg').viewBox.baseVal.width === document.querySelector('.plot').clientWidth"
)


@pytest.fixture(scope="module")
def coordinator():
    return GraphView(explore(System(Coordinator, 3, {1: "red", 2: "blue"}, crashes=1)))


@pytest.fixture(scope="module")
def vote():
    return GraphView(explore(System(MajorityVote, 3, {0: "red", 2: "blue"})))


@pytest.fixture
def graph(show, coordinator):
    """Return a function that shows a graph and waits for its layout."""

    def graph(payload=None, **options):
        page = show(coordinator, payload=payload, **{"width": 892, **options})
        page.locator(".here").wait_for()
        return page

    return graph


def get_marker(page):
    """Return the position of the ring that marks the current point."""
    return {axis: float(page.locator(".here").get_attribute(f"c{axis}")) for axis in "xy"}


def get_dots(page):
    """Return the positions of the visible dots."""
    paths = page.locator(".dots > g > :first-child").evaluate_all("all => all.map(path => path.getAttribute('d'))")
    return {(float(x), float(y)) for x, y in re.findall(r"M([\d.]+) ([\d.]+)", "".join(paths))}


def walk_to(page, payload, point):
    """Select a point by following events from the initial configuration."""
    page.locator(".plot").press("Home")
    for to in get_path(payload, point)[1:]:
        page.locator(f".next [data-to='{to}']").dispatch_event("click")  # An open run hides the buttons.


def locate(page, payload, point):
    walk_to(page, payload, point)
    page.wait_for_function(IS_LAID_OUT)
    position = get_marker(page)
    page.locator(".plot").press("Home")
    return position


def click(page, payload, point):
    page.locator(".plot").click(position=locate(page, payload, point))


def get_description(page):
    return page.locator(".where").inner_text()


def find_unrecorded_point(payload, before=None):
    """Return a point that no recorded run visits."""
    visited = {index for recorded in payload["recorded"] for index in recorded["passes"]}
    return next(point for point in range((before or len(payload["kind"])) - 1, 0, -1) if point not in visited)


def get_path(payload, point):
    return [0] if point == 0 else [*get_path(payload, payload["tree"][2 * point]), point]


def get_successors(payload, i):
    return [i + offset for offset in payload["edges"][i][::2]]


def expect_run_to(page, payload, point):
    """Wait until the figure shows a point's configuration."""
    depth, states = len(get_path(payload, point)) - 1, [payload["states"][state] for state in payload["nodes"][point]]
    expect(page.locator(".cl-fig")).to_have_attribute("aria-label", re.compile(f"after {depth} events?$"))
    expect(page.get_by_label("Timeline")).to_have_value(str(depth))
    assert all(state in get_description(page) for state in states)
    assert page.locator(".cl-fig .node").evaluate_all("all => all.map(node => node.dataset.state)") == [
        state.split()[-1 if "crashed" in state else 0] for state in states
    ]


def test_click_replays_run_to_configuration(graph, coordinator):
    page, payload = graph(), coordinator.payload
    point = find_unrecorded_point(payload)
    click(page, payload, point)
    expect_run_to(page, payload, point)


def test_main_button_follows_a_second_run(graph, coordinator):
    page, payload = graph(), coordinator.payload
    point = find_unrecorded_point(payload)
    click(page, payload, point)
    expect_run_to(page, payload, point)
    expect(page.locator(".cl-next")).to_have_text("Step through")
    page.locator(".plot").press("Home")
    page.locator(".plot").press("Enter")
    expect(page.get_by_label("Timeline")).to_have_value("0")
    expect(page.locator(".cl-next")).to_have_text("Next")


def test_only_recorded_runs_play_without_python(graph, coordinator):
    page, payload = graph(request="null"), coordinator.payload
    point = payload["recorded"][0]["passes"][-2]
    click(page, payload, point)
    expect_run_to(page, payload, point)
    click(page, payload, find_unrecorded_point(payload))
    expect(page.locator(".cl-map > footer .cl-note")).to_contain_text("Python isn't available here to replay this run")


@pytest.mark.parametrize("is_recorded", [False, True], ids=["queued", "recorded"])
def test_last_click_wins_while_python_is_busy(graph, coordinator, is_recorded):
    page, payload = graph(request=f"async message => (await window.busy, ({PYTHON})(message))"), coordinator.payload
    page.evaluate("void (window.busy = new Promise(done => window.finish = done))")
    first = find_unrecorded_point(payload)
    second = payload["recorded"][0]["passes"][1] if is_recorded else find_unrecorded_point(payload, before=20)
    assert len(get_path(payload, first)) != len(get_path(payload, second))
    click(page, payload, first)
    click(page, payload, second)
    expect(page.locator(".cl-map > footer .cl-note")).not_to_be_empty()
    page.evaluate("finish()")
    expect(page.locator(".cl-map > footer .cl-note")).to_be_empty()
    expect_run_to(page, payload, second)


def test_keyboard_navigation(graph, coordinator):
    page, payload = graph(), coordinator.payload
    first = get_successors(payload, 0)[0]
    for key, point in [("ArrowDown", first), ("ArrowRight", first + 1), ("ArrowUp", 0)]:
        page.locator(".plot").press(key)
        position = get_marker(page)
        assert page.locator(".cl-map > [role=status]").inner_text().startswith(get_description(page))
        walk_to(page, payload, point)
        assert get_marker(page) == position
    page.locator(".plot").press("End")
    page.locator(".plot").press("Enter")
    expect_run_to(page, payload, len(payload["edges"]) - 1)


def test_successors_are_buttons(graph, coordinator):
    page, payload = graph(), coordinator.payload
    edges, buttons = payload["edges"][0], page.locator(".next button")
    assert buttons.count() == len(edges) // 2 and payload["labels"][edges[3]] in buttons.nth(1).inner_text()
    buttons.nth(1).click()
    assert get_description(page).startswith("After 1 event:")
    assert [int(button.get_attribute("data-to")) for button in buttons.all()] == get_successors(payload, edges[2])
    expect(page.locator(".next button:focus")).to_have_count(1)


@pytest.mark.parametrize("motion", ["no-preference", "reduce"])
def test_marker_follows_figure(graph, coordinator, motion):
    page, payload = graph(reduced_motion=motion), coordinator.payload
    last = payload["recorded"][0]["passes"][-1]
    top = get_marker(page)["y"]
    click(page, payload, last)
    expect_run_to(page, payload, last)
    description = get_description(page)
    assert get_marker(page)["y"] > top
    page.mouse.move(0, 0)
    page.get_by_label("Timeline").press("Home")
    expect(page.locator(".here")).to_have_attribute("cy", f"{top:g}")
    assert get_description(page) == description


@pytest.mark.parametrize(
    ("request_", "message"),
    [
        ("async () => ({ error: 'no <img src=x>' })", "no <img src=x>"),
        ("async () => { throw new Error('Python did not start.') }", "Python did not start."),
        ("async () => null", "Python returned no result."),
    ],
)
def test_shows_request_errors(graph, coordinator, request_, message):
    page = graph(request=request_)
    click(page, coordinator.payload, find_unrecorded_point(coordinator.payload))
    expect(page.locator(".cl-map > footer .cl-note")).to_contain_text(message)
    assert page.locator(".cl-fig").count() == 0


def test_escapes_markup(graph, coordinator):
    evil = "<img src=x onerror=alert(1)>"
    payload = json.loads(json.dumps(coordinator.payload)) | {"title": evil, "caption": evil}
    payload["labels"] = [evil] * len(payload["labels"])
    payload["states"] = [evil] * len(payload["states"])
    for kind in payload["kinds"]:
        kind["label"] = kind["caption"] = evil
    page = graph(payload)
    page.locator(".plot").press("ArrowDown")
    assert page.locator("#here img, #here script").count() == 0 and evil in get_description(page)


def test_destroy_restores_fallback(graph):
    page = graph()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


@pytest.mark.parametrize(
    "options", [{}, {"width": 320, "color_scheme": "dark"}, {"forced_colors": "active"}],
    ids=["wide", "phone", "forced"],
)  # fmt: skip
def test_large_graph_is_accessible_and_fits_viewport(graph, axe, vote, options):
    page = graph(vote.payload, **options)
    page.get_by_role("button", name="Show all").click()
    page.locator(".plot").press("ArrowDown")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert max(x for x, _ in get_dots(page)) < page.locator(".plot").bounding_box()["width"]
    assert axe(page) == []


def test_large_graph_starts_collapsed(graph, vote):
    page, payload = graph(vote.payload), vote.payload
    bivalent = [i for i, kind in enumerate(payload["kind"]) if len(payload["kinds"][kind]["valency"]) > 1]
    core = {*bivalent, *(to for i in bivalent for to in get_successors(payload, i))}
    assert len(bivalent) == 25 and len(get_dots(page)) == len(core) < 150
    walk_to(page, payload, max(core))
    assert len(get_dots(page)) == len(core)
    page.locator(".next button").first.click()  # selecting a hidden point expands the graph
    assert len(get_dots(page)) == len(payload["kind"])
    page.get_by_role("button", name="Show fewer").click()
    assert len(get_dots(page)) == len(core)
