"""The code behind the pages of Consensus Lab: questions, exercises, games and flawed protocols.

- `questions` and `exercises`: what the chapters ask of the reader.
- `voting`, `flp`, `paxos`, `replication` and `deeper`: what individual pages need.
- `widgets`: the book's widgets, for notebooks.
- `handlers`: the entry point of the built book's Python worker.

This package isn't a stable API. The library is `consensus_lab`.
"""
