"""Explicit-state model checking: a breadth-first search of every reachable configuration.

To follow a search, read `explore`, then `search`, then `engine.breadth_first`. Each module imports only later ones:

- `explore`: the entry point.
- `state_graph`: its result.
- `search`: runs the loop to a limit, and starts over if an assumption was wrong.
- `report`: says what the search established, and why not more.
- `decision_steps`: the steps at which the order of two events determines the decision.
- `analysis`: checks the properties on the visited configurations.
- `liveness`, `fair_cycles` and `quiescence`: counterexamples to Termination and `leads_to`.
- `labeled_graph` and `graph_algorithms`: a smaller search that keeps every edge, for analyses that need them.
- `ignored_messages`: the reduction, which shrinks the state space without changing any answer.
- `engine`: the state encoding and the search loop.
"""
