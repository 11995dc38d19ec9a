"""Proxies that record which fields a predicate reads, so that its result can be cached by those fields."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Any

from consensus_lab.model.configuration import STATE_ATTRIBUTES, Configuration, NodeView, create_view
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.properties import Property
from consensus_lab.model.properties.guard import get_guard
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, thaw, type_signature

if TYPE_CHECKING:
    from consensus_lab.model.network import InFlight

METADATA = "metadata"  # recorded for a read of the pending proposals, proposed values or remaining budgets
ReadSet = dict[int | str, None]  # an ordered set of field indices and LocalState attribute names
OPERATORS = "eq hash lt le gt ge bool len iter contains getitem getattr call".split()  # a proxy doesn't forward these


def create_read_sets(system: System, prop: Property) -> list[ReadSet]:
    """Return one read set per node.

    The sets start empty. If the property could detect a proxy, as with ``type(node)``, every field is marked as read.
    """
    bases = {base for cls in system.classes for base in cls.__mro__[:-1]}
    has_operators = any(f"__{name}__" in vars(base) for base in bases for name in OPERATORS)
    parts = LocalState._fields if has_operators or type in get_guard(prop).shared.classes else ()
    return [dict.fromkeys(parts) for _ in system.nodes]


def project(local: LocalState, reads: ReadSet) -> Hashable:
    """Return a cache key made of the parts of a local state listed in `reads`."""
    values = [local.fields[part] if isinstance(part, int) else getattr(local, part) for part in reads]
    return tuple([(value, type_signature(value)) for value in values])


class TrackedConfiguration(Configuration):
    """A configuration that records every read, except reads of the network."""

    def __init__(self, configuration: Configuration, node_reads: list[ReadSet], reads: set[str]) -> None:
        self.system, self.network, self._hash = configuration.system, configuration.network, None
        self._thaws = configuration._thaws
        self._original, self._node_reads, self._reads = configuration, node_reads, reads

    @property
    def local_states(self) -> Any:  # pyright: ignore[reportIncompatibleVariableOverride]  # read-only
        """Tracking proxies for the local states."""
        return tuple([node._tracked_state for node in self._tracked_nodes])

    def __getattr__(self, name: str) -> Any:
        if name not in ("pending", "proposed", "remaining_budgets"):
            raise AttributeError(name)
        self._reads.add(METADATA)
        return getattr(self._original, name)

    def with_network(self, network: InFlight) -> TrackedConfiguration:
        """Return a copy with different messages in flight, and its own node objects."""
        return TrackedConfiguration(self._original.with_network(network), self._node_reads, self._reads)

    def copy_for_property(self) -> TrackedConfiguration:
        """Return a copy with its own node objects, for one call of a property."""
        return TrackedConfiguration(self._original.copy_for_property(), self._node_reads, self._reads)

    @cached_property
    def _tracked_nodes(self) -> list[TrackedNode]:
        states = self._original.local_states
        return [TrackedNode(self.system, i, states[i], reads) for i, reads in enumerate(self._node_reads)]

    def state(self, node: int) -> Any:
        """Return a mapping of a node's fields that records each lookup."""
        return _TrackedFields(self._tracked_nodes[self.system.validate_node_id(node)], self._read)

    def _get_view(self, node: int) -> NodeView:
        proxy = self._tracked_nodes[node]
        return proxy if proxy._real_node is None else proxy._real_node


class TrackedNode:
    """A stand-in for the result of `create_view` that records the first read of each field in `reads`."""

    def __init__(self, system: System, node: int, local: LocalState, reads: ReadSet) -> None:
        self.id, self._tracked_system, self._tracked_state = node, system, _TrackedLocalState(local, reads)
        is_fully_read = "signature" in reads and reads.keys() >= set(LocalState._fields)
        self._real_node = create_view(system, node, local) if is_fully_read else None

    @property
    def __class__(self) -> Any:  # pyright: ignore[reportIncompatibleMethodOverride]  # read-only
        """The node's class, so that `isinstance`, ``match`` and `super` work."""
        return self._tracked_system.classes[self.id]

    def __getattr__(self, name: str) -> Any:
        cls, state = self.__class__, self._tracked_state
        if name in cls.state_defaults:
            value = thaw(state.field(list(cls.state_defaults).index(name)))
        elif hasattr(cls, name):  # bind methods and properties to the proxy, so that their reads are recorded too
            member = next(vars(base)[name] for base in cls.__mro__ if name in vars(base))
            return member.__get__(self, cls) if hasattr(member, "__get__") else member
        elif name in STATE_ATTRIBUTES:
            value = getattr(state, STATE_ATTRIBUTES[name])
        else:  # the same in every state
            value = getattr(create_view(self._tracked_system, self.id, state._local), name)
        setattr(self, name, value)
        return value

    def _read_whole_node(self) -> NodeView:
        return create_view(self._tracked_system, self.id, self._tracked_state._read_all())

    @property
    def __dict__(self) -> Any:  # pyright: ignore[reportIncompatibleVariableOverride]  # read-only
        """All attributes, so that `vars` works."""
        return vars(self._read_whole_node())

    def __repr__(self) -> str:
        return repr(self._read_whole_node())

    def __str__(self) -> str:
        return str(self._read_whole_node())


class _TrackedLocalState:
    """A LocalState proxy that records reads."""

    def __init__(self, local: LocalState, reads: ReadSet) -> None:
        self._local, self._reads = local, reads

    def __getattr__(self, name: str) -> Any:
        self._reads[name] = None
        return getattr(self._local, name)

    def field(self, index: int) -> Value:
        """Return the field at `index`."""
        self._reads[index] = None
        return self._local.fields[index]

    def _read_all(self) -> LocalState:
        self._reads |= dict.fromkeys(LocalState._fields)
        return self._local

    def __eq__(self, other: object) -> bool:
        return self._read_all() == (other._read_all() if isinstance(other, _TrackedLocalState) else other)

    def __hash__(self) -> int:
        return hash(self._read_all())

    def __iter__(self) -> Iterator[object]:
        return iter(self._read_all())

    def __getitem__(self, position: int) -> object:
        return self._read_all()[position]


class _TrackedFields(Mapping):
    """The result of `Configuration.state`, with each lookup recorded."""

    def __init__(self, node: TrackedNode, read: Callable[[Value], Any]) -> None:
        self._state, self._read = node._tracked_state, read
        self._names = [*node.__class__.state_defaults, "decided"]

    def __getitem__(self, name: str) -> Value:
        if name not in self._names:
            raise KeyError(name)
        if name == "decided":
            return self._read(next(iter(self._state.decisions), None))
        return self._read(self._state.field(self._names.index(name)))

    def __iter__(self) -> Iterator[str]:
        return iter(self._names)

    def __len__(self) -> int:
        return len(self._names)
