"""Find the submissions, and the code in them. Nothing here runs that code.

- `files`: lists what was handed in, without reading it.
- `submissions`: says whose each file is, with the names that `students` gives.
- `class_list`: refuses a name that the gradebook doesn't have.
- `answers`: reads one file. `cells` works out which of a notebook's cells have to run, and `other_exercises`
  recognizes an answer to another exercise.
"""
