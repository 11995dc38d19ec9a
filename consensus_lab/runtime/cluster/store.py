"""A node's persistent storage: its durable fields and its event log.

Both are updated in one SQLite transaction, so after a ``kill -9`` the log always matches the durable fields. A
transaction that changes a durable field is synced to disk (``synchronous=FULL``). One that only appends to the log
skips the sync (``NORMAL``), since the log only has to survive a process crash.

A node that forgets its promises is worse than one that is down. The supervisor therefore creates each database once,
with an owner marker and a save counter that is mirrored in a second file. A node never creates a database, and rejects
one that is empty, stale, in use, or owned by another node.
"""

import json
import os
import sqlite3
from collections.abc import Callable, Iterable
from contextlib import closing, suppress
from operator import is_
from pathlib import Path
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.freezing import FrozenList, freeze
from consensus_lab.model.serialization.values import encode_value
from consensus_lab.model.values import Value, strict_equal
from consensus_lab.runtime.cluster.database import COUNTER_BYTES, DISK_FULL_HINT, RESTORE_HINT, acquire_lock, connect
from consensus_lab.runtime.cluster.frames import encode_json

SCALAR_ROW, TUPLE_ROW, LIST_ROW = -1, -2, -3  # special positions: a whole value, or the length of a sequence
Clock = list[int]  # a vector clock
EventRow = list[Any]  # [kind, timestamp, *details], as stored in JSON
EventLog = list[tuple[Clock, EventRow]]


class Store:
    """An exclusive handle on one node's database.

    `decode` converts a value from its JSON form. Opening raises `ProtocolError` if the database has another `owner`
    or its `progress` is behind `min_progress`.
    """

    def __init__(
        self, path: str | Path, decode: Callable[[Any], Value], owner: str, min_progress: tuple[int, int] = (0, 0)
    ) -> None:
        self._path, self._counter_fd, self._db = path, None, connect(path)
        try:
            self._counter_fd: Any = acquire_lock(path)
            self._saves = self._verify(owner, min_progress)
            self._saved = self._load(decode)
        except BaseException as error:
            self.close()
            if isinstance(error, sqlite3.OperationalError):
                raise ProtocolError(f"{path} cannot be written or read ({error}); {DISK_FULL_HINT}") from error
            if isinstance(error, (sqlite3.Error, ValueError)) and not isinstance(error, ProtocolError):
                raise ProtocolError(f"{path} is corrupt ({error}); {RESTORE_HINT}") from error
            raise

    def close(self) -> None:
        """Close the database and release the lock."""
        self._db.close()
        if self._counter_fd is not None:
            os.close(self._counter_fd)

    @property
    def is_new(self) -> bool:
        """Whether the node has never started, so nothing has been saved."""
        return not self._saved

    @property
    def fields(self) -> dict[str, Value]:
        """The most recently saved durable fields."""
        return dict(self._saved)

    @property
    def progress(self) -> tuple[int, int]:
        """The number of durable saves and the number of logged events."""
        return self._saves, self.read_log_position()[0]

    def read_log_position(self) -> tuple[int, Clock | None]:
        """Return the number of logged events and the vector clock of the last one."""
        row = self._db.execute("SELECT number, clock FROM record ORDER BY number DESC LIMIT 1").fetchone()
        return (row[0], json.loads(row[1])) if row else (0, None)

    def add_crash(self, node: int, timestamp: float, n: int) -> None:
        """Log a crash of `node` in a cluster of `n` nodes."""
        rows = _select_events(self._db)
        after = with_crash(rows, node, timestamp, n)
        self.save([(number, *row) for number, row in enumerate(after[len(rows) :], len(rows) + 1)])

    def save(self, events: Iterable[tuple[int, Clock, EventRow]], fields: dict[str, Value] | None = None) -> None:
        """Atomically append numbered events to the log and save the changed fields.

        If the write fails, for example on a full disk, nothing changes and `ProtocolError` is raised.
        """
        fields = self._saved if fields is None else fields
        changed = {name: value for name, value in fields.items() if self._has_changed(name, value)}
        try:
            self._commit(events, changed)
        except sqlite3.Error as error:
            with suppress(sqlite3.Error):
                self._db.execute("ROLLBACK")
            raise ProtocolError(
                f"{self._path} cannot be written ({error}), so pending messages were not sent; {DISK_FULL_HINT}"
            ) from error
        self._saved |= changed

    def _commit(self, events: Iterable[tuple[int, Clock, EventRow]], changed: dict[str, Value]) -> None:
        db = self._db
        db.execute(f"PRAGMA synchronous = {'FULL' if changed else 'NORMAL'}")
        db.execute("BEGIN")
        rows = ((number, encode_json(clock), encode_json(event)) for number, clock, event in events)
        db.executemany("INSERT INTO record VALUES (?, ?, ?)", rows)
        for name, value in changed.items():
            self._write(name, value)
        if changed:
            db.execute("UPDATE marker SET saves = saves + 1")
        db.execute("COMMIT")
        if changed:
            self._saves += 1
            os.pwrite(self._counter_fd, self._saves.to_bytes(COUNTER_BYTES, "big"), 0)

    def _has_changed(self, name: str, value: Value) -> bool:
        if name not in self._saved:
            return True
        return not strict_equal(value, self._saved[name])

    def _write(self, name: str, value: Value) -> None:
        """Write one field. Sequences are stored one item per row, so appending to a log writes only new entries."""
        if _is_sequence(value):
            shared = _count_common_prefix(self._saved.get(name), value)
            rows = [
                (name, position, encode_json(encode_value(item)))
                for position, item in enumerate(value[shared:], shared)
            ]
            rows.append((name, TUPLE_ROW if type(value) is tuple else LIST_ROW, str(len(value))))
            # Combining these conditions with OR would make SQLite scan every row of the field.
            self._db.execute("DELETE FROM durable WHERE field = ? AND position < 0", (name,))
            self._db.execute("DELETE FROM durable WHERE field = ? AND position >= ?", (name, shared))
        else:
            rows = [(name, SCALAR_ROW, encode_json(encode_value(value)))]
            self._db.execute("DELETE FROM durable WHERE field = ?", (name,))
        self._db.executemany("INSERT INTO durable VALUES (?, ?, ?)", rows)

    def _verify(self, owner: str, min_progress: tuple[int, int]) -> int:
        """Check the database's owner and freshness, and return its save count."""
        if not self._db.execute("SELECT 1 FROM sqlite_master WHERE name = 'marker'").fetchone():
            raise ProtocolError(f"{self._path} is empty; {RESTORE_HINT}")
        rows = self._db.execute("SELECT owner, saves FROM marker").fetchall()
        if [stored_owner for stored_owner, _ in rows] != [owner]:
            raise ProtocolError(f"{self._path} belongs to another node or cluster; {RESTORE_HINT}")
        counter = int.from_bytes(os.pread(self._counter_fd, COUNTER_BYTES, 0), "big")
        expected, actual = (max(min_progress[0], counter), min_progress[1]), (rows[0][1], self.read_log_position()[0])
        for label, minimum, count in zip(("durable saves", "events"), expected, actual):
            if count < minimum:
                raise ProtocolError(f"{self._path} is stale: it has {count} of {minimum} {label}; {RESTORE_HINT}")
        return rows[0][1]

    def _load(self, decode: Callable[[Any], Value]) -> dict[str, Value]:
        fields, tuples = {}, set()
        for name, position, text in self._db.execute("SELECT * FROM durable ORDER BY field, position"):
            if position in (TUPLE_ROW, LIST_ROW):
                fields[name] = []
                if position == TUPLE_ROW:
                    tuples.add(name)
            elif position == SCALAR_ROW:
                fields[name] = decode(json.loads(text))
            else:
                fields[name].append(decode(json.loads(text)))
        return {name: tuple(value) if name in tuples else freeze(value) for name, value in fields.items()}


