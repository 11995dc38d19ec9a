"""Grade homework: ``python -m consensus_book.grade EXERCISE SUBMISSIONS``.

`submissions` reads what the students handed in, `workers` sends each answer to the editor's own grader, in a new
process with a time limit, and `report` writes a table, a CSV file, and a page with the hint and replay of each failure.

This runs the students' code with your permissions. There is no sandbox.
"""
