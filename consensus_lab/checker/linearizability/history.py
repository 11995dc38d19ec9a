"""Histories of operations, the state machine that they are checked against, and the extraction of a history from a run.

A node that acts as a client notes each call and return in its own fields, as a *record*. `extract_history` compares
those fields from step to step to learn when each record appeared, and pairs each call with its return.
"""

from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from typing import Any, Protocol

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.recording_node import Record
from consensus_lab.model.run import Run
from consensus_lab.model.text import show


class Specification(Protocol):
    """A sequential state machine. See `linearize` for its optional methods."""

    @property
    def initial(self) -> Hashable:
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
    command, answer : hashable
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
    calls, returns = {}, {}
    for time, node, (kind, number, value) in _iter_records(run):
        (calls if kind == "call" else returns)[node, number] = value, time
    history = []
    for (node, number), (command, invoked) in calls.items():
        answer, returned = returns.get((node, number), (None, None))  # a pending call has neither
        history.append(Operation(run.system.names[node], command, answer, invoked, returned))
    return tuple(history)


def _iter_records(run: Run) -> Iterator[tuple[float, int, Record]]:
    """Yield (time, node, record) for each call and return in a run."""
    system = run.system
    recorders: dict[int, Any] = {i: cls for i, cls in enumerate(system.classes) if hasattr(cls, "diff_records")}
    if not recorders:
        raise ProtocolError(
            f"{system}: no node records operations, so there is no history to check; derive your client from "
            "RecordingNode and call self.record_call(command) and self.record_return(result), or use the built-in "
            "Client"
        )
    states = {i: run.configurations[0].space.runner.get_blank(i) for i in recorders}
    for step, configuration in enumerate(run.configurations):
        records = []
        for i, cls in recorders.items():
            if (after := configuration.vector[i].local) is not states[i]:
                records += [(i, record) for record in cls.diff_records(states[i].copy_fields(), after.copy_fields())]
                states[i] = after
        time, has_call = step, False
        for index, (i, record) in enumerate(records):
            if has_call and record[0] == "return":  # at equal times, returns would precede calls
                digits = len(str(len(records)))  # enough decimal places to keep the time below step + 1
                time = step + index / 10**digits
            has_call |= record[0] == "call"
            yield time, i, record
