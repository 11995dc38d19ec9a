"""Flawed protocols that the first chapters use as examples."""

from consensus_book.voting.naive import AlwaysRed, CountsMessages, FirstHeard, ImpatientCoordinator

__all__ = [
    "AlwaysRed", "CountsMessages", "FirstHeard", "ImpatientCoordinator",
]  # fmt: skip
