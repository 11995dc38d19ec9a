"""A configuration: the state of every node and every message in flight."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from consensus_lab.model.errors import Failure, ProtocolError
from consensus_lab.model.events import Deliver, Envelope, Event
from consensus_lab.model.faults import Budgets
from consensus_lab.model.local_state import LocalState, Reaction
from consensus_lab.model.network import InFlight
from consensus_lab.model.values import Value, freeze, show, thaw, type_signature
from consensus_lab.model.values.ordering import SortedFrozenSet

if TYPE_CHECKING:
    from consensus_lab.model.system import System

NodeView = Any  # an instance of a user's Node subclass, whose fields a type checker can't know
STATE_ATTRIBUTES = {"up": "up", "timers": "timers", "_decisions": "decisions"}  # attribute -> part of the LocalState


class Configuration:
    """An immutable, hashable snapshot of every node's state and every message in flight.

    Get one from `System.initial` or `System.step`. A configuration ``c`` is a sequence of nodes: ``c[0]``, ``c["A"]``,
    ``c[1:]`` and ``c.nodes(Store)`` return instances of your own classes, with their methods and properties. They also
    have ``label`` (the node's name), ``up`` and ``timers``. They are copies, so changing one has no effect on a run.
    As in Python, ``==`` ignores the order of the dicts in their fields.

    Attributes
    ----------
    system : System
        The system this configuration belongs to.
    pending : frozenset of (int, hashable)
        The (node, value) proposals that have not been made yet.
    proposed : frozenset
        The values proposed so far.
    remaining_budgets : Budgets
        How many more faults and timeouts are allowed.
    """

    __slots__ = (
        "system", "local_states", "network", "pending", "proposed", "remaining_budgets", "_hash", "_views", "_thaws",
    )  # fmt: skip

    def __init__(
        self,
        system: System,
        local_states: tuple[LocalState, ...],
        network: InFlight,
        pending: frozenset[tuple[int, Value]],
        proposed: frozenset[Value],
        remaining_budgets: Budgets,
    ) -> None:
        # `local_states` and `network`, in the form of `model.network`, are private to the model and the checker.
        self.system, self.local_states, self.network = system, local_states, network
        self.pending, self.proposed, self.remaining_budgets = pending, proposed, remaining_budgets
        self._hash: int | None = None
        self._views: dict[int, NodeView] | None = None
        self._thaws = False  # see `copy_for_property`

    def __hash__(self) -> int:
        if self._hash is None:  # computed lazily, since many configurations are never hashed
            states = tuple([(local.fields, local.decisions, local.timers, local.up) for local in self.local_states])
            self._hash = hash((states, self.network, self.pending, self.remaining_budgets))
        return self._hash

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Configuration)
            and hash(self) == hash(other)
            and all(map(_is_same_state, self.local_states, other.local_states))
            and len(self.local_states) == len(other.local_states)
            and self.network == other.network
            and self.pending == other.pending
            and self.remaining_budgets == other.remaining_budgets
            and self.proposed == other.proposed
            and type_signature(self.proposed) == type_signature(other.proposed)
            and (self.system is other.system or type_signature(self.pending) == type_signature(other.pending))
        )

    def __reduce__(self) -> tuple[Any, ...]:
        parts = self.system, self.local_states, self.network, self.pending, self.proposed, self.remaining_budgets
        return Configuration, parts  # omit the cached hash, which varies between processes

    def with_network(self, network: InFlight) -> Configuration:
        """Return a copy whose in-flight messages are `network`."""
        return Configuration(
            self.system, self.local_states, network, self.pending, self.proposed, self.remaining_budgets
        )

    def copy_for_property(self) -> Configuration:
        """Return a copy for one call of a property, whose values are mutable copies like those that a handler gets."""
        copy = self.with_network(self.network)
        copy.proposed, copy._thaws = _ThawingSet(self.proposed), True
        return copy

    def _read(self, value: Value) -> Any:
        return thaw(value) if self._thaws else value

    def __repr__(self) -> str:
        return f"<configuration: {self}>"

    def __str__(self) -> str:
        return f"{self.describe()}; {len(self.in_flight)} in flight"

    def describe(self) -> str:
        """Return the state of every node as text."""
        parts: list[str] = []
        for i, name in enumerate(self.system.names):
            fields = ", ".join(f"{key}={show(value)}" for key, value in self.state(i).items())
            parts.append(f"{name}({fields})" + ("" if self.local_states[i].up else " crashed"))
        return "; ".join(parts)

    def __getitem__(self, node: int | str | slice) -> NodeView:
        system = self.system
        if isinstance(node, slice):
            return [*map(self._get_view, system.nodes[node])]
        if isinstance(node, int) and -system.n <= node < 0:
            node += system.n
        return self._get_view(system.names.index(node) if node in system.names else system.validate_node_id(node))

    def __iter__(self) -> Iterator[NodeView]:
        return map(self._get_view, self.system.nodes)

    def __len__(self) -> int:
        return self.system.n

    def _get_view(self, node: int) -> NodeView:
        if self._views is None:
            self._views = {}
        if node not in self._views:
            self._views[node] = create_view(self.system, node, self.local_states[node])
        return self._views[node]

    def nodes(self, *classes: type) -> list[NodeView]:
        """Return the nodes that have a given role, including crashed ones.

        Parameters
        ----------
        *classes : type
            The node classes to select, with their subclasses. By default, all nodes are returned.

        Returns
        -------
        list of Node
            The nodes, ordered by ID.

        Raises
        ------
        ProtocolError
            If one of the classes has no node, since a property about it would check nothing.

        Examples
        --------
        >>> from consensus_lab import System
        >>> from consensus_lab.protocols import Client, Raft
        >>> [node.last_index() for node in System([Raft, Raft, Client]).initial().nodes(Raft)]
        [0, 0]
        """
        for role in classes:
            if not any(role in cls.__mro__ for cls in self.system.classes):
                raise ProtocolError(f"nodes() requires one of this system's node classes ({self.system}), got {role!r}")
        return [self._get_view(i) for i, cls in enumerate(self.system.classes) if issubclass(cls, classes or object)]

    def fields(self, node: int) -> dict[str, Value]:
        """Return the fields of `node` by name, as copies in a property, or else read-only."""
        values = self.local_states[self.system.validate_node_id(node)].fields
        return dict(zip(self.system.classes[node].state_defaults, map(thaw, values) if self._thaws else values))

    def state(self, node: int) -> dict[str, Value]:
        """Return the `fields` of `node`, and its first decision or None as ``decided``."""
        fields, decisions = self.fields(node), self.local_states[node].decisions
        fields["decided"] = self._read(decisions[0]) if decisions else None
        return fields

    def decided_values(self, node: int) -> tuple[Value, ...]:
        """Return every value that `node` has decided, in order. More than one violates Agreement."""
        return self._read(self.local_states[self.system.validate_node_id(node)].decisions)

    def failure(self, node: int) -> Failure | None:
        """Return the exception that has halted `node`, or None. See the `halt_on_error` argument of `System`."""
        return self.local_states[self.system.validate_node_id(node)].failure

    def has_same_state(self, other: Configuration, node: int | None = None) -> bool:
        """Return whether `node`, or by default every node, is in the same state as in `other`.

        A node's state is its fields, decisions and timers, and whether it is up. Messages in flight don't count, and as
        with ``==``, neither does the order of a dict.
        """
        own, others = self.local_states, other.local_states
        if node is None:
            return own is others or len(own) == len(others) and all(map(_is_same_state, own, others))
        return _is_same_state(own[self.system.validate_node_id(node)], others[node])

    def timers(self, node: int) -> tuple[str, ...]:
        """Return the names of the armed timers of `node`."""
        return self.local_states[self.system.validate_node_id(node)].timers

    def is_deliverable(self, event: Event) -> bool:
        """Return whether the message of `event` can be delivered next; True for events other than `Deliver`."""
        if not isinstance(event, Deliver):
            return True
        envelope = event.envelope
        return (envelope.sender, envelope.receiver, envelope.message, 0) in self.network

    @property
    def in_flight(self) -> tuple[Envelope, ...]:
        """The messages that can still be delivered, including duplicates, in a stable order.

        A property gets copies of the messages, as a handler does. Elsewhere, they are read-only.
        """
        ordered = sorted(self.network, key=self.system.sort_key)
        return tuple(Envelope(sender, to, self._read(message)) for sender, to, message, _ in ordered)

    @property
    def in_flight_count(self) -> int:
        """The length of `in_flight`, without the cost of listing the messages."""
        return len(self.network)

    @property
    def crashed(self) -> frozenset[int]:
        """The IDs of the crashed nodes."""
        return frozenset(i for i, local in enumerate(self.local_states) if not local.up)

    @property
    def decisions(self) -> dict[int, Value]:
        """The first decision of each node that has decided, by node ID: a copy in a property, or else read-only."""
        return {i: self._read(local.decisions[0]) for i, local in enumerate(self.local_states) if local.decisions}


Trace = list[tuple[Reaction | None, Configuration]]  # the handler result and the configuration at each step of a run


def _is_same_state(first: LocalState, second: LocalState) -> bool:
    """Return whether two states are equal apart from the order of their dicts, which a search may have sorted."""
    if first == second:
        return True
    return hash(first.fields) == hash(second.fields) and first.sort_dicts() == second.sort_dicts()  # sorting is slow


class _ThawingSet(SortedFrozenSet):
    """A set of frozen values that a property can use as if it held the originals."""

    def __iter__(self) -> Iterator[Any]:
        return map(thaw, super().__iter__())

    def __contains__(self, value: object) -> bool:
        return super().__contains__(freeze(value))


def create_view(system: System, node_id: int, local: LocalState) -> NodeView:
    """Instantiate node `node_id` with a copy of the state `local`. It can't send or set timers."""
    cls = system.classes[node_id]
    attributes = {name: getattr(local, part) for name, part in STATE_ATTRIBUTES.items()}
    attributes |= {
        "id": node_id,
        "label": system.names[node_id],
        "nodes": system.servers,
        "majority": len(system.servers) // 2 + 1,
    }
    node = object.__new__(cls)
    vars(node).update({name: value for name, value in attributes.items() if not hasattr(cls, name)})
    vars(node).update(zip(cls.state_defaults, map(thaw, local.fields) if local.signature else local.fields))
    return node


def explain_missing_field(system: System, error: Exception) -> str | None:
    """Suggest a fix if `error` comes from reading an attribute that a node lacks."""
    if not (isinstance(error, AttributeError) and error.name and isinstance(error.obj, system.classes)):
        return None
    node, name = error.obj, error.name
    if name in ("_addresses", "_timers", "_choose"):
        return "a property can read a node, but can't make it send, choose or set a timer"
    for cls in system.classes:
        if name in cls.state_defaults or hasattr(cls, name):
            return (
                f"{system.names[node.id]}, a {node.__class__.__name__}, has no field {name}; select the nodes that do "
                f"with c.nodes({cls.__name__}) or isinstance(node, {cls.__name__})"
            )
    fields = ", ".join(dict.fromkeys(field for cls in system.classes for field in cls.state_defaults))
    return f"no node has a field {name}; declared: {fields or 'none'}; built in: id, label, up, decided, timers"
