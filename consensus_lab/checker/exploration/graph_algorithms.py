"""Shortest paths and strongly connected components of any directed graph."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from typing import TypeVar

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE, Deadline

Vertex = TypeVar("Vertex", bound=Hashable)
Label = TypeVar("Label")


def iter_shortest_paths(
    start: Vertex, edges: Callable[[Vertex], Iterable[tuple[Label, Vertex]]]
) -> Iterator[tuple[Vertex, tuple[Label, ...]]]:
    """Yield each vertex reachable from `start`, nearest first, with the labels of a shortest path to it.

    `edges` returns the (label, target) pairs of a vertex. It is called lazily, so the graph may be infinite.

    Examples
    --------
    >>> paths = iter_shortest_paths(1, lambda n: [("double", 2 * n), ("add", n + 1)])
    >>> next(path for n, path in paths if n == 5)
    ('double', 'double', 'add')
    """
    seen, queue = {start}, deque[tuple[Vertex, tuple[Label, ...]]]([(start, ())])
    yield queue[0]
    while queue:
        source, path = queue.popleft()
        for label, target in edges(source):
            if target not in seen:
                seen.add(target)
                queue.append((target, (*path, label)))
                yield queue[-1]


def find_sccs(
    nodes: Iterable[int], edges: Mapping[int, list[int]] | list[list[int]], deadline: Deadline = NO_DEADLINE
) -> Iterator[list[int]]:
    """Yield the strongly connected components, iteratively (Tarjan 1972, https://doi.org/10.1137/0201010)."""
    index, low, on_stack, stack = {}, {}, set(), []
    for root in nodes:
        if root in index:
            continue
        worklist: list[tuple[int, Iterator[int] | None]] = [(root, None)]
        while worklist:
            current, unvisited = worklist.pop()
            if unvisited is None:
                deadline.check()
                index[current] = low[current] = len(index)
                stack.append(current)
                on_stack.add(current)
                unvisited = iter(edges[current])
            for successor in unvisited:
                if successor not in index:
                    worklist += [(current, unvisited), (successor, None)]
                    break
                if successor in on_stack:
                    low[current] = min(low[current], index[successor])
            else:
                if worklist:
                    parent = worklist[-1][0]
                    low[parent] = min(low[parent], low[current])
                if low[current] == index[current]:
                    component = []
                    while not component or component[-1] != current:
                        component.append(stack.pop())
                        on_stack.discard(component[-1])
                    yield component
