"""Argument validation for systems and runs. Invalid arguments raise `ProtocolError`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypeGuard

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.faults import Budgets
from consensus_lab.model.network import Network
from consensus_lab.model.node import Node
from consensus_lab.model.values.decisions import is_same_decision, show_decision

MAX_NODES = 100_000
SURROGATE = re.compile("[\ud800-\udfff]")  # cannot be encoded as UTF-8


def require_type(value: object, cls: type, hint: str) -> None:
    """Require an instance of `cls` other than a bool; `hint` suggests the fix."""
    if not isinstance(value, cls) or isinstance(value, bool):
        raise ProtocolError(f"expected {cls.__name__}, got {value!r:.80}; {hint}")


def as_tuple(items: Any, requirement: str) -> tuple[Any, ...]:
    """Convert an iterable to a tuple; `requirement` starts the error message for any other value."""
    try:
        return tuple(items)
    except TypeError:
        raise ProtocolError(f"{requirement}, got {items!r:.80}") from None


def is_int(value: object) -> TypeGuard[int]:
    """Return whether a value is an int and not a bool."""
    return isinstance(value, int) and not isinstance(value, bool)


def require_seed(seed: object) -> None:
    """Require an int or a string that can be encoded as UTF-8."""
    if not (is_int(seed) or isinstance(seed, str) and not SURROGATE.search(seed)):
        raise ProtocolError(f"seed must be an int or a valid Unicode string, got {seed!r:.80}")


def parse_classes(protocol: Any, n: object) -> tuple[type[Node], ...]:
    """Validate `protocol` and `n`, and return the class of each node."""
    is_list = issubclass(type(protocol), (list, tuple))
    count = min(n, MAX_NODES + 1) if is_int(n) else 0
    classes: tuple[Any, ...] = tuple(protocol) if is_list else (protocol,) * count
    if len(classes) > MAX_NODES:
        raise ProtocolError(f"a system can have at most {MAX_NODES:,} nodes; pass a smaller n")
    if n is not None and (not is_int(n) or n != len(classes)):
        raise ProtocolError(f"n must be a positive integer (the number of classes, if protocol is a list), got {n!r}")
    if not classes:
        raise ProtocolError("a system needs at least one node; pass a count such as n=3, or a list of classes")
    for cls in classes:
        if not is_protocol(cls):
            raise ProtocolError(f"protocol must be a Node subclass, got {cls!r}")
        if cls.receive is Node.receive and cls.timeout is Node.timeout:
            raise ProtocolError(
                f"{cls.__name__} must define receive(self, sender, message), or timeout(self, name) if it only uses "
                "timers"
            )
    return classes


def is_protocol(cls: object) -> TypeGuard[type[Node]]:
    """Return whether a value is a subclass of Node."""
    return isinstance(cls, type) and issubclass(cls, Node)


def find_servers(classes: Sequence[type[Node]]) -> range:
    """Return the IDs of the nodes that are not clients, which must come first."""
    servers = range(sum(not cls.client for cls in classes))
    if not servers or any(classes[i].client for i in servers):
        raise ProtocolError("clients must be listed after the servers, e.g. [Raft, Raft, Raft, Client]")
    return servers


def parse_budgets(**counts: int | None) -> Budgets:
    """Validate fault limits and return them as `Budgets`."""
    for name, count in counts.items():
        if count is not None and (not is_int(count) or count < 0):
            raise ProtocolError(f"{name} must be a non-negative integer or None for no limit, got {count!r}")
    return Budgets(**counts)


def require_bool(**option: object) -> bool:
    """Return the value of the single keyword argument, which must be a bool."""
    ((name, value),) = option.items()
    if not isinstance(value, bool):
        raise ProtocolError(f"{name} must be True or False, got {value!r}")
    return value


def require_losses(losses: int, network: Network) -> None:
    """Require a loss budget that is valid for the network model."""
    if type(losses) is not int or losses < 0:
        raise ProtocolError(f'losses must be a non-negative integer, got {losses!r}; use network="lossy" for no limit')
    if losses and network.faulty:
        raise ProtocolError(
            f'a {network} network already allows unlimited losses; omit losses={losses!r} or use network="reliable"'
        )


def parse_names(names: Sequence[str] | None, n: int) -> tuple[str, ...]:
    """Validate the node names, or generate the default ones."""
    if names is None:
        return tuple("ABCDEFGHIJKLMNOPQRSTUVWXYZ"[:n]) if n <= 26 else tuple(map(str, range(n)))
    names = tuple(map(str, as_tuple(names, f"names must list {n} different names")))
    if len(names) != n or len(set(names)) != n:
        raise ProtocolError(f"names must list {n} different names, got {names!r}")
    if any(SURROGATE.search(name) for name in names):
        raise ProtocolError(f"names must not contain Unicode surrogates, got {names!r}")
    return names


def parse_proposals(proposals: Mapping[int, Any] | None) -> list[tuple[Any, Any]]:
    """Return the proposals as (node, value) pairs."""
    try:
        return list(dict(proposals or {}).items())
    except (TypeError, ValueError):
        raise ProtocolError(f'proposals must map node IDs to values, e.g. {{0: "red"}}, got {proposals!r}') from None


def require_proposal(cls: type[Node], node: int, value: object) -> None:
    """Require that `node` of class `cls` can propose `value`."""
    if value is None:
        raise ProtocolError(f"{cls.__name__}, node {node}: None cannot be proposed because it means undecided")
    if isinstance(value, str) and SURROGATE.search(value):
        raise ProtocolError(
            f"{cls.__name__}, node {node}: proposals must not contain Unicode surrogates, got {value!r}"
        )
    if not cls.handles_proposals:
        raise ProtocolError(f"{cls.__name__}, node {node}: cannot propose {value!r}; define propose(self, value)")


def require_distinct(value: object, others: Iterable[object]) -> None:
    """Reject a proposal that equals another but differs in type, such as 1 and True."""
    for other in others:
        if value == other and not is_same_decision(value, other):
            both = f"{show_decision(value, [other])} and {show_decision(other, [value])}"
            raise ProtocolError(f"{both} are both proposed, but Python treats them as equal; change one of them")
