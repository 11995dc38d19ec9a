"""What all the searches share. They work on the state vectors of `consensus_lab.model.engine`.

- `bfs` is the breadth-first loop. To *expand* a configuration is to apply each of its moves.
- `reduction` discards a message that is *ignored*: its delivery would change nothing. `probing` tries a handler, within
  limits, to find out.
- `predicates` calls a property once for each *view*, which is a configuration without its messages.
- `quiescence` finishes a run, so that it is *quiescent*: only faults can still happen.
- `graph_algorithms`, `deadline`, `limits` and `progress` are utilities.
"""
