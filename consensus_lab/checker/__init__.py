"""Model checking, and related ways to find bugs in a protocol.

The exhaustive search, in reading order:

1. `search`: the breadth-first loop.
2. `monitor`: checks the properties on what it finds.
3. `reduction`: discards ignored messages, which shrinks the search without changing any answer.
4. `liveness` and `fair_cycles`: counterexamples to Termination and `leads_to`.
5. `analysis` and `exploration`: one attempt at a search, and starting over when a guess was wrong.
6. `results` and `report`: what a check established, and why not more.
7. `exhaustive`, `state_graph` and `verdicts`: `explore`, what it returns, and `verdict`.

Random search is in `fuzzing`, `schedulers` and `shrinking`. The rest explain a run or a graph: `valency`,
`run_valency`, `decision_steps`, `root_cause`, and `linearizability` with its search, `wing_gong`.

The modules are private. Outside the core, import only the names in `__all__`.
"""

from consensus_lab.checker.decision_steps import TwoWayStep, analyze_crash
from consensus_lab.checker.exhaustive import explore
from consensus_lab.checker.fuzzing import FuzzResult, fuzz
from consensus_lab.checker.linearizability import Linearizable, Linearization, extract_history, linearize
from consensus_lab.checker.results import Report, Result, Status
from consensus_lab.checker.root_cause import RootCause, explain_violation, find_terminating_branch
from consensus_lab.checker.run_valency import compute_valencies
from consensus_lab.checker.search import Deadline, iter_shortest_paths
from consensus_lab.checker.shrinking import delta_debug
from consensus_lab.checker.state_graph import StateGraph
from consensus_lab.checker.valency import BoundedValency
from consensus_lab.checker.verdicts import verdict
from consensus_lab.checker.wing_gong import Operation

__all__ = [
    "BoundedValency", "Deadline", "FuzzResult", "Linearizable", "Linearization", "Operation", "Report", "Result",
    "RootCause", "StateGraph", "Status", "TwoWayStep", "analyze_crash", "compute_valencies", "delta_debug",
    "explain_violation", "explore", "extract_history", "find_terminating_branch", "fuzz", "iter_shortest_paths",
    "linearize", "verdict",
]  # fmt: skip
