"""Check that a system's clients observe a linearizable history, in one run or in all of them."""

from consensus_lab.checker.linearizability.history_search import HistorySearchResult, Linearizable, explore_histories
from consensus_lab.checker.linearizability.linearization import Operation, extract_history, linearize

__all__ = ["HistorySearchResult", "Linearizable", "Operation", "explore_histories", "extract_history", "linearize"]
