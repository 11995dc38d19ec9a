"""The base class of protocols.

A node is a deterministic automaton, as in section 2 of Fischer, Lynch and Paterson, "Impossibility of
Distributed Consensus with One Faulty Process" (1985), https://doi.org/10.1145/3149.214121: it has a state, it
reacts to one event at a time, and in one atomic step it changes its state and sends a finite set of messages.
"""

from __future__ import annotations

from collections.abc import AsyncGenerator, Callable, Collection, Coroutine, Generator, Iterable, Sequence
from dataclasses import MISSING, Field
from functools import cached_property
from inspect import signature
from operator import is_
from types import CodeType
from typing import Any, ClassVar, NoReturn, Self, TypeVar

from consensus_lab.model.errors import ProtocolError, suggest_name
from consensus_lab.model.local_state import LocalState, Reaction
from consensus_lab.model.message import Message, StartSignal
from consensus_lab.model.support import class_reload
from consensus_lab.model.support.introspection import list_names
from consensus_lab.model.values import (
    ATOMIC_TYPES,
    Value,
    freeze,
    make_tuple_getter,
    sort_canonically,
    strict_equal,
    thaw,
    type_signature,
)
from consensus_lab.model.values.decisions import is_same_decision

MAX_SELF_MESSAGES, MAX_CHOICES = 10_000, 100  # per step; more is treated as an infinite loop
HANDLERS = ("start", "propose", "receive", "timeout", "restart")
SETUP_METHODS = ("__init__", "__post_init__", "start")  # they can create fields
IDENTITY = ("id", "nodes", "majority")
GENERATOR_OR_ASYNC_FLAGS = 0x20 | 0x80 | 0x200  # CO_GENERATOR, CO_COROUTINE, CO_ASYNC_GENERATOR
MAX_TIMER_DELAY = 1e15  # larger floats are too coarse to order events

Choice = TypeVar("Choice")


