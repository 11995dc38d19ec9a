"""Find a browser for the tests, installing one if necessary.

An installed Chrome or Chromium comes first, then Playwright's own Chromium, which is downloaded to the user's cache,
and then Debian's package if the user is already root. This script never uses sudo. Ending up without a browser isn't
an error here: pytest reports what it had to skip, and fails if ``CI=true``.
"""

import os
import shutil
import sys

from playwright.sync_api import sync_playwright

from consensus_lab.widgets.figure.export import find_chromium
from tools.bootstrap import quote_output, run

APT_INSTALL = ["apt-get", "-qq", "-y", "install", "--no-install-recommends", "fonts-dejavu-core"]


def list_installers():
    """Yield a description and a command for each way to get a browser, in order of preference."""
    yield "Downloading Playwright's Chromium", [sys.executable, "-m", "playwright", "install", "--no-shell", "chromium"]
    if shutil.which("apt-get") and os.geteuid() == 0:
        yield "Updating apt's package lists", ["apt-get", "-qq", "update"]
        for package in "chromium-headless-shell", "chromium":
            yield f"Installing {package} with apt", [*APT_INSTALL, package]


def install_browser(playwright):
    """Run the installers in turn until there is a browser."""
    for description, command in list_installers():
        if find_chromium(playwright):
            return
        print(f"{description}...", end=" ", flush=True)
        result = run(command, env=os.environ | {"DEBIAN_FRONTEND": "noninteractive"})
        print(f"failed. {quote_output(result)}" if result.returncode else "done")


if __name__ == "__main__":
    with sync_playwright() as playwright:
        install_browser(playwright)
