"""Tests for the exercise widgets and their request handlers."""

import json
from dataclasses import replace

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grading import search
from consensus_book.grading.playground import (
    SETTINGS,
    TEMPLATE_SETTINGS,
    TEMPLATES,
    case_from_settings,
    describe_template,
    read_template,
)
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_book.widgets import Exercise, YourProtocol
from consensus_lab import ProtocolError, System, explore
from consensus_lab.model.properties.definitions import CONSENSUS
from consensus_lab.widgets.payloads import get_main_scene
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book_package.grading.answers import EXERCISE, RIGHT, WRONG, check_code, grade, read_solution
from tests.viz.scene.scenes import check_scene

STARTER, SOLUTION = CATALOG["hand_over"].starter, read_solution("hand_over")
FIXED = f"{STARTER}\n\n{SOLUTION}"
CHECKED = "Agreement, Validity, Termination and progress"


def edit_starter(name, *replacements):
    code = CATALOG[name].starter
    for old, new in replacements:
        assert old in code
        code = code.replace(old, new)
    return code


# -- the checker --------------------------------------------------------------------------------------------


def test_failure_includes_shortest_playable_counterexample():
    result = check_code(STARTER)
    assert (result["kind"], result["headline"]) == ("violated", "Agreement is violated")
    reason = "B decided canceled, C decided shipped."
    assert result["why"] == f"{reason} The shortest counterexample in this system has 5 events."
    assert [status for status, _ in result["lines"]] == ["holds", "violated"]
    scene = get_main_scene(result["stage"]["entries"][0])
    check_scene(scene)
    assert len(scene["steps"]) == 5 and [p["name"] for p in scene["properties"]] == [p.name for p in CONSENSUS]
    request = {"type": "continue", "run": scene["run"], "at": 5, "seed": 3}
    reply = handle_request({"type": "with", "code": STARTER, "request": request})
    assert reply["scene"]["steps"][:5] == scene["steps"][:5] and len(reply["scene"]["steps"]) > 5


def test_pass_reports_bounds_and_state_counts():
    result = check_code(FIXED)
    assert (result["kind"], result["headline"]) == ("passed", "Passed")
    protocol = find_last_protocol(load_submission(FIXED))
    count = len(explore(System(protocol, 3, {0: "shipped", 1: "canceled"}, timeouts=0)))
    about = "3 nodes, no move"
    assert result["lines"][0] == (
        "holds",
        f"{CHECKED}: {about}; no timeouts (complete search of {count} configurations)",
    )
    assert [status for status, _ in result["lines"]] == ["holds"] * len(CATALOG["hand_over"].cases)


PRINTS = 'print("top", 1)\nclass Empty:\n    print("body")\n'


@pytest.mark.ci
@pytest.mark.parametrize(
    ("code", "kind"),
    [(STARTER, "violated"), (FIXED, "passed"), ("1 / 0", "error"), ("raise SystemExit", "error"), ("", "error")],
    ids=["violated", "passed", "exception", "exit", "no protocol"],
)
def test_what_code_prints_as_it_loads_is_in_every_result(code, kind, capsys):
    for _ in range(2):  # The second check finds the code already loaded.
        result = check_code(PRINTS + code)
        assert (result["kind"], result["output"]) == (kind, "top 1\nbody\n")
    assert capsys.readouterr().out == ""


def test_output_is_capped_and_excludes_handlers():
    assert check_code("print('x' * 9_999)")["output"] == "x" * 2_000 + "\n… (10,000 characters in all)"
    assert "output" not in check_code(edit_starter("hand_over", ("self.decide(", "print(value); self.decide(")))


VOTE = "def propose(self, value):\n        self.broadcast(VoteFor(value))"
FIRST = "VoteFor(value) if self.vote is None"
EVEN = 'return votes.count("red") == votes.count("blue")'


@pytest.mark.parametrize(
    ("name", "replacements", "headline"),
    [
        ("single_coordinator", [("self.broadcast(Final(value))", "pass")], "Termination"),
        ("hand_over", [("self.decide(value)", 'self.decide("shipped")')], "Validity"),
        ("hand_over", [("Initialize(value) if self.value is None", 'Initialize("shipped" as value)')], "Not enough"),
        ("off_by_one", [("2 * votes >= len(self.nodes)", "votes >= len(self.nodes)")], "Termination"),
        ("off_by_one", [(">=", ">"), ("self.decide(value)", "self.decide(self.vote)")], "Error on line"),
        ("off_by_one", [(">=", ">"), (VOTE, VOTE.replace("value))", '"red"))'))], "Validity"),
        ("off_by_one", [(">=", ">"), (FIRST, 'VoteFor("red" as value)')], "Not enough progress"),
        ("change_a_vote", [(EVEN, "return False")], "Termination"),
        ("change_a_vote", [(EVEN, "return len(votes) >= self.majority")], "Agreement"),
    ],
)
def test_variant_verdicts(name, replacements, headline):
    assert check_code(edit_starter(name, *replacements), name)["headline"].startswith(headline)