class Node:
    """One node of a protocol: its state and its event handlers.

    Declare fields as annotated class attributes, or assign them in ``__init__`` or ``start``. They can hold lists,
    dicts, sets, enums, dataclasses and plain objects, and each node gets its own copy. A set in a field or a message
    iterates in sorted order. A crash resets every field that is not listed in ``durable``; the decision survives.

    Then define the handlers that you need: `start`, `propose`, `receive`, `timeout` and `restart`. A handler returns
    nothing. It changes the node's fields, and takes these actions:

    - ``self.send(to, message)`` sends a message to one node, and ``self.broadcast(message)`` to all, including itself.
    - ``self.set_timer(name, after)`` arms or resets a timer, and ``self.clear_timer(name)`` disarms it.
    - ``self.choose(options)`` returns one option: a random one in a simulation, and each in turn in a search.
    - ``self.decide(value)`` records the node's decision.

    Calling the class, as in ``Store(fencing=True)``, returns a protocol with those arguments bound. ``__init__`` runs
    later, once for each node of a system, so it can read ``self.id`` and ``self.nodes``.

    Figures show each node as a card of its fields. Two optional class attributes adjust them. ``card_fields`` is a
    tuple of the fields to show; the default is the first four that change. The static method
    ``format_field(name, value)`` returns what to print in place of a field, message field or variable called `name`,
    or else `value` itself. If it raises an exception, `value` is printed. Even without it, node IDs print as names, and
    a (round, node) pair from a field called ``ballot`` or ``promised`` prints as in ``1A``.

    Attributes
    ----------
    id : int
        This node's ID, from 0 to n-1.
    nodes : range
        The IDs of all nodes that run the protocol, excluding clients.
    majority : int
        The smallest number that is more than half of ``len(nodes)``.
    decided : hashable or None
        This node's decision, or None.
    state_defaults : dict
        On the class, the default of each field by name. It includes a field that is assigned in ``__init__`` or
        ``start`` once a `System` has used the class.
    """

    id: int
    nodes: range
    majority: int

    durable: ClassVar[tuple[str, ...]] = ()
    decides: ClassVar[bool] = True  # False exempts a passive node, such as a storage server, from Termination
    client: ClassVar[bool] = False  # True excludes the node from `nodes` and `majority`

    # Set by `__init_subclass__`. A system adds the fields that `__init__` and `start` create.
    state_defaults: ClassVar[dict[str, Value]]
    _declared: ClassVar[list[str]]
    _attribute_names: ClassVar[frozenset[str]] = frozenset()  # every attribute an instance may have
    _get_fields: ClassVar[Callable[[Any], tuple[Any, ...]]]
    _field_labels: ClassVar[tuple[str, ...]]  # the fields, as error messages name them
    _variants: ClassVar[dict[Value, type[Node]]]  # the subclasses made by `__new__`
    _scanned_for: ClassVar[set[tuple[int, range, int]]]  # see `consensus_lab.model.support.created_fields`
    handles_proposals: ClassVar[bool]
    created_in_start: ClassVar[frozenset[str]]
    init_arguments: ClassVar[tuple[tuple[Value, ...], dict[str, Value]]] = freeze(((), {}))

    # Set by `_instantiate`.
    _identity: tuple[int, range, int]
    _decisions: tuple[Value, ...]
    _timers: tuple[Value, ...]
    _frozen: tuple[Value, ...]  # the fields before they were thawed
    _addresses: range
    _outbox: list[tuple[int, Message]]
    _to_self: list[Message]
    _called: list[str]  # the handlers that have run
    _timer_updates: list[tuple[Value, float | None]]
    _choose: Callable[[tuple[Value, ...]], Value]
    _invoke: Callable[..., object]

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        _validate_methods(cls)
        cls._declared = [name for name in _list_annotated(cls) if name in vars(cls)]
        cls.state_defaults, cls.created_in_start, cls._variants, cls._scanned_for = {}, frozenset(), {}, set()
        cls._add_fields([name for base in reversed(cls.__mro__) for name in vars(base).get("_declared", ())])
        if "durable" not in cls.__dict__:
            cls.durable = tuple(dict.fromkeys(name for base in cls.__bases__ for name in getattr(base, "durable", ())))
        if isinstance(cls.durable, str):
            fix = f'write durable = ("{cls.durable}",)'
            raise ProtocolError(f"{cls.__name__}.durable must be a tuple, got a string; {fix}")
        if not can_create_fields(cls):
            require_fields(cls)
        cls.handles_proposals = cls.propose is not Node.propose
        class_reload.record_definition(cls)

    def __new__(cls, /, *arguments: Any, **keywords: Any) -> Any:
        """Return a subclass whose nodes pass these arguments to ``__init__``."""
        init: Callable[[Any], None] = (lambda self: None) if cls.__init__ is object.__init__ else cls.__init__
        try:
            bound = signature(init).bind(None, *arguments, **keywords)
        except TypeError as error:
            raise ProtocolError(f"the arguments of {cls.__name__}(...) don't match its __init__: {error}") from None
        if not arguments and not keywords:
            return cls
        frozen = freeze((bound.args[1:], dict(sorted(bound.kwargs.items()))), f"an argument of {cls.__name__}")
        key = frozen, type_signature(frozen)
        if key not in cls._variants:
            namespace = {
                "__module__": cls.__module__,
                "__qualname__": f"{cls.__qualname__}(...)",
                "__doc__": cls.__doc__,
            }
            cls._variants[key] = type(cls.__name__, (cls,), namespace | {"init_arguments": frozen})
        return cls._variants[key]

    def __reduce__(self) -> tuple[Any, ...]:
        return object.__new__, (self.__class__,), vars(self)  # for `copy`, since `__new__` returns a class

    def __repr__(self) -> str:
        fields = ", ".join(f"{name}={getattr(self, name, None)!r}" for name in ("id", *self.state_defaults))
        return f"{type(self).__name__}({fields})"

    # -- Handlers: override these in a protocol --

    def start(self) -> None:
        """Initialize the node; called once, before any event."""

    def propose(self, value: Value, /) -> None:
        """Handle a client's proposal of `value`."""

    def receive(self, sender: int, message: Any, /) -> None:
        """Handle `message` from node `sender`."""
        raise NotImplementedError("define receive(self, sender, message) to handle messages")

    def timeout(self, name: Value, /) -> None:
        """Handle the expiry of the timer `name`."""

    def restart(self) -> None:
        """Recover after a crash. Only the durable fields and the decision are preserved."""

    # -- Actions: call these from a handler --

    @property
    def decided(self) -> Value:
        """The node's decision, or None."""
        return thaw(self._decisions[0]) if self._decisions else None

    @decided.setter
    def decided(self, value: Value) -> None:
        raise ProtocolError(f"self.decided is read-only; call self.decide({value!r})")

    def send(self, to: int, message: Message) -> None:
        """Send a snapshot of `message` to node `to`; a node handles its own messages after the handler returns."""
        if isinstance(to, (bool, float)) or to not in self._addresses:
            raise ValueError(f"there is no node {to!r}; node IDs are 0 to {self._addresses[-1]}")
        if not isinstance(message, Message):  # pyright: ignore[reportUnnecessaryIsInstance]
            raise TypeError(f"expected a Message instance, got {message!r}; declare one: class Hello(Message): ...")
        frozen = freeze(message, type(message).__name__)
        if to == self.id:
            self._to_self.append(message if frozen is message else thaw(frozen))
        else:
            self._outbox.append((int(to), frozen))

    def broadcast(self, message: Message) -> None:
        """Send `message` to every node, including this one."""
        own_id = self.id
        for to in self.nodes:
            if to != own_id:
                self.send(to, message)
        self.send(own_id, message)

    def decide(self, value: Value) -> None:
        """Decide `value` irrevocably; deciding a different value later violates Agreement."""
        if value is None:
            raise ValueError("decide(None) is not allowed because None means undecided; decide on a value")
        value = freeze(value, "the decision")
        if not any(is_same_decision(value, decision) for decision in self._decisions):
            self._decisions += (value,)

    def set_timer(self, name: Value, after: float = 1.0) -> None:
        """Arm or reset the timer `name` to fire once, `after` units of virtual time from now.

        Only simulations have a clock. In the asynchronous model, an armed timer can fire at any time.
        """
        _validate_timer(name, after, has_handler=self.__class__.timeout is not Node.timeout)
        name = freeze(name, "the timer name")
        if name not in self._timers:
            self._timers = tuple(sort_canonically((*self._timers, name)))
        self._timer_updates.append((name, after))

    def clear_timer(self, name: Value) -> None:
        """Disarm the timer `name`; nothing happens if it is not armed."""
        name = freeze(name, "the timer name")
        if name in self._timers:
            self._timers = tuple(t for t in self._timers if t != name)
            self._timer_updates.append((name, None))

    def choose(self, options: Iterable[Choice]) -> Choice:
        """Return one of `options`; the simulator picks at random, and the model checker tries each."""
        items = tuple(sort_canonically(frozenset(options)) if isinstance(options, (set, frozenset)) else options)
        if not items:
            raise ValueError("choose() got no options; pass at least one")
        frozen = freeze(items, "an option of choose()")
        choice = self._choose(frozen)
        if frozen is items or thaw(choice) is choice:
            return choice
        matches = {id(item): item for item, snapshot in zip(items, frozen) if strict_equal(snapshot, choice)}
        if len(matches) > 1:
            raise ProtocolError(f"choose() got two mutable options equal to {choice!r}; choose an index or key instead")
        return matches.popitem()[1]  # the original, so that the handler can change it in place

    # -- Internal: used by the handler runner --

    @classmethod
    def _add_fields(cls, names: Collection[str]) -> None:
        """Append fields to the class."""
        for name in names:
            if hasattr(Node, name) or name in _ATTRIBUTES:
                raise ProtocolError(f"{cls.__name__}.{name} shadows an attribute of Node; choose another name")
        cls.state_defaults = dict.fromkeys([*cls.state_defaults, *names])
        cls._read_defaults()
        cls._field_labels = tuple(f"self.{name}" for name in cls.state_defaults)
        cls._get_fields = staticmethod(make_tuple_getter(list(cls.state_defaults)))
        cls._attribute_names = _ATTRIBUTES.union(cls.state_defaults)

    @classmethod
    def _read_defaults(cls) -> tuple[Value, ...]:
        """Update `state_defaults` from the class attributes, which can be edited at any time, and return its values."""
        cls.state_defaults = {name: _freeze_default(cls, name) for name in cls.state_defaults}
        return tuple(cls.state_defaults.values())

    @classmethod
    def _instantiate(
        cls, node_id: int, nodes: range, addresses: range, local: LocalState,
        choose: Callable[[tuple[Value, ...]], Value], invoke: Callable[..., object],
    ) -> Self:  # fmt: skip
        """Create a node in state `local`; `addresses` holds the IDs of all nodes, including clients."""
        node = object.__new__(cls)
        node._load(local)
        node.id, node.nodes, node.majority = node._identity = node_id, nodes, len(nodes) // 2 + 1
        node._outbox, node._to_self, node._timer_updates, node._called = [], [], [], []
        node._addresses, node._choose, node._invoke = addresses, choose, invoke
        return node

    def _load(self, local: LocalState) -> None:
        """Replace the node's state with a mutable copy of `local`."""
        values = self._frozen = local.fields
        if local.signature:
            values = [thaw(value) if part else value for value, part in zip(local.fields, local.signature)]
        for name, value in zip(self.state_defaults, values):  # setattr keeps reads faster than __dict__.update
            setattr(self, name, value)
        self._decisions, self._timers = local.decisions, local.timers

    def _react(self, handler: str, arguments: Sequence[Value], before: LocalState, sort: bool) -> Reaction:
        """Call a handler, deliver the node's messages to itself, and return the effects; see `_snapshot`."""
        if not before.started:
            self._call_handler("start")
            self._drain_self_messages()
            self._load(self._snapshot(sort))  # the next handler must see sets in canonical order
        is_signal = handler == "receive" and type(arguments[1]) is StartSignal
        if not is_signal and (before.started or handler != "restart"):
            self._call_handler(handler, *map(thaw, arguments))
            self._drain_self_messages()
        after = self._snapshot(sort, before if before.started else None)
        return Reaction(before if after == before else after, tuple(self._outbox), tuple(self._timer_updates))

    def _call_handler(self, name: str, *arguments: Value) -> None:
        self._called.append(name)
        if (result := self._invoke(getattr(self, name), *arguments)) is not None:
            _reject_result(name, result)

    def _drain_self_messages(self) -> None:
        queue = self._to_self
        for handled, message in enumerate(queue):
            if handled == MAX_SELF_MESSAGES:
                raise ProtocolError(f"sent itself {MAX_SELF_MESSAGES} messages in one step; check for an infinite loop")
            self._call_handler("receive", self.id, message)
        queue.clear()

    def _snapshot(self, sort: bool, before: LocalState | None = None) -> LocalState:
        """Return the node's current state, with sorted dicts if `sort`; raise ProtocolError for an invalid field."""
        attributes = self.__dict__
        if attributes.keys() != self._attribute_names or (self.id, self.nodes, self.majority) != self._identity:
            _validate_attributes(self, self._attribute_names, self._identity)
        owners: dict[int, str] = {}
        fields = tuple([
            value if value is old or type(value) in ATOMIC_TYPES else freeze(value, label, owners, old, sort)
            for label, value, old in zip(self._field_labels, type(self)._get_fields(self), self._frozen)
        ])  # fmt: skip
        if before and self._decisions is before.decisions and self._timers is before.timers:
            if all(map(is_, fields, before.fields)):  # fast path: stale messages usually change nothing
                return before
        return LocalState.create(fields, self._decisions, self._timers, before=before)


