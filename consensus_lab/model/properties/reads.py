"""Find out which fields of which nodes a property reads, so that a figure can show the values that break it.

The property is evaluated once more, on a configuration whose nodes note each field that is asked for.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from types import FunctionType
from typing import Any, Self

from consensus_lab.model.configuration import Configuration, NodeView
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties.definitions import Property, check_property
from consensus_lab.model.properties.temporal import EveryStep, LeadsTo
from consensus_lab.model.values import Value

Reads = set[tuple[int, str]]  # each is a node and the name of a field, "decided" or "up"


def list_reads(prop: Property, before: Configuration, after: Configuration) -> Reads:
    """Return what a property reads to find that the step between two configurations violates it."""
    reads: Reads = set()
    old, new = _Watched.copy_from(before, reads), _Watched.copy_from(after, reads)
    with suppress(ProtocolError):
        if isinstance(prop, EveryStep):
            is_violated = not prop.allows(old, new)
        else:
            is_violated = not prop.has_response(new) if isinstance(prop, LeadsTo) else check_property(prop, new)
        if is_violated:  # It may not be, if the property can tell a watched node from a real one.
            return reads
    return set()


def list_holdouts(prop: LeadsTo, configuration: Configuration) -> Reads:
    """Return what the response reads at each node that keeps it false all by itself.

    ``all(node.done for node in c)`` stops at the first such node, so each gets a turn at being first.
    """
    holdouts: Reads = set()
    for first in configuration.system.nodes:
        reads: Reads = set()
        with suppress(ProtocolError):
            is_pending = not prop.has_response(_Watched.copy_from(configuration, reads, first))
            if is_pending and len({node for node, _ in reads}) == 1:
                holdouts |= reads
    return holdouts


class _Watched(Configuration):
    """A configuration that adds to `reads` as its nodes are read. It lists them from the node `first` on."""

    reads: Reads
    first: int

    @classmethod
    def copy_from(cls, configuration: Configuration, reads: Reads, first: int = 0) -> Self:
        watched = cls(configuration.system, configuration.vector)
        watched.reads = reads
        watched.first = first
        return watched

    def __copy__(self) -> Self:
        return self.copy_from(self, self.reads, self.first)

    def __iter__(self) -> Iterator[NodeView]:
        return iter(self.nodes())

    def nodes(self, *classes: type) -> list[NodeView]:
        return sorted(super().nodes(*classes), key=lambda node: node.id < self.first)

    def field(self, node: int, name: str) -> Value:
        self.reads.add((node, name))
        return super().field(node, name)

    def state(self, node: int) -> dict[str, Value]:
        return _WatchedState(super().state(node), lambda name: self.reads.add((node, name)))

    @property
    def decisions(self) -> dict[int, Value]:
        decisions = super().decisions
        self.reads.update((node, "decided") for node in decisions)
        return decisions

    def _get_view(self, node: int) -> NodeView:
        return _WatchedNode(super()._get_view(node), lambda name: self.reads.add((node, name)))


class _WatchedState(dict[str, Value]):
    def __init__(self, state: dict[str, Value], note: Callable[[str], None]) -> None:
        super().__init__(state)
        self._note = note

    def __getitem__(self, name: str) -> Value:
        self._note(name)
        return super().__getitem__(name)


class _WatchedNode:
    """A stand-in for a node, which also passes for it in the node's own methods."""

    def __init__(self, view: NodeView, note: Callable[[str], None]) -> None:
        self._watched = view, note

    def __getattribute__(self, name: str) -> Any:
        view, note = object.__getattribute__(self, "_watched")
        member = getattr(view.__class__, name, None)
        if name in vars(view) or name == "decided":
            note(name)
        elif isinstance(member, (FunctionType, property)):
            return member.__get__(self)
        return getattr(view, name)
