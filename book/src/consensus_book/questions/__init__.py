"""Prediction questions, the final quiz and the widgets that ask them."""

from consensus_book.questions.catalog import CHAPTERS, TITLES
from consensus_book.questions.flp import build_tied_vote, simulate_recovery
from consensus_book.questions.learning_goals import grade_quizzes

__all__ = [
    "CHAPTERS", "TITLES", "build_tied_vote", "grade_quizzes", "simulate_recovery",
]  # fmt: skip
