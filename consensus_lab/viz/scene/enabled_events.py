"""Tabulate the events that the user can choose at each step of a run."""

from collections.abc import Iterable, Sequence
from typing import Any

from consensus_lab.model.events import Deliver, Drop, Duplicate, Event, Propose, Timeout
from consensus_lab.model.messages import Envelope
from consensus_lab.model.run import MessageRecord, Run
from consensus_lab.model.text import show
from consensus_lab.viz._types import JsonObject

MAX_TOTAL_IN_FLIGHT = 200_000  # in-flight messages, summed over all steps
MESSAGE_EVENT_KINDS = ("deliver", "drop", "duplicate")


def tabulate_enabled_events(run: Run, start: int = 0) -> dict[str, list[list[Any]]] | None:
    """Return the events enabled from step `start` on, as ``{kind: [[index, first, last, label], ...]}``.

    Each row is enabled from step `first` to step `last` (None means the end of the run). `index` identifies the message
    or node, and only proposals and timeouts have a label. Events that differ only in their random choices share a row.
    A message that is deliverable exactly while it is in flight has no row. A message that is never deliverable has
    the empty range ``[index, 1, 0]``.

    The result is None if the run exceeds `MAX_TOTAL_IN_FLIGHT`.
    """
    if sum(configuration.in_flight_count for configuration in run.configurations[start:]) > MAX_TOTAL_IN_FLIGHT:
        return None
    indexes = {}
    for index, record in enumerate(run.message_records):
        indexes.setdefault(record.envelope, []).append(index)
    table, open_rows = {}, {}
    for k, configuration in enumerate(run.configurations[start:], start):
        enabled = dict.fromkeys(
            _make_event_key(event, run.message_records, k, indexes)
            for event in run.system.enabled_events(configuration)
        )
        for key in [key for key in open_rows if key not in enabled]:
            open_rows.pop(key)[2] = k - 1
        for key in enabled:
            if key not in open_rows:
                kind, index, *text = key
                open_rows[key] = [index, k, None, *text]
                table.setdefault(kind, []).append(open_rows[key])
    deliveries = _omit_default_deliveries(table.pop("deliver", ()), run.message_records)
    return table | ({"deliver": deliveries} if deliveries else {})


def _make_event_key(
    event: Event, records: Sequence[MessageRecord], step: int, indexes: dict[Envelope, list[int]]
) -> tuple[str, int, *tuple[str, ...]]:
    kind = type(event).__name__.lower()
    match event:
        case Deliver(envelope) | Drop(envelope) | Duplicate(envelope):
            return kind, _select_message_index(records, step, indexes[envelope])
        case Propose(node, argument) | Timeout(node, argument):
            return kind, node, show(argument)
    return kind, event.node


def _omit_default_deliveries(rows: Iterable[list[Any]], records: Sequence[MessageRecord]) -> list[list[Any]]:
    """Remove the rows of messages that are deliverable exactly while they are in flight."""
    spans = [[] for _ in records]
    for row in rows:
        spans[row[0]].append(row)
    defaults = [[index, record.sent, record.end and record.end - 1] for index, record in enumerate(records)]
    exceptions = [(group or [[index, 1, 0]]) for index, group in enumerate(spans) if group != [defaults[index]]]
    return [row for group in exceptions for row in group]


def _select_message_index(records: Sequence[MessageRecord], step: int, indexes: list[int]) -> int:
    """Among identical messages, return the oldest in flight after `step`, or the last sent if none is in flight."""
    sent = [index for index in indexes if records[index].sent <= step]
    in_flight = (index for index in sent if (end := records[index].end) is None or end > step)
    return next(in_flight, sent[-1])


def event_to_request(run: Run, event: Event) -> JsonObject:
    """Encode an event enabled at the end of `run` in the format that widget requests use."""
    indexes = {}
    for index, record in enumerate(run.message_records):
        indexes.setdefault(record.envelope, []).append(index)
    kind, index, *text = _make_event_key(event, run.message_records, len(run), indexes)
    arguments = {{"propose": "value", "timeout": "name"}[kind]: text[0]} if text else {}
    return {"kind": kind, "msg" if kind in MESSAGE_EVENT_KINDS else "node": index} | arguments


def find_by_label(label: Any, candidates: Iterable[Any]) -> Any:
    """Return the candidate that is displayed as `label`, or `label` itself if there is none."""
    return next((candidate for candidate in candidates if show(candidate) == label), label)
