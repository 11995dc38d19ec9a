"""Type checkers and editors find errors in a user's protocol, without false positives."""

import json
import os
import subprocess
import sys
from pathlib import Path

import jedi
import pyright
import pytest

from tests.model.contract import CONTRACT

ROOT = Path(__file__).resolve().parent.parent.parent
PROTOCOL = """
from typing import Literal

from consensus_lab import Message, Node, Run, System, explore, fuzz, simulate, verdict

class Hello(Message):
    name: str

class Reply(Message):
    name: str
    times: int = 1

class Greeter(Node):
    greeted: frozenset[str] = frozenset()

    def receive(self, sender, message):
        match message:
            case Hello(name) if sender != self.id:
                self.greeted |= {name}
                self.send(sender, Reply(name))
            case Reply(_, times):
                self.set_timer("again", after=2 * times)

    def timeout(self, timer):
        self.broadcast(Hello(f"one of {len(self.nodes)}"))

system = System(Greeter, n=2, proposals={0: "red"})
run = simulate(system, seed=7)
explore(system, reduce=False, seconds=0.5)
fuzz(system, seconds=0.5)
verdict(Greeter, values=(1, 2, 3))
"""
TYPE_ERRORS = {
    "Hello()": 'Argument missing for parameter "name"',
    "Hello('x', 'y')": "Expected 1 positional argument",
    "Hello(3)": '"Literal[3]" is not assignable to "str"',
    "Reply('x', tmies=2)": 'No parameter named "tmies"',
    "Hello('x').name = 'y'": 'Attribute "name" is read-only',
    "Hello('x').nmae": 'Attribute "nmae" is unknown',
    "run.decisons": 'Attribute "decisons" is unknown',
    "explore(system).stuk": 'Attribute "stuk" is unknown',
    "verdict(Greeter).stauts": 'Attribute "stauts" is unknown',
    "status: Literal['holds'] = verdict(Greeter).status": 'is not assignable to declared type "Literal',
    "system.initial().in_flight[0].sender.value": 'Attribute "value" is unknown',
    "system.step(system.initial(), 'crash')": 'cannot be assigned to parameter "event" of type "Event"',
    "simulate(system, sede=7)": 'No parameter named "sede"',
    "def steps(run: Run): return run.step": 'Attribute "step" is unknown',
    "class Rude(Greeter):\n    def start(self): self.sned(0, Hello('x'))": 'Attribute "sned" is unknown',
}


@pytest.fixture(scope="module")
def diagnostics(tmp_path_factory):
    """Run pyright on the user scripts and return (line, severity, message) lists by script name."""
    folder = tmp_path_factory.mktemp("user")
    scripts = {"contract": CONTRACT, "protocol": PROTOCOL + "\n".join(TYPE_ERRORS)}
    for name, script in scripts.items():
        (folder / f"{name}.py").write_text(script, encoding="utf-8")
    process = subprocess.run(
        [sys.executable, "-m", pyright.__name__, "--pythonpath", sys.executable, "--outputjson", folder],
        cwd=folder,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
    )
    by_script = {name: [] for name in scripts}
    for diagnostic in json.loads(process.stdout)["generalDiagnostics"]:
        if diagnostic.get("rule") != "reportUnusedExpression":  # normal in notebook cells
            line = diagnostic["range"]["start"]["line"]
            by_script[Path(diagnostic["file"]).stem].append((line, diagnostic["severity"], diagnostic["message"]))
    return by_script


@pytest.mark.slow
def test_correct_protocol_has_no_diagnostics(diagnostics):
    assert diagnostics["contract"] == []
    assert [line for line, *_ in diagnostics["protocol"] if line < PROTOCOL.count("\n")] == []


@pytest.mark.ci
@pytest.mark.parametrize("snippet", TYPE_ERRORS)
def test_type_error_is_reported(diagnostics, snippet):
    before, _, _ = (PROTOCOL + "\n".join(TYPE_ERRORS)).rpartition(snippet)
    lines = range(before.count("\n"), before.count("\n") + snippet.count("\n") + 1)
    ((severity, message),) = [
        (severity, message) for line, severity, message in diagnostics["protocol"] if line in lines
    ]
    assert severity == "error" and TYPE_ERRORS[snippet] in message


@pytest.mark.slow
def test_completion_shows_message_fields():
    typed = f"{PROTOCOL}\nReply"
    (completion,) = jedi.Script(typed).complete()
    assert [signature.to_string() for signature in completion.get_signatures()] == ["Reply(name: str, times: int=1)"]