def split_arguments(cls: type[Node]) -> tuple[type[Node], Value]:
    """Split a protocol such as ``Store(fencing=True)`` into its class and its arguments, which may be None."""
    return (cls.__bases__[0], cls.init_arguments) if "init_arguments" in vars(cls) else (cls, None)


# -- Validation --


def _validate_methods(cls: type[Node]) -> None:
    """Reject methods that would never run, or that would replace one of the internals of `Node`."""
    setup = [vars(cls)[name].__code__ for name in SETUP_METHODS if hasattr(vars(cls).get(name), "__code__")]
    used = {name for code in setup for name in list_names(code)} & _ATTRIBUTES
    if shadowed := _PRIVATE_NAMES.intersection([*vars(cls), *used]):
        raise ProtocolError(f"{cls.__name__}.{min(shadowed)} shadows an attribute of Node; choose another name")
    if "__new__" in cls.__dict__:
        raise ProtocolError(f"{cls.__name__}.__new__ would never be called; move the setup to __init__ or start")
    if "__slots__" in cls.__dict__:
        raise ProtocolError(f"{cls.__name__} must not define __slots__; declare fields instead: name: ... = None")
    for name in HANDLERS:
        code: CodeType | None = getattr(cls.__dict__.get(name), "__code__", None)
        if code and code.co_flags & GENERATOR_OR_ASYNC_FLAGS:
            raise ProtocolError(
                f"{cls.__name__}.{name} is async or a generator, so its body would never run; use a plain def "
                "without await or yield"
            )


