"""The asynchronous message-passing model that everything else builds on.

For the whole idea in one file, read ``tests/model/reference.py`` first. Here, from the bottom up:

- `introspection`: reads users' code, and copes with notebook cells that are run again.
- `values`: how the values in fields and messages are copied, ordered, compared and printed.
- `messages`, `network`, `node`, `events` and `parameters`: what a protocol is made of, and what can happen to it.
- `notation`: how a protocol asks for its values to be written.
- `engine`: takes one step.
- `configuration` and `system`: the same, as users see it.
- `properties`: what a run must satisfy.
- `formats`: a run as JSON, as text and as a graph.
- `run`, `lifetimes` and `script`: a schedule with its configurations, its messages and timers, and writing one by hand.

`errors` and `notebook` serve all of them. Import the public names from `consensus_lab`.
The others may change without notice.
"""
