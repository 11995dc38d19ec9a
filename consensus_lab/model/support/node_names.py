"""Print node IDs as names."""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections.abc import Sequence

from consensus_lab.model.values import Value, show, sort_canonically

# The conventional names of a field that holds one node, and of a set of nodes or a dict by node.
ONE_NODE = frozenset({
    "sender", "client", "server", "node", "leader", "follower", "voter", "coordinator", "owner", "holder", "member",
    "peer", "voted_for", "transfer_target",
})  # fmt: skip
MANY_NODES = frozenset({"servers", "followers", "voters", "members", "peers", "active_followers"})


def show_node(value: Value, names: Sequence[str]) -> str:
    """Format a node ID, or a pair that starts with one, by name. Any other value is formatted as usual."""
    if type(value) is tuple and len(value) == 2:
        return f"({show_node(value[0], names)}, {show(value[1])})"
    return names[value] if type(value) is int and 0 <= value < len(names) else show(value)


def show_field(name: str, value: Value, names: Sequence[str], has_nodes: bool = False) -> str:
    """Format the value of the field `name`. If `has_nodes`, its keys are node IDs whatever it is called.

    >>> show_field("leader", 1, "AB"), show_field("term", 1, "AB"), show_field("members", {1: 0}, "AB")
    ('B', '1', '{B: 0}')
    """
    if name in ONE_NODE and type(value) is int:
        return show_node(value, names)
    if not ((has_nodes or name in MANY_NODES) and issubclass(type(value), (set, frozenset, dict))):
        return show(value)
    if isinstance(value, dict):
        return "{" + ", ".join(f"{show_node(key, names)}: {show(item)}" for key, item in value.items()) + "}"
    return "{" + ", ".join(show_node(item, names) for item in sort_canonically(value)) + "}"
