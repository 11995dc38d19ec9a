"""Finding, installing and doing without a browser or the development tools."""

import os
import subprocess
import sys
from types import SimpleNamespace

import pytest

from consensus_lab.widgets.figure import export as recording
from tests import prerequisites
from tools import install_browser
from tools.cache import ROOT

NEEDS_BROWSER = """
from tests.prerequisites import NO_BROWSER, skip_or_fail

def test_example():
    skip_or_fail(NO_BROWSER)
"""


@pytest.fixture
def playwright(tmp_path, monkeypatch):
    """Hide the machine's browsers, and return a stand-in for Playwright that has none yet."""
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(recording, "BROWSERS", [name for name in recording.BROWSERS if name[0] == "~"])
    return SimpleNamespace(chromium=SimpleNamespace(executable_path=tmp_path / "playwright"))


def write_program(path, status=0):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\nexit {status}\n")
    path.chmod(0o755)


@pytest.mark.ci
@pytest.mark.parametrize(("ci", "status"), [("", 0), ("true", 1)])
def test_missing_browser_is_reported_and_fails_only_in_ci(ci, status, tmp_path, pytestconfig):
    (tmp_path / "test_example.py").write_text(NEEDS_BROWSER)
    environment = {"CI": ci, "PATH": "", "PYTHONPATH": pytestconfig.rootpath, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-p", "tests.prerequisites"]
    result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True)
    assert result.returncode == status
    assert prerequisites.NO_BROWSER in result.stdout


@pytest.mark.parametrize("location", ["Applications/Google Chrome.app/Contents/MacOS/Google Chrome", "playwright"])
def test_finds_browser_outside_path(location, tmp_path, playwright):
    assert recording.find_chromium(playwright) is None
    write_program(tmp_path / location)
    assert str(recording.find_chromium(playwright)) == str(tmp_path / location)


def test_finds_windows_browser_without_starting_it(tmp_path, playwright):
    path = tmp_path / "AppData/Local/Google/Chrome/Application/chrome.exe"
    write_program(path, status=1)
    assert recording.find_chromium(playwright) == str(path)


def test_ignores_browser_that_does_not_start(playwright):
    write_program(playwright.chromium.executable_path, status=127)
    assert recording.find_chromium(playwright) is None


@pytest.mark.parametrize(("user", "programs"), [(1000, {sys.executable}), (0, {sys.executable, "apt-get"})])
def test_uses_apt_only_as_root(user, programs, tmp_path, monkeypatch):
    write_program(tmp_path / "apt-get")
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("os.geteuid", lambda: user)
    commands = [command for _, command in install_browser.list_installers()]
    assert "playwright" in commands[0]
    assert {command[0] for command in commands} == programs


def test_stops_installing_once_there_is_a_browser(playwright, tmp_path, monkeypatch):
    write_program(tmp_path / "download")
    installers = [
        ("Failing", ["false"]),
        ("Working", ["cp", "-p", str(tmp_path / "download"), str(playwright.chromium.executable_path)]),
        ("Unnecessary", ["touch", str(tmp_path / "unnecessary")]),
    ]
    monkeypatch.setattr(install_browser, "list_installers", lambda: installers)
    install_browser.install_browser(playwright)
    assert recording.find_chromium(playwright)
    assert not (tmp_path / "unnecessary").exists()


def run_without_development_tools(*arguments, ci=""):
    hidden = dict.fromkeys(prerequisites.DEVELOPMENT_MODULES)
    script = f"import sys, pytest; sys.modules.update({hidden}); sys.exit(pytest.main())"
    command = [sys.executable, "-c", script, "-p", "nbval.plugin", "-p", "pytest_timeout", *arguments]
    environment = os.environ | {"CI": ci, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    return subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True)


@pytest.mark.ci
def test_pytest_runs_what_it_can_and_says_in_one_line_what_the_rest_needs():
    files = "tests/model/test_script.py", "tests/model/test_step.py"
    result = run_without_development_tools(*files)
    assert result.returncode == 0 and " passed" in result.stdout
    assert result.stdout.count("pip install -r tools/requirements/requirements-dev.txt") == 1
    assert run_without_development_tools(*files, ci="true").returncode


@pytest.mark.ci
def test_nbval_needs_no_development_tools():
    result = run_without_development_tools("--collect-only", "--nbval", "book/")
    assert result.returncode == 0 and "04_paxos.ipynb" in result.stdout
