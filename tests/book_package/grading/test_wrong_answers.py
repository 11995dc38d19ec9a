"""Common wrong answers fail with a run to replay and a relevant hint."""

import pytest

from consensus_book.exercises import CATALOG
from tests.book_package.grading.answers import check_code, grade, read_solution

RETIRED, OFFERED = "self.id == C and self.coordinator == B", "self.proposal == self.client_value"
MORE_THAN_HALF = "2 * votes > len(self.nodes)"
WRONG_ANSWERS = {  # exercise -> bug -> (text in the solution, replacement, text expected in the hint)
    "single_coordinator": {
        "tells only the sender": ("self.broadcast(Final(value))", "self.send(sender, Final(value))", "is missing"),
        "the last one wins": (" if self.value is None:", ":", "came first"),
        "everyone coordinates": ("self.send(0, Ask(value))", "self.broadcast(Ask(value))", "came first"),
        "knows four nodes": (
            "self.broadcast(Final(value))",
            "[self.send(i, Final(value)) for i in self.nodes[:4]]",
            "is missing",
        ),
        "knows two colors": ("Final(value))", 'Final("red" if value == "red" else "blue"))', "come from"),
    },
    "hand_over": {
        "only stops answering": ("if self.value is None:", "if True:", "before or after"),
        "only keeps its value": (RETIRED, "False", "before or after"),
        "answers only as the known coordinator": (RETIRED, "self.id != self.coordinator", "Who ignored"),
        "forwards instead of resending": (
            "                pass\n",
            "                self.send(B, message)\n            case Moved() if self.id != B:\n"
            "                self.coordinator = B\n",
            "never got it",
        ),
        "B doesn't resend its own request": (
            "                pass\n",
            "                pass\n            case Moved() if self.id == B:\n                self.coordinator = B\n",
            "never got it",
        ),
        "never moves": ("self.broadcast(Moved())", "pass", "never got it"),
        "moves at once": ("(Handover):", "(Handover):\n    coordinator: int = B", "C has to answer"),
    },
    "withdraw": {
        "looks only at this ballot": ("if self.offered:", "if self.proposal == self.client_value:", "out of the"),
        "withdraws during any phase 1": ("if self.offered:", "if self.proposal is not None:", "out of the"),
        "trusts its own vote": (OFFERED, "self.accepted and self.accepted[1] == self.client_value", "out of the"),
        "trusts the count": (OFFERED, f"{OFFERED} and self.votes", "out of the"),
        "knows one value": (OFFERED, 'self.proposal in ("red", "blue") and ' + OFFERED, "out of the"),
        "counts an adopted value": (OFFERED, "self.proposal is not None", "must withdraw"),
        "trusts an adopted value": (
            "if self.offered:",
            "if self.offered and self.proposal in (None, self.client_value):",
            "out of the",
        ),
        "trusts its vote for a rival": (
            "if self.offered:",
            "if self.offered and (not self.accepted or self.accepted[1] == self.client_value):",
            "out of the",
        ),
        "waits after voting": (OFFERED, f"{OFFERED} or self.accepted and not self.proposal", "must withdraw"),
        "waits once overtaken": (OFFERED, f"{OFFERED} or self.promised > self.ballot", "must withdraw"),
        "yields once overtaken": ("self.start_b", "self.promised > self.ballot or self.start_b", "try again"),
        "never withdraws": ("self.withdraw()", "self.start_ballot()", "must withdraw"),
        "never retries": ("self.start_ballot()", "pass", "try again"),
        "changes its mind": (
            "self.withdraw()",
            "self.withdrawn = not self.withdrawn; self.reset_proposer(None); self.set_timer(name)",
            "be undone",
        ),
    },
    "off_by_one": {
        "two are enough": (MORE_THAN_HALF, "votes >= 2", "in common"),
        "three are enough": (MORE_THAN_HALF, "votes >= min(3, self.majority)", "in common"),
        "all but one": (MORE_THAN_HALF, "votes >= max(2, len(self.nodes) - 1)", "number of nodes"),
        "knows two colors": ("self.decide(value)", 'self.decide("red" if value == "red" else "blue")', "come from"),
    },
    "tie_break": {
        "red wins": ("min(votes.values())", '"red"', "come from"),
        "red wins if it can": ("min(votes.values())", '"red" if "red" in votes.values() else None', "whatever the"),
        "knows four nodes": ("== len(self.nodes)", "== 4", "however many"),
        "four votes are enough": ("== len(self.nodes)", ">= min(4, len(self.nodes))", "missing vote"),
        "its own vote wins": ("min(votes.values())", "votes[self.id]", "had each node seen"),
    },
    "change_a_vote": {
        "knows two sizes": ("== len(self.nodes)", "== len(self.nodes) <= 4", "number of nodes"),
        "four votes are enough": ("== len(self.nodes)", ">= min(4, len(self.nodes))", "be sure"),
    },
    "one_sided_round": {
        "most of what it heard is enough": (
            "len(set(votes)) == 1:\n            return votes[0]",
            "2 * votes.count(votes[1]) > len(votes):\n            return votes[1]",
            "didn't wait for",
        ),
        "three are enough": ("len(set(votes)) == 1", "len(set(votes[:3])) == 1", "rule out"),
        "knows two colors": ("len(set(votes)) == 1", 'set(votes) in ({"red"}, {"blue"})', "safe to decide"),
        "knows two sizes": ("len(set(votes)) == 1", "votes.count(votes[0]) == len(votes) == 2", "safe to decide"),
    },
    "pay_once": {
        "compares amounts": ("serial == self.done + 1:", "serial > self.done and amount != self.total:", "ignores"),
        "never resends a receipt": ("if serial == self.done:", "if False:", "was lost"),
        "knows two purchases": ("self.done = serial", "self.done = min(serial, 2)", "charged twice"),
        "forgets on restart": ('("total", "done")', '("total",)', "still have"),
    },
    "split_vote": {
        "half is enough": (">= self.majority", ">= len(self.nodes) / 2", "counted"),
        "waits for every vote": ("if winners or len", "if len", "know by now"),
        "breaks ties early": ("== len(self.nodes)", ">= self.majority", "counted"),
        "three are enough": (">= self.majority", ">= min(3, self.majority)", "counted"),
        "knows four nodes": ("== len(self.nodes)", "== len(self.nodes) <= 4", "any size"),
        "red wins": ("min(winners or values)", 'min(winners or ["red"])', "come from"),
    },
}
# These get past three long searches, so they go straight to the last case of `withdraw`.
SCRIPTED = "trusts an adopted", "trusts its vote for", "waits after", "waits once", "yields once", "counts an adopted"


