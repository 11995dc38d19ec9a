"""Walk through the steps at which some nodes can change. An event changes only the node at which it happens."""

from collections.abc import Collection, Iterator

from consensus_lab.model.run import Run


def iter_node_steps(run: Run, nodes: Collection[int]) -> Iterator[tuple[int, int]]:
    """Yield (step, node) for each of `nodes` at step 0, and then for each step that one of them takes."""
    for node in nodes:
        yield 0, node
    for step, event in enumerate(run.events, 1):
        if event.node in nodes:
            yield step, event.node
