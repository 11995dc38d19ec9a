"""pdb works in a handler, whose own output is still captured."""

import subprocess
import sys

import pytest

PROGRAM = """
from consensus_lab import Node, Propose, Run, System, always, explore, fuzz, simulate

class Solo(Node):
    def start(self):
        self.words = {"a": 1, "b": 2}

    def propose(self, value):
        print("captured")
        %s
        self.decide(value * len({*self.words.values()} - {1}))

    def receive(self, sender, message):
        pass

system = System(Solo, 1, {0: "red"})
%s
print("finished")
"""
TOOLS = ["simulate(system)", "Run(system, [Propose(0, 'red')]).last", "explore(system)", "fuzz(system, schedules=1)"]


def debug(tmp_path, tool, commands, statement="breakpoint()"):
    (script := tmp_path / "script.py").write_text(PROGRAM % (statement, tool), encoding="utf-8")
    return subprocess.run([sys.executable, script], input=commands, capture_output=True, text=True)


@pytest.mark.ci
@pytest.mark.parametrize("tool", TOOLS)
@pytest.mark.parametrize("statement", ["breakpoint()", "import pdb; pdb.set_trace()"])
def test_debugger_answers(tmp_path, tool, statement):
    output = debug(tmp_path, tool, "p value * 2\nprint(6 * 7)\nnext\n" + "continue\n" * 100, statement).stdout
    assert all(text in output for text in ("propose()", "(Pdb)", "redred", "42", "finished"))
    assert "captured" not in output


@pytest.mark.ci
@pytest.mark.parametrize("tool", TOOLS[:3])
def test_repeated_calls_do_not_stop(tmp_path, tool):
    output = debug(tmp_path, tool, "continue\n" * 10).stdout
    assert output.count("(Pdb)") == 1 and "finished" in output


@pytest.mark.ci
@pytest.mark.parametrize("tool", TOOLS)
def test_quitting_the_debugger_is_not_a_failure_of_the_protocol(tmp_path, tool):
    process = debug(tmp_path, tool, "quit\n")
    assert process.stdout.count("(Pdb)") == 1 and "finished" not in process.stdout
    assert "HandlerError" not in process.stderr
