"""Raft's five safety properties.

They come from Figure 3 of Ongaro and Ousterhout, "In search of an understandable consensus algorithm (extended
version)" (2014), https://raft.github.io/raft.pdf. Most refer to the past, such as former leaders or entries applied
before a crash. A search must therefore use ``with_history(Raft)``, which adds history variables, as in Abadi and
Lamport, "The existence of refinement mappings" (1991), https://doi.org/10.1016/0304-3975(91)90224-P. A single run needs
no preparation: it is replayed with history variables automatically.
"""

from functools import cache
from itertools import combinations
from typing import Any

from consensus_lab import Configuration, Node, Property, ProtocolError, Run, System, Violation
from consensus_lab.model.properties import CheckResult, check_property
from consensus_lab.model.text import show

FIELDS = ("role", "current_term", "log", "commit_index")


@cache
def with_history(protocol: type) -> type:
    """Add history variables that record elections and committed and applied entries.

    Parameters
    ----------
    protocol : type
        `Raft`, a subclass, or another implementation with the fields ``role``, ``current_term``, ``log`` and
        ``commit_index``. Its fields are read after each handler, and an entry counts as applied once it is committed.

    Returns
    -------
    type
        A cached subclass of `protocol`.
    """

    class WithHistory(protocol):
        history_elections: frozenset = frozenset()  # (term, snapshot index, items) for each election won
        history_committed: frozenset = frozenset()  # (term, index, item) for each entry committed as leader
        history_executed: frozenset = frozenset()  # (index, item) for each entry ever applied
        history_leader_log: tuple = ()  # (term, items) while it leads
        history_rewrote: bool = False  # whether it changed or deleted an entry while leader

        durable = (*protocol.durable, "history_elections", "history_committed", "history_executed", "history_rewrote")

        def propose(self, command):
            return observe(self, super().propose(command))

        def receive(self, sender, message):
            return observe(self, super().receive(sender, message))

        def timeout(self, name):
            return observe(self, super().timeout(name))

        def restart(self):
            return observe(self, super().restart())

    def observe(node, result):
        if has_hooks:
            _record_rewrites(node, _list_items(node), node.snapshot_index())
        else:
            _record_fields(node)
        return result  # anything but None is an error, which the model reports

    cls, has_hooks = WithHistory, is_raft(protocol)
    if has_hooks:

        class WithHooks(WithHistory):  # a snapshot can remove an entry in the step that applies it
            def become_leader(self):
                self.history_elections |= {(self.current_term, self.snapshot_index(), _list_items(self))}
                super().become_leader()

            def learn(self, index):
                _record_applied(self, [pair for pair in _list_items(self) if self.last_applied < pair[0] <= index])
                super().learn(index)

        cls = WithHooks
    cls.__doc__ = f"{protocol.__name__}, with a history of elections and commits."
    cls.__name__ = cls.__qualname__ = f"{protocol.__name__}WithHistory"
    return cls


def _list_items(node: Any) -> tuple:
    """Return the log of a `Raft` server as (index, item) pairs, where an item is (term, entry)."""
    return tuple(enumerate(node.entries_after(node.snapshot_index()), node.snapshot_index() + 1))


def _record_fields(node: Any) -> None:
    """Update the history from the fields alone. The item at a committed index beyond the log is None."""
    items = tuple(enumerate(map(tuple, node.log), 1))
    if node.role == "leader" and node.history_leader_log[:1] != (node.current_term,):
        node.history_elections |= {(node.current_term, 0, items)}
    applied = (*items, (len(items) + 1, None))[: node.commit_index]
    if new_items := [pair for pair in applied if pair not in node.history_executed]:
        _record_applied(node, new_items)
    _record_rewrites(node, items, 0)


def _record_applied(node: Any, items: list[tuple]) -> None:
    node.history_executed |= set(items)
    if node.role == "leader":
        node.history_committed |= {(node.current_term, *pair) for pair in items}


def _record_rewrites(node: Any, items: tuple, snapshot_index: int) -> None:
    before, after = node.history_leader_log, (node.current_term, items) if node.role == "leader" else ()
    node.history_leader_log = after
    node.history_rewrote = node.history_rewrote or _is_rewritten(before, after, snapshot_index)


def _is_rewritten(before: tuple, after: tuple, snapshot_index: int) -> bool:
    """Return whether a leader changed or deleted an entry between two (term, items) states, ignoring compaction."""
    if not (before and after and before[0] == after[0]):
        return False
    prefix = tuple(pair for pair in before[1] if pair[0] > snapshot_index)
    return after[1][: len(prefix)] != prefix


def is_raft(cls: type[Node]) -> bool:
    """Return whether a node class has the methods of a Raft server."""
    return all(hasattr(cls, name) for name in ("become_leader", "learn", "entries_after", "snapshot_index"))


def has_raft_fields(system: System, node: int) -> bool:
    """Return whether a node has the fields that `with_history` reads."""
    return system.default_fields(node).keys() >= set(FIELDS)


def replay_with_history(run: Run) -> Run:
    """Replay a run with history variables, caching the result on the run."""
    if "recorded" not in run.__dict__:
        system = run.system
        classes = [
            with_history(cls) if has_raft_fields(system, node) and not has_history(cls) else cls
            for node, cls in enumerate(system.classes)
        ]
        replay_system = system.replace(protocol=classes)
        run.__dict__["recorded"] = run if classes == list(system.classes) else Run(replay_system, run.events, run.times)
    return run.__dict__["recorded"]


