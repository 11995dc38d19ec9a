"""Find out which part of a configuration a property reads.

A search saves work by discarding the messages that their receiver ignores. That would mislead a property that looks at
the messages in flight, so each property is given a configuration whose network raises `ReadsMessages` on access. If
that happens, the search starts over, keeps every message, and uses a copy of the property that is allowed to see them.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any, Literal, NoReturn, TypeVar, cast, get_args

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import (
    Agreement,
    LeadsTo,
    Property,
    Sometimes,
    Termination,
    Validity,
    check_property,
    evaluate,
    has_happened,
)

Reads = Literal[  # cheapest to check first
    "history",  # only the clients' calls and responses
    "decisions",  # only the decided and proposed values
    "nodes",  # everything but the messages in flight
    "messages",  # everything
]
READS: tuple[Reads, ...] = get_args(Reads)
MARK = "_has_read_messages"  # an attribute of the copy
T = TypeVar("T")


class ReadsMessages(BaseException):  # not an Exception, so that the property cannot catch it by accident
    """A property read the messages in flight while they were hidden."""

    def __init__(self, prop: Property) -> None:
        super().__init__(f"{prop.name} reads the messages in flight")
        self.prop = prop

    def mark(self, properties: tuple[Property, ...]) -> tuple[Property, ...]:
        """Return `properties`, with the one that read messages replaced by a copy that is allowed to."""
        marked = copy.copy(self.prop)
        vars(marked)[MARK] = True
        return tuple(marked if prop is self.prop else prop for prop in properties)


class _HiddenNetwork:
    """A placeholder network that raises ReadsMessages on any access."""

    def __init__(self, prop: Property) -> None:
        self._prop = prop

    def _raise(self, *_: Any) -> NoReturn:
        raise ReadsMessages(self._prop)

    def __iter__(self) -> Iterator[Any]:
        self._raise()

    __len__ = __contains__ = __eq__ = __hash__ = __repr__ = __getattr__ = __lt__ = __le__ = __gt__ = __ge__ = _raise
    __and__ = __rand__ = __or__ = __ror__ = __sub__ = __rsub__ = __xor__ = __rxor__ = _raise


def get_reads(prop: Property) -> Reads:
    """Return what a property is known to read. A subclass of a consensus property may read more than its base."""
    if type(prop) in (Agreement, Validity):
        return "decisions"
    if prop.needs_history:
        return "history"
    return "messages" if MARK in vars(prop) else "nodes"


def restrict_view(prop: Property, configuration: Configuration) -> Configuration:
    """Hide the configuration's network unless the property is known to read messages."""
    hidden: Any = _HiddenNetwork(prop)
    return configuration if MARK in vars(prop) else configuration.with_network(hidden)


def probe_for_message_reads(prop: Property, configuration: Configuration) -> None:
    """Call each of a property's conditions once with the network hidden, only to see if it raises ReadsMessages."""
    if get_reads(prop) != "nodes" or type(prop) is Termination:  # there is nothing left to find out
        return
    view = restrict_view(prop, configuration)
    with suppress(ProtocolError):  # the real check reports this
        if isinstance(prop, LeadsTo):  # this and `Sometimes` have conditions of their own, and an empty `check`
            prop.is_triggered(view)
            prop.has_response(view)
        elif prop.sometimes:
            has_happened(cast(Sometimes, prop), view)
        elif _has_termination_check(prop):
            evaluate(prop, prop.is_waiting, view)
        else:
            check_property(prop, view)


def _has_termination_check(prop: Property) -> bool:
    """Return whether a property is Termination, or a subclass that keeps its `check`.

    That method calls `is_waiting`, and then reads the network to see whether anything can still happen. Ignored
    messages make no difference to that, so it doesn't count as reading messages.
    """
    return type(prop).check is Termination.check


def retry_on_message_read(properties: tuple[Property, ...], attempt: Callable[[tuple[Property, ...]], T]) -> T:
    """Return ``attempt(properties)``, retrying with a marked copy of any property that reads messages."""
    while True:
        try:
            return attempt(properties)
        except ReadsMessages as error:
            properties = error.mark(properties)
