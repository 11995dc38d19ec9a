"""The sentences that say what happens in a run.

Each step has a `full` caption, and a `short` one called its *story*. Both use `step_phrases`. `violations` words a
property's verdict, and `ending` the last caption. `key_moments` picks the steps that a figure lists, if its author
hasn't, and gives them full captions in a counterexample and stories in any other run. A reader's fork has
`fork_moments` instead, and its ending closes with an `outlook`.
"""
