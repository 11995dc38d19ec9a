"""Common wrong answers fail with a counterexample and a relevant hint."""

import pytest

from consensus_book.exercises.challenges import CHALLENGES, scaffolding
from consensus_book.exercises.challenges.hints import build_hint
from consensus_book.exercises.exercise.handlers import load_namespace

# (challenge, bug, text in the solution, replacement, text expected in the hint)
CAUGHT_BY_CASES = [
    ("one_voice", "it tells one node", "self.broadcast(Say(value))", "self.send(1, Say(value))", "waiting"),
    ("two_voices", "tells only sender", "self.broadcast(Final(value))", "self.send(sender, Final(value))", "waiting"),
    ("two_voices", "the last one wins", "if self.value is None:", "if True:", "came first"),
    ("short_memory", "nothing is on disk", 'durable = ("value",)', "durable = ()", "A had crashed and restarted. What"),
    ("no_boss", "half is enough", ">= self.majority", ">= len(self.nodes) // 2", "after hearing from"),
    ("no_boss", "all have to agree", ">= self.majority", ">= len(self.nodes)", "crashed"),
    ("two_against_two", "half is enough", ">= self.majority", ">= len(self.nodes) / 2", "counted"),
    ("two_against_two", "all votes have to be in", "if winners or len", "if len", "crashed"),
    ("two_against_two", "a tie once three have voted", "== len(self.nodes)", ">= self.majority", "counted"),
    ("out_of_patience", "voters don't reply", "self.send(sender, Vote(self.vote))", "pass", "sent again"),
    ("a_promise", "rejects the promised ballot", ">= self.promised", "> self.promised", "say yes"),
    ("a_promise", "it keeps its vote to itself", "Promise(ballot, self.accepted)", "Promise(ballot, None)", "ballot"),
    ("whose_value", "ignores votes", "max(votes)[1] if votes else self.client_value", "self.client_value",
     "decided already"),
    ("whose_value", "the earliest vote", "max(votes)", "min(votes)", "decided already"),
    ("the_synod", "the promise is not on disk", '("promised", "accepted")', '("accepted",)', "rules"),
    ("one_log", "it asks for the next slot at once", "if message.slot == self.slot and", "if", "become of"),
    ("one_log", "executes in arrival order", "self.chosen[len(self.executed) + 1]", "message.command", "slot"),
    ("the_leader", "overwrites earlier slots", "enumerate(new, last + 1)", "enumerate(new, 1)", "previous leader"),
]  # fmt: skip
CAUGHT_BY_EXTRA_CHECKS = [
    ("whose_value", "everybody has to promise", ">= self.majority", ">= len(self.nodes)", "How many"),
    ("who_won", "the same value, in any ballots", "vote.ballot", "vote.value", "belong together"),
    ("who_won", "all voters", ">= self.majority", ">= len(self.nodes)", "How many votes"),
    ("the_leader", "leaves gaps", "range(1, last + 1)", "latest", "nobody needs"),
]  # fmt: skip


def parametrize_bugs(rows):
    rows = {f"{name}: {bug}": (name, *rest) for name, bug, *rest in rows}
    return pytest.mark.parametrize(("name", "line", "wrong", "expected"), rows.values(), ids=rows.keys())


def mutate_solution(name, line, wrong):
    """Apply a replacement to a reference solution and return the challenge, class and code."""
    challenge = CHALLENGES[name]
    assert line in challenge.solution
    code = challenge.solution.replace(line, wrong)
    return challenge, load_namespace(code, name)[challenge.class_name], code


@parametrize_bugs(CAUGHT_BY_CASES)
def test_common_bug_fails_with_relevant_hint(name, line, wrong, expected):
    challenge, protocol, code = mutate_solution(name, line, wrong)
    outcome = challenge.create_grader(protocol, code=code).resume()
    assert outcome.kind in ("broken", "never") and outcome.runs and expected in outcome.hint, outcome


@parametrize_bugs(CAUGHT_BY_EXTRA_CHECKS)
def test_extra_checks_catch_bugs_that_pass_cases(name, line, wrong, expected):
    challenge, protocol, _ = mutate_solution(name, line, wrong)
    failures = (
        extra.check(protocol, vars(scaffolding) | {challenge.class_name: protocol}) for extra in challenge.extra_checks
    )
    outcome = next(outcome for outcome in failures if outcome is not None)
    assert outcome.runs and expected in build_hint(outcome, challenge.hints)


def test_solution_that_needs_two_proposers_fails():
    challenge, protocol, code = mutate_solution(
        "one_log", "in self.chosen:", "in self.chosen and len(self.chosen) > 1:"
    )
    outcome = challenge.create_grader(protocol, code=code).resume()
    assert outcome.kind == "never" and "Nothing goes wrong" in outcome.why


def test_alternative_solution_with_more_states_passes():
    challenge, protocol, code = mutate_solution("a_promise", "if ballot > self.promised", "if ballot >= self.promised")
    assert challenge.create_grader(protocol, code=code).resume().passed


def test_endless_exchange_is_not_reported_as_silence():
    reply = "if sender != self.id: self.send(sender, message)"
    challenge, protocol, code = mutate_solution("one_voice", "self.decide(message.value)", reply)
    outcome = challenge.create_grader(protocol, code=code).resume()
    assert "can repeat forever" in outcome.why and "no messages" not in outcome.why
    assert "does receive() decide it?" in outcome.hint
