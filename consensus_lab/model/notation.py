"""Write the fields and messages of one system as text: as in Python, apart from what its protocol asks for.

A protocol asks in two ways. A `NodeId` annotation makes an integer print as a node's name, and ``format_field`` (see
`Node`) replaces a field's value with another. Transcripts use a `Notation` directly, and figures extend it.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from enum import Enum
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.messages import Message
from consensus_lab.model.values import Value
from consensus_lab.model.values.node_ids import Hint, NodeName, read_hints
from consensus_lab.model.values.snapshots import strict_equal
from consensus_lab.model.values.text import Phrase, as_wording, get_fields, show


def list_fields(record: Any) -> Iterable[str]:
    """Return the names of the fields of a message, or of another record."""
    return record._fields if isinstance(record, Message) else get_fields(record) or ()  # pyright: ignore[reportPrivateUsage]


def is_same(old: Value, new: Value) -> bool:
    """Like `strict_equal`, but also for what ``format_field`` returns, which no field may be able to hold."""
    if old is new or type(new) is str is type(old):  # most parts of a long log
        return old is new or old == new
    if type(old) is type(new) and type(new) in (Phrase, list):
        return len(old) == len(new) and all(map(is_same, old, new))
    try:
        return strict_equal(old, new)
    except ProtocolError:
        return old == new


class Notation:
    """The notation for nodes with some `names`, which run some `classes`."""

    def __init__(self, names: Sequence[str], classes: Iterable[type] = ()) -> None:
        self.names = names
        hooks = [getattr(cls, "format_field", None) for cls in dict.fromkeys(classes)]
        self.hooks = [hook for hook in hooks if callable(hook)]

    def substitute(self, name: str, value: Value, hint: Hint | None) -> tuple[Value, Hint | None]:
        """Return what the first ``format_field`` that handles a field makes of it, or else the value and its hint."""
        for hook in self.hooks:
            with suppress(Exception):  # A variable may share a field's name without sharing its type.
                substitute = hook(name, value)
                if substitute is not value:
                    return as_wording(substitute), None
        return value, hint

    def read_fields(self, message: Any) -> dict[str, tuple[Value, Hint | None]]:
        """Return the value to print for each field of a message, with its hint."""
        hints = read_hints(message.__class__)
        return {name: self.substitute(name, getattr(message, name), hints.get(name)) for name in list_fields(message)}

    def format(self, value: Value, hint: Hint | None = None) -> str:
        """Format any value."""
        return show(value, hint, self._override)

    def format_message(self, message: Message) -> str:
        """Format a message with its fields named. A lone word needs no field name: ``Voted red``."""
        if type(message).__str__ is not Message.__str__:
            return str(message)
        fields = self.read_fields(message)
        return self._format_message(message, fields, all(isinstance(item, (str, Enum)) for item, _ in fields.values()))

    def _format_message(self, message: Message, fields: dict[str, tuple[Value, Hint | None]], is_clear: bool) -> str:
        texts = {name: self.format(*field) for name, field in fields.items()}
        if len(texts) < 2 and is_clear:
            return " ".join([type(message).__name__, *texts.values()])
        return f"{type(message).__name__}({', '.join(f'{name}={text}' for name, text in texts.items())})"

    def is_node(self, value: Value, hint: Hint | None) -> bool:
        """Return whether a value prints as the name of a node."""
        is_id = type(value) is NodeName or (type(value) is int and hint is not None and hint.is_node)
        return is_id and 0 <= value < len(self.names)

    def _override(self, value: Value, hint: Hint | None) -> str | None:
        """Return the text of a value, or None to leave it to `show`."""
        if self.is_node(value, hint):
            return self.names[int(value)]
        if isinstance(value, Phrase):
            return " ".join(self.format(as_wording(part)) for part in value)
        if isinstance(value, Message) and type(value).__str__ is Message.__str__:
            return self._format_message(value, self.read_fields(value), is_clear=True)
        return None
