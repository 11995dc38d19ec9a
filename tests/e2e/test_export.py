"""Tests for standalone HTML export, presentation mode and embedding."""

import re

import pytest

from consensus_lab import System, simulate, verdict
from consensus_lab.protocols import MajorityVote
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.widgets import Figure, Stage
from tests.browser import serve_directory
from tests.e2e.sharing import explore, share
from tools.serve import Handler


def export_and_open(page, path, stage):
    stage.to_html(path)
    page.goto(path.as_uri())  # the fixture fails the test on any external request
    page.locator(".cl-box").wait_for()


def test_standalone_html_plays_offline(page, tmp_path):
    run = simulate(System(Raft, 5, {0: "x"}), until=60, seed=3)
    export_and_open(page, tmp_path / "run.html", Stage(run, title="A run <of> mine"))
    page.get_by_role("button", name="Step forward").click()
    page.locator(".cl-count b", has_text="1").wait_for()
    page.locator(".node").first.click()
    page.locator(".cl-inspector dl").wait_for()


def test_standalone_figure_includes_the_modules_it_needs(page, tmp_path):
    run = simulate(System(MajorityVote, 3, {0: "red"}))
    export_and_open(page, tmp_path / "run.html", Figure(run, view="spacetime", observer="B"))
    page.get_by_role("button", name="Next moment").click()
    page.locator(".cl-narration > [aria-live]", has_text="A proposes red").wait_for()


def test_standalone_html_shows_image_without_javascript(new_page, tmp_path):
    path = tmp_path / "run.html"
    Stage(simulate(System(MajorityVote, 2, {0: "red"}, names=["A'><b>", 'B"&#']), seed=1)).to_html(path)
    page = new_page(java_script_enabled=False)
    page.goto(path.as_uri())
    assert page.locator("img").evaluate("image => image.naturalWidth") > 0
    assert page.locator("b").count() == 0


@pytest.mark.slow
def test_presentation_mode_keyboard_controls(page, tmp_path):
    export_and_open(page, tmp_path / "run.html", Stage(verdict(MajorityVote)))
    page.locator(".cl-box").focus()
    size = "document.querySelector('.card-name').getBoundingClientRect().height"
    normal_size = page.evaluate(size)
    page.keyboard.press("f")
    page.locator(".cl-stage.cl-full").wait_for()
    assert page.evaluate(size) > 1.1 * normal_size
    page.keyboard.press("ArrowRight")
    page.locator(".cl-count b", has_text="1").wait_for()
    bottom = page.evaluate("document.querySelector('.cl-tools').getBoundingClientRect().bottom")
    assert bottom <= page.viewport_size["height"] + 1, "the stage fits the viewport"
    page.keyboard.press("Escape")
    page.wait_for_function("!document.querySelector('.cl-full')")


@pytest.mark.slow
def test_stage_embeds_cross_origin(site, new_page, tmp_path):
    page = new_page()
    page.add_init_script("navigator.clipboard.writeText = async text => { window.copied = text; }")
    page.goto(f"{site}/book/intro.html")
    stage = explore(page)
    stage.get_by_role("button", name="Step forward").click()
    share(stage, "Embed")
    page.wait_for_function("window.copied")
    snippet = page.evaluate("window.copied")
    assert re.fullmatch(
        r'<iframe src="http://[^"]+\?embed=1#run=[^"]+" title="[^"]+" [^<>]*></iframe><script>[^<]+</script>', snippet
    )
    text = f'<!doctype html><html lang="en"><title>Mine</title><link rel="icon" href="data:,">{snippet}</html>'
    (tmp_path / "mine.html").write_text(text, encoding="utf-8")
    with serve_directory(tmp_path, Handler) as origin:
        host_page = new_page(width=900)
        host_page.goto(f"{origin}/mine.html")
        frame = host_page.frame_locator("iframe")
        frame.locator(".cl-embed .cl-narration > [aria-live]", has_text="A proposes red, and asks").wait_for()
        assert frame.get_by_role("heading").count() == 0, "the chapter is hidden"
        link = frame.get_by_role("link", name="Open this run in Consensus Lab")
        assert "embed" not in link.get_attribute("href") and "#run=" in link.get_attribute("href")
        iframe = host_page.frames[1]
        for width in (900, 320):
            host_page.set_viewport_size({"width": width, "height": 900})
            iframe.wait_for_function("width => innerWidth <= width", arg=width)
            assert iframe.evaluate("document.documentElement.scrollWidth <= innerWidth")
            iframe.wait_for_function("innerHeight === document.querySelector('.cl-embed').offsetHeight")
