"""Guess whether a search didn't finish because the channels or a field can grow forever.

These are heuristics. They only choose the advice in an inconclusive result, and never change a verdict.
"""

from collections import deque
from collections.abc import Hashable
from typing import Any

from consensus_lab.checker.exhaustive.liveness import has_fewer_messages
from consensus_lab.checker.search.bfs import Search
from consensus_lab.checker.search.predicates import get_view
from consensus_lab.checker.search.probing import probe
from consensus_lab.model.engine.memo import MemoizedHandlers
from consensus_lab.model.engine.states import LocalState
from consensus_lab.model.engine.transitions import StateSpace, Vector
from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.values.snapshots import thaw

SAMPLED_PATHS = 10  # searched for channels that grow
GROWING_SIZES = 12  # a field with more sizes than this may be unbounded


def has_growing_channels(search: Search) -> bool:
    """Return whether some path returns to the same node states with more messages, so that it can repeat forever."""
    if search.space.network.is_lossy:
        return False  # a lossy network keeps no copies, so repeats can't fill it
    size = len(search)
    stride = 1 + size // (2 * SAMPLED_PATHS)
    for end in search.queue[size - 1 : size // 2 : -stride]:  # a sample of the later half, last first
        latest_by_view: dict[Hashable, Vector] = {}
        for vector in search.find_path(end):
            view = get_view(vector)
            if view in latest_by_view and has_fewer_messages(latest_by_view[view], vector):
                return True
            latest_by_view[view] = vector
    return False


def find_growing_field(space: StateSpace, node: int) -> str | None:
    """Return a field of `node` that has had many sizes, or that gets a new value each time an unlimited timer fires."""
    states = list(dict.fromkeys(local for local, _ in space.sites if local.node == node))
    names = states[0].snapshot.names
    limit = max(GROWING_SIZES, space.system.n + 1)
    for name in names:
        values = {local.fields.get(name) for local in states}
        if len({_measure(thaw(value)) for value in values}) > limit:
            return name

    first_armed = next((local for local in states if local.timeouts), None)
    if first_armed is None or space.system.budgets.timeouts is not None:
        return None
    path = _fire_timers(space.memo, first_armed, limit)
    for name in names:
        if len({local.fields.get(name) for local in path}) > limit:
            return name
    return None


def _fire_timers(memo: MemoizedHandlers, start: LocalState, count: int) -> list[LocalState]:
    """Return the states that a node goes through if up to `count` timers fire, and nothing else happens."""
    path = [start]
    while len(path) <= count and path[-1].timeouts:
        reactions = probe(memo, path[-1], path[-1].timeouts[0])
        if not reactions:
            break
        path.append(reactions[0].local)
    return path


def _measure(value: Any) -> int:
    """Return the value of an integer or the length of a built-in container, and 0 for anything else."""
    if isinstance(value, (str, bytes, tuple, list, set, frozenset, *DICTS, deque)):
        return len(value)
    return value if type(value) is int else 0
