"""Quorum systems: the sets of nodes that can act for the whole cluster.

A quorum system is a tuple of minimal quorums, each a frozenset of node IDs. Any superset of one is also a quorum.

Paxos uses one quorum system per phase, with a single requirement: every phase 1 quorum must intersect every phase 2
quorum. Two quorums of the same phase need not intersect.
"""

from collections.abc import Iterable, Set
from itertools import combinations

from consensus_lab import ProtocolError

QuorumSystem = tuple[frozenset[int], ...]


def at_least(count: int, n: int) -> QuorumSystem:
    """Return the quorum system in which any `count` of `n` nodes form a quorum.

    Parameters
    ----------
    count : int
        The size of a quorum, from 1 to `n`.
    n : int
        The number of nodes.

    Returns
    -------
    tuple of frozenset of int
        The minimal quorums, in a fixed order.

    Raises
    ------
    ProtocolError
        If `count` is not between 1 and `n`.

    References
    ----------
    Howard, Malkhi and Spiegelman, Flexible Paxos: quorum intersection revisited (2016),
    https://arxiv.org/abs/1608.06696.

    Examples
    --------
    >>> [sorted(quorum) for quorum in at_least(2, 3)]
    [[0, 1], [0, 2], [1, 2]]
    """
    if not 1 <= count <= n:
        raise ProtocolError(f"count must be between 1 and {n!r}, got {count!r}")
    return tuple(map(frozenset, combinations(range(n), count)))


def majorities(n: int) -> QuorumSystem:
    """Return the majority quorums of `n` nodes.

    Parameters
    ----------
    n : int
        The number of nodes.

    Returns
    -------
    tuple of frozenset of int
        The minimal majorities, in a fixed order.

    Raises
    ------
    ProtocolError
        If `n` is less than 1.

    References
    ----------
    Thomas, A majority consensus approach to concurrency control for multiple copy databases (1979),
    https://doi.org/10.1145/320071.320076.

    Examples
    --------
    >>> len(majorities(5)), {len(quorum) for quorum in majorities(5)}
    (10, {3})
    """
    return at_least(n // 2 + 1, n)


def has_quorum(quorums: Iterable[frozenset[int]], nodes: Set[int]) -> bool:
    """Return whether `nodes` contains one of the quorums."""
    return any(quorum <= nodes for quorum in quorums)