def _is_sequence(value: Value) -> bool:
    return type(value) is tuple or type(value) is FrozenList and value.origin is list


def _count_common_prefix(before: Value, value: Value) -> int:
    """Return the length of the common prefix, or 0 if `before` is not a sequence."""
    if not _is_sequence(before):
        return 0
    shortest = min(len(before), len(value))
    if all(map(is_, before, value)):
        return shortest
    return next((k for k, pair in enumerate(zip(before, value)) if not strict_equal(*pair)), shortest)


def read_event_log(path: str | Path) -> EventLog:
    """Read a node's event log, even while it runs. Raise `ProtocolError` if the file is missing or corrupt."""
    try:
        try:
            return _read_with_locking_mode(path, "NORMAL")
        except sqlite3.OperationalError:  # on a full disk, SQLite cannot create its shared WAL index
            return _read_with_locking_mode(path, "EXCLUSIVE")
    except (sqlite3.Error, ValueError) as error:
        if isinstance(error, ProtocolError):
            raise
        raise ProtocolError(f"{path} has no readable event log ({error}); restore the latest copy") from error


def _read_with_locking_mode(path: str | Path, mode: str) -> EventLog:
    with closing(connect(path)) as db:
        db.execute(f"PRAGMA locking_mode = {mode}")
        return _select_events(db)


def with_crash(rows: EventLog, node: int, timestamp: float, n: int) -> EventLog:
    """Return the log with a crash of `node` appended, unless it already ends in one."""
    if rows and rows[-1][1][0] == "crash":
        return rows
    clock = list(rows[-1][0]) if rows else [0] * n
    clock[node] = len(rows) + 1
    return [*rows, (clock, ["crash", timestamp, node])]


def _select_events(db: sqlite3.Connection) -> EventLog:
    rows = db.execute("SELECT clock, event FROM record ORDER BY number").fetchall()
    return [(json.loads(clock), json.loads(event)) for clock, event in rows]
