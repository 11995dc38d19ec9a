"""Grade homework: ``python -m consensus_book.grade EXERCISES SUBMISSIONS``.

Three rules shape this package: a student gets the verdict that they saw, no grade is ever lost, and a problem set is
one command. In reading order:

- `finding`: what was handed in, whose it is, and which code is in it.
- `running`: grades that code, in worker processes.
- `records`: the tables and the students' folders.

`results` has what grading can end in, `notices` prints it, and `text` prepares what is printed or stored.

This runs the students' code with your permissions. There is no sandbox.
"""
