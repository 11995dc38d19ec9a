"""Skip the tests that need a missing browser or development tool, and say so at the end.

With ``CI=true`` they fail instead.
"""

import os

import pytest

NO_BROWSER = "No browser found. Install Chrome or Chromium, or run `.venv/bin/playwright install chromium`."
NO_TOOLS = (
    "These need the development tools. Run `pip install -r tools/requirements/requirements-dev.txt`, or `make test`."
)
# The modules that tests import, and that only requirements-dev.txt installs.
DEVELOPMENT_MODULES = {"axe_playwright_python", "distributed", "grimp", "hypothesis", "playwright", "pyright"}


def is_ci():
    return os.environ.get("CI", "").lower() in ("true", "1")


def skip_or_fail(reason):
    if is_ci():
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)


def is_missing_tool(error):
    """Return whether an error, or one that caused it, is the failed import of a development tool."""
    while error is not None:
        if isinstance(error, ModuleNotFoundError) and str(error.name).partition(".")[0] in DEVELOPMENT_MODULES:
            return True
        error = error.__cause__
    return False


def skip_if_tool_is_missing(node, report, exception):
    if exception and is_missing_tool(exception.value) and not is_ci():
        report.outcome = "skipped"
        report.longrepr = str(node.path), 0, f"Skipped: {NO_TOOLS}"
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector):
    report = yield
    return skip_if_tool_is_missing(collector, report, getattr(getattr(report, "call", None), "excinfo", None))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    report = yield
    return skip_if_tool_is_missing(item, report, call.excinfo)


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter):
    for reason in NO_BROWSER, NO_TOOLS:
        if count := sum(reason in report.longrepr[2] for report in terminalreporter.stats.get("skipped", ())):
            terminalreporter.write_line(f"{count} skipped: {reason}", yellow=True, bold=True)
