"""Histories of operations, the state machine that they are checked against, and the extraction of a history from a run.

A node that acts as a client notes each call and return in its own fields, as a *record*. `extract_history` compares
those fields from step to step to learn when each record appeared, and pairs each call with its return.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple, Protocol

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.parameters import Parameters
from consensus_lab.model.run import Run
from consensus_lab.model.values.text import show


class Specification(Protocol):
    """A sequential state machine. See `linearize` for its optional methods."""

    @property
    def initial(self) -> Any:
        """The initial state."""

    def apply(self, state: Any, command: Any, /) -> tuple[Any, Any]:
        """Return the next state and the response."""
        ...


@dataclass(frozen=True)
class Operation:
    """A client's call and its response.

    Attributes
    ----------
    client : int or str
        The client that made the call.
    command, answer : object
        The request and the response.
    invoked : float
        The time of the call.
    returned : float or None
        The time of the response. Calls made at that same time are ordered after it. If None, the operation is pending:
        it may take effect at any later time or never, and `answer` is ignored. It may equal `invoked`, as with a coarse
        clock; such instantaneous operations at the same time are concurrent.

    Raises
    ------
    ProtocolError
        If `returned` is less than `invoked` or the two cannot be ordered (NaN).
    """

    client: object
    command: object
    answer: object = None
    invoked: float = 0
    returned: float | None = None

    def __post_init__(self) -> None:
        if self.returned is not None and not self.invoked <= self.returned:
            raise ProtocolError(f"an operation cannot return before it is invoked, got {self}")

    @property
    def is_instant(self) -> bool:
        """Whether the call and the response have the same time."""
        return self.invoked == self.returned

    def __str__(self) -> str:
        if self.returned is None:
            return f"{self.client}: {show(self.command)}, invoked at {self.invoked}, no response"
        return f"{self.client}: {show(self.command)} → {show(self.answer)}, from {self.invoked} to {self.returned}"


class _NodeRecord(NamedTuple):
    """A call or a return that a node has recorded."""

    node: int
    kind: str  # "call" or "return"
    number: int  # each node numbers its own calls
    value: object  # the command or the response


def extract_history(run: Run) -> tuple[Operation, ...]:
    """Extract the client operations from a run.

    Parameters
    ----------
    run : Run
        A run with at least one `RecordingNode` or `Client`.

    Returns
    -------
    tuple of Operation
        The operations in invocation order. Times are step numbers, plus a fraction where needed to order the calls and
        returns within one step.

    Raises
    ------
    ProtocolError
        If no node records operations.
    """
    calls: dict[tuple[int, int], tuple[object, float]] = {}  # (node, call number) -> the command and its time
    responses: dict[tuple[int, int], tuple[object, float]] = {}
    for step, records in enumerate(_iter_records_by_step(run)):
        for time, record in zip(_assign_times(step, records), records):
            table = calls if record.kind == "call" else responses
            table[record.node, record.number] = record.value, time
    history = []
    for (node, number), (command, invoked) in calls.items():
        answer, returned = responses.get((node, number), (None, None))  # a pending call has neither
        history.append(Operation(run.system.names[node], command, answer, invoked, returned))
    return tuple(history)


def has_response(configuration: Configuration) -> bool:
    """Return whether any operation has returned by the time of a configuration."""
    return any(record.kind == "return" for record in _iter_records(configuration))


def list_waiting_clients(configuration: Configuration) -> set[int]:
    """Return the nodes that have a pending operation."""
    records = list(_iter_records(configuration))
    returned = {(record.node, record.number) for record in records if record.kind == "return"}
    return {record.node for record in records if (record.node, record.number) not in returned}


def _iter_records(configuration: Configuration) -> Iterator[_NodeRecord]:
    for node, cls in _find_recorders(configuration.system).items():
        blank = configuration.space.memo.get_blank(node)
        for record in cls.diff_records(blank.copy_fields(), configuration.local_states[node].copy_fields()):
            yield _NodeRecord(node, *record)


def _find_recorders(system: Parameters) -> dict[int, Any]:
    """Return the class of each node that records operations."""
    return {node: cls for node, cls in enumerate(system.classes) if hasattr(cls, "diff_records")}


def _iter_records_by_step(run: Run) -> Iterator[list[_NodeRecord]]:
    """For each step of a run, starting with 0, yield the records that appeared in it."""
    system = run.system
    recorders = _find_recorders(system)
    if not recorders:
        raise ProtocolError(
            f"{system}: no node records operations, so there is no history to check; derive your client from "
            "RecordingNode and call self.record_call(command) and self.record_return(result), or use the built-in "
            "Client"
        )
    memo = run.configurations[0].space.memo
    states = {node: memo.get_blank(node) for node in recorders}  # as they are before `start`
    for configuration in run.configurations:
        records = []
        for node, cls in recorders.items():
            before = states[node]
            after = configuration.vector[node].local
            # States are interned, so an identity test is enough to skip a node that hasn't changed.
            if after is not before:
                for record in cls.diff_records(before.copy_fields(), after.copy_fields()):
                    records.append(_NodeRecord(node, *record))
                states[node] = after
        yield records


def _assign_times(step: int, records: list[_NodeRecord]) -> Iterator[float]:
    """Yield a time for each record of one step.

    At equal times, returns count as preceding calls. So a return that follows a call gets a slightly later time. For
    example, the records return, call, return, call in step 7 get the times 7, 7, 7.2 and 7.2.
    """
    time: float = step
    has_call = False
    for index, record in enumerate(records):
        if record.kind == "call":
            has_call = True
        elif has_call:
            digits = len(str(len(records)))  # enough decimal places to keep the time below step + 1
            time = step + index / 10**digits
        yield time
