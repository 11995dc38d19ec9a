"""Detection and reporting of a missing browser."""

import subprocess
import sys
from types import SimpleNamespace

import pytest

from tests import prerequisites


@pytest.mark.parametrize(("ci", "status"), [("", 0), ("true", 1)])
def test_missing_browser_is_reported_and_fails_only_in_ci(ci, status, tmp_path, pytestconfig):
    source = "from tests.prerequisites import *\ndef test_example(): skip_or_fail(NO_BROWSER)\n"
    (tmp_path / "test_example.py").write_text(source)
    environment = {"CI": ci, "PATH": "", "PYTHONPATH": pytestconfig.rootpath, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-p", "tests.prerequisites"]
    result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True)
    assert result.returncode == status
    assert prerequisites.NO_BROWSER in result.stdout


@pytest.mark.parametrize("location", ["Applications/Google Chrome.app/Contents/MacOS/Google Chrome", "playwright"])
def test_finds_browser_outside_path(location, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(prerequisites, "BROWSERS", [name for name in prerequisites.BROWSERS if name.startswith("~")])
    playwright = SimpleNamespace(chromium=SimpleNamespace(executable_path=tmp_path / "playwright"))
    assert prerequisites.find_chromium(playwright) is None
    browser = tmp_path / location
    browser.parent.mkdir(parents=True, exist_ok=True)
    browser.touch(mode=0o755)
    assert str(prerequisites.find_chromium(playwright)) == str(browser)
