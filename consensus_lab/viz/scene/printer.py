"""Print values as chips, the short boxes of text on cards, pills and code annotations.

The defaults are structural, so they work for any protocol. A class can override them with ``format_field``; see `Node`.
"""

import re
from collections import OrderedDict, deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from enum import Enum

from consensus_lab.model.messages import Message
from consensus_lab.model.node_fields import find_node_fields
from consensus_lab.model.ordering import Value, get_attributes, sort_canonically
from consensus_lab.model.run import Run
from consensus_lab.model.text import MANY_NODES, ONE_NODE, show
from consensus_lab.viz.scene.chips import NONE, to_box, to_text
from consensus_lab.viz.scene.types import Chips

MAX_ITEMS = 8  # a longer collection is cut to its last items
MAX_NESTING = 6
BALLOT_NAMES = ("ballot", "promised")
NODE_NAMES = ONE_NODE | MANY_NODES | {"to", "candidate", "waiting"}
# If a run leaves it open whether a field's keys are nodes, its name decides.
BY_SENDER = re.compile("vote|promises|^acks|accept(ance)?s|agreed|answers|confirm|echo|heard|received|replie|sender")
BY_NUMBER = re.compile("log|slot|term|round")
UNCLEAR = re.compile(r"-?[\d.]+|True|False")  # text that doesn't say what it stands for
COLLECTIONS = (tuple, list, deque, set, frozenset, dict)


