"""Format a run as text: a line per event, with the changes that it made written as Python statements."""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections import deque
from collections.abc import Iterator, Sequence

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Deliver, Event, Propose, Timeout, describe, get_choices
from consensus_lab.model.messages import Envelope
from consensus_lab.model.ordering import Value, sort_canonically
from consensus_lab.model.text import MANY_NODES, ONE_NODE, get_fields, show, show_field, show_node
from consensus_lab.model.values import Record, strict_equal

OUTPUT_PREFIX = " " * 15 + "| "  # aligns printed text with the events
MAX_WHOLE_TUPLE = 40  # characters; a shorter tuple, such as a ballot, reads best as one value


class Transcript:
    """The text of a run, given its events and the configurations that they pass through."""

    def __init__(self, events: Sequence[Event], configurations: Sequence[Configuration]) -> None:
        self._events, self._configurations, self._system = events, configurations, configurations[0].system
        found = find_node_fields(events, configurations)
        self._node_fields = MANY_NODES | {name for name, is_certain in found.items() if is_certain}

    def list_lines(self, times: Sequence[float], outputs: Sequence[str], is_stuck: bool) -> list[str]:
        """Return the title, each event with what it printed, and the final state if the run `is_stuck`."""
        printed = [[OUTPUT_PREFIX + line for line in output.splitlines()] for output in outputs]
        lines = [str(self._system), *printed[0]]
        for step, (event, time) in enumerate(zip(self._events, times), 1):
            choices, effects = get_choices(event), self.list_effects(step)
            label = describe(event, self._system.names) + (f" {show(list(choices))}" if choices else "")
            lines.append(f"{step:4} {time:8.2f}  {label}" + (f": {'; '.join(effects)}" if effects else ""))
            lines += printed[step]
        return [*lines, "Final state:", *map(self._describe_final_state, self._system.nodes)] if is_stuck else lines

    def list_effects(self, step: int) -> list[str]:
        """Describe each change that event number `step` made to its node."""
        node = self._events[step - 1].node
        before, after = self._configurations[step - 1 : step + 1]
        is_first_decision = node in after.decisions and node not in before.decisions
        effects = [f"decides {show(after.decisions[node])}"] if is_first_decision else []
        for name, old, new in _list_changed_fields(before, after, node):
            effects += self._list_changes(name, old, new)
        if node in after.crashed:  # a crash removes the fields that only `start` creates
            kept = after.fields(node)
            effects += [f"del {name}" for name in before.fields(node) if name not in kept]
        return effects

    def _describe_final_state(self, node: int) -> str:
        last = self._configurations[-1]
        is_up, durable = node not in last.crashed, self._system.classes[node].durable
        parts = [] if is_up else ["crashed"]
        parts += [f"decided {show(value)}" for value in last.decided_values(node)]
        for name, value in last.fields(node).items():
            if is_up or name in durable:
                parts.append(f"{name} = {self._show(name, value)}")
        parts += [f"timer {show(name)} is set" for name in last.timers(node)]
        return f"  {self._system.names[node]}: {'; '.join(parts) or 'running'}"

    def _show(self, path: str, value: Value) -> str:
        return show_field(path.rpartition(".")[2], value, self._system.names, path in self._node_fields)

    def _list_changes(self, path: str, old: Value, new: Value) -> list[str]:
        """Describe how the value at `path` changed: part by part, unless that takes longer than its new value."""
        if strict_equal(old, new):
            return []
        parts = list(self._iter_changed_parts(path, old, new)) if type(old) is type(new) else []
        if len(parts) == 1:
            return parts
        whole = f"{path} = {self._show(path, new)}"
        return parts if 0 < len("".join(parts)) < len(whole) else [whole]

    def _iter_changed_parts(self, path: str, old: Value, new: Value) -> Iterator[str]:
        """Yield a statement per part that differs between two values of one class, or nothing if `new` is empty."""
        before, after = get_fields(old), get_fields(new)
        if before and after and before.keys() == after.keys():
            for name in after:
                yield from self._list_changes(f"{path}.{name}", before[name], after[name])
        elif isinstance(new, dict) and new:
            for key in sort_canonically({*old.keys(), *new.keys()}):
                item = f"{path}[{show_node(key, self._system.names if path in self._node_fields else ())}]"
                if key in old and key in new:
                    yield from self._list_changes(item, old[key], new[key])
                else:
                    yield f"{item} = {show(new[key])}" if key in new else f"del {item}"
        elif isinstance(new, (set, frozenset)) and new:
            for operator, items in ("-=", old - new), ("|=", new - old):
                if items:
                    yield f"{path} {operator} {self._show(path, items)}"
        elif isinstance(new, (list, tuple)) and new:
            yield from self._iter_changed_items(path, old, new)
        elif isinstance(new, deque) and new:
            yield from self._iter_changed_items(path, list(old), list(new))

    def _iter_changed_items(self, path: str, old: Value, new: Value) -> Iterator[str]:
        """Yield the statements that turn one list or tuple into another, or nothing if it reads better whole."""
        differences = (i for i, pair in enumerate(zip(old, new)) if not strict_equal(*pair))
        start = next(differences, min(len(old), len(new)))  # the length of the common prefix
        removed = len(old) - len(new)
        is_extended = start == len(old) < len(new)
        if is_extended and (old or isinstance(new, list)):  # log += [c]
            yield f"{path} += {show(new[start:])}"
        elif isinstance(new, tuple) and len(show(new)) <= MAX_WHOLE_TUPLE:
            return
        elif removed == 0:  # log[1] = c
            for i in range(start, len(new)):
                yield from self._list_changes(f"{path}[{i}]", old[i], new[i])
        elif removed > 0 and all(map(strict_equal, old[start + removed :], new[start:])):  # del log[1:3]
            yield f"del {path}[{start}:{start + removed}]" if removed > 1 else f"del {path}[{start}]"
        elif start:  # log[1:] = [c, d]
            yield f"{path}[{start}:] = {show(new[start:])}"


