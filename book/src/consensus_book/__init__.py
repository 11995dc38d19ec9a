"""The code behind the pages of Consensus Lab: questions, exercises, games and flawed protocols.

A module imports only from those below it in this list:

- `grade`: the command that grades a folder of submissions.
- `exercises`: the names for checking an answer in a cell and for writing an exercise.
- `widgets`: every widget that the notebooks show.
- `worker`: the entry point of the built book's Python worker.
- `editor_requests`: the handler of the editor's Check button.
- `catalog` and `question_catalog`: the book's exercises, listings and questions, by name.
- `chapters`: one folder per chapter, with its questions, listings, exercises, bugs and games.
- `challenges`: the tasks, schedules and hints for writing Paxos and Raft.
- `grading`, `questions` and `games`: the machinery, which takes its content as an argument.
- `printed`: the code and captions that the chapters print.
- `processes`: helpers for running Raft on real processes.
- `protocols`: the correct protocols of the pages that go beyond the five chapters.
- `claims`: says whether a notebook's hidden cells should check the page's claims.
- `plot_text` and `static_widgets`: extensions of the kernel that stores the book's outputs.
- `sources`: runs code that has no file.

The stable API is `widgets`, `exercises`, `processes` and `protocols`. The book's own notebooks also import from
`chapters`, which changes with them. The library is `consensus_lab`.
"""
