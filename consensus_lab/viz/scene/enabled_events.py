"""Tabulate the events that the user can choose at each step of a run, and name them as requests do.

A recorded run carries the whole table, so the front end can offer choices without Python. For a user's own branch, it
requests one step at a time. To keep the table small, a row covers a range of steps. For example,
``{"crash": [[1, 0, 4]]}`` says that node 1 can crash after each of the steps 0 to 4.

The usual case has no row at all: a message can be delivered while it is in flight. Nor does the table list that a lossy
network can drop or duplicate any message in flight.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from heapq import heappop, heappush
from typing import Any, NamedTuple, cast

from consensus_lab.model.events import Deliver, Drop, Duplicate, Event, Propose, Restart, Timeout
from consensus_lab.model.lifetimes import MessageRecord
from consensus_lab.model.messages import Envelope
from consensus_lab.model.run import Run
from consensus_lab.model.system import get_sort_key
from consensus_lab.model.values.text import show
from consensus_lab.viz.scene.types import EventKind, EventRequest, LabeledMoveRow, MoveRow, Moves, PlainMoveRow

MAX_TOTAL_IN_FLIGHT = 200_000  # in-flight messages, summed over all steps
NOT_DRAWN = -1  # the index of a message that `Run.skip` has left out


class _Choice(NamedTuple):
    """An event as the user chooses it. Events that differ only in their random draws are the same choice."""

    kind: EventKind
    id: int  # the index of a message, or a node
    text: str | None = None  # the proposed value, or the name of the timer


class _ChoiceNamer:
    """Converter from the events that are enabled during a run to choices. It must be given the steps in order."""

    def __init__(self, run: Run) -> None:
        self._records = run.message_records
        self._unsent = sorted(range(len(self._records)), key=lambda index: -self._records[index].sent)  # next is last
        self._sent: dict[Envelope, list[int]] = defaultdict(list)  # for each envelope, a heap of its recent records

    def name(self, event: Event, step: int) -> _Choice:
        """Return the choice for an event that is enabled after `step`."""
        kind = get_event_kind(event)
        match event:
            case Deliver(envelope) | Drop(envelope) | Duplicate(envelope):
                return _Choice(kind, self._select_message_index(envelope, step))
            case Propose(node, argument) | Timeout(node, argument):
                return _Choice(kind, node, show(argument))
        return _Choice(kind, event.node)

    def _select_message_index(self, envelope: Envelope, step: int) -> int:
        """Among identical messages, return the oldest in flight after `step`, or the last sent if none is in flight."""
        while self._unsent and (record := self._records[self._unsent[-1]]).sent <= step:
            heappush(self._sent[record.envelope], self._unsent.pop())
        indexes = self._sent[envelope]
        while len(indexes) > 1 and (end := self._records[indexes[0]].end) is not None and end <= step:
            heappop(indexes)
        return indexes[0] if indexes else NOT_DRAWN


def get_event_kind(event: Event) -> EventKind:
    """Return the word for an event's type in scenes and requests."""
    return cast(EventKind, type(event).__name__.lower())


def list_lifted_budgets(run: Run) -> list[str]:
    """Return the names of the budgets that don't bind a run's reader. A crash-stop protocol has no restarts."""
    names = ["crashes", "timeouts"]
    is_durable = any(cls.durable for cls in run.system.classes if not cls.client)
    if is_durable or run.system.budgets.restarts or any(isinstance(event, Restart) for event in run.events):
        names.append("restarts")
    return names


def tabulate_enabled_events(run: Run, start: int = 0, unlimited: Sequence[str] = ()) -> Moves | None:
    """Return the events enabled from step `start` on, or None if the run exceeds `MAX_TOTAL_IN_FLIGHT`.

    A message that is deliverable exactly while it is in flight has no row. A message that is never deliverable has
    the empty range from 1 to 0. The budgets named in `unlimited` are ignored.
    """
    configurations = run.configurations[start:]
    if sum(configuration.in_flight_count for configuration in configurations) > MAX_TOTAL_IN_FLIGHT:
        return None
    namer = _ChoiceNamer(run)
    table: Moves = {}
    # A row is opened with `last=None` when its choice becomes enabled, and closed when it no longer is. This maps each
    # choice that has an open row to the index of that row in `table[choice.kind]`.
    open_rows: dict[_Choice, int] = {}
    for step, configuration in enumerate(configurations, start):
        events = sorted(configuration.list_events(unlimited), key=get_sort_key)
        enabled = dict.fromkeys(choice for event in events if (choice := namer.name(event, step)).id != NOT_DRAWN)
        for choice in open_rows.keys() - enabled.keys():
            rows = table[choice.kind]
            position = open_rows.pop(choice)
            rows[position] = rows[position]._replace(last=step - 1)
        for choice in enabled:
            if choice not in open_rows:
                rows = table.setdefault(choice.kind, [])
                open_rows[choice] = len(rows)
                rows.append(_start_row(choice, step))
    if deliveries := _omit_default_deliveries(table.pop("deliver", []), run.message_records):
        table["deliver"] = deliveries
    return table


def _start_row(choice: _Choice, step: int) -> MoveRow:
    if choice.text is None:
        return PlainMoveRow(choice.id, first=step, last=None)
    return LabeledMoveRow(choice.id, first=step, last=None, text=choice.text)


def _omit_default_deliveries(rows: Iterable[MoveRow], records: Sequence[MessageRecord]) -> list[MoveRow]:
    """Remove the rows of messages that are deliverable exactly while they are in flight."""
    rows_by_message: dict[int, list[MoveRow]] = {}
    for row in rows:
        rows_by_message.setdefault(row.id, []).append(row)
    exceptions: list[MoveRow] = []
    for index, record in enumerate(records):
        while_in_flight = PlainMoveRow(index, first=record.sent, last=None if record.end is None else record.end - 1)
        if index not in rows_by_message:
            # Having no row would mean "deliverable while in flight", so an empty range says "never".
            exceptions.append(PlainMoveRow(index, first=1, last=0))
        elif rows_by_message[index] != [while_in_flight]:
            exceptions.extend(rows_by_message[index])
    return exceptions


def event_to_request(run: Run, event: Event) -> EventRequest:
    """Encode an event enabled at the end of `run` in the format that widget requests use."""
    choice = _ChoiceNamer(run).name(event, len(run))
    if isinstance(event, (Deliver, Drop, Duplicate)):
        return {"kind": choice.kind, "msg": choice.id}
    if choice.text is None:
        return {"kind": choice.kind, "node": choice.id}
    if isinstance(event, Propose):
        return {"kind": choice.kind, "node": choice.id, "value": choice.text}
    return {"kind": choice.kind, "node": choice.id, "name": choice.text}


def find_by_label(label: Any, candidates: Iterable[Any]) -> Any:
    """Return the candidate that is displayed as `label`, or `label` itself if there is none."""
    return next((candidate for candidate in candidates if show(candidate) == label), label)
