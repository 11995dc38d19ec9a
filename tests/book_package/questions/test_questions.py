"""Each question has a correct answer, and each misconception is refuted by a valid run."""

import pytest

from consensus_book.chapters.flp import questions as flp
from consensus_book.chapters.paxos import questions as paxos
from consensus_book.chapters.replication import questions as replication
from consensus_book.chapters.voting import questions as voting
from consensus_book.question_catalog import CHAPTERS, QUESTIONS
from consensus_book.questions.question import PointAndClickQuestion, Question
from consensus_lab import Deliver, Run, simulate
from consensus_lab.checker.valency.along_run import compute_valencies
from consensus_lab.protocols import MajorityVote

MISCONCEPTIONS = {belief.name: belief for question in QUESTIONS.values() for belief in question.misconceptions}
DECISION_COUNTS = {  # number of nodes that decide, for runs that violate no property
    "concurrent-requests-conflict": 3, "first-sent-wins": 3,
    "early-timeouts-do-damage": 3, "settled-when-decided": 2,
    "promised-is-chosen": 1,
    "splits-are-certain": 4,
}  # fmt: skip


@pytest.mark.parametrize("name", MISCONCEPTIONS)
def test_misconception_has_replayable_refutation(name):
    belief = MISCONCEPTIONS[name]
    run = belief.run
    violations = run.violations | run.check([p for p in belief.options.get("show", ()) if not isinstance(p, str)])
    assert bool(violations) != (name in DECISION_COUNTS)
    if name in DECISION_COUNTS:
        assert len(run.decisions) == DECISION_COUNTS[name] and len(set(run.decisions.values())) <= 1
    assert list(Run.from_json(run.to_json()).events) == list(run.events)


def test_run_of_an_old_entry_ends_as_it_is_overwritten():
    *_, before, after = replication.copies_are_enough.run.configurations
    assert [server.term_at(2) for server in (before[0], before[1], before[2], after[1])] == [2, 2, 2, 3]


def test_every_question_has_a_refutation():
    assert all(question.misconceptions for question in QUESTIONS.values())


@pytest.mark.parametrize("question", CHAPTERS["01_consensus"], ids=lambda question: question.name)
def test_questions_about_an_order_are_refuted_with_an_order(question):
    for belief in question.misconceptions:
        assert set(belief.run.system.proposals.values()) == {"shipped", "canceled"}


@pytest.mark.parametrize("question", CHAPTERS["02_voting"], ids=lambda question: question.name)
def test_questions_about_a_vote_are_refuted_with_a_vote(question):
    assert all(issubclass(belief.run.system.classes[0], MajorityVote) for belief in question.misconceptions)


def test_ids_are_unique():
    assert len(QUESTIONS) == sum(map(len, CHAPTERS.values()))
    assert len(MISCONCEPTIONS) == len({belief for question in QUESTIONS.values() for belief in question.misconceptions})


@pytest.mark.parametrize("name", [name for name, question in QUESTIONS.items() if isinstance(question, Question)])
def test_exactly_one_choice_is_correct(name):
    assert [choice.wrong for choice in QUESTIONS[name].choices].count(None) == 1


def test_correct_choice_position_varies():
    questions = [question for question in QUESTIONS.values() if isinstance(question, Question)]
    positions = [next(i for i, choice in enumerate(question.choices) if choice.wrong is None) for question in questions]
    assert set(positions) == {0, 1, 2}


# -- Point-and-click and numeric answers --


def test_when_is_it_settled_answer():
    settled = next(step for step, values in enumerate(compute_valencies(flp.build_vote())) if len(values) == 1)
    assert (settled,) == QUESTIONS["when-is-it-settled"].correct
    assert not flp.build_vote().configurations[settled].decisions


def test_only_a_late_guess_is_blamed_on_waiting_for_a_decision():
    question = QUESTIONS["when-is-it-settled"]
    (settled,) = question.correct
    assert set(question.wrong) == set(range(settled + 1, len(flp.build_vote()) + 1))


def find_chosen_values(run):
    """Return the values that a majority has accepted in one ballot at the end of a Paxos run."""
    votes = [node.accepted for node in run.last if node.accepted]
    return {value for ballot, value in votes if votes.count((ballot, value)) > run.system.n // 2}


def test_which_message_answer():
    run = paxos.build_pending_accepts()
    choosing = []
    for number, record in enumerate(run.message_records):
        if record.envelope in run.last.in_flight:
            chosen = find_chosen_values(run.then(Deliver(record.envelope)))
            choosing += [number] * (chosen == {"blue"})
    assert not find_chosen_values(run) and tuple(choosing) == QUESTIONS["which-message"].correct


@pytest.mark.slow
def test_how_many_splits_answer():
    question = QUESTIONS["how-many-splits"]
    splits = sum(not simulate(voting.splits_are_rare.run.system, seed).decisions for seed in range(400))
    assert question.answer == "About 50." and splits / 4 == pytest.approx(50, abs=5)


def test_point_and_click_answers_are_in_range():
    for question in QUESTIONS.values():
        if isinstance(question, PointAndClickQuestion):
            run = question.illustration.run
            count = {"msg": len(run.message_records), "step": len(run) + 1}[question.kind]
            assert all(0 <= number < count for number in question.correct)
