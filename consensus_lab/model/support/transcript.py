"""Format a run as text: a line per event, with the changes that it made written as Python statements."""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections.abc import Iterator, Sequence

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Event, describe, get_choices
from consensus_lab.model.support.node_ids import find_node_fields
from consensus_lab.model.support.node_names import MANY_NODES, show_field, show_node
from consensus_lab.model.values import Value, get_fields, show, sort_canonically, strict_equal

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
        before, after = (self._configurations[k].state(node) for k in (step - 1, step))
        decided = after.pop("decided")
        effects = [] if strict_equal(decided, before["decided"]) else [f"decides {show(decided)}"]
        for name, value in after.items():
            effects += self._list_changes(name, before[name], value)
        return effects

    def _describe_final_state(self, node: int) -> str:
        local, cls = self._configurations[-1].local_states[node], self._system.classes[node]
        parts = [] if local.up else ["crashed"]
        parts += [f"decided {show(value)}" for value in local.decisions]
        for name, value in zip(cls.state_defaults, local.fields):
            if local.up or name in cls.durable:
                parts.append(f"{name} = {self._show(name, value)}")
        parts += [f"timer {show(name)} is set" for name in local.timers]
        return f"  {self._system.names[node]}: {'; '.join(parts) or 'running'}"

    def _show(self, path: str, value: Value) -> str:
        return show_field(path.rpartition(".")[2], value, self._system.names, path in self._node_fields)

    def _list_changes(self, path: str, old: Value, new: Value) -> list[str]:
        """Describe how the value at `path` changed: part by part, unless that takes longer than its new value."""
        if strict_equal(old, new):
            return []
        parts = list(self._iter_changed_parts(path, old, new)) if old.__class__ is new.__class__ else []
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
        elif issubclass(type(new), dict) and new:
            for key in sort_canonically({*old.keys(), *new.keys()}):
                item = f"{path}[{show_node(key, self._system.names if path in self._node_fields else ())}]"
                if key in old and key in new:
                    yield from self._list_changes(item, old[key], new[key])
                else:
                    yield f"{item} = {show(new[key])}" if key in new else f"del {item}"
        elif issubclass(type(new), frozenset) and new:
            for operator, items in ("-=", old - new), ("|=", new - old):
                if items:
                    yield f"{path} {operator} {self._show(path, items)}"
        elif issubclass(type(new), (list, tuple)) and new:
            yield from self._iter_changed_items(path, old, new)

    def _iter_changed_items(self, path: str, old: Value, new: Value) -> Iterator[str]:
        same = next((i for i, pair in enumerate(zip(old, new)) if not strict_equal(*pair)), min(len(old), len(new)))
        removed = len(old) - len(new)
        if same == len(old) < len(new) and (old or isinstance(new, list)):
            yield f"{path} += {show(new[same:])}"
        elif isinstance(new, tuple) and len(show(new)) <= MAX_WHOLE_TUPLE:
            return
        elif removed == 0:
            for i in range(same, len(new)):
                yield from self._list_changes(f"{path}[{i}]", old[i], new[i])
        elif removed > 0 and all(map(strict_equal, old[same + removed :], new[same:])):
            yield f"del {path}[{same}{f':{same + removed}' if removed > 1 else ''}]"
        elif same:
            yield f"{path}[{same}:] = {show(new[same:])}"
