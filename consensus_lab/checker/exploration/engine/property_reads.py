"""Find out which part of a configuration a property reads.

A search saves work by discarding the messages that their receiver ignores. That would mislead a property that looks at
the messages in flight, so each property is given a configuration whose network raises `ReadsMessages` on access. If
that happens, the search starts over, keeps every message, and uses a copy of the property that is allowed to see them.

`get_reads` sums up what is known. The less a property reads, the more configurations can share one call of it.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any, Literal, NoReturn, get_args

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import (
    Agreement,
    LeadsTo,
    Property,
    Sometimes,
    Termination,
    Validity,
    evaluate,
)

Reads = Literal[  # cheapest to check first
    "decisions",  # only the decided and proposed values
    "nodes",  # everything but the messages in flight
    "messages",  # everything
]
READS: tuple[Reads, ...] = get_args(Reads)
MARK = "_has_read_messages"  # an attribute of the copy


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
    return "messages" if MARK in vars(prop) else "nodes"


def restrict_view(prop: Property, configuration: Configuration) -> Configuration:
    """Hide the configuration's network unless the property is known to read messages."""
    hidden: Any = _HiddenNetwork(prop)
    return configuration if MARK in vars(prop) else configuration.with_network(hidden)


def probe_for_message_reads(prop: Property, configuration: Configuration) -> None:
    """Raise ReadsMessages if a property reads the network of `configuration`. Its result is ignored.

    The real check would raise that too, but only after the search. Probing the first configuration beforehand usually
    saves searching twice.
    """
    if get_reads(prop) != "nodes" or type(prop) is Termination:  # there is nothing left to find out
        return
    view = restrict_view(prop, configuration)
    with suppress(ProtocolError):  # the real check reports this
        for condition in _list_conditions(prop):
            evaluate(prop, condition, view)


def _list_conditions(prop: Property) -> list[Callable[[Configuration], object]]:
    """Return the functions of a configuration through which a property could read the network."""
    if isinstance(prop, LeadsTo):  # "whenever this holds, that will"
        return [prop.is_triggered, prop.has_response]
    if isinstance(prop, Sometimes):  # "this holds in some run"
        return [prop.happens]
    # Termination's `check` also reads the network, but only to see if any message can still have an effect.
    # Discarding doesn't change that, so it is skipped. A subclass may still read messages in `is_waiting`.
    return [prop.is_waiting] if type(prop).check is Termination.check else [prop.check]
