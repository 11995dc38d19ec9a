"""Automatically graded exercises, for use in the book, in notebooks and in tests.

>>> from consensus_lab.protocols import MajorityVote
>>> CATALOG["off_by_one"].check(MajorityVote).passed
True
"""

from consensus_book.catalog import CATALOG
from consensus_book.challenges.paxos.scaffolding import Acceptor, Ballots, Proposer
from consensus_book.grading.adversary import Adversary, Schedules
from consensus_book.grading.editor.downloads import check_playground
from consensus_book.grading.exercise import Case, Exercise, can_decide
from consensus_book.grading.outcome import Outcome, set_outcome_renderer
from consensus_book.grading.playground import read_template

__all__ = [
    "CATALOG",
    "Acceptor",
    "Adversary",
    "Ballots",
    "Case",
    "Exercise",
    "Outcome",
    "Proposer",
    "Schedules",
    "can_decide",
    "check_playground",
    "read_template",
]


def _render_outcome(outcome: Outcome) -> object:
    # Only a notebook calls this. Starters import this module in the page's worker, which has no anywidget.
    from consensus_book.widgets import OutcomeView

    return OutcomeView(outcome)._repr_mimebundle_()


set_outcome_renderer(_render_outcome)
