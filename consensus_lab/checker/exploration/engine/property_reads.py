"""Infer which part of a configuration a property reads. Discarding messages is sound only if none reads the network.

A property is given a configuration whose network raises on access. If that happens, the search starts over with a copy
of the property that is marked as reading messages. If it never does, the property has the same value for any messages.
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

# Cheapest first: the clients' operations; the decided and proposed values; those and the nodes; the whole configuration
Reads = Literal["history", "decisions", "nodes", "messages"]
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


def require_known_reads(prop: Property, configuration: Configuration) -> None:
    """Evaluate a property with the network hidden, raising ReadsMessages the first time that it reads a message."""
    if type(prop) in (Agreement, Validity, Termination) or prop.needs_history or MARK in vars(prop):
        return
    view = restrict_view(prop, configuration)
    with suppress(ProtocolError):  # the check itself reports this
        if isinstance(prop, LeadsTo):
            prop.is_triggered(view)
            prop.has_response(view)
        elif prop.sometimes:
            has_happened(cast(Sometimes, prop), view)
        elif type(prop).check is Termination.check:  # it also tests for quiescence, which discarding preserves
            evaluate(prop, prop.is_waiting, view)
        else:
            check_property(prop, view)


def retry_on_message_read(properties: tuple[Property, ...], attempt: Callable[[tuple[Property, ...]], T]) -> T:
    """Return ``attempt(properties)``, retrying with a marked copy of any property that reads messages."""
    while True:
        try:
            return attempt(properties)
        except ReadsMessages as error:
            properties = error.mark(properties)
