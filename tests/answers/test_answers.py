"""A change to the model or the checker doesn't change what the book and its graders say.

After a deliberate change to the book, run ``python -m tests.answers.record`` and review the diff.
"""

import pytest

from tests.answers.record import SECTIONS, compute_answers, read_answers


def test_every_section_is_recorded():
    assert list(read_answers()) == SECTIONS


@pytest.mark.slow
@pytest.mark.parametrize("section", SECTIONS)
def test_answers_are_unchanged(section):
    assert compute_answers(section) == read_answers()[section]
