"""The grader combines searches and selected schedules, and reports its progress."""

from dataclasses import replace

import pytest

from consensus_book.catalog import LISTINGS
from consensus_book.exercises import CATALOG, Adversary, Case, Exercise, Schedules
from consensus_book.grading import search
from consensus_book.grading.adversary import FAULTS
from consensus_book.grading.calls import B, C, E, defer
from consensus_book.grading.exercise import SAFETY
from consensus_book.grading.grader import Grader
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_book.widgets import Exercise as ExerciseWidget
from consensus_lab import Propose, System
from consensus_lab.protocols import Coordinator
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book_package.grading.answers import read_listing
from tests.book_package.grading.noted import CODE, NOTED, NotedCase

IMPATIENT_E = CODE.replace(
    "pass", "def propose(self, v):\n        (self.decide if self.id == 4 else super().propose)(v)"
)


class Client(Adversary):
    properties = SAFETY

    def request(self, node, value):
        self.deliver_among(self.system.nodes, self.apply(Propose(node, value)))
        if node not in self.last.decisions:
            self.stall = 0, "The proposer doesn't decide."


request = defer(Client.request)
crash = defer(Client.crash)
reboot = defer(Client.reboot)


def create_schedules(*script):
    def play(protocol):
        yield Client(System(protocol, 5, halt_on_error=True, **FAULTS)).play(script)

    return Schedules("One script", play, SAFETY)


MIXED = Exercise(
    "mixed", "Mixed", "", "Mine", (Case(), create_schedules(request(B, "red"), reboot(C), request(E, "blue")))
)


def load(code):
    return find_last_protocol(load_submission(code))


def test_pass_calls_only_a_search_complete():
    outcome = MIXED.check(Coordinator)
    assert outcome.passed and "evidence and not a proof" in outcome.why
    assert ["complete search" in text for _, text in outcome.lines] == [True, False]


@pytest.mark.parametrize(
    ("cases", "has_proof", "has_sample"),
    [(MIXED.cases, True, True), (MIXED.cases[:1], True, False), (MIXED.cases[1:], False, True)],
)
def test_pass_says_what_it_is_evidence_of(cases, has_proof, has_sample):
    why = replace(MIXED, cases=cases).check(Coordinator).why
    assert ("only for the small system" in why, "a sample of schedules" in why) == (has_proof, has_sample)


def test_exercise_can_word_its_own_evidence():
    assert replace(MIXED, evidence="Two systems were tried.").check(Coordinator).why == "Two systems were tried."


def test_search_that_ran_out_holds_up_only_an_exercise(monkeypatch):
    monkeypatch.setattr(search, "MAX_STATES", 5)
    assert [status for status, _ in MIXED.check(load(IMPATIENT_E)).lines] == ["inconclusive"]
    outcome = Grader(MIXED.cases, load(IMPATIENT_E), {}).grade()
    assert outcome.kind == "violated" and not outcome.can_resume
    assert [status for status, _ in outcome.lines] == ["inconclusive", "violated"]


def test_searches_after_one_that_ran_out_are_brief_until_it_is_finished():
    calls = []

    class Slow(Case):
        def start(self, protocol, namespace):
            outcome = super().start(protocol, namespace)(None, False)

            def check(seconds, fuzz_only):
                calls.append((self.n, seconds))
                is_done = calls.count((self.n, 30)) == 2
                return outcome if is_done else replace(outcome, kind="inconclusive", can_resume=True)

            return check

    grader = Grader([Slow(n=2), Slow(n=3)], Coordinator, {})
    assert grader.grade(30).can_resume
    assert len(list(grader.check_each(30))) == 2  # Each reply has to arrive before the page stops waiting.
    assert grader.grade(30).passed
    assert calls == [(2, 30), (3, 1), (2, 30), (3, 30), (3, 30)]


def test_goal_that_no_schedule_reaches_is_named():
    code = CODE.replace("pass", "def receive(self, sender, message):\n        pass")
    outcome = replace(MIXED, cases=(Case(properties=SAFETY),)).check(load(code))
    assert outcome.why == "There is no schedule in which a node decides red." and list(outcome.runs) == [
        "A run that stalls"
    ]
    assert outcome.lines[0][1].startswith("Progress: 3 nodes")


def test_pass_carries_the_first_note_with_its_run():
    outcome = NOTED.check(Coordinator)
    assert outcome.passed and outcome.step == 3 and [run.system.n for run in outcome.runs.values()] == [3]
    assert repr(outcome).startswith("Passed, but at step 3, B hesitated. A node should answer at once.\n")


def test_failure_after_a_note_has_no_note():
    outcome = replace(NOTED, cases=(NotedCase(), Case(crashes=1))).check(Coordinator)
    assert repr(outcome).startswith("Termination is violated\n")


def test_search_that_runs_out_does_not_pass(monkeypatch):
    monkeypatch.setattr(search, "MAX_STATES", 5)
    outcome = MIXED.check(Coordinator)
    assert outcome.kind == "inconclusive" and "complete search" not in str(outcome)


def test_scripted_counterexample_is_shrunk_and_diagnosed():
    outcome = replace(MIXED, diagnose=lambda outcome: outcome.headline.upper()).check(load(IMPATIENT_E))
    assert [status for status, _ in outcome.lines] == ["holds", "violated"] and outcome.hint == "AGREEMENT IS VIOLATED"
    (run,) = outcome.runs.values()
    assert len(run) <= 3 and "Agreement" in run.violations


def test_stalled_script_fails():
    outcome = replace(MIXED, cases=(create_schedules(crash(E), request(B, "red")),)).check(Coordinator)
    assert (outcome.kind, outcome.why) == ("unreachable", "The proposer doesn't decide.")


def test_two_editors_can_take_turns(monkeypatch):
    monkeypatch.setitem(CATALOG, "mixed", MIXED)
    requests = [{"type": "check", "exercise": "mixed", "code": code, "stepwise": True} for code in (CODE, IMPATIENT_E)]
    assert all(handle_request(request)["progress"].startswith("Check 1 of 2: ") for request in requests)
    replies = [handle_request(request | {"resume": True}) for request in requests]
    assert replies == [{"progress": "Check 2 of 2: One script"}] * 2
    replies = [handle_request(request | {"resume": True}) for request in requests]
    assert [reply["check"]["kind"] for reply in replies] == ["passed", "violated"]


def test_new_failure_is_sent_before_the_remaining_requirements_are_checked():
    original = read_listing("Coordinator")
    (edit,) = (edit for edit in LISTINGS["Coordinator"].suggestions if edit.name == "take-every-request")
    request = {"type": "check", "exercise": "Coordinator", "code": edit.apply(original), "original": original}
    first, early, last = (handle_request(request | {"stepwise": True, "resume": step > 0}) for step in range(3))
    assert list(first) == ["progress"] and early["progress"].startswith("Check 3 of 3") and list(last) == ["check"]
    assert last == handle_request(request) and len(last["check"]["lines"]) == 2
    assert early["check"] == last["check"] | {"lines": last["check"]["lines"][:1]}


def test_exercise_needs_a_case_and_a_known_predecessor():
    with pytest.raises(ValueError, match="at least one case"):
        replace(MIXED, cases=())
    with pytest.raises(ValueError, match="follows must name an exercise, got 'missing'"):
        ExerciseWidget(replace(MIXED, follows="missing"))