def has_history(cls: type[Node]) -> bool:
    """Return whether a class was created by `with_history`."""
    return "history_executed" in cls.state_defaults


class RaftProperty(Property):
    """Base class for properties that need Raft's history variables."""

    def violation(self, run: Run) -> Violation | None:
        before = None
        for step, configuration in enumerate(replay_with_history(run).configurations):
            if before is None or not configuration.has_same_state(before):  # most steps leave all servers as they were
                before = configuration
                if failure := check_property(self, configuration):
                    return Violation(step, *failure)
        return None


class ElectionSafety(RaftProperty):
    """At most one leader can be elected in a given term (section 5.2)."""

    _fields_read = ("history_elections",)

    def check(self, configuration: Configuration) -> CheckResult:
        leaders = {}
        for node, term, _, _ in _list_records(configuration, "history_elections"):
            first = leaders.setdefault(term, node)
            if first != node:
                a, b = (configuration.system.names[i] for i in (first, node))
                return (first, node), f"{a} and {b} were both elected in term {term}"
        return None


class LeaderAppendOnly(RaftProperty):
    """A leader never overwrites or deletes entries in its log; it only appends new entries (section 5.3)."""

    _fields_read = ("history_rewrote",)

    def check(self, configuration: Configuration) -> CheckResult:
        for node in _list_servers(configuration):
            if configuration.field(node, "history_rewrote"):
                return (node,), f"{configuration.system.names[node]} has rewritten its log as the leader"
        return None


class LogMatching(RaftProperty):
    """Two logs with an entry of the same index and term are identical up to it (section 5.3)."""

    _fields_read = ("log", "base")

    def check(self, configuration: Configuration) -> CheckResult:
        logs = [(node, _get_log_by_index(configuration, node)) for node in _list_servers(configuration)]
        for (a, log), (b, other) in combinations(logs, 2):
            shared = [index for index in sorted(log) if index in other]
            last_match = max((index for index in shared if log[index][0] == other[index][0]), default=0)
            for index in shared:
                if index <= last_match and log[index] != other[index]:
                    names = [configuration.system.names[i] for i in (a, b)]
                    term = log[last_match][0]
                    return (
                        a,
                        b,
                    ), f"{' and '.join(names)} differ at index {index} but both have term {term} at index {last_match}"
        return None


class LeaderCompleteness(RaftProperty):
    """An entry committed in a term is in the logs of the leaders of all later terms (section 5.4)."""

    _fields_read = ("history_committed", "history_elections")

    def check(self, configuration: Configuration) -> CheckResult:
        commits = _list_records(configuration, "history_committed")
        for leader, leader_term, snapshot_index, items in _list_records(configuration, "history_elections"):
            log = dict(items)
            for node, term, index, item in commits:
                if term < leader_term and index > snapshot_index and log.get(index) != item:
                    names = configuration.system.names
                    reason = f"{names[node]} committed {_format_item(item)} in term {term}, at index {index}"
                    return (node, leader), f"{reason}; {names[leader]}, elected in term {leader_term}, does not have it"
        return None


class StateMachineSafety(RaftProperty):
    """No two servers ever apply different entries at the same index (section 5.4.3)."""

    _fields_read = ("history_executed",)

    def check(self, configuration: Configuration) -> CheckResult:
        applied = {}
        for node, index, item in _list_records(configuration, "history_executed"):
            first, other = applied.setdefault(index, (node, item))
            if other != item:
                a, b = (configuration.system.names[i] for i in (first, node))
                x, y = _format_item(other), _format_item(item)
                if x == y and other and item:
                    x, y = f"{x} from term {other[0]}", f"{y} from term {item[0]}"
                return (first, node), f"at index {index}, {a} applied {x} and {b} {y}"
        return None


FIGURE_3 = (ElectionSafety(), LeaderAppendOnly(), LogMatching(), LeaderCompleteness(), StateMachineSafety())


def _list_servers(configuration: Configuration) -> list[int]:
    """Return the nodes that have history variables."""
    nodes = [i for i, cls in enumerate(configuration.system.classes) if has_history(cls)]
    if not nodes:
        raise ProtocolError(f"{configuration.system} has no history variables; use with_history(Raft) as the protocol")
    return nodes


def _list_records(configuration: Configuration, name: str) -> list[tuple]:
    """Return the records in a history variable of every server, in sorted order and each preceded by its node."""
    return [(node, *record) for node in _list_servers(configuration) for record in configuration.field(node, name)]


def _format_item(item: tuple[int, object] | None) -> str:
    """Format the command of a (term, entry) pair, or the entry itself if it has no command."""
    if item is None:
        return "an entry that it doesn't have"
    _, entry = item
    return "a no-op" if entry is None else show(getattr(entry, "command", entry))


def _get_log_by_index(configuration: Configuration, node: int) -> dict[int, tuple[int, object]]:
    """Return a server's log as ``{index: (term, entry)}``. It is empty if a crash has removed it."""
    cls = configuration.system.classes[node]
    base = configuration.field(node, "base") if "base" in cls.state_defaults and is_raft(cls) else 0
    try:
        return dict(enumerate(configuration.field(node, "log"), base + 1))
    except KeyError:
        return {}
