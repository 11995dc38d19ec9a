"""Fixtures for mounting widgets in the harness page."""

import pytest

from tests.browser import page_factory, serve_directory
from tests.e2e.harness import PYTHON, WidgetHarness, write_page
from tests.e2e.sharing import go_to, open_tab
from tools.serve import Handler


@pytest.fixture(scope="session")
def harness_url(tmp_path_factory):
    """Serve the harness page over HTTP, because incognito Chromium sometimes loses storage on file:// URLs."""
    folder = tmp_path_factory.mktemp("harness")
    write_page(folder)
    with serve_directory(folder, Handler) as address:
        yield f"{address}/page.html"


@pytest.fixture(scope="session")
def _session_harness(chromium, harness_url):
    with page_factory(chromium) as new_page:
        yield WidgetHarness(new_page(), harness_url), new_page.check


@pytest.fixture
def harness(_session_harness):
    """Yield the shared harness and reset it after the test.

    Tests that patch browser globals such as `Storage.prototype` must open their own page.
    """
    shared, check = _session_harness
    yield shared
    shared.reset()
    check()


@pytest.fixture
def show(harness):
    """Return a function that mounts a widget, as in ``show(widget, width=390, color_scheme="dark")``.

    Pass ``request="null"`` to disable Python.
    """

    def show(widget, request=PYTHON, payload=None, fragment="", **media):
        harness.emulate(**media)
        return harness.show(widget.kind, payload or widget.payload, request, fragment)

    return show


@pytest.fixture
def stage(harness):
    """Return a function that mounts a stage, with reduced motion unless it is called with ``**ANIMATED``.

    `request` is the source of a JavaScript function that takes a message and an abort signal.
    """

    def stage(scenes, request="null", fragment="", step=None, tab=None, **media):
        # The whole stage is in view, so that no scrolling moves it under the mouse.
        harness.emulate(**{"width": 892, "height": 1400, "reduced_motion": "reduce", **media})
        page = harness.show("stage", scenes, request=request, fragment=fragment)
        if step is not None:
            go_to(page, step)
        if tab:
            open_tab(page, tab)
        return page

    return stage
