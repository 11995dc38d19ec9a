"""The transition system: the initial configuration, the enabled events and the `step` function.

The terminology follows Fischer, Lynch and Paterson (1985), section 2, https://doi.org/10.1145/3149.214121. A
configuration is the state of every node plus every message in flight, and an event leads to the next configuration.
`consensus_lab.model.network` defines how messages are delivered.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from types import EllipsisType
from typing import Any, NoReturn

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import DisabledEventError, ProtocolError, hide_library_frames
from consensus_lab.model.events import (
    EVENTS,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Event,
    Propose,
    Restart,
    Timeout,
    describe,
    freeze_event,
    get_choices,
    to_handler_call,
    with_choices,
)
from consensus_lab.model.faults import BUDGET_BY_EVENT, Links
from consensus_lab.model.handler_runner import HandlerRunner
from consensus_lab.model.local_state import LocalState, Reaction
from consensus_lab.model.message import Message, StartSignal
from consensus_lab.model.network import Copy, InFlight, Network, get_network
from consensus_lab.model.node import Node
from consensus_lab.model.support import validation
from consensus_lab.model.support.display import RichDisplayMixin
from consensus_lab.model.values import Value, freeze, is_same_value, show, strict_equal

OPTIONS = ("network", "links", "atomic_broadcast", "halt_on_error")  # arguments stored as attributes


class System(RichDisplayMixin):
    """A protocol running on `n` nodes, with its proposals and fault model.

    Parameters
    ----------
    protocol : type of Node, or list of them
        One class for all nodes, or one class per node. To pass parameters, call the class: ``Store(fencing=True)``.
    n : int, optional
        The number of nodes. Not needed if `protocol` is a list.
    proposals : dict of int to hashable, optional
        The value that each proposing node proposes.
    network : {"reliable", "fifo", "lossy"}
        "reliable" delivers every message exactly once, in any order. "fifo" also preserves the order between each
        sender and receiver. "lossy" can deliver a message any number of times, or never, unless it is resent forever.
    links : list of set of int, or set of (int, int), optional
        Groups of connected nodes, such as ``[{0, 1}, {1, 2}]``, or one-way (sender, receiver) pairs, such as
        ``{(0, 1), (1, 2)}``. By default, all nodes are connected.
    crashes, restarts, timeouts : int or None
        The maximum number of such events per run, or None for no limit. Simulations ignore these limits. All
        default to 0, but checking a protocol that sets timers is inconclusive until you choose `timeouts` yourself.
    losses : int
        How many messages a reliable or FIFO network may drop per run. FIFO channels drop only their oldest message.
    atomic_broadcast : bool
        If False, a crashed node's undelivered messages can be lost, so a broadcast may reach only some nodes. See
        `consensus_lab.model.faults`.
    names : sequence of str, optional
        One name per node. Defaults to A, B, C and so on.
    halt_on_error : bool
        If True, an exception in a handler doesn't propagate. The step's effects are discarded, the node ignores all
        later events, and the run violates `Assertion`. Searches turn this on to build a counterexample.

    Attributes
    ----------
    classes : tuple of type
        The class of each node.
    nodes, servers : range
        The IDs of all nodes, and of the nodes that are not clients.
    network : Network
        The network model.
    links : Links
        The network topology.
    budgets : Budgets
        The fault and timeout limits.
    has_default_timeouts : bool
        Whether `timeouts` was omitted.

    Raises
    ------
    ProtocolError
        If an argument is invalid.
    """

    def __init__(
        self,
        protocol: type[Node] | Node | Sequence[type[Node] | Node],
        n: int | None = None,
        proposals: Mapping[int, Any] | None = None,
        *,
        network: str | Network = "reliable",
        links: Any = None,
        crashes: int | None = 0,
        restarts: int | None = 0,
        timeouts: int | None | EllipsisType = ...,
        losses: int = 0,
        atomic_broadcast: bool = True,
        names: Sequence[str] | None = None,
        halt_on_error: bool = False,
    ) -> None:
        self.classes: tuple[type[Node], ...] = validation.parse_classes(protocol, n)
        self.network = get_network(network)
        validation.require_losses(losses, self.network)
        self.has_default_timeouts = timeouts is ...
        timeouts = 0 if timeouts is ... else timeouts
        self.budgets = validation.parse_budgets(crashes=crashes, restarts=restarts, timeouts=timeouts, losses=losses)
        self.atomic_broadcast = validation.require_bool(atomic_broadcast=atomic_broadcast)
        self.n = len(self.classes)
        self.nodes = range(self.n)
        self.links = Links(self.n, links)
        self.servers = validation.find_servers(self.classes)
        self.names = validation.parse_names(names, self.n)
        planned = validation.parse_proposals(proposals)
        self.proposals = dict(
            sorted((self.validate_node_id(i), freeze(value, f"the proposal of node {i}")) for i, value in planned)
        )
        first_equal: dict[Value, Value] = {}
        for i, value in self.proposals.items():
            self.validate_proposal(i, value)
            validation.require_distinct(value, [first_equal.setdefault(value, value)])
        self._sort_keys: dict[Copy, tuple[object, ...]] = {}
        self._deliveries: dict[Copy, Deliver] = {}
        self.halt_on_error = validation.require_bool(halt_on_error=halt_on_error)
        # `runner` and `origin`, the system that `for_search` copied, are private to the model and the checker.
        self.runner = HandlerRunner(
            self.classes, self.names, self.servers, self.links, self.network.ordered, halt_on_error
        )
        self.origin = self

    def __repr__(self) -> str:
        return f"<system: {self}>"

    def __str__(self) -> str:
        class_names = [cls.__name__ for cls in dict.fromkeys(self.classes)]
        parts = [
            f"{' and '.join(class_names)}, {self.n} node{'s' * (self.n > 1)}, {self.network} network",
            self.links.describe(self.names),
        ]
        parts += [] if self.atomic_broadcast else ["non-atomic broadcasts"]
        return ", ".join(filter(None, parts))

    # -- Public interface --

    @hide_library_frames
    def initial(self) -> Configuration:
        """Return the configuration after every node has run `start`."""
        self.runner.reset()  # a new run must see any code that was edited
        reactions = [self.runner.start(i) for i in self.nodes]
        network: InFlight = frozenset()
        for i, reaction in enumerate(reactions):
            network = self.network.send(network, i, reaction.sent)
        pending = frozenset(self.proposals.items())
        nodes = tuple(reaction.local for reaction in reactions)
        return Configuration(self, nodes, network, pending, frozenset(), self.budgets)

    @hide_library_frames
    def enabled_events(self, configuration: Configuration) -> tuple[Event, ...]:
        """Return the events enabled in `configuration`, in a stable order.

        `step` also accepts some unlisted events: unplanned proposals and, on a lossy network, drops, duplicates and
        deliveries that have no effect.
        """
        validation.require_type(configuration, Configuration, "pass the result of system.initial() or system.step()")
        return tuple(event for event, _ in self.successors(configuration))

    def successors(self, config: Configuration) -> Iterator[tuple[Event, Configuration]]:
        """Yield (event, next configuration) for each event enabled in `config`, in a stable order."""
        for event in self._iter_enabled(config):
            for choices, reaction in self.runner(event.node, config.local_states[event.node], to_handler_call(event)):
                variant = with_choices(event, choices)
                yield variant, self.apply(config, variant, reaction)

    @hide_library_frames
    def step(self, configuration: Configuration, event: Event) -> Configuration:
        """Apply an event to a configuration.

        Parameters
        ----------
        configuration : Configuration
            The current configuration, which is not modified.
        event : Event
            The event to apply.

        Returns
        -------
        Configuration
            The next configuration.

        Raises
        ------
        ProtocolError
            If the event is not enabled, or its handler fails.
        """
        validation.require_type(configuration, Configuration, "pass the result of system.initial() or system.step()")
        return self.react(configuration, event)[1]

    def react(self, config: Configuration, event: Event, within_budget: bool = True) -> tuple[Reaction, Configuration]:
        """Apply `event` to `config` and return the handler result and the next configuration.

        Fault budgets are enforced only if `within_budget` is true.
        """
        event = self.validate_event(event)
        local = config.local_states[event.node]
        if reason := self.explain_disabled(config, event, within_budget):
            self._reject(event, reason)
        outcomes = self.runner(event.node, local, to_handler_call(event))
        choices = get_choices(event)
        for chosen, reaction in outcomes:
            if strict_equal(chosen, choices):
                return reaction, self.apply(config, event, reaction)
        valid = ", ".join(repr(chosen) for chosen, _ in outcomes)
        self._reject(event, f"the handler cannot choose {choices!r}; pass choices=... with one of {valid}")

    def sample(
        self, config: Configuration, event: Event, pick: Callable[[tuple[Value, ...]], Value]
    ) -> tuple[Reaction, Configuration]:
        """Like `react`, but ignore the budgets, and let `pick(options)` make each of the handler's choices."""
        if reason := self.explain_disabled(config, event, within_budget=False):
            self._reject(event, reason)
        _, reaction = self.runner.sample(event.node, config.local_states[event.node], to_handler_call(event), pick)
        return reaction, self.apply(config, event, reaction)

    def expand_choices(self, config: Configuration, event: Event) -> list[Event]:
        """Return one variant of `event` for each sequence of choices its handler can make in `config`."""
        reactions = self.runner(event.node, config.local_states[event.node], to_handler_call(event))
        return [with_choices(event, choices) for choices, _ in reactions]

    def is_quiescent(self, config: Configuration) -> bool:
        """Return whether only faults can happen in `config`: no proposal, delivery or timer is pending."""
        nodes = config.local_states
        if any(local.timers for local in nodes) or any(nodes[i].up for i, _ in config.pending):
            return False
        return next(self.deliverable(config), None) is None

    def default_fields(self, node: int) -> dict[str, Value]:
        """Return the value that a crash gives each field of `node` unless it is durable, by name."""
        return dict(zip(self.classes[node].state_defaults, self.runner.get_reset_values(node)))

    def memoize(self) -> AbstractContextManager[None]:
        """Return a context in which runs of this system share their handlers' results. Don't edit the code in it."""
        return self.runner.retain()

    def is_library_module(self, module: str) -> bool:
        """Return whether `module` is part of Python, this package or an installed one other than the protocol's."""
        return self.runner.guard.shared.is_library(module)

    def has_effect(self, node: int, local: LocalState, sender: int, message: Message) -> bool:
        """Return whether `message` from `sender` makes `node` in state `local` change state, send or set a timer."""
        outcomes = self.runner(node, local, ("receive", sender, message))
        return any(reaction.sent or reaction.timer_updates or reaction.local != local for _, reaction in outcomes)

    @property
    def arguments(self) -> dict[str, Any]:
        """The constructor arguments that create an equivalent system."""
        options: dict[str, Any] = {"protocol": self.classes, "names": self.names}
        options |= {name: getattr(self, name) for name in ("proposals", *OPTIONS)} | self.budgets._asdict()
        if self.has_default_timeouts:
            del options["timeouts"]
        return options

    def replace(self, **changes: Any) -> System:
        """Return a copy with `changes` to the constructor arguments."""
        return System(**(self.arguments | changes))

    def for_search(self, sort_dicts: bool = True) -> System:
        """Return a copy with a runner for one exhaustive search, which can `sort_dicts` to merge configurations."""
        other = self.replace()
        other.origin, other.runner = self.origin, self.origin.runner.get_search_runner(sort_dicts)
        return other

    def with_proposals(self, proposals: Mapping[int, Value]) -> System:
        """Return a copy with different `proposals`."""
        return self.replace(proposals=proposals)

    def is_equivalent(self, other: System) -> bool:
        """Return whether `other` has the same protocol, proposals and options."""
        names = "classes", "names", "proposals", "budgets", *OPTIONS
        own_values, other_values = ([getattr(system, name) for name in names] for system in (self, other))
        return own_values == other_values and all(
            strict_equal(value, other.proposals[i]) for i, value in self.proposals.items()
        )

    # -- Transition rules --

    def apply(self, config: Configuration, event: Event, reaction: Reaction) -> Configuration:
        """Return the successor of `config`, given an enabled `event` and its handler result `reaction`."""
        i, network, pending, proposed, budgets = (
            event.node,
            config.network,
            config.pending,
            config.proposed,
            config.remaining_budgets,
        )
        match event:
            case Deliver(Envelope(sender, _, message)):
                network = self.network.deliver(network, (sender, i, message, 0))
            case Propose(_, value):
                pending, proposed = pending - {(i, value)}, proposed | {value}
            case Drop(Envelope(sender, _, message)):
                network = self.network.drop(network, (sender, i, message, 0))
                budgets = budgets if self.allows_partial_broadcast(config, sender) else budgets.spend("losses")
            case Timeout() | Restart() | Crash():
                budgets = budgets.spend(BUDGET_BY_EVENT[to_handler_call(event)[0]])
            case Duplicate():
                pass  # a lossy network can already redeliver any message
        nodes = config.local_states
        if reaction.local is not nodes[i]:
            nodes = (*nodes[:i], reaction.local, *nodes[i + 1 :])
        if reaction.sent:
            network = self.network.send(network, i, reaction.sent)
        return Configuration(self, nodes, network, pending, proposed, budgets)

    def deliverable(self, config: Configuration) -> Iterator[Copy]:
        """Yield the in-flight messages that can be delivered in `config`, in a stable order.

        If the network retains delivered messages, those that would have no effect are skipped.
        """
        retains_messages = self.network.retains_messages
        ignored = (
            [self.runner.get_ignored(i, local) for i, local in enumerate(config.local_states)]
            if retains_messages
            else []
        )
        for copy in sorted(config.network.difference(*ignored), key=self.sort_key):
            sender, i, message, position = copy
            if position == 0 and config.local_states[i].up:
                if retains_messages and not self.has_effect(i, config.local_states[i], sender, message):
                    ignored[i].add(copy)
                else:
                    yield copy

    def non_fault_events(self, config: Configuration) -> Iterator[Propose | Deliver | Timeout]:
        """Yield the proposals, deliveries and timeouts enabled in `config`, without choices and in a stable order."""
        for i, value in sorted(config.pending, key=lambda pair: pair[0]):
            if config.local_states[i].up:
                yield Propose(i, value)
        yield from map(self.delivery, self.deliverable(config))
        if config.remaining_budgets.timeouts != 0:
            for i, local in enumerate(config.local_states):
                for name in local.timers:
                    yield Timeout(i, name)

    def _iter_enabled(self, config: Configuration) -> Iterator[Event]:
        """Yield the events enabled in `config`, without choices and in a stable order."""
        nodes, budgets = config.local_states, config.remaining_budgets
        yield from self.non_fault_events(config)
        if budgets.crashes != 0:
            yield from (Crash(i) for i, local in enumerate(nodes) if local.up)
        if budgets.restarts != 0:
            yield from (Restart(i) for i, local in enumerate(nodes) if not local.up)
        if budgets.losses != 0 or not self.atomic_broadcast:
            copies = sorted((copy for copy in config.network if copy[3] == 0 and copy[0] != copy[1]), key=self.sort_key)
            yield from (
                Drop(Envelope(*copy[:3]))
                for copy in copies
                if budgets.losses != 0 or self.allows_partial_broadcast(config, copy[0])
            )

    def allows_partial_broadcast(self, config: Configuration, sender: int) -> bool:
        """Return whether `sender` is down in `config` and its messages can be dropped regardless of the loss budget."""
        return not (self.atomic_broadcast or config.local_states[sender].up)

    def explain_disabled(self, config: Configuration, event: Event, within_budget: bool = True) -> str | None:
        """Return the reason `event` is disabled in `config`, or None; raise ProtocolError for an invalid proposal."""
        local = config.local_states[event.node]
        if isinstance(event, (Drop, Duplicate)) and isinstance(event.envelope.message, StartSignal):
            return "the signal that starts a node does not cross the network"
        is_free = isinstance(event, Drop) and (
            self.network.faulty or self.allows_partial_broadcast(config, event.envelope.sender)
        )
        if isinstance(event, Drop) and not (is_free or self.budgets.losses):
            return f'a {self.network} network does not drop messages; use System(..., losses=1), or network="lossy"'
        if isinstance(event, Duplicate) and not self.network.faulty:
            return f'a {self.network} network does not duplicate messages; use System(..., network="lossy")'
        budget = BUDGET_BY_EVENT.get(to_handler_call(event)[0]) if within_budget and not is_free else None
        if budget and config.remaining_budgets.get(budget) == 0:
            suggestion = f"{budget}={(self.budgets.get(budget) or 0) + 1}"
            return f"the budget is used up; allow more with System(..., {suggestion})"
        if not local.up and not isinstance(event, (Restart, Drop, Duplicate)):
            return f"node {event.node} has crashed; restart it first"
        match event:
            case Propose(node, value):
                self.validate_proposal(node, value)
                validation.require_distinct(value, [*config.proposed, *self.proposals.values()])
            case Deliver(envelope) | Drop(envelope) | Duplicate(envelope):
                return self.network.explain_undeliverable(
                    config.network, (envelope.sender, envelope.receiver, envelope.message, 0)
                )
            case Timeout(_, name) if not any(is_same_value(name, timer) for timer in local.timers):
                return f"no such timer is armed; armed: {', '.join(map(show, local.timers)) or 'none'}"
            case Restart(node) if local.up:
                return f"node {node} is up; only a crashed node can restart"
            case _:
                pass
        return None

    def _reject(self, event: Event, reason: str) -> NoReturn:
        raise DisabledEventError(f"{self}: {describe(event, self.names)}: event is not enabled: {reason}") from None

    def delivery(self, copy: Copy) -> Deliver:
        """Return the cached `Deliver` event for the in-flight message `copy`."""
        event = self._deliveries.get(copy)
        if event is None:
            event = self._deliveries[copy] = Deliver(Envelope(*copy[:3]))
        return event

    def sort_key(self, copy: Copy) -> tuple[object, ...]:
        """Return a cached sort key for the in-flight message `copy` that is stable across processes."""
        key = self._sort_keys.get(copy)
        if key is None:
            key = self._sort_keys[copy] = self.network.sort_key(copy)
        return key

    def validate_event(self, event: object) -> Event:
        """Return `event` with its values frozen, or raise ProtocolError if it is not an event of one of the nodes."""
        if not isinstance(event, Event):
            class_names = ", ".join(kind.__name__ for kind in EVENTS)
            raise ProtocolError(f"{self}: expected an event, got {event!r}; use one of {class_names}")
        self.validate_node_id(event.node)
        return freeze_event(event)

    def validate_node_id(self, node: object) -> int:
        """Return `node` if it is a valid node ID, or else raise ProtocolError."""
        if not isinstance(node, int) or isinstance(node, bool) or not 0 <= node < self.n:
            raise ProtocolError(f"{self}: there is no node {node!r}; node IDs are 0 to {self.n - 1}")
        return node

    def validate_proposal(self, node: int, value: Value) -> None:
        """Raise ProtocolError unless `node` can propose `value`."""
        validation.require_proposal(self.classes[node], node, value)
