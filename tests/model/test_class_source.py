"""Tests for extracting a protocol's source from notebook cells."""

import json

import pytest

from consensus_book.sources import load_source
from consensus_book.worker import handle_request_json
from consensus_lab.protocols import MajorityVote
from consensus_lab.user_code import collect_source
from tests.kernels import run_cells

CELLS = [
    "from consensus_lab import Message, Node, System, simulate\nimport math",
    "WORDS = ('yes', 'no')\nclass Vote(Message):\n    text: str",
    "%%time\nunrelated = 1",
    "def first(values):\n    return sorted(values)[0]",
    "class Silent(Node):\n    def receive(self, sender, message):\n        pass",
    "class Old(Node):\n    heard: frozenset = frozenset()\n    def receive(self, sender, message):\n        pass",
    """class Loud(Silent):
    heard: frozenset = frozenset()

    def propose(self, value):
        self.broadcast(Vote(value))

    def receive(self, sender, message):
        match message:
            case Vote(text) if text in WORDS:
                self.heard |= {text}
                self.decide(first(self.heard))""",
    """import json
from consensus_lab.user_code import collect_source
run = simulate(System(Loud, 3, {0: "yes"}), seed=1).to_object()
print(json.dumps({"source": collect_source([Loud]), "run": run}))""",
]


@pytest.fixture(scope="module")
def notebook_output():
    """Execute the notebook and return the JSON that its last cell prints."""
    return json.loads(run_cells(*CELLS))


@pytest.mark.ci
def test_source_contains_only_class_and_dependencies(notebook_output):
    names = {}
    exec(notebook_output["source"], names)
    assert {"Loud", "Silent", "Vote", "WORDS", "first", "Node", "Message"} <= names.keys()
    assert not {"Old", "unrelated", "math", "run"} & names.keys()


@pytest.mark.ci
def test_request_handler_loads_extracted_source(notebook_output):
    request = json.dumps({"type": "continue", "run": notebook_output["run"], "at": 1, "seed": 4})
    reply = json.loads(handle_request_json(request, notebook_output["source"]))
    assert reply["scene"]["protocol"] == "Loud" and len(reply["scene"]["steps"]) > 1


@pytest.mark.ci
def test_source_field_in_request_is_not_executed(notebook_output):
    request = {"type": "continue", "run": notebook_output["run"], "at": 1, "seed": 4, "source": "raise SystemExit"}
    assert "scene" in json.loads(handle_request_json(json.dumps(request), notebook_output["source"]))


def test_importable_protocol_needs_no_source():
    assert collect_source([MajorityVote]) == ""


def test_variable_that_shares_its_name_with_a_parameter_is_not_collected(monkeypatch):
    cell = """
FEE = 1
class Account:
    initial = 0
    def apply(self, balance):
        return balance - FEE
balance = Account.initial
"""
    monkeypatch.setattr("consensus_lab.user_code._iter_sources", lambda: [cell])
    namespace = load_source(collect_source([type("Account", (), {"__module__": "__main__"})]))
    assert namespace["Account"]().apply(5) == 4 and "balance" not in namespace


def test_variable_that_shares_its_name_with_a_field_is_not_collected(monkeypatch):
    cell = """
patience = 3
class Poll:
    votes: dict = {}
    patience = patience
votes = Poll().votes
"""
    monkeypatch.setattr("consensus_lab.user_code._iter_sources", lambda: [cell])
    namespace = load_source(collect_source([type("Poll", (), {"__module__": "__main__"})]))
    assert namespace["Poll"].patience == 3 and "votes" not in namespace