def find_node_fields(events: Sequence[Event], configurations: Sequence[Configuration]) -> dict[str, bool]:
    """Find the sets and dicts to which a node only adds itself, the sender of a message, or everyone at once.

    A node ID is a plain `int`, like a slot or a term, so only the way that a run fills a field gives it away. Each name
    maps to whether the run rules out a coincidence, such as node 0 filling slot 0.
    """
    found: dict[str, bool] = {}
    rejected: set[str] = set()
    everyone = set(configurations[0].system.nodes)
    for step, node, name, old, new in _iter_changed_fields(events, configurations):
        if name in rejected or not isinstance(new, (set, frozenset, dict)):
            continue
        event = events[step - 1] if step else None
        involved = {node, event.envelope.sender} if isinstance(event, Deliver) else {node}
        known = old if isinstance(old, (set, frozenset, dict)) else ()
        whole_groups = [everyone, *(everyone - {other} for other in involved)]
        is_filled_at_once = len(new) > 1 and not known and set(new) in whole_groups
        if is_filled_at_once:
            has_gap = max(new) - min(new) >= len(new)  # which rules out consecutive slot numbers
            found[name] = found.get(name, False) or has_gap
            continue
        for item in (item for item in new if item not in known):
            key = item[0] if type(item) is tuple and len(item) == 2 and not isinstance(new, dict) else item
            if type(key) is not int or key not in (involved if step else everyone):
                rejected.add(name)
            elif not found.get(name):
                # The key could instead be the next index, or a number copied from the event or another field.
                numbers = _list_numbers(event, configurations[step - 1 : step + 1], name) if event else everyone
                found[name] = key not in (len(known), len(known) + 1, *numbers)
    return {name: is_certain for name, is_certain in found.items() if name not in rejected}


def _iter_changed_fields(
    events: Sequence[Event], configurations: Sequence[Configuration]
) -> Iterator[tuple[int, int, str, Value, Value]]:
    """Yield the step, node, name, old value and new value of each initial or changed field."""
    for node in configurations[0].system.nodes:
        yield from ((0, node, name, None, new) for name, new in configurations[0].fields(node).items())
    for step, event in enumerate(events, 1):
        for change in _list_changed_fields(configurations[step - 1], configurations[step], event.node):
            yield step, event.node, *change


def _list_changed_fields(before: Configuration, after: Configuration, node: int) -> list[tuple[str, Value, Value]]:
    """Return the name, old value and new value of each field of `node` that differs. A new field was None."""
    names = after.list_changed_fields(before, node)
    old = before.fields(node) if names else {}
    return [(name, old.get(name), after.field(node, name)) for name in names]


def _list_numbers(event: Event, configurations: Sequence[Configuration], field: str) -> list[int]:
    """List the integers in an event, and in the other fields of its node, from which a key may have come."""
    skipped, values = {field, *ONE_NODE, *MANY_NODES}, [*get_choices(event)]
    match event:
        case Deliver(Envelope(_, _, value)) | Propose(_, value) | Timeout(_, value):
            values.append(value)
        case _:
            pass
    for configuration in configurations:
        values += [value for name, value in configuration.state(event.node).items() if name not in skipped]
    for value in values:  # the list grows as values are taken apart
        if isinstance(value, Record):
            values += value._values()  # pyright: ignore[reportPrivateUsage]
        elif (fields := get_fields(value)) is not None:
            values += fields.values()
        elif isinstance(value, (tuple, list, deque, set, frozenset, dict)):
            values += value
    return [value for value in values if type(value) is int]
