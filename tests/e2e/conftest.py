"""Fixtures for mounting widgets in the harness page."""

import pytest

from tests.browser import page_factory, serve_directory
from tests.e2e.harness import PYTHON, WidgetHarness, write_page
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
