"""Messages: the immutable records that nodes send to each other."""

from __future__ import annotations

from collections.abc import Callable
from copy import deepcopy
from dataclasses import FrozenInstanceError, dataclass, field, fields
from functools import partial
from operator import is_
from typing import TYPE_CHECKING, Any, ClassVar, NoReturn, dataclass_transform

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.support import class_reload
from consensus_lab.model.values import (
    Value,
    freeze,
    is_same_value,
    make_tuple_getter,
    show,
    sort_dicts,
    stable_repr,
    type_signature,
)

ENVELOPE_HINT = "an Envelope has a sender, a receiver and a message, so test envelope.message instead"


class MessageHolder:
    """The base of `Envelope`. Testing one as if it were a message is an error, since the test could never succeed."""

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> NoReturn:
            if name in getattr(vars(self).get("message"), "_fields", ()):
                raise ProtocolError(f"{name} is a field of the message, not of its envelope; {ENVELOPE_HINT}")
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}", name=name, obj=self)


@dataclass_transform(frozen_default=True)
class MessageMeta(type):
    """Metaclass that makes each message class a dataclass with slots.

    `Message` enforces immutability itself, because compiling ``frozen=True`` per class would dominate import time.
    """

    def __new__(mcs, name: str, bases: tuple[type, ...], namespace: dict[str, Any], **options: Any) -> Any:
        class_cell = namespace.get("__classcell__")  # used by zero-argument super()
        cls: Any = super().__new__(mcs, name, bases, namespace, **options)
        # dataclass(slots=True) recreates the class, which calls this method again with __slots__ set.
        if "__slots__" not in namespace:
            for key in cls.__annotations__.keys() & namespace.keys():
                if type(namespace[key]).__hash__ is None and "ClassVar" not in str(cls.__annotations__[key]):
                    setattr(cls, key, field(default_factory=partial(deepcopy, namespace[key])))
            cls = dataclass(slots=True, repr=False, eq=False)(cls)
            if class_cell is not None:
                class_cell.cell_contents = cls
            cls._fields = tuple(item.name for item in fields(cls))
            cls._values_of = staticmethod(make_tuple_getter(cls._fields))
            # Equality identifies configurations, so it must cover every field, whatever the class defines.
            cls.__eq__, cls.__hash__ = _are_equal, _compute_hash
            class_reload.record_definition(cls)
        return cls

    def __instancecheck__(cls, value: object) -> bool:
        if isinstance(value, MessageHolder) and cls is not Message:
            raise ProtocolError(f"an envelope is never an instance of {cls.__name__}; {ENVELOPE_HINT}")
        return issubclass(type(value), cls)


def _are_equal(message: Any, other: Any) -> bool:
    """Compare the classes of two messages, their field values and the types of those values."""
    if message.__class__ is not other.__class__:
        if isinstance(other, MessageHolder):
            raise ProtocolError(f"an envelope is never equal to {message!r}; {ENVELOPE_HINT}")
        return NotImplemented
    own, theirs = message._values_of(message), message._values_of(other)
    if all(map(is_, own, theirs)):
        return True
    if own != theirs:
        return False
    if type_signature(own) == type_signature(theirs):
        return True
    # The order of a dict distinguishes messages in flight. For the copies that handlers see, it doesn't, as in Python.
    frozen, other_frozen = freeze(own), freeze(theirs)
    return (frozen is not own or other_frozen is not theirs) and is_same_value(frozen, other_frozen)


def _compute_hash(message: Any) -> int:
    """Hash everything that tells two messages apart, including the order of a frozen dict."""
    try:
        return message._hash
    except AttributeError:
        values = message._values_of(message)
    try:
        object.__setattr__(message, "_hash", hash((hash(values), type_signature(values))))
    except TypeError:  # a field is mutable, so this is a handler's copy
        return hash(sort_dicts(freeze(message)))
    return message._hash


class Message(metaclass=MessageMeta):
    """An immutable record with named fields.

    Subclass it and annotate the fields. Each subclass is a dataclass, so ``match`` can destructure it by position or by
    name. Two messages are equal only if their classes, field values and field types are equal.

    Attributes
    ----------
    caption : str
        An optional template that captions quote, such as ``"I voted {value}"``.
    label : str
        An optional template for what figures print after the message's name, such as ``"round {round} {value}"``; the
        default is every field. A message inside a field prints as its label alone. Neither attribute is a template if
        it is annotated, which makes it an ordinary field.

    Examples
    --------
    >>> class Voted(Message):
    ...     value: str
    >>> Voted("red"), str(Voted("red")), Voted("red") == Voted("red")
    (Voted('red'), 'Voted red', True)

    A message with several fields prints their names.

    >>> class State(Message):
    ...     pred: int
    ...     succs: list
    >>> print(State(1, [3, 0]))
    State(pred=1, succs=[3, 0])
    """

    __slots__ = ("_hash",)

    _fields: ClassVar[tuple[str, ...]] = ()
    _values_of: ClassVar[Callable[[Any], tuple[Value, ...]]]

    def __setattr__(self, name: str, value: Value) -> None:
        if name not in self._fields or hasattr(self, name):  # each field is set once, by __init__
            raise FrozenInstanceError(f"cannot assign to field {name!r}")
        object.__setattr__(self, name, value)

    def __getstate__(self) -> object:
        return None, dict(zip(self._fields, self._values()))  # without the cached hash, which varies between processes

    def __delattr__(self, name: str) -> None:
        raise FrozenInstanceError(f"cannot delete field {name!r}")

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(map(stable_repr, self._values()))})"

    def __str__(self) -> str:
        if len(self._fields) < 2:
            return " ".join([type(self).__name__, *map(show, self._values())])
        return f"{type(self).__name__}({', '.join(f'{name}={show(getattr(self, name))}' for name in self._fields)})"

    def _values(self) -> tuple[Value, ...]:
        return self._values_of(self)


class StartSignal(Message):
    """The message that makes a node run a `start` handler that calls `choose`, so that an event records the choices.

    It goes from the node to itself and is never lost. If another event reaches the node first, `start` runs then.
    """
