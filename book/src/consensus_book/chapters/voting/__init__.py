"""Flawed protocols and schedules that the first chapters use as examples."""

from consensus_book.chapters.voting.naive import AlwaysRed, Failover, FirstHeard
from consensus_book.chapters.voting.schedule import hold_vote, vote_in_turn

__all__ = ["AlwaysRed", "Failover", "FirstHeard", "hold_vote", "vote_in_turn"]
