"""Browser tests for the GraphView widget."""

import json

import pytest

from consensus_lab import System, explore
from consensus_lab.protocols import Coordinator, MajorityVote
from consensus_lab.widgets import GraphView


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
        page.wait_for_function("widget.positions")
        return page

    return graph


def click(page, point):
    x, y = page.evaluate("at => [widget.positions.x[at], widget.positions.y[at]]", point)
    page.locator(".plot").click(position={"x": x, "y": y})


def get_description(page):
    return page.locator(".where").inner_text()


def find_unrecorded_point(payload):
    """Return a point that no recorded run visits."""
    visited = {index for recorded in payload["recorded"] for index in recorded["passes"]}
    return next(point for point in range(len(payload["kind"]) - 1, 0, -1) if point not in visited)


def get_depth(payload, point):
    return 0 if point == 0 else 1 + get_depth(payload, payload["tree"][2 * point])


def test_click_replays_run_to_configuration(graph, coordinator):
    page, point = graph(), find_unrecorded_point(coordinator.payload)
    click(page, point)
    page.wait_for_function("widget.stage")
    assert page.evaluate("[widget.selected, widget.stage.step]") == [point, get_depth(coordinator.payload, point)]
    states = [coordinator.payload["states"][state] for state in coordinator.payload["nodes"][point]]
    assert all(state in get_description(page) for state in states)
    assert page.locator(".cl-ring .node").evaluate_all("all => all.map(node => node.dataset.state)") == [
        state.split()[-1 if "crashed" in state else 0] for state in states
    ]


def test_only_recorded_runs_play_without_python(graph, coordinator):
    page = graph(request="null")
    click(page, coordinator.payload["recorded"][0]["passes"][-1])
    page.wait_for_function("widget.stage")
    click(page, find_unrecorded_point(coordinator.payload))
    assert page.locator(".cl-map > footer .cl-note").inner_text() == (
        "This run is not recorded. Open the chapter in a notebook to see it."
    )


def test_keyboard_navigation(graph, coordinator):
    page, edges = graph(), coordinator.payload["edges"]
    page.locator(".plot").press("ArrowDown")
    first = page.evaluate("widget.selected")
    assert first == edges[0][0] and get_description(page).startswith("After 1 event:")
    page.locator(".plot").press("ArrowRight")
    assert page.evaluate("widget.selected") == first + 1
    assert page.locator("[role=status]").first.inner_text().startswith(get_description(page))
    page.locator(".plot").press("ArrowUp")
    assert page.evaluate("widget.selected") == 0
    page.locator(".plot").press("End")
    page.locator(".plot").press("Enter")
    page.wait_for_function("widget.stage")
    assert page.evaluate("widget.selected") == len(edges) - 1


def test_successors_are_buttons(graph, coordinator):
    page = graph()
    edges, labels = coordinator.payload["edges"], coordinator.payload["labels"]
    buttons = page.locator(".next button")
    assert buttons.count() == len(edges[0]) // 2 and labels[edges[0][3]] in buttons.nth(1).inner_text()
    buttons.nth(1).click()
    assert page.evaluate("widget.selected") == edges[0][2]


@pytest.mark.parametrize("motion", ["no-preference", "reduce"])
def test_marker_follows_stage(graph, coordinator, motion):
    page = graph(reduced_motion=motion)
    last = coordinator.payload["recorded"][0]["passes"][-1]
    click(page, last)
    page.wait_for_function("widget.stage")
    page.evaluate("widget.stage.goTo(0)")
    page.wait_for_function(
        "+document.querySelector('.here').getAttribute('cx') === widget.positions.x[0]"
        " && +document.querySelector('.here').getAttribute('cy') === widget.positions.y[0]"
    )
    assert page.evaluate("widget.selected") == last


@pytest.mark.parametrize(
    ("request_", "message"),
    [
        ("async () => ({ error: 'no <img src=x>' })", "no <img src=x>"),
        ("async () => { throw new Error('Python did not start.') }", "Python did not start."),
        ("async () => null", "Python did not reply."),
    ],
)
def test_shows_request_errors(graph, coordinator, request_, message):
    page = graph(request=request_)
    click(page, find_unrecorded_point(coordinator.payload))
    page.wait_for_function(
        "text => document.querySelector('.cl-map > footer .cl-note').textContent === text", arg=message
    )
    assert page.evaluate("widget.stage") is None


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
    assert page.evaluate("Math.max(...widget.positions.x) < document.querySelector('.plot').clientWidth")
    assert axe(page) == []


def test_large_graph_starts_collapsed(graph, vote):
    page, payload = graph(vote.payload), vote.payload
    visible = page.evaluate("widget.positions.x.flatMap((x, i) => isNaN(x) ? [] : [i])")
    bivalent = [i for i, kind in enumerate(payload["kind"]) if len(payload["kinds"][kind]["valency"]) > 1]
    successors, point = (
        {to for i in bivalent for to in get_successors(payload, i)},
        next(iter(get_successors(payload, visible[-1]))),
    )
    assert len(bivalent) == 25 and set(visible) == {*bivalent, *successors} and len(visible) < 150
    page.evaluate("at => widget.select(at)", point)  # selecting a hidden point expands the graph
    assert page.evaluate("widget.positions.x.every(x => !isNaN(x))")
    page.get_by_role("button", name="Show fewer").click()
    assert page.evaluate("widget.positions.x.filter(x => !isNaN(x)).length") == len(visible)


def get_successors(payload, i):
    return [i + offset for offset in payload["edges"][i][::2]]
