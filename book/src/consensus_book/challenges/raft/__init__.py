"""Write Raft: four tasks in which the reader builds a server, and the grader that checks it.

In reading order:

- `tasks` has the text of each task, and `requirements` lists the checks that grade it.
- `contract` is what those checks assume about a reader's server.
- `adversary` has methods such as ``elect``. `scripts` and `task_scripts` are lists of `calls` of them.
- `opportunist`, `timed_adversary` and `search` are the three ways in which a server is tested. They check Raft's five
  safety properties, and `durability` adds a sixth.
- `hints` explains a failure with what the `monitor` finds. It applies `election_rules` and `replication_rules` to the
  `observations` of each step.
"""
