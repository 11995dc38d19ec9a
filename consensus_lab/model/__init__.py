"""The asynchronous message-passing model that everything else builds on.

The modules, in reading order:

1. `messages`, `node` and `events`: what a protocol is made of, and what can happen to it.
2. `values`: the snapshots in which a node's fields are stored.
3. `states`, `handlers` and `runner`: a node's state, one call of its code, and the memo of those calls.
4. `transitions`: the transition function, `advance`.
5. `configuration`, `parameters` and `system`: the same, as users see it.
6. `run` and `script`: a schedule with its configurations, and a way to write one by hand.
7. `properties`, `conditions` and `fairness`: what a run must satisfy.

The others can be read when they are needed. `ordering`, `purity` and `shared_state` keep handlers deterministic.
`network` and `decisions` hold details of delivery and of Agreement. `standalone` runs a single node, and `recording`
keeps a client's history. `errors`, `text`, `source` and `notebook` are what a learner meets when something is wrong.

Import the public names from `consensus_lab`. The others may change without notice.
"""
