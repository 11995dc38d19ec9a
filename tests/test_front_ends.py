"""One table of protocols, checked through every front end. They must all give the same answer."""

import re
from functools import partial

import pytest

from consensus_book.editor_requests import handle_check
from consensus_book.grading.exercise import Case, Exercise
from consensus_book.grading.submission import load_submission
from consensus_lab import ProtocolError, explore, fuzz, verdict
from consensus_lab.model.properties.definitions import CONSENSUS
from tests.verdict_table import TABLE, Row

REGISTER = """
    pass

from consensus_lab import RecordingNode
from consensus_lab.checker import Linearizable
from consensus_lab.protocols import Read, RegisterMachine

class Subject(RecordingNode):
    decides = False

    def propose(self, value):
        self.record_call(Read())
        self.send(1 - self.id, Read())

    def receive(self, sender, message):
        if self.recorded:
            {}

properties = [Linearizable(RegisterMachine())]
"""
OUTCOME_KINDS = {"holds": "passed", "violated": "violated", "inconclusive": "inconclusive"}
every_row = pytest.mark.parametrize("row", TABLE.values(), ids=TABLE)
rows_with_properties = pytest.mark.parametrize("row", [pytest.param(r, id=key) for key, r in TABLE.items() if r.name])


@pytest.fixture
def graph(row):
    names = load_submission(row.source)
    properties = names.get("properties", CONSENSUS if names["Subject"].decides else ())
    return explore(names["system"], properties=properties)


def assert_matches(report, row):
    assert report.status == row.status and bool(report) == (row.status == "holds")
    assert row.name is None or report[row.name].status == row.status
    for name, run in report.counterexamples.items():
        assert name in run.rewind(0).then(*run.events).violations


@every_row
def test_explore(row, graph):
    assert_matches(graph.results, row)
    assert graph.violations.keys() == graph.results.counterexamples.keys()


@rows_with_properties
def test_verdict(row, graph):
    assert_matches(verdict(**graph.system.arguments, properties=graph.properties), row)


@rows_with_properties
def test_fuzz_finds_violations_but_proves_nothing(row, graph):
    search = partial(fuzz, graph.system, properties=graph.properties, schedules=25, seconds=600)
    if row.status == "inconclusive":
        with pytest.raises(ProtocolError, match=rf"  (.+, )?{row.name}[,:] "):
            search()
        return
    report = search().results
    assert_matches(report, row._replace(status="inconclusive") if row.status == "holds" else row)


@every_row
def test_notebook_shows_report_first(graph, monkeypatch):
    shown = []
    monkeypatch.setattr("IPython.display.display", lambda value, **_: shown.append(value))
    graph._ipython_display_()
    assert shown[0] == {"text/plain": str(graph.results)} and "text/html" in shown[1]


@every_row
@pytest.mark.parametrize("ending", ["", "del system"], ids=["own system", "form"])
def test_page(row, graph, ending):
    request = {"exercise": "playground", "code": f"{row.source}\n{ending}", "system": {"n": 2, **row.options}}
    answer = handle_check(request, None)["check"]
    assert (answer["kind"], answer["headline"]) == (OUTCOME_KINDS[row.status], graph.results.headline)
    if row.name:
        # From the name of an argument onward, the page has its own advice, which names a menu.
        finding = re.sub(r" \(\w+=\d+\);.*", "", graph.results[row.name].summary)
        assert any(text.startswith(f"{row.name}: {finding}") for _, text in answer["lines"])


@every_row
def test_grader(row, graph):
    case = Case(2, tuple(graph.system.proposals.items()), properties=graph.properties, sometimes=(), **row.options)
    outcome = Exercise("subject", "", "", "Subject", (case,)).check(graph.system.classes[0])
    if "timeouts" in row.options and row.status == "inconclusive":  # a student can't raise the budget
        (run,) = outcome.runs.values()
        assert outcome.kind == "unreachable" and any(node.timers for node in run.last)
    else:
        assert outcome.kind == OUTCOME_KINDS[row.status]


def test_page_says_how_to_check_linearizability():
    code = Row(REGISTER.format("self.record_return(1)"), "Linearizable", "violated").source
    answer = handle_check({"exercise": "playground", "code": code, "system": {"n": 2}}, None)["check"]
    assert answer["kind"] == "error" and "use fuzz(" in answer["why"]
