"""Give a short name to each ballot of a run, such as "1A" for ``(1, 0)``.

A protocol has ballots if a node's or a message's field called ``ballot`` or ``promised`` is annotated
``tuple[int, NodeId]``. A pair that is ever held there prints as a ballot in any field of those names, and at the start
of a tuple, which is how a vote is kept.
"""

from collections.abc import Iterator, Sequence

from consensus_lab.model.run import Run
from consensus_lab.model.values import Value
from consensus_lab.model.values.node_ids import NODE, Hint, NodeName, read_hints
from consensus_lab.viz.scene.node_steps import iter_node_steps
from consensus_lab.viz.scene.printing.chips import NONE
from consensus_lab.viz.scene.types import Chips

BALLOT_FIELDS = frozenset({"ballot", "promised"})
BALLOT = Hint(parts=(None, NODE))


def name_ballots(run: Run, names: Sequence[str]) -> dict[Value, Chips]:
    """Return how to print each ballot: as "1A", or as "1 Ada" if any name is longer.

    A pair with round 0 means no ballot, unless a message is sent with it.
    """
    pairs = set(filter(is_int_pair, _iter_annotated(run)))
    sent = {
        ballot
        for record in run.message_records
        if is_int_pair(ballot := getattr(record.envelope.message, "ballot", None))
    }
    proposers = {node for _, node in pairs if 0 <= node < len(names)}
    separator = "" if all(len(names[node]) == 1 for node in {*run.system.servers, *proposers}) else " "
    ballots: dict[Value, Chips] = {(0, 0): NONE} if pairs else {}
    for round, node in pairs:
        if round <= 0 and (round, node) not in sent:
            ballots[round, node] = NONE
        elif node in proposers:
            ballots[round, node] = [f"{round}{separator}{names[node]}"]
    return ballots


def _iter_annotated(run: Run) -> Iterator[Value]:
    for record in run.message_records:
        yield from (getattr(record.envelope.message, name) for name in _list_fields(type(record.envelope.message)))
    for step, node in iter_node_steps(run, run.system.nodes):
        configuration = run.configurations[step]
        names = _list_fields(run.system.classes[node])
        yield from (configuration.field(node, name) for name in names if configuration.has_fields(node, name))


def _list_fields(cls: type) -> list[str]:
    return [name for name in BALLOT_FIELDS if read_hints(cls).get(name) == BALLOT]


def is_int_pair(value: Value) -> bool:
    """Return whether a value is a plain tuple of two integers."""
    return type(value) is tuple and len(value) == 2 and all(type(part) in (int, NodeName) for part in value)