@pytest.mark.parametrize(
    ("rule", "headline"),
    [
        ("votes[min(votes)]", "Agreement is violated"),
        ('votes.get(self.id, "red")', "Agreement is violated"),
        ('"red"', "Agreement is violated"),
        ('"green"', "Validity is violated"),
        ("self.choose(sorted(set(votes.values())))", "Agreement is violated"),
    ],
)
def test_every_early_tie_break_fails(rule, headline):
    assert grade("tie_break", edit_starter("tie_break", ("votes[min(votes)]", rule))).headline == headline


@pytest.mark.ci
def test_unresolved_tie_violates_termination():
    outcome = grade("tie_break", edit_starter("tie_break", ("votes[min(votes)]", "None")))
    assert outcome.headline == "Termination is violated"


@pytest.mark.ci
def test_unbounded_state_space_is_reported(monkeypatch):
    monkeypatch.setattr(search, "MAX_STATES", 1_000)
    monkeypatch.setattr(search, "MAX_SCHEDULES", 10)
    result = check_code(
        edit_starter("hand_over", ("self.decide(value)", "self.send((self.id + 1) % 3, Final(value + '!'))"))
    )
    assert result["kind"] == "inconclusive" and "all schedules of up to" in result["why"]
    assert "its limit of 1,000 configurations" in result["why"] and "grow without bound?" in result["why"]


def test_search_that_runs_out_of_time_says_so():
    result = check_code(FIXED, seconds=1e-6)
    assert result["headline"] == "Search incomplete: out of time"
    assert "reached its time limit" in result["why"] and "?" not in result["why"]


def test_falls_back_to_fuzzing(monkeypatch):
    monkeypatch.setattr(search, "MAX_STATES", 100)
    exercise = CATALOG["off_by_one"]
    case = replace(exercise.cases[1], crashes=1, restarts=1)
    outcome = replace(exercise, cases=(case,)).check(find_last_protocol(load_submission(exercise.starter)))
    assert outcome.headline == "Agreement is violated" and "Fuzzing found" in outcome.why


# -- code that cannot run -----------------------------------------------------------------------------------

VOTED = "vote: str | None = None"
DECIDE = "self.decide(value)"


@pytest.mark.parametrize(
    ("code", "line", "expected"),
    [
        ("class X(:\n    pass", 1, "Syntax error: invalid syntax."),
        ("x = 1\nimport nothing_here\n", 2, "No module named 'nothing_here'"),
        ("x = 1\n", None, "This code defines no protocol."),
        ("exit()", 1, "SystemExit"),
        ("\0", None, "null bytes"),
        ("x" * 200_000, None, "at most 100,000 characters"),
        (7, None, "must be a string"),
        (edit_starter("off_by_one", (VOTED, "vote: str")), VOTED, "has no default"),
        (edit_starter("off_by_one", ("def receive", "def recieve")), None, "must define receive"),
    ],
)
def test_submission_error_reports_line(code, line, expected):
    result = check_code(code, "off_by_one")
    assert result["kind"] == "error" and expected in result["why"] and "stage" not in result
    if isinstance(line, str):
        text = code.splitlines()[result["line"] - 1]
        assert line.split(":")[0] in text and not text.startswith("class")
    else:
        assert result["line"] == line


def test_interrupt_stops_check():
    interrupt = "__import__('signal').raise_signal(2)"  # SIGINT, as sent by a kernel interrupt
    code = edit_starter("off_by_one", (DECIDE, interrupt))
    for submission in code, interrupt:  # in a handler, and as the code loads
        reply = handle_request({"type": "check", "exercise": "off_by_one", "code": submission})
        assert reply == {"error": "the check was interrupted"}


