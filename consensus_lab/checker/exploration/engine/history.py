"""Make the history of client operations part of the state, so that the ordinary search visits every history.

A configuration does not record which of two calls came first, so the search pairs it with a history variable: auxiliary
state that records the past without affecting behavior. See Abadi and Lamport, "The Existence of Refinement Mappings"
(1991), section 2.4, https://doi.org/10.1016/0304-3975(91)90224-P.
"""

from collections.abc import Iterator
from typing import Any

from consensus_lab.checker.exploration.engine.encoding import spell
from consensus_lab.checker.exploration.engine.successors import Memo, StateSpace, Transition, Trigger
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.run import Run
from consensus_lab.model.support.recording import Record
from consensus_lab.model.system import System

TimedRecord = tuple[float, int, Record]  # (time, node, record)
History = tuple[tuple[tuple[int, Record], ...], ...]
"""Alternating groups of calls and of returns, each with the node that recorded it."""


class HistorySpace(StateSpace):
    """A state space in which the bits of `history_mask` number the history. Number 0 is that of the run `start`."""

    def __init__(self, system: System, start: Run) -> None:
        super().__init__(system)
        self.recorders, history = find_recorders(start.system), ()
        for _, node, record in list_records(start):
            history = _append_record(history, node, record)
        self._histories: dict[int, History] = {0: history}
        self._history_codes = {history: 0}
        self._next_history = Memo(self._extend_history)

    def list_records(self, key: int) -> list[TimedRecord]:
        """Return the calls and returns that led to an encoded state. Those whose order doesn't matter share a time."""
        history = self._histories[key & self.history_mask]
        return [(time, node, record) for time, group in enumerate(history) for node, record in group]

    def _iter_handler_transitions(
        self, node: int, inbox: int, trigger: Trigger, base_flip: int
    ) -> Iterator[Transition]:
        """Yield the usual transitions, each of which also replaces the history if the node records something."""
        for flip, sent, _, choices in super()._iter_handler_transitions(node, inbox, trigger, base_flip):
            if node in self.recorders:
                history, mask = inbox & self.history_mask, self.state_masks[node]
                flip ^= history ^ self._next_history[history, node, inbox & mask, (inbox ^ flip) & mask]
            yield flip, sent, trigger, choices

    def _extend_history(self, step: tuple[int, int, int, int]) -> int:
        """Return the bits of a history after a node moves from one local state to another."""
        code, node, before, after = step
        history = self._histories[code]
        for record in diff_records(self.system, node, self.local(node, after), self.local(node, before)):
            history = _append_record(history, node, record)
        if history not in self._history_codes:
            number = len(self._history_codes)
            if number >> self.history_mask.bit_count():
                self.history_mask |= self._allocate_shared_bit(self.recorders)
            code = spell(number, self.history_mask)
            self._histories[code] = history
            self._history_codes[history] = code
        return self._history_codes[history]


def _append_record(groups: History, node: int, record: Record) -> History:
    """Extend a history. The order within a group doesn't matter, so groups are sorted to merge equivalent histories."""
    if (record[0] == "call") == (len(groups) % 2 == 0):
        groups += ((),)
    return (*groups[:-1], tuple(sorted((*groups[-1], (node, record)))))


def find_recorders(system: System) -> list[int]:
    """Return the nodes that record operations; raise ProtocolError if there are none."""
    if recorders := [i for i, cls in enumerate(system.classes) if hasattr(cls, "diff_records")]:
        return recorders
    raise ProtocolError(
        f"{system}: no node records operations, so there is no history to check; derive your client from "
        "RecordingNode and call self.record_call(command) and self.record_return(result), or use the built-in Client"
    )


def diff_records(system: System, node: int, after: LocalState, before: LocalState | None = None) -> list[Record]:
    """Return the calls and returns that `node` recorded between the states `before` and `after`.

    If `before` is None, the node's default state is used.
    """
    cls: Any = system.classes[node]
    states = (
        dict(zip(cls.state_defaults, local.fields)) for local in (before or system.runner.default_state(node), after)
    )
    return list(cls.diff_records(*states))


def list_records(run: Run) -> Iterator[TimedRecord]:
    """Yield (time, node, record) for each call and return in a run."""
    states: dict[int, LocalState | None] = dict.fromkeys(find_recorders(run.system))
    for step, configuration in enumerate(run.configurations):
        records = []
        for i, before in states.items():
            if (after := configuration.local_states[i]) is not before:
                records += [(i, record) for record in diff_records(run.system, i, after, before)]
                states[i] = after
        time, has_call = step, False
        for index, (i, record) in enumerate(records):
            if has_call and record[0] == "return":  # at equal times, returns would precede calls
                time = step + index / 10 ** len(str(len(records)))
            has_call |= record[0] == "call"
            yield time, i, record
