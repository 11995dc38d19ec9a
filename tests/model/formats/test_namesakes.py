"""A saved run is replayed only by a class that gives its decisions."""

import json
import subprocess
import sys
from inspect import getsource

import pytest

from consensus_lab import Crash, Node, ProtocolError, Run, System, protocols, simulate
from consensus_lab.protocols.voting import majority

LISTING = getsource(majority)


def run_cell(code):
    """Return the vote that a chapter's cell defines, in a module that no other test uses."""
    namespace = {"__name__": "chapter_with_namesakes"}
    exec(code, namespace)
    return namespace["MajorityVote"]


def vote(protocol):
    return simulate(System(protocol, 3, {0: "red"}), seed=1, faults=[(0, Crash(2))])


def define(value):
    class Stubborn(Node):
        def start(self):
            self.decide(value)

        def receive(self, sender, message):
            pass

    return Stubborn


def test_class_from_the_same_module_comes_first_and_a_namesake_must_agree():
    unedited = run_cell(LISTING)
    for protocol in unedited, protocols.MajorityVote:
        assert Run.from_json(vote(protocol).to_json()).system.classes[0] is protocol
    text = vote(unedited).to_json()

    edited = run_cell(LISTING.replace("self.majority", "len(self.nodes)"))
    assert not vote(edited).decisions
    assert Run.from_json(vote(edited).to_json()).system.classes[0] is edited
    assert Run.from_json(text).decisions == {0: "red", 1: "red"}


@pytest.mark.parametrize(("old", "new"), [("red", "blue"), (1, True)])
def test_class_that_was_defined_again_is_refused_unless_it_is_passed(old, new):
    text = Run(System(define(old), 1)).to_json()
    redefined = define(new)
    with pytest.raises(ProtocolError, match=r"'Stubborn' must give the decisions that were saved.*protocol="):
        Run.from_json(text)
    assert Run.from_json(text, redefined).decisions[0] is new


def test_decision_that_has_no_json_form_is_saved_without_its_value():
    run = Run(System(define(1j), 1))
    assert json.loads(run.to_json())["decisions"] == [[0]] and Run.from_json(run.to_json()) == run


@pytest.mark.ci
def test_fresh_process_says_what_to_import_and_then_opens_the_run():
    script = """
import sys
from consensus_lab import ProtocolError, Run
texts = sys.stdin.read().splitlines()
for text in texts:
    try:
        Run.from_json(text)
    except ProtocolError as error:
        print(error)
import consensus_lab.protocols
print([Run.from_json(text).decisions for text in texts])
"""
    run = vote(protocols.MajorityVote)
    texts = [run.to_json(), json.dumps(run.to_object()), vote(run_cell(LISTING)).to_json()]
    printed = subprocess.check_output([sys.executable, "-c", script], input="\n".join(texts), text=True)
    *errors, decisions = printed.splitlines()
    assert ["import consensus_lab.protocols" in error for error in errors] == [True, True, False]
    assert "import chapter_with_namesakes" in errors[-1]
    assert decisions == str([run.decisions] * 3)
