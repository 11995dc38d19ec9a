"""Format a run as text: a line per event, with the changes that it made written as Python statements.

::

       1     0.50  A proposes red: vote = red; votes[A] = red

`Run.transcript` and `Run.effects` call this. To keep a line short, a change is narrowed to the part of the field that
differs, which is named by a *path* such as ``log[2].term``. `Notation` writes the values.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

from collections import deque
from collections.abc import Iterator, Sequence
from copy import copy

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Event, describe, get_choices
from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.notation import Notation, is_same
from consensus_lab.model.values import Value
from consensus_lab.model.values.node_ids import Hint, read_hints
from consensus_lab.model.values.ordering import sort_canonically
from consensus_lab.model.values.text import NO_HINT, Phrase, get_fields, show

OUTPUT_PREFIX = " " * 15 + "| "  # aligns printed text with the events
MAX_WHOLE_TUPLE = 40  # characters; a shorter tuple, such as a ballot, reads best as one value


class Transcript:
    """The text of a run, given its events and the configurations that they pass through."""

    def __init__(self, events: Sequence[Event], configurations: Sequence[Configuration]) -> None:
        self._events = events
        self._configurations = configurations
        self._system = configurations[0].system
        self._notation = Notation(self._system.names, self._system.classes)
        self._show = self._notation.format
        self._shown: dict[tuple[int, str], tuple[Value, tuple[Value, Hint | None]]] = {}  # see `_substitute`

    def list_lines(self, times: Sequence[float], outputs: Sequence[str], is_stuck: bool) -> list[str]:
        """Return the title, each event with what it printed, and the final state if the run `is_stuck`."""
        lines = [str(self._system), *_indent_output(outputs[0])]
        for step, time in enumerate(times, 1):
            lines.append(f"{step:4} {time:8.2f}  {self._describe_step(step)}")
            lines += _indent_output(outputs[step])
        if is_stuck:
            lines.append("Final state:")
            lines += [self._describe_final_state(node) for node in self._system.nodes]
        return lines

    def list_effects(self, step: int) -> list[str]:
        """Describe each change that event number `step` made to its node."""
        node = self._events[step - 1].node
        before, after = self._configurations[step - 1 : step + 1]
        decisions = after.decided_values(node)[len(before.decided_values(node)) :]
        effects = [f"decides {show(value)}" for value in decisions]
        for name in after.list_changed_fields(before, node):
            effects += self._list_field_changes(node, name, before, after)
        if node in after.crashed:  # a crash removes the fields that only `start` creates
            kept = after.fields(node)
            effects += [f"del {name}" for name in before.fields(node) if name not in kept]
        return effects

    def _describe_step(self, step: int) -> str:
        """Describe an event, with its choices and its effects."""
        event = self._events[step - 1]
        text = describe(event, self._system.names, self._system.classes)
        if choices := get_choices(event):
            text += f" {show(list(choices))}"
        if effects := self.list_effects(step):
            text += f": {'; '.join(effects)}"
        return text

    def _describe_final_state(self, node: int) -> str:
        last = self._configurations[-1]
        is_up = node not in last.crashed
        durable = self._system.classes[node].durable
        parts = [] if is_up else ["crashed"]
        parts += [f"decided {show(value)}" for value in last.decided_values(node)]
        for name, value in last.fields(node).items():
            if is_up or name in durable:
                parts.append(
                    f"{name} = {self._show(*self._notation.substitute(name, value, self._get_hint(node, name)))}"
                )
        parts += [f"timer {show(name)} is set" for name in last.timers(node)]
        return f"  {self._system.names[node]}: {'; '.join(parts) or 'running'}"

    def _get_hint(self, node: int, name: str) -> Hint | None:
        return read_hints(self._system.classes[node]).get(name)

    def _list_field_changes(self, node: int, name: str, before: Configuration, after: Configuration) -> list[str]:
        """Describe how a field changed as ``format_field`` shows it, or as it is if that hides the change."""
        hint = self._get_hint(node, name)
        old = before.read_field(node, name) if before.has_fields(node, name) else None
        new = after.read_field(node, name)
        if self._notation.hooks:
            old_shown, _ = self._substitute(node, name, old)
            if changes := self._list_changes(name, old_shown, *self._substitute(node, name, new)):
                return changes
        return self._list_changes(name, old, new, hint)

    def _substitute(self, node: int, name: str, value: Value) -> tuple[Value, Hint | None]:
        """Apply ``format_field``. The latest result is kept, since a field's new value is the old one next time."""
        if (node, name) not in self._shown or self._shown[node, name][0] is not value:
            # A hook may sort it in place.
            self._shown[node, name] = value, self._notation.substitute(name, copy(value), self._get_hint(node, name))
        return self._shown[node, name][1]

    def _list_changes(self, path: str, old: Value, new: Value, hint: Hint | None) -> list[str]:
        """Describe how the value at `path` changed: part by part, unless that takes longer than its new value."""
        if is_same(old, new):
            return []
        has_parts = type(old) is type(new) and not isinstance(new, Phrase)
        parts = list(self._iter_changed_parts(path, old, new, hint or NO_HINT)) if has_parts else []
        # A single changed part is always shown by itself, however long it is.
        if len(parts) == 1:
            return parts
        whole = f"{path} = {self._show(new, hint)}"
        if parts and len("".join(parts)) < len(whole):
            return parts
        return [whole]

    def _iter_changed_parts(self, path: str, old: Value, new: Value, hint: Hint) -> Iterator[str]:
        """Yield a statement per part that differs between two values of one class, or nothing if `new` is empty."""
        before = get_fields(old)
        after = get_fields(new)
        if before and after and before.keys() == after.keys():
            hints = read_hints(new.__class__)
            for name in after:
                yield from self._list_changes(f"{path}.{name}", before[name], after[name], hints.get(name))
        elif isinstance(new, DICTS) and new:
            yield from self._iter_changed_keys(path, old, new, hint)
        elif isinstance(new, (set, frozenset)) and new:
            for operator, items in ("-=", old - new), ("|=", new - old):
                if items:
                    yield f"{path} {operator} {self._show(items, hint)}"
        elif isinstance(new, (list, tuple)) and new:
            yield from self._iter_changed_items(path, old, new, hint)
        elif isinstance(new, deque) and new:
            yield from self._iter_changed_items(path, list(old), list(new), hint)

    def _iter_changed_keys(self, path: str, old: Value, new: Value, hint: Hint) -> Iterator[str]:
        """Yield the statements that turn one dict into another."""
        for key in sort_canonically({*old.keys(), *new.keys()}):
            item = f"{path}[{self._show(key, hint.items)}]"
            if key not in new:
                yield f"del {item}"
            elif key not in old:
                yield f"{item} = {self._show(new[key], hint.get_value(key))}"
            else:
                yield from self._list_changes(item, old[key], new[key], hint.get_value(key))

    def _iter_changed_items(self, path: str, old: Value, new: Value, hint: Hint) -> Iterator[str]:
        """Yield the statements that turn one list or tuple into another, or nothing if it reads better whole."""
        # `start` is the first index at which they differ. The comment on each branch shows the statement that it
        # yields. If nothing is yielded, `_list_changes` prints the whole new value.
        start = _count_common_prefix(old, new)
        removed = len(old) - len(new)
        is_extended = start == len(old) < len(new)
        rest = hint._replace(parts=hint.parts[start:])
        if is_extended and (old or isinstance(new, list)):  # log += [c]
            yield f"{path} += {self._show(new[start:], rest)}"
        elif isinstance(new, tuple) and len(new) < MAX_WHOLE_TUPLE / 2 and len(show(new)) <= MAX_WHOLE_TUPLE:
            return
        elif removed == 0:  # log[1] = c
            for i in range(start, len(new)):
                yield from self._list_changes(f"{path}[{i}]", old[i], new[i], hint.get_item(i))
        elif removed > 0 and all(map(is_same, old[start + removed :], new[start:])):  # del log[1:3]
            yield f"del {path}[{start}:{start + removed}]" if removed > 1 else f"del {path}[{start}]"
        elif start:  # log[1:] = [c, d]
            yield f"{path}[{start}:] = {self._show(new[start:], rest)}"


def _indent_output(output: str) -> list[str]:
    return [OUTPUT_PREFIX + line for line in output.splitlines()]


def _count_common_prefix(old: Sequence[Value], new: Sequence[Value]) -> int:
    """Return the number of items at the start of two sequences that are the same."""
    for position, (old_item, new_item) in enumerate(zip(old, new)):
        if not is_same(old_item, new_item):
            return position
    return min(len(old), len(new))
