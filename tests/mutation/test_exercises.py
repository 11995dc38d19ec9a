"""Every mutant of an exercise's solution fails its grader or is known to be harmless."""

import pytest

from tests.book_package.exercises.answers import read_solution
from tests.model.small import FULL_SUITE
from tests.mutation.exercises import generate_mutants, grade
from tests.mutation.targets import load_targets

TARGETS = load_targets()


@pytest.mark.sample("change_a_vote", "hand_over", "pay_once")
@pytest.mark.parametrize("name", [name for name, target in TARGETS.items() if FULL_SUITE or not target.is_slow])
def test_only_harmless_mutants_pass(name):
    mutants = generate_mutants(read_solution(name))
    passed = {label for label, source in mutants.items() if grade(name, source)[0] == "passed"}
    assert mutants and passed == TARGETS[name].survivors.keys()


@pytest.mark.sample(every=3)
@pytest.mark.parametrize("name", TARGETS)
def test_listed_survivors_are_mutants(name):
    assert TARGETS[name].survivors.keys() <= generate_mutants(read_solution(name)).keys()
