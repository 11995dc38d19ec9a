"""Raft's five safety properties.

They come from Figure 3 of Ongaro and Ousterhout, "In search of an understandable consensus algorithm (extended
version)" (2014), https://raft.github.io/raft.pdf. Most refer to the past, such as former leaders or entries applied
before a crash. A search must therefore use ``with_history(Raft)``, which adds history variables, as in Abadi and
Lamport, "The existence of refinement mappings" (1991), https://doi.org/10.1016/0304-3975(91)90224-P. A single run needs
no preparation: it is replayed with history variables automatically.
"""

from collections.abc import Mapping
from functools import cache, lru_cache
from itertools import combinations
from typing import Any

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.node import Node
from consensus_lab.model.properties import CheckResult, Property, Violation, check_property
from consensus_lab.model.run import Run
from consensus_lab.model.values import canonical_key, show


@cache
def with_history(protocol: type) -> type:
    """Add history variables that record elections and committed and applied entries.

    Parameters
    ----------
    protocol : type
        `Raft` or a subclass.

    Returns
    -------
    type
        A cached subclass of `protocol`.
    """

    class WithHistory(protocol):
        __doc__ = f"{protocol.__name__}, with a history of elections and commits."

        elections: frozenset = frozenset()  # (term, snapshot index, items) for each election won
        committed: frozenset = frozenset()  # (term, index, item) for each entry committed as leader
        executed: frozenset = frozenset()  # (index, item) for each entry ever applied
        leader_log: tuple = ()  # (term, items) while it leads
        rewrote: bool = False  # whether it changed or deleted an entry while leader

        durable = (*protocol.durable, "elections", "committed", "executed", "rewrote")

        def items(self):
            """Return the log as (index, item) pairs, where an item is (term, entry)."""
            return tuple(enumerate(self.entries_after(self.snapshot_index()), self.snapshot_index() + 1))

        def become_leader(self):
            self.elections |= {(self.current_term, self.snapshot_index(), self.items())}
            super().become_leader()

        def learn(self, index):
            new_items = [pair for pair in self.items() if self.last_applied < pair[0] <= index]
            self.executed |= set(new_items)
            if self.role == "leader":
                self.committed |= {(self.current_term, *pair) for pair in new_items}
            super().learn(index)

        def propose(self, command):
            super().propose(command)
            self.track_rewrites()

        def receive(self, sender, message):
            super().receive(sender, message)
            self.track_rewrites()

        def timeout(self, name):
            super().timeout(name)
            self.track_rewrites()

        def track_rewrites(self):
            before, self.leader_log = (
                self.leader_log,
                (self.current_term, self.items()) if self.role == "leader" else (),
            )
            self.rewrote = self.rewrote or _is_rewritten(before, self.leader_log, self.snapshot_index())

    WithHistory.__name__ = WithHistory.__qualname__ = f"{protocol.__name__}WithHistory"
    return WithHistory


def _is_rewritten(before: tuple, after: tuple, snapshot_index: int) -> bool:
    """Return whether a leader changed or deleted an entry between two (term, items) states, ignoring compaction."""
    if not (before and after and before[0] == after[0]):
        return False
    prefix = tuple(pair for pair in before[1] if pair[0] > snapshot_index)
    return after[1][: len(prefix)] != prefix


def is_raft(cls: type[Node]) -> bool:
    """Return whether a node class has the methods of a Raft server."""
    return all(hasattr(cls, name) for name in ("become_leader", "learn", "entries_after", "snapshot_index"))


def replay_with_history(run: Run) -> Run:
    """Replay a run with history variables, caching the result on the run."""
    if "recorded" not in run.__dict__:
        system = run.system
        classes = [with_history(cls) if is_raft(cls) and not has_history(cls) else cls for cls in system.classes]
        replay_system = system.replace(protocol=classes)
        run.__dict__["recorded"] = run if classes == list(system.classes) else Run(replay_system, run.events, run.times)
    return run.__dict__["recorded"]


def has_history(cls: type[Node]) -> bool:
    """Return whether a class was created by `with_history`."""
    return "executed" in cls.state_defaults


