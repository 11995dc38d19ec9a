"""A class that is checked in a notebook cell gets the same result as in the editor."""

import json

import pytest
from IPython.core.interactiveshell import InteractiveShell

from consensus_book.exercises import CATALOG
from consensus_book.grading import search
from consensus_book.grading.editor.outcome_view import OutcomeView
from consensus_lab import ProtocolError
from consensus_lab.widgets.payloads import get_main_scene
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG


def check_in_cell(name, code):
    """Run the code and the lines that the editor suggests, and return the outcome and its MIME bundle."""
    shell, call = InteractiveShell(), f'CATALOG["{name}"].check({CATALOG[name].class_name})'
    result = shell.run_cell(f"{code}\nfrom consensus_book.exercises import CATALOG\n_outcome = {call}")
    shell.restore_sys_module_state()
    result.raise_error()
    return shell.user_ns["_outcome"], shell.display_formatter.format(shell.user_ns["_outcome"])[0]


def summarize(result):
    """Return a result with only the captions of its runs, whose classes are in different modules."""
    scenes = [get_main_scene(entry) for entry in (result["stage"] or {}).get("entries", ())]
    captions = [step["caption"].replace("<your code>", "notebook cell") for scene in scenes for step in scene["steps"]]
    return result | {"stage": captions}


def assert_same_as_in_editor(name, code):
    outcome, data = check_in_cell(name, code)
    expected = handle_request({"type": "check", "exercise": name, "code": code})["check"]
    del expected["class_name"]  # A cell names its class itself.
    assert summarize(OutcomeView(outcome).payload["result"]) == summarize(expected)
    assert 'data-widget="outcome"' in data["text/html"] and data["text/plain"] == repr(outcome)
    return outcome


@pytest.mark.slow
@pytest.mark.parametrize("name", CATALOG)
def test_starter_has_the_same_result(name):
    assert not assert_same_as_in_editor(name, CATALOG[name].starter)


@pytest.mark.ci
def test_pass_and_error_have_the_same_result():
    assert assert_same_as_in_editor(EXERCISE, RIGHT)
    outcome = assert_same_as_in_editor(EXERCISE, code := WRONG.replace("self.decide(", "self.decied("))
    assert outcome.kind == "error" and "decied" in code.splitlines()[outcome.line - 1]


@pytest.mark.ci
def test_incomplete_search_can_go_further(monkeypatch):
    monkeypatch.setattr(search, "MAX_STATES", 10)
    view = OutcomeView(check_in_cell(EXERCISE, RIGHT)[0])
    assert (view.payload["result"]["kind"], view.payload["result"]["can_resume"]) == ("inconclusive", True)
    assert json.loads(view.request('{"type": "resume"}')) == {} and view.payload["result"]["kind"] == "passed"


def test_check_requires_a_class():
    with pytest.raises(ProtocolError, match=r"got 'TidyVote'; define class TidyVote\(Node\)"):
        CATALOG["off_by_one"].check("TidyVote")


def test_missing_class_is_named():
    code = CATALOG["pay_once"].starter.replace("Customer", "Buyer")
    with pytest.raises(ProtocolError, match="requires a class named Customer"):
        check_in_cell("pay_once", code)
    assert "named Customer" in handle_request({"type": "check", "exercise": "pay_once", "code": code})["check"]["why"]
