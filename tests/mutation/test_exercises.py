"""Every mutant of an exercise's solution fails its grader or is known to be harmless."""

import pytest

from tests.book_package.grading.answers import read_solution
from tests.mutation.exercises import generate_mutants, grade
from tests.mutation.targets import load_targets

TARGETS = load_targets()


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [pytest.param(name, marks=pytest.mark.weekly) if target.is_slow else name for name, target in TARGETS.items()],
)
def test_only_harmless_mutants_pass(name):
    mutants = generate_mutants(read_solution(name))
    passed = {label for label, source in mutants.items() if grade(name, source)[0] == "passed"}
    assert mutants and passed == TARGETS[name].survivors.keys()


@pytest.mark.ci
@pytest.mark.parametrize("name", TARGETS)
def test_listed_survivors_are_mutants(name):
    assert TARGETS[name].survivors.keys() <= generate_mutants(read_solution(name)).keys()
