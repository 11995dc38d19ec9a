"""Tabulate the ballots or logs of a run for the history strip; README.md gives the format.

Both are recognized by their conventional field names, so the strip also works for user-defined protocols.

An acceptor keeps its promise in `promised` and its last vote in `accepted`, as a (ballot, value) pair. A value is
chosen once a quorum has accepted it in one ballot, whether or not any node knows; see "Paxos made simple" (2001),
section 2.2. Quorums are majorities unless the class attribute `phase_2` lists others.

A server's `log` is a sequence whose first index is ``base + 1``. Alternatively, it maps slots to chosen entries, and
`accepted` maps slots to votes. One of `COMMIT_FIELDS` is the highest index that the server knows to be committed.
"""

from collections.abc import Iterator
from typing import Any

from consensus_lab.model.events import Deliver
from consensus_lab.model.node import Node
from consensus_lab.model.values import Value, sort_canonically
from consensus_lab.protocols.quorums import has_quorum
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.printer import NONE, Chips, to_box
from consensus_lab.viz.scene.view_model import RunViewModel

COMMIT_FIELDS = ("commit_index", "commit", "last_applied", "applied")
MAX_BALLOTS = 4  # rows visible at once
MAX_ENTRIES = 16  # columns visible at once
SNAPSHOT: Chips = [{"word": "snapshot"}]

Cell = tuple[int, int, int, Chips, bool]  # step, row, column, contents, whether it is tentative


def build_history(view_model: RunViewModel) -> JsonObject | None:
    """Return the scene's "history" entry, or None if the run has neither logs nor ballots."""
    classes = view_model.system.classes
    if servers := [i for i, cls in enumerate(classes) if has_log(cls)]:
        return {"lines": len(servers) + 1, "changes": _list_changes(_iter_log_cells(view_model, servers))}
    acceptors = [i for i, cls in enumerate(classes) if cls.state_defaults.keys() & {"promised", "accepted"}]
    first_steps = _find_ballots(view_model, acceptors)
    if not first_steps:
        return None
    return {
        "lines": min(len(first_steps), MAX_BALLOTS),
        "columns": ["ballot", *(view_model.names[i] for i in acceptors), "outcome"],
        "changes": _list_changes(_iter_ballot_cells(view_model, acceptors, first_steps)),
    }


def _list_changes(cells: Iterator[Cell]) -> list[list[Any]]:
    """Keep the cells that differ from what their position showed before."""
    changes, shown = [], {}
    for step, row, column, chips, is_tentative in cells:
        if shown.get((row, column), ([], False)) != (chips, is_tentative):
            shown[row, column] = chips, is_tentative
            changes.append([step, row, column, chips, *[1] * is_tentative])
    return changes


def _iter_states(view_model: RunViewModel, nodes: list[int]) -> Iterator[tuple[int, int, dict[str, Value]]]:
    """Yield (step, node, fields) for the start of the run and for each step that one of `nodes` takes."""
    steps = [(k, event.node) for k, event in enumerate(view_model.run.events, 1) if event.node in nodes]
    return ((k, i, view_model.get_fields(k, i)) for k, i in [*((0, i) for i in nodes), *steps])


def _find_ballots(view_model: RunViewModel, acceptors: list[int]) -> dict[Value, int]:
    """Return the step at which each ballot is first used, in ascending order of ballots."""
    records = view_model.run.message_records if acceptors else ()
    uses = [(record.sent, getattr(record.envelope.message, "ballot", None)) for record in records]
    uses += [(k, fields.get("ballot")) for k, _, fields in _iter_states(view_model, acceptors)]
    first_steps = {ballot: k for k, ballot in sorted(uses, key=lambda use: -use[0]) if ballot}
    ballots = sort_canonically(ballot for ballot in first_steps if view_model.print_field("ballot", ballot) != NONE)
    return {ballot: first_steps[ballot] for ballot in ballots}


