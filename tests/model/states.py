"""Compare configurations through the model's public API."""

from consensus_lab import Crash, Drop, Restart
from consensus_lab.model.values.ordering import canonical_key

FAULTS = Crash, Restart, Drop


def node_states(c):
    """Return the state of every node as a hashable value. Like ``==`` on configurations, it ignores a dict's order."""
    crashed = c.crashed
    return tuple(
        (_make_key((*c.fields(i).values(), c.decided_values(i), c.timers(i))), i in crashed, c.failure(i))
        for i in c.system.nodes
    )


def _make_key(value):
    if issubclass(type(value), dict):
        return frozenset(map(_make_key, value.items()))
    return tuple(map(_make_key, value)) if issubclass(type(value), (tuple, list)) else canonical_key(value)


def without_messages(c):
    """Return everything in a configuration but the messages in flight, as a hashable value."""
    return node_states(c), c.pending, c.proposed, c.remaining_budgets


def decisions(c):
    """Return all values decided in a configuration, including a node's later decisions."""
    return {value for i in c.system.nodes for value in c.decided_values(i)}
