"""Find the lines of code that ran in each step, by calling its handler again.

1. `listing` finds a function's source, and `instrumentation` compiles a copy that reports each *location* it reaches:
   a statement or a test. `expressions` names the parts of one.
2. `recorder` runs the copy, and keeps a *record* of each execution of a location. It follows calls, but not into
   properties, lambdas, generators or nested functions.
3. `tracer` chooses one call of each function and one iteration of each loop to show, and the *key* line, which decided
   the step.
4. `notes` writes the note beside each line.
"""
