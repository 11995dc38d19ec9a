"""Stable storage for a node's durable fields: one SQLite database, synced to disk by every save.

A node that forgets its promises is worse than one that is down. Each database therefore records its owner and counts
its saves, and a node refuses to restart from one that is missing, corrupt, out of date or another node's.

A list or tuple, such as a log, is stored with one row per item, so that appending to it writes only the new entries.
Every field also has a *head* row, which holds an empty list or tuple to give the type, or else the whole value. For
example, ``term = 3`` and ``log = ["a", "b"]`` are stored, as JSON, in these (field, position, value) rows of the
``durable`` table: (term, -1, 3), (log, -1, []), (log, 0, "a") and (log, 1, "b"). The ``marker`` table has a single row,
with the owner and the number of saves.
"""

import json
import sqlite3
from collections.abc import Sequence
from operator import is_
from pathlib import Path

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.formats.json_values import MessageClasses, decode_value, encode_value
from consensus_lab.model.values import Value
from consensus_lab.model.values.snapshots import strict_equal

SCHEMA = """
CREATE TABLE marker (owner TEXT, saves INTEGER);
CREATE TABLE durable (field TEXT, position INTEGER, value TEXT, PRIMARY KEY (field, position)) WITHOUT ROWID;
"""
HEAD = -1  # the position of a field's head row, before its items
RESTORE_HINT = (
    "starting from it would make the node forget its promises. Restore the latest copy with its -wal file, or "
    "leave the node down and start a new cluster in an empty directory"
)


class Storage:
    """An exclusive handle on one node's database.

    If `min_saves` is 0, the database is created. Otherwise it must belong to `owner` and contain at least that many
    saves, or `ProtocolError` is raised.

    Attributes
    ----------
    fields : dict
        The saved values by name.
    saves : int
        The number of saves since the database was created.
    """

    def __init__(self, path: str | Path, owner: str, min_saves: int, classes: MessageClasses) -> None:
        self._path = Path(path).absolute()
        if min_saves and not self._path.exists():
            raise ProtocolError(f"{path} is missing; {RESTORE_HINT}")
        db = sqlite3.connect(path, isolation_level=None)
        self._db = db
        try:
            db.execute("PRAGMA fullfsync = ON")  # without this, macOS leaves a synced write in the drive's cache
            db.executescript("PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
            if not min_saves:
                db.executescript(SCHEMA)
                db.execute("INSERT INTO marker VALUES (?, 0)", (owner,))
            stored_owner, self.saves = db.execute("SELECT owner, saves FROM marker").fetchone()
            if stored_owner != owner:
                raise ProtocolError(f"{path} belongs to another node or cluster; {RESTORE_HINT}")
            if self.saves < min_saves:
                raise ProtocolError(f"{path} is stale: it has {self.saves} of {min_saves} saves; {RESTORE_HINT}")
            self.fields = self._load(classes)
        except sqlite3.Error as error:
            raise ProtocolError(f"{path} is unusable ({error}); {RESTORE_HINT}") from error

    def close(self) -> None:
        """Close the database."""
        self._db.close()

    def save(self, fields: dict[str, Value]) -> bool:
        """Write the changed fields in one transaction, and return whether there were any.

        If the write fails, for example on a full disk, nothing changes and `ProtocolError` is raised.
        """
        saved = self.fields
        changed = {name: new for name, new in fields.items() if name not in saved or not _is_same(new, saved[name])}
        if not changed:
            return False
        try:
            with self._db:
                self._db.execute("BEGIN")
                for name, value in changed.items():
                    self._write(name, value)
                self._db.execute("UPDATE marker SET saves = saves + 1")
        except sqlite3.Error as error:
            raise ProtocolError(
                f"{self._path} cannot be written ({error}); free some disk space and restart the node"
            ) from error
        self.fields |= changed
        self.saves += 1
        return True

    def _write(self, name: str, value: Value) -> None:
        """Write one field. Appending to a log writes only the new entries."""
        head, items = _split(value)
        _, saved_items = _split(self.fields.get(name))
        # Keep the rows of the items that are unchanged at the front, and replace everything after them.
        shared = _count_common_prefix(saved_items, items)
        rows = [(HEAD, head), *enumerate(items[shared:], shared)]
        self._db.execute("DELETE FROM durable WHERE field = ? AND position >= ?", (name, shared))
        self._db.executemany(
            "REPLACE INTO durable VALUES (?, ?, ?)",
            [(name, position, json.dumps(encode_value(item))) for position, item in rows],
        )

    def _load(self, classes: MessageClasses) -> dict[str, Value]:
        rows: dict[str, list[Value]] = {}
        for name, text in self._db.execute("SELECT field, value FROM durable ORDER BY field, position"):
            rows.setdefault(name, []).append(decode_value(json.loads(text), classes))
        return {name: type(head)(items) if items else head for name, (head, *items) in rows.items()}  # undo `_split`


def _split(value: Value) -> tuple[Value, Sequence[Value]]:
    """Return the value for a field's `HEAD` row, and the items for its other rows."""
    if type(value) is tuple:
        return (), value
    if type(value) is list:
        return [], value
    return value, ()


def _is_same(new: Value, old: Value) -> bool:
    """Like `strict_equal`, but fast for a long log, most of whose entries are the same objects."""
    new_head, new_items = _split(new)
    old_head, old_items = _split(old)
    has_same_items = len(new_items) == len(old_items) == _count_common_prefix(old_items, new_items)
    return has_same_items and strict_equal(new_head, old_head)


def _count_common_prefix(old: Sequence[Value], new: Sequence[Value]) -> int:
    shortest = min(len(old), len(new))
    if all(map(is_, old, new)):  # the usual case, and much faster than comparing
        return shortest
    for position in range(shortest):
        if not strict_equal(old[position], new[position]):
            return position
    return shortest
