"""The playground: templates, infinite state spaces, and proposals other than those that the reader chose."""

import json
import re
from importlib.resources import files

import pytest

from consensus_book.exercises import CATALOG, check_playground
from consensus_book.grading.playground import (
    SETTINGS,
    TEMPLATE_SETTINGS,
    TEMPLATES,
    case_from_settings,
    create_grader,
    read_template,
)
from consensus_book.printed import read_printed
from consensus_book.worker import handle_request_json
from consensus_lab import Message, Node
from consensus_lab.widgets.payloads import get_main_scene
from tests.book_package.grading.answers import check_code

# The ways in which the checker's own advice names an argument or a method.
ARGUMENT = re.compile(r"\w=|max_states|resume\(|raise (seconds|crashes)")


class Number(Message):
    number: int


class Counts(Node):
    """Counts forever."""

    count: int = 0

    def propose(self, value):
        self.send((self.id + 1) % 3, Number(1))

    def receive(self, sender, message):
        self.count += message.number
        self.send((self.id + 1) % 3, Number(self.count % 1000))


@pytest.mark.ci
def test_each_resume_fuzzes_more_schedules():
    grader = create_grader(Counts, case_from_settings({}))
    schedule_counts = []
    for _ in range(2):
        outcome = grader.grade(0.5)
        assert outcome.kind == "inconclusive" and "random schedules" in outcome.why
        assert [status for status, _ in outcome.lines[:3]] == ["inconclusive"] * 3
        assert not [text for _, text in outcome.lines if ARGUMENT.search(text)]
        schedule_counts.append(int(re.search(r"([\d,]+) random schedules", outcome.why)[1].replace(",", "")))
    assert 0 < schedule_counts[0] < schedule_counts[1]


class Proposal(Message):
    value: str


class WaitsForEveryone(Node):
    proposals: dict = {}

    def propose(self, value):
        self.broadcast(Proposal(value))

    def receive(self, sender, message):
        self.proposals[sender] = message.value
        if len(self.proposals) == len(self.nodes):
            self.decide(min(self.proposals.values()))


class FirstHeard(WaitsForEveryone):
    def receive(self, sender, message):
        if self.decided is None:
            self.decide(message.value)


class WaitsUnlessAlone(WaitsForEveryone):
    def receive(self, sender, message):
        if sender == 0 and not self.proposals:
            self.decide(message.value)
        self.proposals[sender] = message.value


def check(protocol, **settings):
    return create_grader(protocol, case_from_settings(settings)).grade()


@pytest.mark.parametrize(("protocol", "name"), [(FirstHeard, "Agreement"), (WaitsUnlessAlone, "Termination")])
def test_violation_with_other_proposals_is_reported(protocol, name):
    outcome = check(protocol, n=2, proposals="one")
    assert outcome.kind == "violated" and list(outcome.runs) == [f"{name} is violated"]
    assert outcome.lines[-1] == ("violated", f"The same system with other proposals: {name} is violated")
    assert not any(text.startswith(f"{name}:") for _, text in outcome.lines)
    assert outcome.why.startswith("If A proposes") and "and B proposes" in outcome.why


def test_pass_claims_nothing_about_other_proposals():
    outcome = check(WaitsForEveryone, proposals="all")
    assert outcome.passed and [text.split(":")[0] for _, text in outcome.lines] == [
        "Agreement",
        "Validity",
        "Termination",
    ]


def test_protocol_may_wait_for_the_chosen_proposers():
    assert check(WaitsForEveryone, proposals="all").passed
    assert check(WaitsForEveryone, proposals="two").headline == "Termination is violated"


def test_paxos_template_is_the_listing():
    assert read_template("paxos").endswith(f"Promise\n\n\n{read_printed('Paxos')}")


# For each correct template, the edits that remove one of its rules, and the property that is then violated.
RULES = {
    "coordinator": [(" if self.value is None", "", "Agreement")],
    "two_phase_commit": [(" if self.asked is None", "", "Agreement"), ("== len(self.nodes)", ">= 2", "Unanimity")],
    "majority": [(" if self.vote is None", "", "Agreement"), (">= self.majority", ">= 1", "Agreement")],
    "echo": [(" if self.vote is None", "", "Agreement"), ("== self.majority", "== 1", "Agreement")],
    "paxos": [
        ("max(reported)", "min(reported)", "Agreement"),
        ("ballot >= self.promised", "True", "Agreement"),
        ("self.majority", "1", "Agreement"),
    ],
}


def check_template(name, code):
    return check_code(code, "playground", system=TEMPLATE_SETTINGS.get(name, {}))


@pytest.mark.slow
@pytest.mark.parametrize("name", TEMPLATES)
def test_only_the_correct_templates_pass(name):
    assert (check_template(name, read_template(name))["kind"] == "passed") == (name in RULES)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "old", "new", "violated"), [(name, *edit) for name in RULES for edit in RULES[name]])
