"""Automatically graded exercises, for use in the book, in notebooks and on the command line.

>>> from consensus_book.exercises import off_by_one
>>> from consensus_lab.protocols import MajorityVote
>>> off_by_one.check(MajorityVote).passed
True
"""

from consensus_book.exercises.consensus import compare_and_set, keep_promise, something_to_show
from consensus_book.exercises.definition import Case, Exercise, can_decide
from consensus_book.exercises.flp import one_sided_round
from consensus_book.exercises.outcome import Outcome
from consensus_book.exercises.paxos import pick_a_value, synod_exam, two_votes
from consensus_book.exercises.playground import read_template
from consensus_book.exercises.replication import pay_once
from consensus_book.exercises.voting import give_in, off_by_one, tie_break

EXERCISES = (
    keep_promise, compare_and_set, something_to_show, off_by_one, tie_break, give_in, one_sided_round, pick_a_value,
    two_votes, synod_exam, pay_once,
)  # fmt: skip
CATALOG = {exercise.name: exercise for exercise in EXERCISES}

__all__ = [
    "CATALOG", "Case", "Exercise", "Outcome", "can_decide", "compare_and_set", "give_in", "keep_promise",
    "off_by_one", "one_sided_round", "pay_once", "pick_a_value", "read_template",
    "something_to_show", "synod_exam", "tie_break",
    "two_votes",
]  # fmt: skip
