"""The asynchronous message-passing model that everything else builds on.

The modules, in reading order:

1. `messages`, `node` and `events`: what a protocol is made of, and what can happen to it.
2. `values`: the snapshots in which a node's fields are stored.
3. `states`, `handlers` and `runner`: a node's state, one call of its code, and the memo of those calls.
4. `transitions`: the transition function, `advance`.
5. `configuration`, `parameters` and `system`: the same, as users see it.
6. `run` and `script`: a schedule with its configurations, and a way to write one by hand.
7. `properties`, `conditions` and `fairness`: what a run must satisfy.

The others can be read when they are needed:

- Keeping handlers deterministic: `ordering`, `purity` and `shared_state`.
- Details of the model: `network` for delivery, `decisions` for Agreement, and `recording_node` for a client's history.
- A run as text: `transcript`, `node_fields` and `text`. Its messages and timers, for figures: `lifetimes`.
- A run as JSON: `serialization`, `json_values` and `class_lookup`.
- Helping a learner: `errors`, `source` and `debugging`. Working in a notebook: `notebook` and `class_versions`.
- One node in a real process: `standalone`.

Terms that the modules share, from the smallest to the largest:

- A *snapshot* is a hashable copy of a value. `values.freeze` makes one, and `values.thaw` turns it back into a value.
- A *local state* (``local``) is the state of one node; see `states`.
- A *site* is a local state together with the messages in flight to that node; see `transitions`.
- A *state vector* (``vector``) is a tuple of every node's site, and then the budgets and the proposals made so far.
- A *configuration* wraps a state vector, and gives users ordinary nodes and messages.
- A *space* (`transitions.StateSpace`) holds one object for each site seen so far, and remembers where events lead.

Import the public names from `consensus_lab`. The others may change without notice.
"""