def test_template_fails_without_a_rule(name, old, new, violated):
    assert old in read_template(name), f"the template {name} no longer has {old!r}; update RULES in this file"
    result = check_template(name, read_template(name).replace(old, new))
    assert result["kind"] == "violated" and violated in result["headline"]


@pytest.mark.slow
def test_run_that_is_stuck_after_a_loss_can_be_shown():
    result = check_code(read_template("paxos"), "playground", system={"network": "lossy", "timeouts": 1})
    assert result["headline"] == "Termination is violated" and result["stage"]["entries"]


@pytest.mark.slow
def test_run_with_a_restart_can_be_shown():
    code = re.sub(r"    durable = .*\n", "", read_template("paxos"))
    result = check_code(code, "playground", system={"crashes": 1, "restarts": 1})
    assert result["kind"] == "violated" and result["stage"]["entries"]


@pytest.mark.slow
@pytest.mark.parametrize("setting", SETTINGS, ids=lambda setting: setting["name"])
@pytest.mark.parametrize("name", TEMPLATES)
def test_every_choice_in_a_menu_gets_a_result(name, setting):
    defaults = TEMPLATE_SETTINGS.get(name, {})
    for choice in setting["choices"]:
        if choice == defaults.get(setting["name"], setting["default"]):
            continue
        result = check_code(read_template(name), "playground", system=defaults | {setting["name"]: choice}, seconds=1)
        assert result["kind"] in ("passed", "violated", "inconclusive"), (choice, result["why"])
        assert result["stage"]["entries"]
        assert not [text for _, text in result["lines"] if ARGUMENT.search(text)]


class Snoozes(Node):
    def propose(self, value):
        self.set_timer("alarm", after=1)

    def timeout(self, name):
        self.set_timer("alarm", after=1)

    def receive(self, sender, message):
        pass


@pytest.mark.parametrize(
    ("settings", "advice"),
    [
        ({}, "timers never fired; set Timeouts to 1 or more"),
        ({"timeouts": 1}, "a run used up its timeouts; try more Timeouts"),
        ({"timeouts": 3}, "a run used up its timeouts, and the editor allows no more"),
        ({"restarts": 1}, "no node can restart, because none can crash; set Crashes to 1 or more"),
    ],
)
def test_advice_names_a_menu(settings, advice):
    assert ("inconclusive", f"Termination: inconclusive: {advice}") in check(Snoozes, n=1, **settings).lines


def test_only_a_small_result_says_what_can_be_decided(monkeypatch):
    assert check(FirstHeard, n=2).why.endswith("It can decide red or blue.")
    monkeypatch.setattr("consensus_book.grading.playground.MAX_VALENCY_STATES", 2)
    assert check(FirstHeard, n=2).why.endswith("configurations explored.")


def test_run_that_loses_a_message_opens_at_its_violation():
    result = check_code(read_template("coordinator"), "playground", system={"losses": 1})
    (entry,) = result["stage"]["entries"]
    assert result["headline"] == "Termination is violated"
    assert entry["step"] == len(get_main_scene(entry)["steps"])


def test_lost_messages_on_a_lossy_network_blame_the_menus():
    result = check_code(read_template("coordinator"), "playground", system={"network": "lossy", "losses": 1})
    assert result["headline"] == "These settings can't be combined"
    assert result["why"].endswith("Set Lost messages to 0, or Network to reliable.")


def test_downloaded_file_checks_the_protocol_that_is_defined_last():
    first = "class Mine(Node):\n    def propose(self, value): pass\n    def receive(self, sender, message): pass\n"
    code = f"from consensus_lab import Node\n{first}\n{read_template('coordinator')}\n"
    for ending, is_right in ("", True), (first, False):
        namespace = {"__name__": "__main__"}
        exec(code + ending, namespace)
        assert check_playground(namespace, {}).passed == is_right


def test_each_counterexample_opens_at_the_step_that_breaks_its_own_property():
    code = files("consensus_book.grading").joinpath("templates/first_heard.py").read_text(encoding="utf-8")
    request = {"type": "check", "exercise": "playground", "code": code, "system": {"n": 3}}
    request["property"] = 'never(lambda c: c[0].decided == "red")'
    entries = json.loads(handle_request_json(json.dumps(request)))["check"]["stage"]["entries"]
    assert [entry["step"] for entry in entries] == [1, 2] and entries[1]["title"] == "Agreement is violated"


@pytest.mark.parametrize("exercise", ["playground", "single_coordinator"])
def test_check_says_once_why_it_does_not_look_for_ties(exercise):
    code = read_template("coordinator") if exercise == "playground" else CATALOG[exercise].solution.split("```")[1]
    code = code.removeprefix("python")
    code = code.replace(
        "def propose(self, value):", "def propose(self, value):\n        assert set(self.nodes) is not set"
    )
    assert sum("tests `is set`" in text for _, text in check_code(code, exercise)["lines"]) == 1
