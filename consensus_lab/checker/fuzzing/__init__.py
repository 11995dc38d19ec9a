"""Check random schedules, with `fuzz`.

`schedulers` draws a schedule from a seed and a number. `batches` checks a *batch*, which is a range of those numbers,
and `workers` sends one to another process. `shrinking` makes a counterexample shorter.
"""
