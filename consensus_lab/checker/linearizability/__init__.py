"""Check that a system's clients observe a linearizable history in a run."""

from consensus_lab.checker.linearizability.linearizable import Linearizable
from consensus_lab.checker.linearizability.linearization import Operation, extract_history, linearize

__all__ = ["Linearizable", "Operation", "extract_history", "linearize"]
