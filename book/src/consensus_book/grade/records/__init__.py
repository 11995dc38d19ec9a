"""Keep the records.

- `recorder`: saves the results as they come, in the places that `layout` gives.
- `grades`: an exercise's ``grades.csv``, a list of attempts that only grows. `versions` tells the exercise's versions
  apart, and `old_formats` reads the rows of earlier releases.
- `standings`: what a student's attempts add up to, which `gradebook` writes down. `tables` reads and writes both
  files, and keeps what a teacher has added. `edits` finds what they have changed, and `spreadsheets` what their
  spreadsheet has.
- `feedback`: the folder to send back to each student, in which `pages` saves the hint and the replay of a failure.
"""
