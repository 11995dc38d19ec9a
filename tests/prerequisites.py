"""Skip tests that need a missing browser, and say so at the end. With ``CI=true`` they fail instead."""

import os

import pytest

NO_BROWSER = "No browser found. Install Chrome or Chromium, or run `.venv/bin/playwright install chromium`."


def skip_or_fail(reason):
    if os.environ.get("CI", "").lower() in ("true", "1"):
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter):
    if count := sum(NO_BROWSER in report.longrepr[2] for report in terminalreporter.stats.get("skipped", ())):
        terminalreporter.write_line(f"{count} skipped: {NO_BROWSER}", yellow=True, bold=True)
