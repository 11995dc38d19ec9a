"""Run the submissions.

- `references`: loads the exercises that the command line names.
- `marking`: chooses what to grade in each file, and `workers` runs that in a new process with a time limit.
- `checking`: what that process does with one of the `jobs`. `limits`, `imports`, `installers` and `shell` set it up.
"""
