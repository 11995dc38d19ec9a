"""Guess which fields of a run hold node IDs, so that transcripts and figures can print ``{A, C}`` for ``{0, 2}``.

A node ID is a plain `int`, like a slot or a term, so only the way that a run fills a field gives it away. A set or dict
is taken to be keyed by nodes if a node only ever adds itself, the sender of a message, or everyone at once. That may be
a coincidence, as when node 0 fills slot 0, so the guess is *certain* only once a key has no other explanation. A
doubtful dict whose values are groups of nodes, as in ``votes[ballot].add(sender)``, is taken to have other keys.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections import deque
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Deliver, Event, Propose, Timeout, get_choices
from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.messages import Envelope
from consensus_lab.model.values import Value
from consensus_lab.model.values.snapshots import MessageBase
from consensus_lab.model.values.text import MANY_NODES, ONE_NODE, get_fields

KEYED_TYPES = (set, frozenset, *DICTS)


class FieldChange(NamedTuple):
    """The values of a field before and after a step. The `old` value of a new field is None."""

    name: str
    old: Value
    new: Value


def list_field_changes(before: Configuration, after: Configuration, node: int) -> list[FieldChange]:
    """Return the fields of `node` that differ between two configurations. The values must not be changed."""
    names = after.list_changed_fields(before, node)
    old = {name: before.read_field(node, name) for name in names if before.has_fields(node, name)}
    return [FieldChange(name, old.get(name), after.read_field(node, name)) for name in names]


def find_node_fields(events: Sequence[Event], configurations: Sequence[Configuration]) -> dict[str, bool]:
    """Return the names of the sets and dicts that seem to be keyed by node IDs, each with whether that is certain."""
    is_certain: dict[str, bool] = {}
    rejected: set[str] = set()
    contents: dict[str, list[Value]] = {}  # every value that each dict has held
    everyone = set(configurations[0].system.nodes)
    for step, node, (name, old, new) in _iter_changes(events, configurations):
        if name in rejected or not isinstance(new, KEYED_TYPES):
            continue
        if isinstance(new, DICTS):
            contents.setdefault(name, []).extend(new.values())
        event = events[step - 1] if step else None
        involved = {node, event.envelope.sender} if isinstance(event, Deliver) else {node}
        known = old if isinstance(old, KEYED_TYPES) else ()

        # First case: an empty field is filled in one step, with all the nodes, or all but the node or the sender.
        whole_groups = [everyone, *(everyone - {other} for other in involved)]
        is_filled_at_once = len(new) > 1 and not known and set(new) in whole_groups
        if is_filled_at_once:
            # {0, 1, 2} could also be slot numbers, but keys with a gap, such as {0, 2}, are taken to be nodes.
            has_gap = max(new) - min(new) >= len(new)
            is_certain[name] = is_certain.get(name, False) or has_gap
            continue

        # Second case: keys are added one by one. Each must be the node itself or the sender, or the field is rejected
        # for good. An initial value, which has no event, may name any node.
        expected = involved if event else everyone
        for key in _list_added_keys(known, new):
            if type(key) is not int or key not in expected:
                rejected.add(name)
            elif not is_certain.get(name):
                # The key is a node's ID, but perhaps by coincidence. It could be the next index of a log that counts
                # from 0 or from 1, or a number copied from the event or another field. If it is neither, the guess is
                # certain. An initial value never makes it certain, since `numbers` is then every ID.
                next_indexes = (len(known), len(known) + 1)
                numbers = _list_numbers(event, configurations[step - 1 : step + 1], name) if event else everyone
                is_certain[name] = key not in next_indexes and key not in numbers
    rejected |= {name for name in contents if not is_certain.get(name) and _are_groups(contents[name], everyone)}
    return {name: certain for name, certain in is_certain.items() if name not in rejected}


def _are_groups(values: list[Value], nodes: set[int]) -> bool:
    """Return whether all the values are sets or lists of `nodes`, and not all are empty. A tuple may be a ballot."""
    if not all(isinstance(value, (set, frozenset, list)) for value in values):
        return False
    return any(values) and all(type(item) is int and item in nodes for value in values for item in value)


def _iter_changes(
    events: Sequence[Event], configurations: Sequence[Configuration]
) -> Iterator[tuple[int, int, FieldChange]]:
    """Yield the step, the node and the change for each field's initial value, and then for each later change."""
    initial = configurations[0]
    for node in initial.system.nodes:
        for name, value in initial.fields(node).items():
            yield 0, node, FieldChange(name, None, value)
    for step, event in enumerate(events, 1):
        for change in list_field_changes(configurations[step - 1], configurations[step], event.node):
            yield step, event.node, change


def _list_added_keys(old: Value, new: Value) -> list[Value]:
    """List the keys that a set or dict has gained. In a set of pairs, such as (voter, vote), the first is the key."""
    keys: list[Value] = []
    for item in new:
        if item not in old:
            is_pair = type(item) is tuple and len(item) == 2 and not isinstance(new, DICTS)
            keys.append(item[0] if is_pair else item)
    return keys


def _list_numbers(event: Event, configurations: Sequence[Configuration], field: str) -> list[int]:
    """List the integers in an event, and in the other fields of its node, from which a key may have come."""
    values = [*get_choices(event)]
    match event:
        case Deliver(Envelope(_, _, value)) | Propose(_, value) | Timeout(_, value):
            values.append(value)
        case _:
            pass
    # Fields such as `leader` hold node IDs themselves, so a key that came from one of them is still a node.
    skipped = {field, *ONE_NODE, *MANY_NODES}
    for configuration in configurations:
        values += [value for name, value in configuration.state(event.node).items() if name not in skipped]
    for value in values:  # the list grows as values are taken apart
        if isinstance(value, MessageBase):
            values += value._values()  # pyright: ignore[reportPrivateUsage]
        elif (fields := get_fields(value)) is not None:
            values += fields.values()
        elif isinstance(value, (tuple, list, deque, set, frozenset, *DICTS)):
            values += value
    return [value for value in values if type(value) is int]
