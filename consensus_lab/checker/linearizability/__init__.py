"""Check that every operation appears to take effect at a single point between its call and its return.

A *history* lists the clients' calls and responses with their times. It is *linearizable* if the operations can be
ordered so that a sequential state machine gives the same responses, and any operation that returned before another was
called comes first.

In reading order:

1. `history`: operations, and how to extract them from a run. A `recording_node` is a client that records its own.
2. `specification`: adapts a user's state machine to the search.
3. `wing_gong`: the algorithm, which searches for an order of one object's operations.
4. `conflicts`: if there is no order, narrows the blame to a few operations.
5. `linearization`: `linearize`, which runs that search on each object of a history, and its result.
6. `linearizable`: the property, which applies `linearize` to a run.
"""