def _list_annotated(cls: type) -> list[str]:
    """Return the annotated attributes of the class itself, other than class variables."""
    annotations = cls.__annotations__.items()
    return [name for name, kind in annotations if not str(kind).startswith(("ClassVar", "typing.ClassVar"))]


def _freeze_default(cls: type[Node], name: str) -> Value:
    """Return the frozen value of a class attribute, which may be a `dataclasses.field`, or None if there is none."""
    value: Any = getattr(cls, name, None)
    if value.__class__ is Field:
        value = value.default if value.default_factory is MISSING else value.default_factory()
    return freeze(value, f"{cls.__name__}.{name}", {})


def can_create_fields(cls: type[Node]) -> bool:
    """Return whether a protocol has a method that may assign fields without declaring them."""
    return any(getattr(cls, name, None) is not getattr(Node, name, None) for name in SETUP_METHODS)


def require_fields(cls: type[Node]) -> None:
    """Raise ProtocolError if a name that is annotated or listed in `durable` is not a field."""
    for name in [name for base in cls.__mro__ if "_declared" in vars(base) for name in _list_annotated(base)]:
        if name not in cls.state_defaults:
            raise ProtocolError(f"{cls.__name__}.{name} has no default; add one: {name}: ... = None")
    for name in cls.durable:
        if name not in cls.state_defaults:
            raise ProtocolError(f"{cls.__name__}.durable must list declared fields, got {name!r}")