def test_submissions_do_not_share_classes():
    first, second = (
        check_code(STARTER),
        check_code(edit_starter("hand_over", ("please initialize", "kindly initialize"))),
    )
    assert json.dumps(first["stage"]) != json.dumps(second["stage"])
    scene = get_main_scene(first["stage"]["entries"][0])
    request = {"type": "continue", "run": scene["run"], "at": 5, "seed": 1}
    reply = handle_request({"type": "with", "code": STARTER, "request": request})
    assert [step["caption"] for step in reply["scene"]["steps"][:5]] == [step["caption"] for step in scene["steps"][:5]]


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ({"type": "check", "exercise": "nothing", "code": ""}, "unknown exercise 'nothing'"),
        ({"type": "check", "exercise": [], "code": ""}, "unknown exercise []"),
        ({"type": "check", "code": ""}, "unknown exercise None"),
        ({"type": "check", "exercise": "playground", "code": STARTER, "system": {"n": 99}}, "n must be one of 1, 2"),
        (
            {"type": "check", "exercise": "playground", "code": STARTER, "system": {"crashes": True}},
            "2, got True",
        ),
        ({"type": "check", "exercise": "playground", "code": STARTER, "system": {"nodes": 3}}, "unknown setting"),
        ({"type": "check", "exercise": "playground", "code": STARTER, "system": {"network": []}}, "fifo, got []"),
        ({"type": "with", "code": "1 +", "request": {}}, "Syntax error"),
        ({"type": "with", "code": STARTER, "request": None}, "a request must be an object"),
    ],
)
def test_rejects_invalid_request(message, expected):
    assert expected in handle_request(message)["error"]


# -- your own protocol --------------------------------------------------------------------------------------

VERDICTS = {  # the property that each template violates without faults, if any
    "empty": "Termination", "first_heard": "Agreement", "constant": "Validity", "unanimous": "Termination",
    "gossip_min": "Agreement", "ring": "Agreement", "coordinator": None, "two_phase_commit": None, "majority": None,
    "tie_break": None, "echo": None,
}  # fmt: skip


@pytest.mark.parametrize("name", [name for name in TEMPLATES if name not in TEMPLATE_SETTINGS])
def test_template_verdicts(name):
    def find_violations(**settings):
        system = case_from_settings(settings).system(find_last_protocol(load_submission(read_template(name))))
        return list(explore(system, properties=CONSENSUS, stop_on_violation=True).violations)

    assert find_violations() == ([VERDICTS[name]] if VERDICTS[name] else [])
    if VERDICTS[name] is None:
        assert (
            find_violations(timeouts=1) == ["Agreement"]
            if name == "tie_break"
            else find_violations(crashes=1) == ["Termination"]
        )


@pytest.mark.parametrize("name", TEMPLATES)
def test_template_description_is_one_line(name):
    assert describe_template(name).count("\n") == 0 and len(describe_template(name)) < 106


def test_playground_reports_each_property_with_run():
    result = check_code(read_template("gossip_min"), "playground", system={"n": 2, "crashes": 1})
    assert result["headline"] == "Agreement and Termination are violated"
    assert [status for status, _ in result["lines"]] == ["violated", "holds", "violated"]
    assert result["lines"][0][1].startswith("Agreement: VIOLATED in")
    assert len(result["stage"]["entries"]) == 2
    assert "It can decide red or blue." in result["why"]


@pytest.mark.ci
@pytest.mark.parametrize(
    ("text", "headline", "line"),
    [
        ("", "All properties hold", None),
        (
            "always(lambda c: len(c.decisions) < 2)",
            "“always len(c.decisions) < 2” is violated",
            "VIOLATED in 3 steps",
        ),
        ("leads_to(lambda c: c.proposed, lambda c: c.decisions)", "All properties hold", "holds"),
        ("sometimes(lambda c: c[0].decided)", "All properties hold", "reachable in 3 steps"),
        (
            "sometimes(lambda c: 5 in c.proposed)",
            "“sometimes 5 in c.proposed” is violated",
            "never happens in any schedule",
        ),
        ("never(lambda c: Final('x') in c.proposed), always(lambda c: 1)", "All properties hold", "holds"),
    ],
)
def test_checks_custom_property(text, headline, line):
    result = check_code(read_template("coordinator"), "playground", property=text)
    assert result["headline"].startswith(headline) and result["stage"]["entries"]
    assert line is None or line in result["lines"][3][1]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("lambda", "Your property is not valid Python: invalid syntax. Write something like never(lambda c:"),
        ("exit()", "Your property: SystemExit"),
        ("Coordinator", "This is not a property. Use one of always, never"),
        ("at_most_one(lambda node: node.wrong)", "at most one: node.wrong: no node has a field wrong; declared: value"),
        ("x" * 2_000, "at most 1,000 characters"),
        (7, "at most 1,000 characters"),
    ],
)
def test_rejects_invalid_custom_property(text, expected):
    result = check_code(read_template("coordinator"), "playground", property=text)
    assert result["kind"] == "error" and expected in result["why"]


