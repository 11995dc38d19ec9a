"""Grade homework: ``python -m consensus_book.grade EXERCISES SUBMISSIONS``.

Three rules shape this package: a student gets the verdict that they saw, no grade is ever lost, and a problem set is
one command. In reading order:

- `references`: finds the exercises that the command line names.
- `files`: lists what was handed in, without reading it. `submissions` says whose each file is, and
  `origins` which row it has.
- `answers`: reads one file. `cells` works out which of a notebook's cells have to run, and `others` recognizes an
  answer to another exercise.
- `marking`: chooses what to grade in each file, and `workers` runs that in a new process with a time limit.
- `checking`: what that process does with one of the `jobs`. `imports`, `installers` and `shell` set it up.
- `results`: what comes of it. `report` collects those, and `pages` saves the hint and the replay of a failure.
- `grades`: merges the results into an exercise's ``grades.csv``, and `gradebook` sums those up by student. Both keep
  what a teacher has added, and `tables` reads and writes them.

This runs the students' code with your permissions. There is no sandbox.
"""
