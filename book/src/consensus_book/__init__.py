"""The code behind the pages of Consensus Lab: questions, exercises, games and flawed protocols.

- `chapters`: one folder per chapter, with its questions, listings, exercises, bugs and games.
- `challenges`: the tasks, schedules and hints for writing Paxos and Raft.
- `protocols`: the correct protocols of the pages that go beyond the five chapters.
- `processes`: helpers for running Raft on real processes.
- `grading`: requirements, the grader, submissions and the editor.
- `grade`: the command that grades a folder of submissions.
- `questions`: the Predict and Quiz widgets.
- `hosts`: the built book's Python worker.

Notebooks import `widgets`, `exercises`, `processes` and `protocols`. The rest isn't a stable API.
The library is `consensus_lab`.
"""
