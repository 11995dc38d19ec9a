"""Model checking and related ways to find bugs in a protocol.

- `exploration`: exhaustive search of one system (`explore`).
- `verdicts`: the same search for every assignment of proposals (`verdict`).
- `root_cause`: why a counterexample violates its property.
- `fuzzing`: randomized search for systems that are too large to explore (`fuzz`).
- `results`: the `Report` in which those three state what they established.
- `valency`: which decisions are still possible.
- `linearizability`: checks of client histories (`linearize`).
"""

from consensus_lab.checker.exploration.decision_steps import TwoWayStep, analyze_crash
from consensus_lab.checker.exploration.engine.bounds import Deadline
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.checker.exploration.graph_algorithms import iter_shortest_paths
from consensus_lab.checker.exploration.state_graph import StateGraph
from consensus_lab.checker.fuzzing.fuzz import FuzzResult, fuzz
from consensus_lab.checker.fuzzing.shrinking import delta_debug
from consensus_lab.checker.linearizability import Linearizable, Operation, extract_history, linearize
from consensus_lab.checker.linearizability.linearization import Linearization
from consensus_lab.checker.results import Report, Result, Status
from consensus_lab.checker.root_cause import RootCause, explain_violation, find_terminating_branch
from consensus_lab.checker.valency import BoundedValency, compute_valencies
from consensus_lab.checker.verdicts import verdict

__all__ = [
    "BoundedValency", "Deadline", "FuzzResult", "Linearizable", "Linearization", "Operation", "Report", "Result",
    "RootCause", "StateGraph", "Status", "TwoWayStep", "analyze_crash", "compute_valencies", "delta_debug",
    "explain_violation", "explore", "extract_history", "find_terminating_branch", "fuzz", "iter_shortest_paths",
    "linearize", "verdict",
]  # fmt: skip