class RaftProperty(Property):
    """Base class for properties that need Raft's history variables."""

    def violation(self, run: Run) -> Violation | None:
        before = None
        for step, configuration in enumerate(replay_with_history(run).configurations):
            if configuration.local_states is not before:  # most steps leave all servers as they were
                before = configuration.local_states
                if failure := check_property(self, configuration):
                    return Violation(step, *failure)
        return None


class ElectionSafety(RaftProperty):
    """At most one leader can be elected in a given term (section 5.2)."""

    def check(self, configuration: Configuration) -> CheckResult:
        leaders = {}
        for node, term, _, _ in _list_elections(configuration):
            first = leaders.setdefault(term, node)
            if first != node:
                a, b = (configuration.system.names[i] for i in (first, node))
                return (first, node), f"{a} and {b} were both elected in term {term}"
        return None


class LeaderAppendOnly(RaftProperty):
    """A leader never overwrites or deletes entries in its log; it only appends new entries (section 5.3)."""

    def check(self, configuration: Configuration) -> CheckResult:
        for node, state in _list_server_states(configuration):
            if state["rewrote"]:
                return (node,), f"{configuration.system.names[node]} has rewritten its log as the leader"
        return None


class LogMatching(RaftProperty):
    """Two logs with an entry of the same index and term are identical up to it (section 5.3)."""

    def check(self, configuration: Configuration) -> CheckResult:
        logs = [(node, _get_log_by_index(state)) for node, state in _list_server_states(configuration)]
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

    def check(self, configuration: Configuration) -> CheckResult:
        commits = [
            (node, *record)
            for node, state in _list_server_states(configuration)
            for record in _sort_records(state["committed"])
        ]
        for leader, leader_term, snapshot_index, items in _list_elections(configuration):
            log = dict(items)
            for node, term, index, item in commits:
                if term < leader_term and index > snapshot_index and log.get(index) != item:
                    names = configuration.system.names
                    reason = f"{names[node]} committed {_format_item(item)} in term {term}, at index {index}"
                    return (node, leader), f"{reason}; {names[leader]}, elected in term {leader_term}, does not have it"
        return None


class StateMachineSafety(RaftProperty):
    """No two servers ever apply different entries at the same index (section 5.4.3)."""

    def check(self, configuration: Configuration) -> CheckResult:
        applied = {}
        for node, state in _list_server_states(configuration):
            for index, item in _sort_records(state["executed"]):
                first, other = applied.setdefault(index, (node, item))
                if other != item:
                    a, b = (configuration.system.names[i] for i in (first, node))
                    x, y = _format_item(other), _format_item(item)
                    if x == y:
                        x, y = f"{x} from term {other[0]}", f"{y} from term {item[0]}"
                    return (first, node), f"at index {index}, {a} applied {x} and {b} {y}"
        return None


FIGURE_3 = (ElectionSafety(), LeaderAppendOnly(), LogMatching(), LeaderCompleteness(), StateMachineSafety())


def _list_server_states(configuration: Configuration) -> list[tuple[int, Mapping[str, Any]]]:
    """Return (node, state) for every server with history variables."""
    nodes = [i for i, cls in enumerate(configuration.system.classes) if has_history(cls)]
    if not nodes:
        raise ProtocolError(f"{configuration.system} has no history variables; use with_history(Raft) as the protocol")
    return [(i, configuration.state(i)) for i in nodes]


def _list_elections(configuration: Configuration) -> list[tuple]:
    """Return (node, term, snapshot index, log items) for every election won."""
    return [
        (node, *record)
        for node, state in _list_server_states(configuration)
        for record in _sort_records(state["elections"])
    ]


@lru_cache(maxsize=10_000)
def _sort_records(records: frozenset[tuple]) -> list[tuple]:
    """Sort history records in an order that does not depend on the hash seed."""
    return sorted(records, key=canonical_key)


def _format_item(item: tuple[int, object]) -> str:
    """Format the command of a (term, entry) pair, or the entry itself if it has no command."""
    _, entry = item
    return show(getattr(entry, "command", entry))


def _get_log_by_index(state: Mapping[str, Any]) -> dict[int, tuple[int, object]]:
    """Return a server's log as ``{index: (term, entry)}``."""
    return dict(enumerate(state["log"], state.get("base", 0) + 1))
