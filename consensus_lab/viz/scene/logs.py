"""Follow the replicated logs of a run, entry by entry, for the view that draws them as aligned rows.

::

    A leader     x=1   y=2   (z=3)        An entry is tentative, shown here in parentheses,
    B follower   x=1   (y=2)              until its server knows that it is committed.

Fields are recognized by name, so this also works for a reader's protocol. One of `COMMIT_FIELDS` is the highest index
that a server knows to be committed. Its `log` has one of two shapes:

- A sequence, as in Raft. Its first index is ``base + 1``, where the optional `base` counts the entries in a snapshot.
- A dict of the chosen entries by slot, as in Multi-Paxos. `accepted` then holds the tentative ones.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from consensus_lab.model.ordering import Value
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.printer import list_parts, to_text
from consensus_lab.viz.scene.view_model import RunViewModel

COMMIT_FIELDS = ("commit_index", "commit", "last_applied", "applied")
MAX_ENTRIES = 16  # columns visible at once


class Entry(NamedTuple):
    """An entry as it is printed. `stamp` is its term or ballot, such as "T2" or "3A", if it has one."""

    stamp: str
    command: str
    is_committed: bool


class Change(NamedTuple):
    """What a server has at one index from a step on. `entry` is None if it was removed."""

    step: int
    node: int
    position: int
    entry: Entry | None


SNAPSHOT = Entry("", "snapshot", True)


def has_log(fields: dict[str, Value]) -> bool:
    """Return whether a node with these default fields is a server of a replicated log."""
    return issubclass(type(fields.get("log")), (tuple, list, dict)) and any(name in fields for name in COMMIT_FIELDS)


def list_servers(view_model: RunViewModel) -> list[int]:
    """Return the nodes that have a log."""
    return [i for i, cls in enumerate(view_model.system.classes) if has_log(view_model.defaults[cls])]


def encode_logs(view_model: RunViewModel, changes: Iterable[Change]) -> JsonObject | None:
    """Return the scene's "logs", or None if no node has one."""
    if not (servers := list_servers(view_model)):
        return None
    has_slots = isinstance(view_model.get_fields(0, servers[0])["log"], dict)
    words = ["slot", "chosen"] if has_slots else ["index", "committed"]
    return {"servers": servers, "words": words, "changes": [[*change[:3], *(change.entry or ())] for change in changes]}


def iter_changes(view_model: RunViewModel) -> Iterator[Change]:
    """Go through the run, and yield each change to a server's log."""
    servers = list_servers(view_model)
    logs: dict[int, dict[int, Entry]] = {}
    last_read: dict[int, list[Value]] = {}  # the fields that each was built from, to skip the steps that change none
    first = _find_first_visible_index(view_model, servers)
    for step, node, fields in view_model.iter_fields(servers):
        log_fields = [fields.get(name) for name in ("log", "accepted", "base", *COMMIT_FIELDS)]
        if last_read.get(node) == log_fields:
            continue
        old, new = logs.get(node, {}), _read_log(view_model, fields, first)
        last_read[node], logs[node] = log_fields, new
        for index in sorted(old.keys() | new.keys()):
            if old.get(index) != new.get(index):
                yield Change(step, node, index, new.get(index))


def _find_first_visible_index(view_model: RunViewModel, servers: list[int]) -> int:
    """Return the lowest index worth printing, which is 1 unless the run is an excerpt that starts with long logs.

    The view shows at most the last `MAX_ENTRIES` columns of the longest log. This assumes that the longest log is
    shortest at the start or the end of the run. Ignoring snapshots only makes it print more than it must.
    """

    def measure_longest(step: int) -> int:
        return max((len(view_model.get_fields(step, node)["log"]) for node in servers), default=0)

    return 1 + max(0, min(measure_longest(0), measure_longest(len(view_model.run))) - MAX_ENTRIES)


def _read_log(view_model: RunViewModel, fields: dict[str, Value], first: int) -> dict[int, Entry]:
    """Print a server's log from index `first` on. The entries that it has discarded are marked as a snapshot."""
    log = fields["log"]
    commit = next((fields[name] for name in COMMIT_FIELDS if type(fields.get(name)) is int), 0)
    entries: dict[int, Entry] = {}
    if isinstance(log, dict):
        # With commit = 5, a log whose lowest slot is 4 has discarded 1 to 3, and an empty log has discarded 1 to 5.
        discarded = min([commit, *(slot - 1 for slot in log if type(slot) is int)])
        votes = fields["accepted"] if isinstance(fields.get("accepted"), dict) else {}
        for slot, item in {**votes, **log}.items():
            if type(slot) is int and slot >= first:
                parts = list_parts(view_model.print_field("entry", item))
                stamp = "" if slot in log else parts.pop(0)
                entries[slot] = Entry(stamp, " ".join(parts), slot in log)
    else:
        discarded = fields["base"] if type(fields.get("base")) is int else 0
        for index, item in enumerate(log, discarded + 1):
            if index >= first:
                has_term = isinstance(item, (tuple, list)) and len(item) == 2 and type(item[0]) is int
                stamp, command = (f"T{item[0]}", item[1]) if has_term else ("", item)
                text = "no-op" if command is None else to_text(view_model.print_field("entry", command))
                entries[index] = Entry(stamp, text, index <= commit)
    return dict.fromkeys(range(first, discarded + 1), SNAPSHOT) | entries
