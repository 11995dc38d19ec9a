"""Browser tests for the Sweep widget."""

import json
from functools import partial

import pytest

from consensus_lab.widgets import Sweep
from consensus_lab.widgets.dispatch import handle_request
from tests.e2e.harness import PYTHON

NODES, SPREAD, LOSS = range(3)


@pytest.fixture(scope="module")
def widget():
    return Sweep("split", seeds=40)


@pytest.fixture
def sweep(show, widget):
    """Return a function that shows the sweep and exposes its latest request as `window.lastRequest`."""
    return partial(show, widget, request=f"message => window.lastRequest = ({PYTHON})(message)", width=892)


def set_slider(page, index, value):
    page.locator(".settings input").nth(index).fill(str(value))


def wait_until_done(page, runs):
    page.wait_for_function("runs => !widget.running && widget.result.runs === runs", arg=runs)


def get_percentages(page):
    return page.locator(".estimate b").all_inner_texts()


def test_shows_recorded_results_without_python(sweep, widget):
    page = sweep(request="null")
    first = widget.payload["recorded"][2]
    assert get_percentages(page) == [row["text"] for row in first["rows"]]
    assert page.locator(".cl-caption").inner_text() == first["caption"]
    set_slider(page, NODES, 3)
    assert get_percentages(page)[2] == "0.0%" and "none ever will" in page.locator(".cl-caption").inner_text()
    assert page.locator(".cl-tools .key").inner_text() == "before: 4 nodes, spread 1, no loss"
    set_slider(page, LOSS, 4)
    assert "Open the chapter in a notebook" in page.locator(".cl-note").inner_text()
    assert page.evaluate("widget.result.point.loss") == 0


def test_batches_match_python_and_can_be_stopped_and_resumed(sweep):
    page = sweep()
    page.evaluate("window.seen = []; new MutationObserver(() => seen.push(widget.result.runs))"
                  ".observe(document.querySelector('.cl-meta'), { childList: true })")  # fmt: skip
    set_slider(page, SPREAD, 5)
    page.wait_for_function("widget.result.runs > 60")
    page.get_by_role("button", name="Stop").click()
    stopped = page.evaluate("widget.result.runs")
    page.evaluate("lastRequest")  # waits for the batch in flight
    assert page.evaluate("widget.result.runs") == stopped < 1000
    batch = {"type": "sweep", "experiment": "split", "point": {"n": 4, "spread": 0.7, "loss": 0}, "counts": {}}
    assert page.evaluate("widget.result.counts") == handle_request(batch | {"seeds": stopped})["sweep"]["counts"]
    page.get_by_role("button", name=f"{1000 - stopped} more votes").click()
    wait_until_done(page, 1000)
    seen = page.evaluate("seen")
    assert len(set(seen)) > 4 and seen == sorted(seen) and seen[-1] == 1000
    assert page.locator(".cl-meta").inner_text() == "1,000 votes"
    assert page.locator("[role=status]").inner_text() == page.locator(".cl-caption").inner_text()
    page.get_by_role("button", name="1,000 more votes").click()
    page.wait_for_function("widget.result.runs > 1000")


def test_caches_results_and_ignores_stale_replies(sweep):
    page = sweep()
    set_slider(page, LOSS, 5)
    page.wait_for_function("widget.running && widget.result.runs > 0")
    set_slider(page, LOSS, 0)
    assert page.evaluate("[widget.running, widget.result.runs, widget.result.point.loss]") == [False, 40, 0]
    page.evaluate("lastRequest")  # waits for the batch in flight
    assert page.evaluate("[widget.result.runs, widget.result.point.loss]") == [40, 0]
    set_slider(page, LOSS, 5)
    assert page.evaluate("widget.result.runs") > 0


@pytest.mark.parametrize(
    "request_, message",
    [
        ("async () => ({ error: 'n is 99 <img src=x>' })", "n is 99 <img src=x>"),
        ("async () => { throw new Error('Python did not start.') }", "Python did not start."),
        ("async () => null", "Python did not reply."),
    ],
)
def test_request_error_keeps_recorded_results(sweep, request_, message):
    page = sweep(request=request_)
    page.get_by_role("button", name="more votes").click()
    page.wait_for_function("document.querySelector('.cl-note').textContent !== ''")
    assert page.locator(".cl-note").inner_text() == message
    assert page.evaluate("[widget.result.runs, widget.running]") == [40, False]


def test_escapes_markup(sweep, widget):
    evil = "<img src=x onerror=alert(1)>"
    payload = json.loads(json.dumps(widget.payload))
    payload["title"] = payload["settings"][0]["label"] = evil
    for result in payload["recorded"]:
        result["caption"] = result["name"] = result["rows"][0]["label"] = result["rows"][0]["between"] = evil
    page = sweep(payload=payload)
    set_slider(page, NODES, 1)
    assert page.locator("img, #here script").count() == 0
    assert page.locator(".cl-title").inner_text() == evil


def test_sliders_are_labeled_and_keyboard_operable(sweep):
    page = sweep()
    slider = page.get_by_role("slider", name="Nodes")
    slider.focus()
    page.keyboard.press("ArrowRight")
    assert page.evaluate("widget.result.point.n") == 5
    assert page.get_by_role("slider", name="Messages lost").get_attribute("aria-valuetext") == "none"


def test_destroy_restores_fallback(sweep):
    page = sweep()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


@pytest.mark.parametrize("options", [{}, {"width": 320, "color_scheme": "dark"}], ids=str)
def test_accessible_and_fits_viewport(sweep, axe, options):
    page = sweep(**options)
    set_slider(page, LOSS, 5)
    page.wait_for_function("widget.result.runs > 100 && widget.result.counts.waits")
    page.get_by_role("button", name="Stop").click()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert axe(page) == []


def test_static_picture_matches_results(page, widget):
    page.set_content(f'<html lang="en"><title>Picture</title>{widget.picture.image}')
    assert page.locator("img").evaluate("image => image.decode().then(() => image.naturalWidth)") == 700
    first = widget.payload["recorded"][2]
    assert first["caption"] in widget.picture.alt and first["rows"][2]["text"] in widget.picture.svg
