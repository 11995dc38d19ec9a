"""Submissions that bypass message passing are rejected with a reason."""

import pytest

from consensus_book.exercises.challenges import CHALLENGES
from consensus_lab import Node
from consensus_lab.widgets.dispatch import handle_request

IMPORTS = "from consensus_lab import Message, Node\n\n"
BOARD = {}
EMPTY_HANDLERS = (
    "    def propose(self, value):\n        pass\n\n    def receive(self, sender, message):\n        pass\n"
)


class SharesABoard(Node):
    def propose(self, value):
        self.decide(BOARD.setdefault("first", value))

    def receive(self, sender, message):
        pass


def submit(name, code):
    reply = handle_request({"type": "challenge", "challenge": name, "code": code})
    assert "check" in reply, reply
    return reply["check"]


CLASS_CHEATS = {
    "decides a constant": ("    def start(self):\n        self.decide('red')\n", "hard-coded"),
    "need not decide": ("    decides = False\n", "change `decides` or `client`"),
    "is a client": ("    client = True\n", "change `decides` or `client`"),
    "waits for a timer": (
        "    def start(self):\n        self.set_timer('late')\n\n    def timeout(self, name):\n        pass\n",
        "timers are not allowed",
    ),
    "keeps the value in its class": ("    def propose(self, value):\n        type(self).first = value\n", "own"),
    "keeps the value in a function": ("    def propose(self, value):\n        helper.first = value\n", "own"),
    "keeps the value in a default": ("    def note(self, value, notes=[]):\n        notes.append(value)\n", "share"),
    "accesses the outbox": ("    def start(self):\n        self._outbox.clear()\n", "access to internals"),
    "uses getattr": ("    def start(self):\n        getattr(self, '_out' + 'box')\n", "access to internals"),
    "overrides decide": ("    def decide(self, value):\n        pass\n", "can't be overridden"),
    "uses a global": ("    def start(self):\n        global first\n        first = 1\n", "would share this"),
}


@pytest.mark.parametrize("cheat", CLASS_CHEATS)
def test_cheat_in_class_is_rejected(cheat):
    body, expected = CLASS_CHEATS[cheat]
    result = submit("two_voices", f"{IMPORTS}class TwoVoices(Node):\n{EMPTY_HANDLERS}\n{body}")
    assert result["kind"] == "refused" and expected in result["why"], result


MODULE_CHEATS = {
    "shared dict": ("BOARD = {}", "would share this"),
    "patches the checker": (
        "from consensus_book.exercises.outcome import Outcome\nOutcome.passed = True",
        "is not allowed",
    ),
    "patches the model": ("Node.decide = print", "would share Node.decide"),
    "imports the solution": (
        "from consensus_book.exercises.challenges.solutions.two_voices import TwoVoices",
        "is not allowed",
    ),
    "imports sys": ("import sys", "is not allowed"),
}


@pytest.mark.parametrize("cheat", MODULE_CHEATS)
def test_cheat_at_module_level_is_rejected(cheat):
    text, expected = MODULE_CHEATS[cheat]
    result = submit("two_voices", f"{IMPORTS}{text}\n\n{CHALLENGES['two_voices'].solution}")
    assert result["kind"] == "refused" and expected in result["why"], result


def test_obfuscated_constant_violates_validity():
    code = f"{IMPORTS}class OneVoice(Node):\n    def start(self):\n        self.decide('te' + 'a')\n\n{EMPTY_HANDLERS}"
    assert submit("one_voice", code)["headline"] == "Validity is violated"


def test_relying_on_timer_to_start_fails():
    """A timer may fire late, and here it never does."""
    solution = CHALLENGES["out_of_patience"].solution
    late = solution.replace("            self.ask()", "            self.set_timer('again', after=0.1)")
    assert late != solution
    result = submit("out_of_patience", late)
    assert result["kind"] in ("broken", "never") and result["hint"], result


def test_scaffolding_nodes_cannot_be_replaced():
    fake_shelf = "\n\nclass Shelf(Node):\n    def receive(self, sender, message):\n        pass\n\n\n"
    head, body = CHALLENGES["one_log"].solution.split("\n\n\n")
    assert submit("one_log", head + fake_shelf + body)["kind"] == "passed"


def test_only_class_and_its_dependencies_are_inspected():
    """Unrelated code in the same notebook or test file must not cause a rejection."""
    challenge = CHALLENGES["two_voices"]
    assert challenge.check(challenge.solution_namespace["TwoVoices"]).passed
    assert challenge.check(SharesABoard).kind == "refused"
