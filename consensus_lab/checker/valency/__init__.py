"""Which values can still be decided, as in the proof by Fischer, Lynch and Paterson.

The *valency* of a configuration is the set of values that some schedule from it decides. It is *bivalent* if there are
two, and *univalent* if there is one. `exact` computes it from a complete search, `bounded` with limited effort, and
`along_run` at each step of a run. `decision_steps` finds where the order of two events settles the outcome.
"""
