"""Work out what colors a node: its decision, the value that it has voted for, and the votes that it has counted.

The rules go by the shape of the fields, so they also work for a reader's protocol:

- Its *held value* is the proposed or decided value in one of `VOTE_FIELDS`. If it has no such field, any field will do.
- Its *tally* is the first field that only ever maps nodes to such values, as a dict or a set of pairs.
"""

from collections.abc import Collection, Iterable
from inspect import isfunction, unwrap
from types import CodeType
from typing import NamedTuple

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.node import Node
from consensus_lab.model.ordering import Value
from consensus_lab.model.system import System
from consensus_lab.model.text import show
from consensus_lab.viz.scene.value_labels import ValueLabels

VOTE_FIELDS = ("vote", "voted", "accepted")


class NodeState(NamedTuple):
    """A node's fields by name, and every value that it has decided."""

    fields: dict[str, Value]
    decisions: tuple[Value, ...]

    @classmethod
    def read(cls, configuration: Configuration, node: int, names: Iterable[str]) -> "NodeState":
        """Return the state of `node` in a configuration. Any field in `names` that it lacks there is None."""
        return cls(dict.fromkeys(names) | configuration.fields(node), configuration.decided_values(node))

    def update(self, before: Configuration, after: Configuration, node: int) -> "NodeState":
        """Return the state in `after`, given that this is the one in `before`. Unchanged values are shared."""
        changes = {name: after.field(node, name) for name in after.list_changed_fields(before, node)}
        return NodeState(self.fields | changes, after.decided_values(node))


class Held(NamedTuple):
    """A node's tentative value."""

    field: str
    label: str
    contents: Value  # the whole field, which may include a ballot


class Appearance(NamedTuple):
    """The labels of a node's decisions, its held value, and the label of the vote that it has from each node."""

    decided: list[str]
    held: Held | None
    tally: list[str | None] | None


class AppearanceRules:
    """The rules for one class in a system of `n` nodes, given its `defaults` and the `states` that its nodes are in."""

    def __init__(self, defaults: dict[str, Value], states: Collection[NodeState], labels: ValueLabels, n: int) -> None:
        self._labels, self._nodes, self._names = labels, range(n), list(defaults)
        candidates = [name for name in self._names if name in VOTE_FIELDS] or self._names
        # A field that starts out equal to a proposal, such as a counter at 0, only does so by coincidence.
        self._value_fields = [name for name in candidates if labels.get(defaults[name]) is None]
        tallies = (name for name in self._names if self._is_tally(state.fields[name] for state in states))
        self._tally_field = next(tallies, None)

    def apply(self, state: NodeState) -> Appearance:
        """Return the appearance of a node in `state`."""
        fields, tally = state.fields, None
        if self._tally_field:
            votes = fields[self._tally_field]
            if not isinstance(votes, dict):
                votes = dict(reversed([*votes]))  # if a node has voted twice, show the vote that sorts first
            tally = [self._labels.get(votes[node]) if node in votes else None for node in self._nodes]
        decided = [self._labels.get(value) or show(value) for value in state.decisions]
        return Appearance(decided, self._find_held(fields), tally)

    def _find_held(self, fields: dict[str, Value]) -> Held | None:
        for name in self._value_fields:
            value = fields[name]
            label = self._labels.get(value)
            if label is None and name in VOTE_FIELDS and type(value) is tuple and len(value) == 2:
                label = self._labels.get(value[1])  # a (ballot, value) pair
            if label is not None:
                return Held(name, label, value)
        return None

    def _is_tally(self, history: Iterable[Value]) -> bool:
        """Return whether the values that a field takes in a run hold some votes, and nothing else."""
        values = {id(value): value for value in history}.values()
        are_collections = all(isinstance(value, (set, frozenset, dict)) for value in values)
        return are_collections and any(values) and all(self._is_vote(pair) for v in values for pair in _as_pairs(v))

    def _is_vote(self, pair: Value) -> bool:
        is_pair = isinstance(pair, tuple) and len(pair) == 2
        return is_pair and type(pair[0]) is int and pair[0] in self._nodes and self._labels.get(pair[1]) is not None


def _as_pairs(value: Value) -> Value:
    """Return the items of a dict as pairs, and any other value unchanged."""
    return value.items() if isinstance(value, dict) else value


def can_decide(system: System) -> bool:
    """Return whether any node's methods call ``decide``. If none does, a run isn't stuck for lack of a decision."""
    classes = {base for cls in system.classes if cls.decides for base in cls.__mro__ if base not in Node.__mro__}
    attributes = (unwrap(attribute) for cls in classes for attribute in vars(cls).values() if isfunction(attribute))
    return any(_mentions_decide(function.__code__) for function in attributes)


def _mentions_decide(code: CodeType) -> bool:
    nested = (constant for constant in code.co_consts if isinstance(constant, CodeType))
    return "decide" in code.co_names or any(map(_mentions_decide, nested))