def grade_variant(name, old, new, case=None):
    solution = read_solution(name)
    assert old in solution
    return grade(name, f"{CATALOG[name].starter}\n\n{solution.replace(old, new)}", case)


@pytest.mark.ci
@pytest.mark.parametrize(("name", "bug"), [(name, bug) for name, bugs in WRONG_ANSWERS.items() for bug in bugs])
def test_wrong_answer_fails_with_relevant_hint(name, bug):
    old, new, hint = WRONG_ANSWERS[name][bug]
    outcome = grade_variant(name, old, new, -1 if bug.startswith(SCRIPTED) else None)
    assert outcome.kind in ("violated", "unreachable") and outcome.runs and hint in outcome.hint, outcome


@pytest.mark.ci
@pytest.mark.parametrize(("name", "bug", "reason"), [
    ("one_sided_round", "most of what it heard is enough", "A decided red, B decided blue."),
    ("withdraw", "changes its mind", "A took back its withdrawal."),
    ("pay_once", "never resends a receipt", "The receipt for purchase 1 never arrives."),
    ("pay_once", "compares amounts", "The receipt for purchase 2 never arrives."),
])  # fmt: skip
def test_mistake_is_explained_in_the_words_of_its_exercise(name, bug, reason):
    old, new, _ = WRONG_ANSWERS[name][bug]
    assert grade_variant(name, old, new).why.startswith(reason)


@pytest.mark.ci
@pytest.mark.parametrize(("name", "old", "new"), [
    ("hand_over", "self.value is None", "self.decided is None"),
    pytest.param("withdraw", "if self.offered:", "if self.offered or self.decided:", marks=pytest.mark.slow),
    pytest.param("tie_break", "min(votes.values())", "votes[0]", marks=pytest.mark.slow),
    ("change_a_vote", "len(votes) == len(self.nodes)", '2 * votes.count("blue") >= len(self.nodes)'),
    ("pay_once", "serial == self.done + 1", "serial > self.done"),
])  # fmt: skip
def test_other_correct_answer_passes(name, old, new):
    outcome = grade_variant(name, old, new)
    assert outcome.passed, outcome


def test_endless_exchange_is_not_reported_as_silence():
    outcome = grade_variant("single_coordinator", "self.decide(value)", "self.send((self.id + 1) % 3, message)")
    assert "can repeat forever" in outcome.why and "no messages" not in outcome.why


@pytest.mark.ci
def test_handover_with_another_timer_is_told_which_one_to_keep():
    code = f"{CATALOG['hand_over'].starter}\n{read_solution('hand_over')}"
    result = check_code(code.replace('"maintenance"', '"move"'))
    assert result["why"].startswith('C must set a timer named "maintenance"')
