"""The pytest plugin adds runs to the reports of failed tests."""

import subprocess
import sys

import pytest

from consensus_lab import System, explore, fuzz, simulate, verdict
from consensus_lab.cli.pytest_plugin import REPORTED_CLASSES
from consensus_lab.protocols import Coordinator

USER_TESTS = """\
from consensus_lab import System, explore, fuzz, simulate, verdict
from consensus_lab.protocols import Coordinator, TieBreakVote


def test_verdict():
    assert verdict(TieBreakVote, 2)


def test_graph():
    graph = explore(System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=2))
    assert not graph.violations


def test_fuzz():
    result = fuzz(System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=2), seed=0)
    assert result.run is None


def test_corrupt_run():
    run = simulate(System(Coordinator, 3, {0: "red"}))
    vars(run).clear()
    assert False


def test_passing():
    run = simulate(System(Coordinator, 3, {0: "red"}))
    assert run.decisions
"""


def run_pytest(folder, *arguments):
    """Run pytest in a folder without slow-loading plugins, and return its output."""
    disable_plugins = (
        part for plugin in ("cacheprovider", "nbval", "hypothesispytest", "anyio") for part in ("-p", f"no:{plugin}")
    )
    command = [sys.executable, "-m", "pytest", *disable_plugins, "--pages", "pages", *arguments]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True).stdout


def test_reported_classes_match_result_types():
    """The plugin names these classes in strings, and would silently skip a module that has moved."""
    system = System(Coordinator, 2, {0: "red"})
    results = simulate(system), explore(system), fuzz(system, schedules=1), verdict(Coordinator, 2)
    classes = tuple(getattr(sys.modules[module], name) for module, name in REPORTED_CLASSES.items())
    assert all(isinstance(result, classes) for result in results)
    assert [cls.__module__ for cls in classes] == list(REPORTED_CLASSES)


def test_failure_report_includes_run_and_replay(tmp_path):
    (tmp_path / "test_user.py").write_text(USER_TESTS, encoding="utf-8")
    output = run_pytest(tmp_path, "test_user.py")
    assert "4 failed, 1 passed" in output and "cannot be shown: AttributeError" in output
    assert (
        "8 of 8 proposal assignments" in output
        and "A proposes red" in output
        and "Agreement     VIOLATED in 6 steps" in output
    )
    pages = sorted((tmp_path / "pages").iterdir())
    assert len(pages) == 3 and all("proposes red" in page.read_text(encoding="utf-8") for page in pages)
    assert all(str(page.relative_to(tmp_path)) in output for page in pages)


@pytest.mark.slow
@pytest.mark.parametrize("body", ["assert explore(system).results", "report = explore(system).results; assert report"])
def test_failure_report_shows_checker_report_once(tmp_path, body):
    source = f"""
from consensus_lab import System, explore
from consensus_lab.protocols import MajorityVote

def test_report():
    system = System(MajorityVote, 2, {{0: "red", 1: "blue"}})
    {body}
"""
    (tmp_path / "test_user.py").write_text(source, encoding="utf-8")
    output = run_pytest(tmp_path, "test_user.py")
    assert "cannot be shown" not in output
    assert output.count("Termination is violated at step 6") == output.count("Replay: ") == 1


@pytest.mark.slow
def test_failure_report_summarizes_long_run(tmp_path):
    source = """
from consensus_lab import Crash, Restart, Run, System
from consensus_lab.protocols import Coordinator

def test_long_run():
    run = Run(System(Coordinator, 3), [Crash(0), Restart(0)] * 6_000)
    assert False
"""
    (tmp_path / "test_user.py").write_text(source, encoding="utf-8")
    output = run_pytest(tmp_path, "test_user.py")
    assert "12000 events> is too long to show" in output
    assert len(output.splitlines()) < 100
