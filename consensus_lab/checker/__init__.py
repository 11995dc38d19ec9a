"""Model checking and related ways to find bugs in a protocol.

- `exploration`: exhaustive search of one system (`explore`) and inductive invariants (`is_inductive`).
- `verdicts`: whether a protocol solves consensus and, if not, why (`verdict`).
- `fuzzing`: randomized search for systems that are too large to explore (`fuzz`).
- `results`: the `Report` in which those three state what they established.
- `valency`: which decisions are still possible, and the FLP adversary.
- `linearizability`: checks of client histories (`linearize`).
- `mutation`: mutation testing of a check (`mutation_score`).
"""

from consensus_lab.checker.exploration.analyses.decision_steps import TwoWayStep, analyze_crash
from consensus_lab.checker.exploration.analyses.inductive import Induction, is_inductive
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.checker.exploration.state_graph import StateGraph
from consensus_lab.checker.fuzzing.fuzz import FuzzResult, fuzz
from consensus_lab.checker.linearizability import (
    HistorySearchResult,
    Linearizable,
    Operation,
    explore_histories,
    extract_history,
    linearize,
)
from consensus_lab.checker.mutation.mutants import Mutant, mutants
from consensus_lab.checker.mutation.score import MutationScore, mutation_score
from consensus_lab.checker.valency.adversary import play_adversary
from consensus_lab.checker.valency.run_valency import compute_valencies
from consensus_lab.checker.verdicts.result import Verdict
from consensus_lab.checker.verdicts.verdict import verdict

__all__ = [
    "FuzzResult", "HistorySearchResult", "Induction", "Linearizable", "Mutant", "MutationScore",
    "Operation", "StateGraph", "TwoWayStep", "Verdict",
    "analyze_crash", "compute_valencies", "explore", "explore_histories", "extract_history", "fuzz", "is_inductive",
    "linearize", "mutants", "mutation_score", "play_adversary", "verdict",
]  # fmt: skip
