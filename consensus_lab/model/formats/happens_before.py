"""The edges of a run's happens-before graph. `Run.to_networkx` builds the graph from them.

One event *happens before* another if both are at the same node and it is earlier, if it sends the message that the
other delivers, or if a chain of those links them. See L. Lamport, Time, clocks, and the ordering of events in a
distributed system, Communications of the ACM 21 (1978), https://doi.org/10.1145/359545.359563.

Steps count from 1. Step 0 is the nodes' ``start``, which isn't an event.
"""

from collections.abc import Iterator, Sequence

from consensus_lab.model.events import Drop, Duplicate, Event
from consensus_lab.model.lifetimes import MessageRecord


def get_location(event: Event) -> int | None:
    """Return the node at which an event happens, or None if it happens in the network."""
    return None if isinstance(event, (Drop, Duplicate)) else event.node


def iter_order_edges(events: Sequence[Event]) -> Iterator[tuple[int, int]]:
    """Yield each pair of steps that follow one another at the same node."""
    latest: dict[int, int] = {}  # by node
    for step, event in enumerate(events, 1):
        node = get_location(event)
        if node is None:
            continue
        if node in latest:
            yield latest[node], step
        latest[node] = step


def iter_message_edges(events: Sequence[Event], records: Sequence[MessageRecord]) -> Iterator[tuple[int, int]]:
    """Yield the step that sends each delivered message, and the step that delivers it."""
    for record in records:
        if record.outcome != "deliver" or record.end is None:
            continue
        sent = _find_original(record, events, records).sent
        if sent > 0:
            yield sent, record.end


def _find_original(record: MessageRecord, events: Sequence[Event], records: Sequence[MessageRecord]) -> MessageRecord:
    """Return the record of the message that the network has copied, or `record` itself if a node sent it."""
    while record.sent > 0 and isinstance(events[record.sent - 1], Duplicate):
        earlier = [other for other in records if other.envelope == record.envelope and other.sent < record.sent]
        in_flight = [other for other in earlier if other.end is None or other.end > record.sent]
        # Equal messages can't be told apart. As with a delivery, take the oldest.
        record = in_flight[0] if in_flight else earlier[-1]
    return record