def _validate_attributes(node: Node, allowed: frozenset[str], identity: tuple[int, range, int]) -> None:
    """Check that a handler added no attribute, deleted no field and changed no read-only attribute."""
    if undeclared := vars(node).keys() - allowed:
        name = min(undeclared)
        if isinstance(getattr(type(node), name, None), cached_property):
            raise ProtocolError(f"self.{name} is cached outside the node's fields; use @property instead")
        raise ProtocolError(
            f"self.{name} is not a field; assign it in __init__ or start, or declare it: {name}: ... = None"
            + suggest_name(name, node.state_defaults)
        )
    if deleted := node.state_defaults.keys() - vars(node).keys():
        raise ProtocolError(f"self.{min(deleted)} cannot be deleted; assign None instead")
    for name, value in zip(IDENTITY, identity):
        if getattr(node, name) != value:
            raise ProtocolError(f"self.{name} is read-only; declare a field with another name")


def _reject_result(handler: str, result: object) -> NoReturn:
    """Reject the result of a handler, which nothing would receive or run."""
    kind = type(result).__name__
    if isinstance(result, (Generator, Coroutine)):
        result.close()  # so that Python doesn't warn about it too
    if isinstance(result, (Generator, Coroutine, AsyncGenerator)):
        problem = f"a {kind}, whose body would never run; use a plain def without await or yield"
    else:
        problem = f"{result!r:.80}; to reply, call self.send(sender, message), and to stop early, use a bare return"
    raise ProtocolError(f"{handler} must return None, got {problem}")


def _validate_timer(name: object, after: object, has_handler: bool) -> None:
    """Check the arguments of `Node.set_timer`."""
    if not (isinstance(after, (int, float)) and 0 < after <= MAX_TIMER_DELAY):
        raise ValueError(f"set_timer({name!r}): 'after' must be above 0 and at most {MAX_TIMER_DELAY:g}, got {after!r}")
    if not has_handler:
        raise ProtocolError(f"set_timer({name!r}) requires a timeout handler; define timeout(self, name)")


_ATTRIBUTES = frozenset(name for name, kind in Node.__annotations__.items() if not kind.startswith("ClassVar"))
_PRIVATE_NAMES = frozenset(name for name in (*vars(Node), *_ATTRIBUTES) if name[0] == "_" and name[1] != "_")
