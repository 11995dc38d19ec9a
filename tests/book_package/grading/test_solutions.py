"""The exercises' solutions pass their graders."""

import re

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grading.submission import load_submission
from tests.book_package.grading.answers import check_code, grade, grade_protocol, read_solution
from tools.notebooks import NOTEBOOKS

QUICK = "hand_over", "single_coordinator", "paxos_acceptor", "raft_election", "pay_once"
SOLUTIONS = [name if name in QUICK else pytest.param(name, marks=pytest.mark.ci) for name in CATALOG]


def test_every_exercise_is_in_a_chapter_and_has_a_solution():
    text = "".join(path.read_text(encoding="utf-8") for path in NOTEBOOKS)  # An author's own page counts too.
    hidden = CATALOG.keys() - re.findall(r'"Exercise\(\\"(\w+)', text)
    assert not hidden, f'no page shows {hidden}; add a cell with Exercise("name"), or remove it from its EXERCISES'
    assert all(map(read_solution, CATALOG))


@pytest.mark.parametrize("name", CATALOG)
def test_starter_fails(name):
    assert grade(name, CATALOG[name].starter).kind in ("violated", "unreachable")


def test_till_is_checked_although_the_customer_comes_after_it():
    starter = CATALOG["pay_once"].starter
    assert "ExactlyOnce" in check_code(starter, "pay_once")["headline"]
    till = starter[starter.index("class Till") : starter.index("class Customer")]
    assert till
    assert check_code(starter.replace(till, f"{read_solution('pay_once')}\n\n"), "pay_once")["kind"] == "passed"


@pytest.mark.parametrize("name", SOLUTIONS)
def test_book_solution_passes(name):
    outcome = grade(name, f"{CATALOG[name].starter}\n\n{read_solution(name)}")
    assert outcome.passed and not outcome.note, outcome
    if "raft" in name:
        assert "not a proof" in outcome.why


@pytest.mark.parametrize("name", CATALOG)
def test_doing_nothing_fails(name):
    names = load_submission(CATALOG[name].starter)

    class Idle(names[CATALOG[name].class_name]):
        def propose(self, value):
            pass

        def receive(self, sender, message):
            pass

    assert grade_protocol(name, Idle, names).kind in ("violated", "unreachable")
