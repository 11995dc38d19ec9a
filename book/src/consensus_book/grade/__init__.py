"""Grade homework: ``python -m consensus_book.grade EXERCISES SUBMISSIONS``.

Three rules shape this package: a student gets the verdict that they saw, no grade is ever lost, and a problem set is
one command. In reading order:

- `references`: finds the exercises that the command line names.
- `files`: lists what was handed in, without reading it. `submissions` says whose each file is, with the
  names that `students` gives.
- `answers`: reads one file. `cells` works out which of a notebook's cells have to run, and `others` recognizes an
  answer to another exercise.
- `marking`: chooses what to grade in each file, and `workers` runs that in a new process with a time limit.
- `checking`: what that process does with one of the `jobs`. `limits`, `imports`, `installers` and `shell` set it up.
- `results`: what comes of it. `report` saves those as they come, in the places that `layout` gives.
- `grades`: an exercise's ``grades.csv``, a list of attempts that only grows. `old_rows` reads its earlier versions.
- `standings`: what a student's attempts add up to, which `gradebook` writes down. `tables` reads and writes both
  files, and keeps what a teacher has added.
- `feedback`: the folder to send back to each student, in which `pages` saves the hint and the replay of a failure.

This runs the students' code with your permissions. There is no sandbox.
"""
