"""Skip tests that need a missing browser, and say so at the end. With ``CI=true`` they fail instead."""

import os
import shutil
from pathlib import Path

import pytest

BROWSERS = (
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "~/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
)
NO_BROWSER = "No browser found. Install Chrome or Chromium, or run `.venv/bin/playwright install chromium`."


def find_chromium(playwright):
    """Return the path of a system browser or of Playwright's own, or None."""
    candidates = (*BROWSERS, playwright.chromium.executable_path)
    return next(filter(None, (shutil.which(Path(name).expanduser()) for name in candidates)), None)


def skip_or_fail(reason):
    if os.environ.get("CI", "").lower() in ("true", "1"):
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter):
    if count := sum(NO_BROWSER in report.longrepr[2] for report in terminalreporter.stats.get("skipped", ())):
        terminalreporter.write_line(f"{count} skipped: {NO_BROWSER}", yellow=True, bold=True)
