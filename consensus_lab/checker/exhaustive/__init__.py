"""Check every schedule, with `explore`.

In reading order:

1. `monitor` checks the properties on what the search finds, and `evidence` keeps the outcome. A configuration is
   *covered* once its successors have been checked, and an *ending* is one in which a run can stop while it is waiting.
2. `model_checker` alternates between searching and checking, and starts over when a shortcut turns out to be wrong.
3. `conclusions` claims no more than was established. An *obstacle* is anything that may have hidden a counterexample.
4. `explore` validates the arguments, and returns a `state_graph`.

`liveness` and `fair_cycles` check Termination and `leads_to`. `constraint` applies the user's bound, outside which a
configuration is *cut off*, and `growth` suggests a bound.
"""
