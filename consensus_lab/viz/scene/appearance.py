"""Work out what colors a node: its decision, the value that it has voted for, and the votes that it has counted.

The rules go by the shape of the fields, so they also work for a reader's protocol:

- Its *held value* is the proposed or decided value in one of `VOTE_FIELDS`. If it has no such field, any field will do.
- Its *tally* is the first field that only ever maps nodes to such values, as a dict or a set of pairs.
"""

from collections.abc import Collection, Iterable
from typing import NamedTuple

from consensus_lab.model import Configuration, Node, Value
from consensus_lab.text import show
from consensus_lab.viz.scene.value_labels import ValueLabels

VOTE_FIELDS = ("vote", "voted", "accepted")


class NodeState(NamedTuple):
    """A node's fields by name, and every value that it has decided."""

    fields: dict[str, Value]
    decisions: tuple[Value, ...]

    @classmethod
    def read(cls, configuration: Configuration, node: int) -> "NodeState":
        """Return the state of `node` in a configuration."""
        return cls(configuration.fields(node), configuration.decided_values(node))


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
    """The rules for one class in a system of `n` nodes, given the `states` that its nodes pass through in a run."""

    def __init__(self, cls: type[Node], states: Collection[NodeState], labels: ValueLabels, n: int) -> None:
        self._labels, self._nodes, self._names = labels, range(n), list(cls.state_defaults)
        candidates = [name for name in self._names if name in VOTE_FIELDS] or self._names
        # A field that starts out equal to a proposal, such as a counter at 0, only does so by coincidence.
        self._value_fields = [name for name in candidates if labels.get(cls.state_defaults[name]) is None]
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
        values = set(history)
        if not all(issubclass(type(value), (frozenset, dict)) for value in values):
            return False
        pairs = frozenset().union(*map(_as_pairs, values))
        return bool(pairs) and all(map(self._is_vote, pairs))

    def _is_vote(self, pair: Value) -> bool:
        is_pair = isinstance(pair, tuple) and len(pair) == 2
        return is_pair and type(pair[0]) is int and pair[0] in self._nodes and self._labels.get(pair[1]) is not None


def _as_pairs(value: Value) -> Value:
    """Return the items of a dict as a set of pairs, and any other value unchanged."""
    return frozenset(value.items()) if isinstance(value, dict) else value
