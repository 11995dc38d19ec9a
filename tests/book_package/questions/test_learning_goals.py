"""The quizzes can't be passed by guessing, and their answer keys agree with the model."""

import json
import re
from difflib import SequenceMatcher
from types import SimpleNamespace

import pytest

from consensus_book.questions.catalog import MISCONCEPTIONS, TITLES
from consensus_book.questions.learning_goals import LEARNING_GOALS, QUIZZES, grade_quizzes
from consensus_book.questions.posttest import POSTTEST
from consensus_book.questions.pretest import PRETEST
from consensus_book.replication.scenario_builder import ScenarioBuilder
from consensus_lab import Agreement, Crash, Drop, Partition, System, constant, explore, simulate, sometimes
from consensus_lab.protocols import CheckThenAct, MajorityVote, Memory, Raft, Synod
from consensus_lab.protocols.raft import AppendEntries
from consensus_lab.protocols.voting import Voted


@pytest.mark.parametrize("quiz", QUIZZES.values(), ids=QUIZZES)
def test_quiz_has_one_question_per_goal(quiz):
    for goal, question in zip(LEARNING_GOALS, quiz, strict=True):
        assert question.name == goal.name and goal.page in TITLES
        assert sorted(choice.correct for choice in question.choices) == [False, False, True]
        assert {choice.misconception for choice in question.choices} <= {None, *MISCONCEPTIONS.values()}


# -- Guessing strategies --


def split_words(text):
    return re.findall(r"[\w’]+", text.lower())


def is_hedged(text, _):
    return not {"may", "valency", "some"}.isdisjoint(split_words(text))


def has_no_absolutes(text, _):
    return {"always", "never", "all", "every", "only", "none", "nobody", "nothing"}.isdisjoint(split_words(text))


def is_odd_one_out(text, texts):
    return [split_words(other)[0] for other in texts].count(split_words(text)[0]) == 1


STRATEGIES = {  # Each ranks one choice, given all three.
    "first": lambda text, texts: text == texts[0],
    "second": lambda text, texts: text == texts[1],
    "third": lambda text, texts: text == texts[2],
    "longest": lambda text, _: len(text),
    "shortest": lambda text, _: -len(text),
    "middle length": lambda text, texts: len(text) == sorted(map(len, texts))[1],
    "odd one out": is_odd_one_out,
    "hedged": is_hedged,
    "unhedged": lambda *args: not is_hedged(*args),
    "combined": lambda *args: (is_hedged(*args), has_no_absolutes(*args), is_odd_one_out(*args)),
}
MAX_SCORE = 4.5  # out of 10; chance is 3.3


def score_guess(question, rank):
    """Return the probability that the top-ranked choice is correct, with ties broken at random."""
    texts = [choice.text for choice in question.choices]
    best = max(rank(text, texts) for text in texts)
    guesses = [text for text in texts if rank(text, texts) == best]
    return guesses.count(question.answer) / len(guesses)


@pytest.mark.parametrize("strategy", STRATEGIES)
@pytest.mark.parametrize("quiz", QUIZZES.values(), ids=QUIZZES)
def test_guessing_scores_near_chance(quiz, strategy):
    assert sum(score_guess(question, STRATEGIES[strategy]) for question in quiz) <= MAX_SCORE


def test_pretest_answers_do_not_reveal_posttest_answers():
    def resembles(answer):
        return lambda text, _: SequenceMatcher(None, split_words(answer), split_words(text)).ratio()

    assert sum(score_guess(after, resembles(before.answer)) for before, after in zip(PRETEST, POSTTEST)) <= MAX_SCORE


# -- Answer keys --


def get_answer(quiz, name):
    return next(question.answer for question in quiz if question.name == name)


def test_both_desks_can_sell_the_last_seat():
    both = sometimes(lambda c: len(set(c.decisions.values())) == 2, name="both sell")
    system = System([Memory, CheckThenAct, CheckThenAct], proposals={1: "Ada", 2: "Grace"})
    assert both.name in explore(system, properties=[both]).witnesses
    assert get_answer(PRETEST, "check-then-act").startswith("Two, because")


