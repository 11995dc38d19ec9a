"""Tabulate the Paxos ballots of a run: what each acceptor did with each one, and how it ended.

::

    ballot   A              B               C               outcome
    1A       accepted red   promised        ignored         outbid
    2C                      accepted blue   accepted blue   blue chosen

Fields are recognized by name, so this also works for a reader's protocol. An acceptor keeps its promise in `promised`
and its last vote in `accepted`, as a (ballot, value) pair. A value is *chosen* once a quorum has accepted it in one
ballot, whether or not any node knows; see "Paxos made simple" (2001), section 2.2. A ballot is *outbid* once too many
acceptors have promised a later one for that to happen. Quorums are majorities unless the class lists its `phase_2`.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from consensus_lab.model.events import Deliver
from consensus_lab.model.ordering import Value, sort_canonically
from consensus_lab.model.values import freeze, thaw
from consensus_lab.protocols.quorums import has_quorum
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.logs import has_log
from consensus_lab.viz.scene.printer import NONE, Chip, Chips, to_box, to_text
from consensus_lab.viz.scene.view_model import RunViewModel

NO_PROMISE = -1  # lower than every row
MAX_ROWS = 4  # visible at once


class Cell(NamedTuple):
    """What one cell of the table shows from a step on."""

    step: int
    row: int
    column: int
    chips: Chips


class BallotTable:
    """The table for one run. Rows are in ascending order of ballots, so comparing rows compares ballots.

    Attributes
    ----------
    acceptors : list of int
        The node of each column, between the first column and the last.
    ballots : list
        The ballot of each row.
    choices : list of (int, set of int, str, str)
        The step, the quorum, the ballot and the value of each vote that completes or joins a quorum.
    """

    def __init__(self, view_model: RunViewModel) -> None:
        self._view_model, classes = view_model, view_model.system.classes
        self.acceptors = [
            i
            for i, cls in enumerate(classes)
            if view_model.defaults[cls].keys() & {"promised", "accepted"} and not has_log(view_model.defaults[cls])
        ]
        self._first_steps = self._find_first_steps()
        self.ballots = sort_canonically(map(thaw, self._first_steps))
        self._rows = {freeze(ballot): row for row, ballot in enumerate(self.ballots)}
        # What has happened so far, as `_iter_cells` goes through the run:
        self._promises = dict.fromkeys(self.acceptors, NO_PROMISE)  # acceptor -> row
        self._votes: dict[int, dict[int, set[Value]]] = defaultdict(dict)  # row -> acceptor -> the values it accepted
        self._chosen: dict[int, dict[Value, Chip]] = defaultdict(dict)  # row -> value -> how it is printed
        self.choices: list[tuple[int, set[int], str, str]] = []
        self._changes, shown = [], {}
        for cell in self._iter_cells():
            if shown.get(cell[1:3], []) != cell.chips:
                shown[cell[1:3]] = cell.chips
                self._changes.append(list(cell))

    def encode(self) -> JsonObject | None:
        """Return the scene's "history", or None if the run has no ballots."""
        columns = ["ballot", *(self._view_model.names[i] for i in self.acceptors), "outcome"]
        lines = min(len(self.ballots), MAX_ROWS)
        return {"lines": lines, "columns": columns, "changes": self._changes} if lines else None

    def _iter_cells(self) -> Iterator[Cell]:
        """Go through the run once, and yield what the cells show at each step of an acceptor."""
        for row, ballot in enumerate(self.ballots):
            yield Cell(self._first_steps[freeze(ballot)], row, 0, [self._print("ballot", ballot)])
        for step, node, fields in self._view_model.iter_fields(self.acceptors):
            column = self.acceptors.index(node) + 1
            old_promise, promise = self._promises[node], self._rows.get(freeze(fields.get("promised")), NO_PROMISE)
            self._promises[node] = promise
            vote = fields.get("accepted")
            if type(vote) is tuple and len(vote) == 2 and freeze(vote[0]) in self._rows:
                row, value = self._rows[freeze(vote[0])], vote[1]
                self._record_vote(step, row, node, value)
                yield Cell(step, row, column, [{"word": "accepted"}, self._print("value", value)])
            if promise > old_promise and node not in self._votes[promise]:
                yield Cell(step, promise, column, [{"word": "promised"}])
            yield from self._iter_refusal(step, node, old_promise)
            yield from self._iter_outcomes(step)

    def _find_first_steps(self) -> dict[Value, int]:
        """Return the step at which each frozen ballot first appears, in a field or message field called `ballot`."""
        records = self._view_model.run.message_records if self.acceptors else ()
        uses = [(record.sent, getattr(record.envelope.message, "ballot", None)) for record in records]
        uses += [(step, fields.get("ballot")) for step, _, fields in self._view_model.iter_fields(self.acceptors)]
        first_steps: dict[Value, int] = {}
        for step, ballot in uses:
            if ballot and self._view_model.print_field("ballot", ballot) != NONE:  # not a placeholder for "none yet"
                first_steps[freeze(ballot)] = min(step, first_steps.get(freeze(ballot), step))
        return first_steps

    def _record_vote(self, step: int, row: int, node: int, value: Value) -> None:
        if (key := freeze(value, sort=True)) in self._votes[row].setdefault(node, set()):
            return
        self._votes[row][node].add(key)
        if self._is_quorum(voters := {voter for voter, values in self._votes[row].items() if key in values}):
            chip = self._chosen[row][key] = self._print("value", value)
            self.choices.append((step, voters, to_text([self._print("ballot", self.ballots[row])]), to_text([chip])))

    def _iter_refusal(self, step: int, node: int, promise: int) -> Iterator[Cell]:
        """Yield "ignored" or "rejected" if in this step the acceptor turns down a ballot older than its promise."""
        events = self._view_model.run.events
        if step == 0 or not isinstance(event := events[step - 1], Deliver):
            return
        ballot, word = freeze(getattr(event.envelope.message, "ballot", None)), self._view_model.find_stop(step)
        if not word or ballot not in self._rows:
            return
        row, first_step = self._rows[ballot], self._first_steps[ballot]
        proposer = events[first_step - 1].node if first_step else None
        if row < promise and node not in self._votes[row] and node != proposer:  # a proposer only gets late replies
            yield Cell(step, row, self.acceptors.index(node) + 1, [{"word": word}])

    def _iter_outcomes(self, step: int) -> Iterator[Cell]:
        """Yield the last cell of each row."""
        column = len(self.acceptors) + 1
        for row, ballot in enumerate(self.ballots):
            if self._chosen[row]:
                yield Cell(step, row, column, [*self._chosen[row].values(), {"word": "chosen"}])
            elif self._first_steps[freeze(ballot)] <= step:
                willing = {node for node, promise in self._promises.items() if promise <= row}
                can_be_chosen = self._is_quorum(willing | self._votes[row].keys())
                yield Cell(step, row, column, [] if can_be_chosen else [{"word": "outbid"}])

    def _is_quorum(self, nodes: set[int]) -> bool:
        quorums = getattr(self._view_model.system.classes[self.acceptors[0]], "phase_2", ())
        return has_quorum(quorums, nodes) if quorums else len(nodes) > len(self.acceptors) // 2

    def _print(self, name: str, value: Value) -> Chip:
        return to_box(self._view_model.print_field(name, value))
