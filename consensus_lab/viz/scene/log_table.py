"""Tabulate the replicated logs of a run: a row per server, a column per index, and a last row of committed entries.

::

    A leader     x=1   y=2   (z=3)        An entry is tentative, shown here in parentheses,
    B follower   x=1   (y=2)              until its server knows that it is committed.
    committed    x=1   y=2

Fields are recognized by name, so this also works for a reader's protocol. One of `COMMIT_FIELDS` is the highest index
that a server knows to be committed. Its `log` has one of two shapes:

- A sequence, as in Raft. Its first index is ``base + 1``, where the optional `base` counts the entries in a snapshot.
- A dict of the chosen entries by slot, as in Multi-Paxos. `accepted` then holds the tentative ones.
"""

from collections.abc import Iterator

from consensus_lab.model.node import Node
from consensus_lab.model.values import Value
from consensus_lab.viz.scene.printer import Chips, to_box
from consensus_lab.viz.scene.view_model import Cell, RunViewModel

COMMIT_FIELDS = ("commit_index", "commit", "last_applied", "applied")
MAX_ENTRIES = 16  # columns visible at once
SNAPSHOT: Chips = [{"word": "snapshot"}]

Log = dict[int, tuple[Chips, bool]]  # index -> the printed entry, and whether it is tentative


def has_log(cls: type[Node]) -> bool:
    """Return whether a node class has the fields of a replicated log's server."""
    fields = cls.state_defaults
    return issubclass(type(fields.get("log")), (tuple, list, dict)) and any(name in fields for name in COMMIT_FIELDS)


def iter_log_cells(view_model: RunViewModel, servers: list[int]) -> Iterator[Cell]:
    """Go through the run, and yield what the cells show at each step of a server."""
    logs: dict[int, Log] = {}  # what each server's row shows
    last_read: dict[int, list[Value]] = {}  # the fields that it was built from, to skip the steps that change none
    committed: set[int] = set()
    first, last_row = _find_first_visible_index(view_model, servers), len(servers)
    yield Cell(0, last_row, 0, [{"word": "committed"}])
    for step, node, fields in view_model.iter_fields(servers):
        row = servers.index(node)
        status = (view_model.get_role(step, node) or "running") if view_model.is_up(step, node) else "crashed"
        yield Cell(step, row, 0, [view_model.names[node], {"word": status}])
        log_fields = [fields.get(name) for name in ("log", "accepted", "base", *COMMIT_FIELDS)]
        if last_read.get(node) == log_fields:
            continue
        last_read[node] = log_fields
        old, new = logs.get(node, {}), _read_log(view_model, fields, first)
        logs[node] = new
        for index in sorted(old.keys() | new.keys()):
            chips, is_tentative = new.get(index, ([], False))  # an entry that was removed becomes an empty cell
            yield Cell(step, row, index, chips, is_tentative)
            if chips and chips is not SNAPSHOT and not is_tentative and index not in committed:
                committed.add(index)
                yield Cell(step, last_row, index, chips)


def _find_first_visible_index(view_model: RunViewModel, servers: list[int]) -> int:
    """Return the lowest index worth printing, which is 1 unless the run is an excerpt that starts with long logs.

    The table shows the last `MAX_ENTRIES` columns of the longest log. This assumes that the longest log is shortest at
    the start or the end of the run. Ignoring snapshots only makes it print more than it must.
    """

    def measure_longest(step: int) -> int:
        return max(len(view_model.get_fields(step, node)["log"]) for node in servers)

    return 1 + max(0, min(measure_longest(0), measure_longest(len(view_model.run))) - MAX_ENTRIES)


def _read_log(view_model: RunViewModel, fields: dict[str, Value], first: int) -> Log:
    """Print a server's log from index `first` on. The entries that it has discarded are marked as a snapshot."""
    log = fields["log"]
    commit = next((fields[name] for name in COMMIT_FIELDS if type(fields.get(name)) is int), 0)
    entries: Log = {}
    if isinstance(log, dict):
        # With commit = 5, a log whose lowest slot is 4 has discarded 1 to 3, and an empty log has discarded 1 to 5.
        discarded = min([commit, *(slot - 1 for slot in log if type(slot) is int)])
        votes = fields["accepted"] if isinstance(fields.get("accepted"), dict) else {}
        for slot, entry in {**votes, **log}.items():
            if type(slot) is int and slot >= first:
                entries[slot] = [to_box(view_model.print_field("entry", entry))], slot not in log
    else:
        discarded = fields["base"] if type(fields.get("base")) is int else 0
        for index, entry in enumerate(log, discarded + 1):
            if index >= first:
                entries[index] = view_model.print_entry(entry), index > commit
    return dict.fromkeys(range(first, discarded + 1), (SNAPSHOT, False)) | entries
