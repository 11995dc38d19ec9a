"""Find the fields that hold node IDs by watching how a run fills them.

A node ID is a plain `int`, like a slot or a term, so its type doesn't give it away.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections.abc import Iterator, Sequence

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Deliver, Event, get_choices, to_handler_call
from consensus_lab.model.message import Message
from consensus_lab.model.support.node_names import MANY_NODES, ONE_NODE
from consensus_lab.model.values import Value, get_fields


def find_node_fields(events: Sequence[Event], configurations: Sequence[Configuration]) -> dict[str, bool]:
    """Find the sets and dicts to which a node only adds itself, the sender of a message, or everyone at once.

    Each name maps to whether the run rules out a coincidence, such as node 0 filling slot 0.
    """
    found: dict[str, bool] = {}
    rejected: set[str] = set()
    everyone = set(configurations[0].system.nodes)
    for step, node, name, old, new in iter_changed_fields(events, configurations):
        if name in rejected or not issubclass(type(new), (frozenset, dict)):
            continue
        event = events[step - 1] if step else None
        involved = {node, event.envelope.sender} if isinstance(event, Deliver) else {node}
        known = old if issubclass(type(old), (frozenset, dict)) else ()
        if len(new) > 1 and not known and set(new) in (everyone, *(everyone - {i} for i in involved)):
            found[name] = found.get(name, False) or max(new) - min(new) >= len(new)  # numbering leaves no gap
            continue
        for item in (item for item in new if item not in known):
            key = item[0] if type(item) is tuple and len(item) == 2 and not isinstance(new, dict) else item
            if type(key) is not int or key not in (involved if step else everyone):
                rejected.add(name)
            elif not found.get(name):
                numbers = _list_numbers(event, configurations[step - 1 : step + 1], name) if event else everyone
                found[name] = key not in (len(known), len(known) + 1, *numbers)
    return {name: is_certain for name, is_certain in found.items() if name not in rejected}


def iter_changed_fields(
    events: Sequence[Event], configurations: Sequence[Configuration]
) -> Iterator[tuple[int, int, str, Value, Value]]:
    """Yield the step, node, name, old value and new value of each initial or changed field."""
    classes = configurations[0].system.classes
    for i, local in enumerate(configurations[0].local_states):
        yield from ((0, i, name, None, new) for name, new in zip(classes[i].state_defaults, local.fields))
    for step, i in enumerate([event.node for event in events], 1):
        before, after = (configurations[k].local_states[i].fields for k in (step - 1, step))
        changes = zip(classes[i].state_defaults, before, after)
        yield from ((step, i, name, old, new) for name, old, new in changes if old is not new)


def _list_numbers(event: Event, configurations: Sequence[Configuration], field: str) -> list[int]:
    """List the integers in an event, and in the other fields of its node, from which a key may have come."""
    skipped = {field, *ONE_NODE, *MANY_NODES}
    values = [to_handler_call(event)[-1], *get_choices(event)]  # the message, proposal or timer, but not the sender
    for configuration in configurations:
        values += [value for name, value in configuration.state(event.node).items() if name not in skipped]
    for value in values:  # the list grows as values are taken apart
        if isinstance(value, Message):
            values += value._values()  # pyright: ignore[reportPrivateUsage]
        elif (fields := get_fields(value)) is not None:
            values += fields.values()
        elif issubclass(type(value), (tuple, list, frozenset, dict)):
            values += value
    return [value for value in values if type(value) is int]
