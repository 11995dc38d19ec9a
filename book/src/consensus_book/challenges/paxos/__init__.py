"""The challenges in which a reader writes Paxos.

`tasks` defines them, on the base classes in `scaffolding`. They are graded with the scripts in `schedules`, which
`adversary` plays. `hints` explains a failure, by looking through the run's `history` for `broken_rules` and `stalls`.
"""
