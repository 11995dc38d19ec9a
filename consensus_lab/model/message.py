"""Messages: the immutable records that nodes send to each other."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import FrozenInstanceError
from typing import Any, ClassVar

from consensus_lab.model._message_meta import MessageMeta
from consensus_lab.model.values import Value, show, stable_repr


class Message(metaclass=MessageMeta):
    """An immutable record with named fields.

    Subclass it and annotate the fields. Each subclass is a dataclass, so ``match`` can destructure it by position or by
    name. Two messages are equal only if their classes, field values and field types are equal.

    Attributes
    ----------
    caption : str
        An optional template that captions quote, such as ``"I voted {value}"``.
    label : str
        An optional template for event lists, such as ``"votes {value}"``. Neither is a template if it is annotated,
        which makes it an ordinary field.

    Examples
    --------
    >>> class Voted(Message):
    ...     value: str
    >>> Voted("red"), str(Voted("red")), Voted("red") == Voted("red")
    (Voted('red'), 'Voted red', True)
    """

    __slots__ = ()

    _fields: ClassVar[tuple[str, ...]] = ()
    _is_atomic: ClassVar[Callable[..., bool]]  # a fast test that there is nothing to freeze or thaw
    _values_of: ClassVar[Callable[[Any], tuple[Value, ...]]]

    def __setattr__(self, name: str, value: Value) -> None:
        if name not in self._fields or hasattr(self, name):  # each field is set once, by __init__
            raise FrozenInstanceError(f"cannot assign to field {name!r}")
        object.__setattr__(self, name, value)

    def __delattr__(self, name: str) -> None:
        raise FrozenInstanceError(f"cannot delete field {name!r}")

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(map(stable_repr, self._values()))})"

    def __str__(self) -> str:
        return " ".join([type(self).__name__, *map(show, self._values())])

    def _values(self) -> tuple[Value, ...]:
        return self._values_of(self)


class StartSignal(Message):
    """The message that makes a node run a `start` handler that calls `choose`, so that an event records the choices.

    It goes from the node to itself and is never lost. If another event reaches the node first, `start` runs then.
    """
