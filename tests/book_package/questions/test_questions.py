"""Each question has a correct answer, and each misconception is refuted by a valid run."""

import json
import re
from pathlib import Path

import pytest

from consensus_book.paxos.proposer_duel import compute_standings
from consensus_book.questions import flp, paxos
from consensus_book.questions.catalog import (
    CHAPTERS,
    MISCONCEPTIONS,
    MISCONCEPTIONS_BY_CHAPTER,
    QUESTIONS,
    TITLES,
)
from consensus_book.questions.question import NumericQuestion, PointAndClickQuestion, Question
from consensus_lab import Crash, Deliver, Run, simulate
from consensus_lab.checker.valency.run_valency import compute_valencies

BOOK = Path(__file__).resolve().parents[3] / "book"
DECISION_COUNTS = {  # number of nodes that decide, for runs that violate no property
    "concurrent-requests-conflict": 3, "first-sent-wins": 3,
    "dead-take-it-along": 3, "all-are-needed": 2, "late-is-lost": 5, "proposers-matter-most": 6,
    "early-timeouts-do-damage": 3,
    "settled-when-decided": 3, "delivered-means-decided": 0, "impossible-in-practice": 2, "chosen-when-known": 1,
    "promised-is-chosen": 1, "one-leader": 3, "always-a-majority": 4, "never-change": 0, "decide-again": 3,
    "leader-knows": 3, "connected-majority": 0,
}  # fmt: skip


def read_cells(page):
    return json.loads((BOOK / f"{page}.ipynb").read_text(encoding="utf-8"))["cells"]


def find_anchors(page):
    """Return the anchors that Sphinx generates for a chapter's headings."""
    text = "\n".join("".join(cell["source"]) for cell in read_cells(page) if cell["cell_type"] == "markdown")
    titles = re.findall(r"^#+ (.+)$", text, re.MULTILINE)
    return {re.sub(r"[^a-z0-9]+", "-", title.lower().replace("’", "")).strip("-") for title in titles}


@pytest.mark.parametrize("name", MISCONCEPTIONS)
def test_misconception_has_replayable_refutation(name):
    belief = MISCONCEPTIONS[name]
    run = belief.run
    violations = run.check(belief.properties) if belief.properties else run.violations
    assert bool(violations) != (name in DECISION_COUNTS)
    if name in DECISION_COUNTS:
        assert len(run.decisions) == DECISION_COUNTS[name] and len(set(run.decisions.values())) <= 1
    assert list(Run.from_json(run.to_json()).events) == list(run.events)
    assert -len(run) - 1 <= belief.step <= len(run)


def test_connected_majority_ends_without_leader():
    last = MISCONCEPTIONS["connected-majority"].run.last
    assert "leader" not in [last.state(i)["role"] for i in range(5)]


@pytest.mark.parametrize("name", MISCONCEPTIONS)
def test_misconception_section_exists(name):
    page, anchor = MISCONCEPTIONS[name].section.split("#")
    assert page in TITLES and anchor in find_anchors(page)


def test_wrong_answers_use_cataloged_misconceptions():
    for question in QUESTIONS.values():
        assert question.misconceptions and set(question.misconceptions) <= set(MISCONCEPTIONS.values())


def test_ids_are_unique():
    assert len(QUESTIONS) == sum(map(len, CHAPTERS.values()))
    assert len(MISCONCEPTIONS) == sum(map(len, MISCONCEPTIONS_BY_CHAPTER.values())) >= 30


@pytest.mark.parametrize("name", [name for name, question in QUESTIONS.items() if isinstance(question, Question)])
def test_exactly_one_choice_is_correct(name):
    assert [choice.wrong for choice in QUESTIONS[name].choices].count(None) == 1


def test_correct_choice_position_varies():
    questions = [question for question in QUESTIONS.values() if isinstance(question, Question)]
    positions = [next(i for i, choice in enumerate(question.choices) if choice.wrong is None) for question in questions]
    assert set(positions) == {0, 1, 2}


# -- Point-and-click and numeric answers --


def test_whom_to_crash_answer():
    run = flp.build_tied_vote()
    critical_nodes = [i for i in range(7) if not simulate(run.system, 1, after=run.then(Crash(i))).decisions]
    assert tuple(critical_nodes) == QUESTIONS["whom-to-crash"].right


def test_when_is_it_settled_answer():
    settled = next(step for step, values in enumerate(compute_valencies(flp.simulate_vote())) if len(values) == 1)
    assert (settled,) == QUESTIONS["when-is-it-settled"].right
    assert not flp.simulate_vote().configurations[settled].decisions


def test_which_message_answer():
    run = paxos.build_pending_accepts()
    choosing = []
    for number, record in enumerate(run.message_records):
        if record.envelope in run.last.in_flight:
            standing = compute_standings(run.then(Deliver(record.envelope)))[-1]
            choosing += [number] * (standing.chosen == "blue")
    assert not compute_standings(run)[-1].chosen and tuple(choosing) == QUESTIONS["which-message"].right


def test_how_many_splits_answer():
    question = QUESTIONS["how-many-splits"]
    assert isinstance(question, NumericQuestion)
    splits = sum(not simulate(question.wrong.run.system, seed).decisions for seed in range(400))
    assert splits / 4 == pytest.approx(question.exact, abs=5)


def test_point_and_click_answers_are_in_range():
    for question in QUESTIONS.values():
        if isinstance(question, PointAndClickQuestion):
            run = question.make_run()
            count = {"node": run.system.n, "msg": len(run.message_records), "step": len(run) + 1}[question.kind]
            assert all(0 <= number < count for number in question.right)