def test_three_of_five_can_decide_but_three_of_six_cannot():
    def find_deciders(n):
        cut = Partition(0.0, 1000.0, [{0, 1, 2}, set(range(3, n))])
        return set(simulate(System(Synod, n, {0: "red", n - 1: "blue"}), 1, faults=[cut], until=200.0).decisions)

    assert find_deciders(5) == {0, 1, 2} and not find_deciders(6)
    assert "larger group" in get_answer(PRETEST, "partitions") and "five" in get_answer(POSTTEST, "partitions")


@pytest.mark.parametrize(
    "quiz, n, values, faults, words",
    [(PRETEST, 7, "xy", [(0.0, Crash(6))], "fall short"), (POSTTEST, 9, "xyz", [], "forever")],
)
def test_vote_can_split(quiz, n, values, faults, words):
    system = System(MajorityVote, n, dict(enumerate(values)))
    assert not all(simulate(system, seed, faults=faults).decisions for seed in range(100))
    assert words in get_answer(quiz, "split-vote")


def test_saved_vote_is_safe_across_a_restart():
    class DurableVote(MajorityVote):
        durable = ("vote",)

        def restart(self):
            if self.vote:
                self.broadcast(Voted(self.vote))

    system = System(DurableVote, 3, {0: "red", 1: "blue"}, crashes=1, restarts=1)
    assert explore(system, properties=[Agreement()]).results["Agreement"]
    assert get_answer(PRETEST, "durability").startswith("No")


def test_short_timeouts_stall_writes():
    assert not simulate(System(Raft, 3, {0: "x"}), 0, delay=constant(50), until=500).decisions
    assert "stall" in get_answer(POSTTEST, "flp")


@pytest.mark.parametrize("seed", range(3))
def test_unacknowledged_write_survives_its_leader(seed):
    script = ScenarioBuilder(Raft, list("ABCDE"))
    script.propose(0, "x")
    script.elect(0, 1, 2)
    for follower in (1, 2):
        script.deliver(0, follower, AppendEntries)
    script.apply(*map(Drop, script.run.last.in_flight))
    script.crash(0)
    assert not script.run.decisions
    assert simulate(script.run.system, seed, after=script.run, until=150).decisions == dict.fromkeys(range(1, 5), "x")
    assert "takes effect" in get_answer(POSTTEST, "chosen")


@pytest.mark.parametrize(
    "quiz, name, votes, value, words",
    [
        (PRETEST, "chosen", [(1, "tea"), None], "tea", "Tea may"),
        (PRETEST, "latest-vote", [(3, "red"), (3, "red"), (6, "blue")], "blue", "Blue"),
        (POSTTEST, "latest-vote", [None, None, None], "mine", "Continue"),
    ],
)
def test_synod_selects_the_same_value(quiz, name, votes, value, words):
    proposer = SimpleNamespace(promises=dict(enumerate(votes)), client_value="mine")
    assert Synod.select_value(proposer) == value and get_answer(quiz, name).startswith(words)


# -- Exported progress --


def test_grade_quizzes_reads_completed_quizzes():
    answers = {goal.name: {"said": 3, "right": False} for goal in LEARNING_GOALS}
    half = {"answers": {"timeouts": {"said": 0, "right": True}}}
    exported = {"consensus-lab pretest": json.dumps({"answers": answers}), "consensus-lab posttest": json.dumps(half)}
    assert grade_quizzes(json.dumps(exported)) == {"pretest": dict.fromkeys(answers, False)}
    assert grade_quizzes("{}") == {}


@pytest.mark.parametrize("text", ["", "[]", "3", '{"consensus-lab pretest": 3}', '{"consensus-lab pretest": "[]"}'])
def test_grade_quizzes_rejects_invalid_export(text):
    with pytest.raises(ValueError, match="expected a file saved by 'Export my progress'"):
        grade_quizzes(text)