class Printer:
    """The printer for the values of one run.

    Parameters
    ----------
    run : Run
        The run, which shows which values are ballots and which fields hold node IDs.
    names : sequence of str
        The name of each node.
    get_label : callable
        Returns the text of a proposed or decided value, which is never split into chips, or else None.
    """

    def __init__(self, run: Run, names: Sequence[str], get_label: Callable[[Value], str | None]) -> None:
        self._names, self._get_label = names, get_label
        classes = dict.fromkeys(run.system.classes)
        self._servers = [i for i, cls in enumerate(run.system.classes) if not cls.client]
        self._hooks = [hook for cls in classes if callable(hook := getattr(cls, "format_field", None))]
        self._ballots = self._name_ballots(run)
        found = find_node_fields(run.events, run.configurations)
        self._node_fields = NODE_NAMES | {name for name in found if found[name] or BY_SENDER.search(name)}
        self._possible_node_fields = {name for name in found if not BY_NUMBER.search(name)}

    def to_chips(self, value: Value, name: str = "") -> Chips:
        """Print any value. `name` is the field, variable or expression that holds it, such as ``self.promised``."""
        name = name.rpartition(".")[2]
        may_have_nodes = name in self._possible_node_fields
        for hook in self._hooks:
            with suppress(Exception):  # a variable may share a field's name without sharing its type
                if (substitute := hook(name, value)) is not value:
                    value, may_have_nodes = substitute, True
                    break
        if name == "state" and _has_variables(value):
            value = [f"{key}={to_text(self.to_chips(item))}" for key, item in sort_canonically(value)]
        is_dict = issubclass(type(value), dict)
        has_nodes = name in self._node_fields
        if name in MANY_NODES and type(value) is int or name in ONE_NODE and is_dict:
            has_nodes = False  # a number of nodes, or a node per term
        elif may_have_nodes and is_dict and len(value) >= max(2, len(self._servers) - 1):
            has_nodes = has_nodes or value.keys() <= set(self._servers)
        return self._print(value, has_nodes, 0)

    def print_content(self, message: Message) -> Chips:
        """Print what follows a message's name: its ``label`` if it has a valid one, or else its fields."""
        label = self._print_label(message)
        if label is not None:
            return label
        fields, chips = self._print_fields(message), []
        for name, field in fields.items():
            chips += [{"word": name}, *field] if self._need_names(fields) else field
        return chips

    def format_message(self, message: Message) -> str:
        """Format a message as plain text, such as ``Accept 1A red`` or ``State(pred=1, succs=[3, 0])``."""
        fields, parts = self._print_fields(message), []
        if not self._need_names(fields) or self._print_label(message) is not None:
            return to_text([type(message).__name__, *self.print_content(message)])
        for name, chips in fields.items():
            text = to_text(chips, ", ")
            is_list = len(chips) > 1 or chips != NONE and isinstance(getattr(message, name), (list, set, dict))
            parts.append(f"{name}=[{text}]" if is_list else f"{name}={text}")
        return f"{type(message).__name__}({', '.join(parts)})"

    def _print_fields(self, message: Message) -> dict[str, Chips]:
        return {name: self.to_chips(getattr(message, name), name) for name in message._fields}

    @staticmethod
    def _need_names(fields: dict[str, Chips]) -> bool:
        """Return whether the fields of a message would be unclear in a row, as ``1 3 0`` is and ``1A red`` is not."""
        others = [chips for name, chips in fields.items() if name not in BALLOT_NAMES]
        return len(others) > 1 and any(len(chips) > 1 or UNCLEAR.fullmatch(to_text(chips)) for chips in others)

    def _print_label(self, message: Message) -> Chips | None:
        """Fill in a message's label. Text that touches a field, as in ``T{term}``, shares its box."""
        chips: Chips = []
        try:
            label = None if "label" in message._fields else getattr(message, "label")  # noqa: B009
            for token in re.findall(r"\S*\{\S*|[^\s{]+(?: [^\s{]+(?!\S))*", label):  # pyright: ignore
                fields = {name: self.to_chips(getattr(message, name), name) for name in re.findall(r"{(\w+)", token)}
                if not fields:
                    chips.append({"word": token})
                elif (name := token.rstrip(",;:").removeprefix("{").removesuffix("}")) in fields:
                    chips += fields[name]
                else:
                    chips.append(token.rstrip(",;:").format_map({key: to_text(part) for key, part in fields.items()}))
        except (AttributeError, LookupError, TypeError, ValueError):
            return None
        return chips

    def _print(self, value: Value, has_nodes: bool, depth: int) -> Chips:
        cls = type(value)
        if value is None:
            return NONE
        if cls is int and has_nodes and 0 <= value < len(self._names):
            return [self._names[int(value)]]
        if cls in (str, int, bool, float):
            return [str(value) or '""']
        if cls is tuple and len(value) == 2 and type(value[0]) is type(value[1]) is int and value in self._ballots:
            return self._ballots[value]
        if label := self._get_label(value):
            return [label]
        if issubclass(cls, Enum):
            return [value.name]
        if issubclass(cls, Message):
            return [to_box(self._print_label(value) or [cls.__name__, *self.print_content(value)])]
        if depth == MAX_NESTING:
            return ["…"]
        if issubclass(cls, COLLECTIONS):
            return self._print_collection(value, has_nodes, depth + 1)
        if type(value).__str__ is object.__str__ and not callable(value) and (attributes := get_attributes(value)):
            return [
                to_box(self._print(item, name in self._node_fields, depth + 1)) for name, item in attributes.items()
            ]
        return [show(value)]

    def _print_collection(self, value: Value, has_nodes: bool, depth: int) -> Chips:
        """Print one chip per item. If `has_nodes`, the items, or the first part of each pair, are node IDs."""
        is_dict = issubclass(type(value), dict)
        if is_dict:
            is_ordered = isinstance(value, OrderedDict)  # else equal dicts look alike
            items = [(key, value[key]) for key in (value if is_ordered else sort_canonically(value))]
        else:
            items = sort_canonically(value) if issubclass(type(value), (set, frozenset)) else list(value)
        chips: Chips = [{"word": f"{len(items) - MAX_ITEMS} more"}] if len(items) > MAX_ITEMS else []
        for item in items[-MAX_ITEMS:]:
            if is_dict or has_nodes and type(item) is tuple and len(item) == 2:
                chips.append(to_box(self._print(item[0], has_nodes, depth) + self._print(item[1], False, depth)))
            else:
                chips.append(to_box(self._print(item, has_nodes, depth)))
        return chips or NONE

    def _name_ballots(self, run: Run) -> dict[Value, Chips]:
        """Name each (round, node) pair in a field called ``ballot`` or ``promised``. Round 0 means no ballot."""
        values = [getattr(record.envelope.message, "ballot", None) for record in run.message_records]
        steps = [(0, node) for node in run.system.nodes] + [(k, event.node) for k, event in enumerate(run.events, 1)]
        for step, node in steps:
            values += map(run.configurations[step].fields(node).get, BALLOT_NAMES)
        pairs = {value for value in values if type(value) is tuple and [*map(type, value)] == [int, int]}
        separator = "" if all(len(self._names[i]) == 1 for i in self._servers) else " "
        return {
            (round, node): [f"{round}{separator}{self._names[node]}"] if round > 0 else NONE
            for round, node in (pairs and pairs | {(0, 0)})
            if round <= 0 or node in self._servers
        }


def _has_variables(state: Value) -> bool:
    """Return whether a state machine's state is a set of variables and their values, which read as "x=1"."""
    return issubclass(type(state), (set, frozenset)) and all(
        type(item) is tuple and len(item) == 2 and type(item[0]) is str and item[0].isidentifier() for item in state
    )
