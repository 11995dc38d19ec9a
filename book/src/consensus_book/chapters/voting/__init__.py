"""A flawed protocol, and the schedules that the first chapters use as examples."""

from consensus_book.chapters.voting.failover import Failover
from consensus_book.chapters.voting.schedule import hold_vote, vote_in_turn

__all__ = ["Failover", "hold_vote", "vote_in_turn"]
