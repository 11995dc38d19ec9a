"""Prediction questions, the final quiz and the widgets that ask them."""

from consensus_book.questions.flp import build_tied_vote, simulate_recovery

__all__ = ["build_tied_vote", "simulate_recovery"]