# -- the widgets --------------------------------------------------------------------------------------------


@pytest.mark.parametrize("widget", [Exercise("off_by_one"), YourProtocol()], ids=repr)
def test_static_output_includes_task_and_starter(widget):
    data, _ = widget._repr_mimebundle_()
    assert 'data-widget="exercise"' in data["text/html"]
    assert widget.payload["templates"][0]["code"].splitlines()[-1].strip() in data["text/html"]
    assert widget.payload["title"] in widget.fallback_html and data["text/plain"] == repr(widget)
    assert "brings back your answer" in widget.fallback_html
    assert len({budget["name"] for budget in SETTINGS}) == len(SETTINGS)


def test_unknown_exercise_lists_choices():
    with pytest.raises(ValueError, match="unknown exercise 'off'; choose from hand_over"):
        Exercise("off")


def test_module_request_serves_only_bundles():
    assert "createEditor" in handle_request({"type": "module", "name": "editor"})["module"]
    for name in ("../answer", "editor.js", "answer", None, ["editor"]):
        assert set(handle_request({"type": "module", "name": name})) == {"error"}


def test_custom_exercise(tmp_path):
    """A custom exercise can load its starter code from a file."""
    (tmp_path / "mine.py").write_text(STARTER, encoding="utf-8")
    fields = {"name": "mine", "title": "Mine", "task": "Do it.", "starter": tmp_path / "mine.py"}
    custom = replace(CATALOG["hand_over"], **fields)
    widget = Exercise(custom)
    try:
        assert widget.payload["templates"][0]["code"] == STARTER and repr(widget) == "Exercise('Mine')"
        assert "check" in widget.handle_request({"type": "check", "exercise": "mine", "code": STARTER})
    finally:
        del CATALOG["mine"]
    with pytest.raises(ValueError, match="another name"):
        Exercise(replace(CATALOG["hand_over"], title="Mine"))


def test_css_includes_dependencies():
    assert ".cl-ring" in Exercise("off_by_one")._css and ".cl-task" in Exercise("off_by_one")._css


def test_outcome_text_and_truthiness():
    outcome = CATALOG["hand_over"].check(find_last_protocol(load_submission(FIXED)))
    assert outcome.passed and str(outcome).startswith("Passed\n") and f"✓ {CHECKED}: 3 nodes" in repr(outcome)
    broken = CATALOG["hand_over"].check(find_last_protocol(load_submission(STARTER)))
    assert "Agreement is violated at step 5" in str(broken)
    assert outcome and not broken, "only a passing outcome is truthy"
    with pytest.raises(ProtocolError):
        CATALOG["hand_over"].check(int)


def test_submission_can_extend_starter_classes():
    result = check_code(SOLUTION, "hand_over")
    assert result["headline"] == "Passed"
    run = get_main_scene(result["stage"]["entries"][0])["run"]
    request = {"type": "continue", "run": run, "at": 1, "seed": 3}
    assert "scene" in handle_request({"type": "with", "exercise": "hand_over", "code": SOLUTION, "request": request})
    assert "Handover" in check_code(SOLUTION, "playground")["why"], "the playground has no starter classes"
    assert "no protocol" in check_code("Handover", "hand_over")["why"], "starter classes are not a submission"
    assert check_code("x = Handover\n1 / 0", "hand_over")["line"] == 2


@pytest.mark.ci
@pytest.mark.parametrize(("last_is_right", "kind"), [(True, "passed"), (False, "violated")])
def test_last_class_is_graded_even_if_it_reuses_a_name(last_is_right, kind):
    first, last = (WRONG, RIGHT) if last_is_right else (RIGHT, WRONG)
    assert check_code(f"{first}\nclass Attempt(FirstValue):\n    pass\n\n{last}", EXERCISE)["kind"] == kind


@pytest.mark.ci
def test_messages_can_have_postponed_annotations():
    assert check_code(f"from __future__ import annotations\n{RIGHT}", EXERCISE)["kind"] == "passed"
