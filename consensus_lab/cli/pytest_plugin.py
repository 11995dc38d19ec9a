"""A pytest plugin that adds reports, runs, state graphs and fuzzing results to the output of failed tests.

It is installed with the package. ``pytest --pages FOLDER`` also writes an HTML replay of each such failure.
"""

import re
import sys
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

TITLE = "Consensus Lab"
MAX_EVENTS = 10_000  # replaying a longer run could delay the failure report indefinitely
# Module -> class name. These are strings so that the plugin doesn't import the checker into every pytest session.
REPORTED_CLASSES = {
    "consensus_lab.model.run": "Run",
    "consensus_lab.checker.exploration.state_graph": "StateGraph",
    "consensus_lab.checker.fuzzing.fuzz": "FuzzResult",
    "consensus_lab.checker.results": "Report",
}


def pytest_addoption(parser: pytest.Parser) -> None:
    """Register the plugin's command-line options."""
    group = parser.getgroup("consensus-lab")
    group.addoption("--pages", metavar="FOLDER", help="write an HTML replay of each failed test's run")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
    """Add any checker results in a failed test's local variables to its report."""
    report = (yield).get_result()
    if not (call.excinfo and report.failed and call.when == "call"):
        return
    for result in _find_results(call.excinfo):
        try:
            if type(result).__name__ == "Run" and len(result) > MAX_EVENTS:
                report.sections.append((TITLE, f"{result!r} is too long to show; call its transcript() method."))
                continue
            report.sections.append((TITLE, getattr(result, "results", result).transcript()))
            if item.config.option.pages:
                report.sections.append((TITLE, _write_replay(result, Path(item.config.option.pages), item.nodeid)))
        except Exception as error:  # an exception in this hook would abort the whole session
            report.sections.append((TITLE, f"This {type(result).__name__} cannot be shown: {error!r}"))


def _find_results(excinfo: pytest.ExceptionInfo[BaseException]) -> list[Any]:
    """Find reportable objects among the traceback's locals, which include the operands of a failed assert."""
    classes = tuple(
        getattr(sys.modules[module], name) for module, name in REPORTED_CLASSES.items() if module in sys.modules
    )
    frames = [entry.frame.f_locals.values() for entry in excinfo.traceback]
    results = [value for values in frames for value in values if isinstance(value, classes)]
    attached = {id(vars(result).get("results")) for result in results}  # these reports are shown with their owner
    return list({id(result): result for result in results if id(result) not in attached}.values())


def _write_replay(result: Any, folder: Path, test_id: str) -> str:
    """Write an HTML replay if the result has a run, and return a note for the report."""
    from consensus_lab.widgets import Stage

    content = getattr(result, "results", result)  # a report or a run
    if not getattr(content, "counterexamples", True):
        return "There is no run to replay."
    folder.mkdir(parents=True, exist_ok=True)
    page = folder / (re.sub(r"\W+", "-", test_id) + ".html")
    Stage(content).to_html(page)
    return f"Replay: {page}"