def _iter_ballot_cells(view_model: RunViewModel, acceptors: list[int], first_steps: dict[Value, int]) -> Iterator[Cell]:
    """Yield a row per ballot: its name, what each acceptor did with it, and its outcome."""
    rows = {ballot: row for row, ballot in enumerate(first_steps)}
    quorums = getattr(view_model.system.classes[acceptors[0]], "phase_2", ())

    def is_quorum(nodes: set[int]) -> bool:
        return has_quorum(quorums, nodes) if quorums else len(nodes) > len(acceptors) // 2

    for ballot, k in first_steps.items():
        yield k, rows[ballot], 0, [to_box(view_model.print_field("ballot", ballot))], False
    promised: dict[int, int] = {}  # the row of each acceptor's current promise
    voters, chosen = {row: {} for row in rows.values()}, {row: {} for row in rows.values()}
    for k, i, fields in _iter_states(view_model, acceptors):
        column, before, vote = acceptors.index(i) + 1, promised.get(i, -1), fields.get("accepted")
        promised[i] = rows.get(fields.get("promised"), -1)
        if type(vote) is tuple and len(vote) == 2 and (row := rows.get(vote[0])) is not None:
            value = [to_box(view_model.print_field("value", vote[1]))]
            voters[row].setdefault(i, set()).add(vote[1])
            yield k, row, column, [{"word": "accepted"}, *value], False
            if is_quorum({node for node, values in voters[row].items() if vote[1] in values}):
                chosen[row][vote[1]] = value[0]
        if promised[i] > before and i not in voters[promised[i]]:
            yield k, promised[i], column, [{"word": "promised"}], False
        if k and isinstance(event := view_model.run.events[k - 1], Deliver) and (stop := view_model.find_stop(k)):
            ballot = getattr(event.envelope.message, "ballot", None)
            row = rows.get(ballot, before)
            is_request = row < before and view_model.run.events[first_steps[ballot] - 1].node != i
            if is_request and i not in voters[row]:
                yield k, row, column, [{"word": stop}], False
        for row, since in enumerate(first_steps.values()):
            if chosen[row]:
                yield k, row, len(acceptors) + 1, [*chosen[row].values(), {"word": "chosen"}], False
            elif since <= k:
                is_open = is_quorum(
                    {node for node in acceptors if promised.get(node, -1) <= row or node in voters[row]}
                )
                yield k, row, len(acceptors) + 1, [] if is_open else [{"word": "outbid"}], False


def has_log(cls: type[Node]) -> bool:
    """Return whether a node class has the fields of a replicated log's server."""
    fields = cls.state_defaults
    return issubclass(type(fields.get("log")), (tuple, list, dict)) and any(name in fields for name in COMMIT_FIELDS)


def _iter_log_cells(view_model: RunViewModel, servers: list[int]) -> Iterator[Cell]:
    """Yield a row per server, with a column per index, and a last row with every entry known to be committed."""
    logs, sources, committed = {}, {}, set()
    # An excerpt of a run starts with long logs, whose beginnings are never in view.
    longest = min(max(len(view_model.get_fields(k, i)["log"]) for i in servers) for k in (0, len(view_model.run)))
    first = 1 + max(0, longest - MAX_ENTRIES)
    yield 0, len(servers), 0, [{"word": "committed"}], False
    for k, i, fields in _iter_states(view_model, servers):
        row = servers.index(i)
        status = (view_model.get_role(k, i) or "running") if view_model.is_up(k, i) else "crashed"
        yield k, row, 0, [view_model.names[i], {"word": status}], False
        source = [fields.get(name) for name in ("log", "accepted", "base", *COMMIT_FIELDS)]
        if sources.get(i) == source:
            continue
        before, logs[i], sources[i] = logs.get(i, {}), _read_log(view_model, fields, first), source
        for index in sorted(before.keys() | logs[i].keys()):
            chips, is_tentative = logs[i].get(index, ([], False))
            yield k, row, index, chips, is_tentative
            if chips and not is_tentative and not isinstance(chips[0], dict) and index not in committed:
                committed.add(index)
                yield k, len(servers), index, chips, False


def _read_log(view_model: RunViewModel, fields: dict[str, Value], first: int) -> dict[int, tuple[Chips, bool]]:
    """Return each entry from index `first` on, and whether the server has yet to learn that it is committed."""
    log, votes = fields["log"], fields.get("accepted")
    commit = next((fields[name] for name in COMMIT_FIELDS if type(fields.get(name)) is int), 0)
    base = fields["base"] if type(fields.get("base")) is int else 0
    if isinstance(log, dict):
        base = min([commit, *(slot - 1 for slot in log if type(slot) is int)])
        slots = [(slot, vote, True) for slot, vote in votes.items()] if isinstance(votes, dict) else []
        slots += [(slot, entry, False) for slot, entry in log.items()]
        cells = {
            slot: ([to_box(view_model.print_field("entry", entry))], is_tentative)
            for slot, entry, is_tentative in slots
            if type(slot) is int and slot >= first
        }
    else:
        entries = [*enumerate(log, base + 1)][max(0, first - base - 1) :]
        cells = {index: (view_model.print_entry(entry), index > commit) for index, entry in entries}
    return dict.fromkeys(range(first, base + 1), (SNAPSHOT, False)) | cells
