"""Successor generation, memoized per inbox.

The events enabled at a node depend only on its inbox (see `encoding`) and the remaining budgets. Their effects are
computed once per inbox as *deltas*, pairs of bit masks, and each successor is ``(key ^ flip) | sent``. A handler is
called once per local state and input.
"""

from collections.abc import Callable, Hashable, Iterator
from functools import partial
from typing import Any, NamedTuple, Protocol

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE
from consensus_lab.checker.exploration.engine.encoding import Encoding, iter_bits
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Crash, Deliver, Drop, Envelope, Event, HandlerCall, Propose, Restart, Timeout
from consensus_lab.model.faults import BUDGET_BY_EVENT
from consensus_lab.model.handler_runner import Choices
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.system import System

CRASH, RESTART, TIMEOUT, DROP = BUDGET_BY_EVENT  # the kinds of event that have budgets
Trigger = int | HandlerCall  # the bit of a message or proposal, or a timeout or fault
Delta = tuple[int, int]  # (flip, sent)
Transition = tuple[int, int, Trigger, Choices]  # (flip, sent, trigger, choices)
TransitionGenerator = Callable[[int, int], Iterator[Transition]]  # takes a node and its inbox


class LocalStep(NamedTuple):
    """One outcome of a handler call. Local states and messages are numbered."""

    before: int
    after: int
    consumed: int | None  # the message that this step removes from the network
    sent: list[int]


class Reduction(Protocol):
    """Removes messages from encoded states; see `ignored_messages`."""

    def discard(self, key: int, before: int | None = None) -> int:
        """Return `key` without its ignored messages, given the state `before` it."""
        ...

    def discard_verified(self, key: int) -> int:
        """Like `discard`, but for a state that may be unreachable."""
        ...


class Bound(Protocol):
    """Recognizes the encoded states that are cut off; see `constraint`."""

    @property
    def read_mask(self) -> int:
        """The bits that `matches` may read."""
        ...

    def matches(self, key: int) -> bool:
        """Return whether an encoded state is outside the bound."""
        ...


class Memo(dict):
    """A memoized function of one argument, implemented as a dict because subscripting is faster than calling."""

    __slots__ = ("function",)

    def __init__(self, function: Callable[[Any], Any]) -> None:
        self.function = function

    def __missing__(self, argument: Hashable) -> Any:
        value = self[argument] = self.function(argument)
        return value


def list_enabled_faults(local: LocalState, kind: str) -> list[HandlerCall]:
    """Return the timeouts, crashes or restarts, depending on `kind`, that are enabled in a local state."""
    if kind == TIMEOUT:
        return [(TIMEOUT, name) for name in local.timers]
    return [(kind,)] if local.up == (kind == CRASH) else []


def _compute_deltas(generate: TransitionGenerator, node: int, inbox: int) -> tuple[Delta, ...]:
    """Return the distinct deltas of an inbox. Defined at module level so that graphs can be pickled."""
    return tuple(dict.fromkeys((flip, sent) for flip, sent, *_ in generate(node, inbox)))


class StateSpace(Encoding):
    """The encoded configurations of `system` and the transitions between them.

    Attributes
    ----------
    reduction : Reduction or None
        If set, it discards messages from every successor.
    constraint : Bound or None
        If set, the states that it matches are cut off: they have no successors.
    has_cut : bool
        Whether any state was cut off.
    max_outcomes : int or None
        A handler call with more outcomes than this raises TooManyChoices.
    deadline : Deadline
        Once it has passed, calling a handler raises OutOfTime.
    conflict_masks : Memo
        The result of `compute_conflict_mask` for each set of sent messages.
    tables : list of (int, Memo)
        ``memo[key & mask]`` holds the deltas for one group of events. The masks grow as bits are allocated.
    """

    def __init__(self, system: System) -> None:
        super().__init__(system)
        self.max_outcomes: int | None = None
        self.reduction: Reduction | None = None
        self.constraint: Bound | None = None
        self.has_cut, self.deadline = False, NO_DEADLINE
        self.conflict_masks, self._step_cache = Memo(self.compute_conflict_mask), Memo(self._list_steps)
        self._reactions = [Memo(partial(self._react, i)) for i in system.nodes]
        self._has_input = [Memo(partial(self._can_receive, i)) for i in system.nodes]
        self._idle = [Memo(partial(self._is_idle, i)) for i in system.nodes]
        remaining = {kind: system.budgets.get(BUDGET_BY_EVENT[kind]) for kind in (TIMEOUT, CRASH, RESTART, DROP)}
        self._unlimited_kinds = [kind for kind, count in remaining.items() if count is None]
        self._budgeted_kinds = [kind for kind, count in remaining.items() if count]
        self.tables, self._generators = [], []
        if not system.atomic_broadcast:
            self._crash_bits = [self._allocate_bit(i) for i in system.nodes]
            self.state_masks = list(self._crash_bits)
        for i in system.nodes:
            self._add_table(i, 0, self._iter_unbudgeted_transitions)
            if self._budgeted_kinds:  # a separate table, because only these events depend on the budgets
                self._add_table(
                    i,
                    self.all_budgets_mask | (sum(self._crash_bits) if DROP in self._budgeted_kinds else 0),
                    self._iter_budgeted_transitions,
                )
        if not system.atomic_broadcast:
            for i in system.nodes:  # separate tables, because only these events depend on other nodes' crashes
                self._add_table(i, sum(self._crash_bits), self._iter_crash_loss_transitions)

    def _add_table(self, node: int, mask: int, generate: TransitionGenerator) -> None:
        self.tables.append((mask | self.inbox_masks[node], Memo(partial(_compute_deltas, generate, node))))
        self._generators.append((node, generate))

    def _allocate_bit(self, node: int) -> int:
        bit = super()._allocate_bit(node)
        self.conflict_masks.clear()  # a queue may have grown
        for index, (owner, _) in enumerate(self._generators):
            if owner == node:
                mask, memo = self.tables[index]
                self.tables[index] = mask | bit, memo
        return bit

    def reduce(self, key: int, before: int | None = None) -> int:
        """Return a reachable encoded state without the messages that the reduction discards."""
        return self.reduction.discard(key, before) if self.reduction else key

    def reduce_verified(self, key: int) -> int:
        """Return the encoded state that represents `key` if the search has covered it. This calls no handlers."""
        return self.reduction.discard_verified(key) if self.reduction else key

    def is_cut(self, key: int) -> bool:
        """Return whether an encoded state is outside the bound."""
        if self.constraint is None or not self.constraint.matches(key):
            return False
        self.has_cut = True
        return True

    def successors(self, key: int) -> list[int]:
        """Return the encoded states reachable from `key` in one event."""
        deltas = [] if self.is_cut(key) else [delta for mask, memo in self.tables for delta in memo[key & mask]]
        keys, reduction = self._apply_deltas(key, deltas), self.reduction
        return [reduction.discard(successor, key) for successor in keys] if reduction else keys

    def steps(self, key: int) -> list[tuple[Event, int]]:
        """Return each enabled event with the encoded state it leads to."""
        steps, reduction = self.unreduced_steps(key), self.reduction
        return [(event, reduction.discard(successor, key)) for event, successor in steps] if reduction else steps

    def unreduced_steps(self, key: int) -> list[tuple[Event, int]]:
        """Like `steps`, but before the reduction discards any more messages."""
        tables = () if self.is_cut(key) else enumerate(self.tables)
        steps = [step for index, (mask, _) in tables for step in self._step_cache[index, key & mask]]
        return list(zip([event for event, _ in steps], self._apply_deltas(key, [delta for _, delta in steps])))

    def _apply_deltas(self, key: int, deltas: list[Delta]) -> list[int]:
        conflicts = self.conflict_masks
        return [(key ^ flip) | (self.add(key, sent) if key & conflicts[sent] else sent) for flip, sent in deltas]

    def event(self, key: int, successor: int) -> Event:
        """Return an event that leads from `key` to `successor`."""
        return next(event for event, target in self.steps(key) if target == successor)

    def is_quiescent(self, key: int) -> bool:
        """Return whether no event other than a fault can happen, once a lossy network has lost its messages."""
        return not self.is_cut(key) and all(idle[key & inbox] for inbox, idle in zip(self.inbox_masks, self._idle))

    def decode_quiescent(self, key: int) -> Configuration:
        """Decode a quiescent state, without the messages that a lossy network has lost."""
        return self.decode(key & ~self.message_mask if self.network.faulty else key)

    def is_out_of_timeouts(self, key: int) -> bool:
        """Return whether only a timer could make progress, but the (finite) timeout budget is spent."""
        return not (
            key & self.budget_masks[TIMEOUT]
            or self.is_cut(key)
            or any(has_input[key & inbox] for inbox, has_input in zip(self.inbox_masks, self._has_input))
            or self.is_quiescent(key)
        )

    @property
    def has_timers(self) -> bool:
        """Whether a timer is armed in any local state seen so far."""
        return any(local.timers for states in self._codes for local in states)

    def iter_repeatable_steps(self) -> Iterator[LocalStep]:
        """Yield the deliveries evaluated so far, and the timeouts too if no budget limits them."""
        numbers = Memo(lambda _: len(numbers))
        messages = Memo(lambda bit: numbers[self.item(bit)[:3]])
        for i, reactions in enumerate(self._reactions):
            for (code, trigger), outcomes in reactions.items():
                handler = self._decode_trigger(trigger)[0]
                if handler == "receive" or handler == TIMEOUT and TIMEOUT in self._unlimited_kinds:
                    consumed = None if handler == TIMEOUT or self.network.retains_messages else messages[trigger]
                    for after, sent, _ in outcomes:
                        yield LocalStep(
                            numbers[i, code], numbers[i, after], consumed, [messages[bit] for bit in iter_bits(sent)]
                        )

    def collect_moves(self) -> list[dict[int, set[int]]]:
        """Return, for each node, a map from its local states to those that have followed them so far, as bits."""
        moves = [{} for _ in self._reactions]
        for successors, reactions in zip(moves, self._reactions):
            for (code, _), outcomes in reactions.items():
                for after, _, _ in outcomes:
                    successors.setdefault(code, set()).add(after)
        return moves

    # Transitions of a single node.

    def _list_steps(self, table_and_inbox: tuple[int, int]) -> list[tuple[Event, Delta]]:
        """Return the event and delta of each transition of an inbox in one table."""
        table, inbox = table_and_inbox
        i, generate = self._generators[table]
        transitions = generate(i, inbox)
        return [(self.decode_event(i, trigger, choices), (flip, sent)) for flip, sent, trigger, choices in transitions]

    def _iter_unbudgeted_transitions(self, node: int, inbox: int) -> Iterator[Transition]:
        """Yield the transitions of `node` that no budget limits."""
        local, code, reactions = self.local(node, inbox), inbox & self.state_masks[node], self._reactions[node]
        if local.up:
            for bit in iter_bits(inbox & self.ready_mask):
                flip = self._compute_delivery_mask(inbox, bit)
                if reactions[code, bit]:
                    yield from self._iter_handler_transitions(node, inbox, bit, flip)
        for kind in self._unlimited_kinds:
            for trigger in list_enabled_faults(local, kind):
                yield from self._iter_handler_transitions(node, inbox, trigger, 0)

    def _iter_budgeted_transitions(self, node: int, inbox: int) -> Iterator[Transition]:
        """Yield the transitions of `node` that spend a budget."""
        local = self.local(node, inbox)
        for kind in self._budgeted_kinds:
            budget = inbox & self.budget_masks[kind]
            decrement = budget ^ budget - self.budget_units[kind] if budget else 0
            if decrement and kind == DROP:
                for bit in self._iter_losable(node, inbox):
                    if not self._is_sender_down(inbox, bit):
                        yield decrement ^ self._compute_loss_mask(inbox, bit), 0, (DROP, bit), ()
            elif decrement:
                for trigger in list_enabled_faults(local, kind):
                    yield from self._iter_handler_transitions(node, inbox, trigger, decrement)

    def _iter_crash_loss_transitions(self, node: int, inbox: int) -> Iterator[Transition]:
        """Yield the losses of messages from crashed senders. Here `inbox` includes every node's crash bit."""
        for bit in self._iter_losable(node, inbox):
            if self._is_sender_down(inbox, bit):
                yield self._compute_loss_mask(inbox, bit), 0, (DROP, bit), ()

    def _iter_losable(self, node: int, inbox: int) -> Iterator[int]:
        """Yield the bit of each deliverable message, except the start signal that `node` sends to itself."""
        return (bit for bit in iter_bits(inbox & self.ready_mask & self.message_mask) if self.item(bit)[0] != node)

    def _is_sender_down(self, inbox: int, bit: int) -> bool:
        """Return whether a message's sender has crashed, in which case losing it spends no budget."""
        return bool(inbox & self._crash_bits[self.item(bit)[0]])

    def _iter_handler_transitions(
        self, node: int, inbox: int, trigger: Trigger, base_flip: int
    ) -> Iterator[Transition]:
        code = inbox & self.state_masks[node]
        for next_code, sent, choices in self._reactions[node][code, trigger]:
            yield code ^ next_code ^ base_flip, sent, trigger, choices

    def _compute_delivery_mask(self, inbox: int, bit: int) -> int:
        """Return the inbox bits to flip when a message or proposal is delivered."""
        if bit & self.proposal_mask:
            return bit
        return 0 if self.network.retains_messages else self._compute_loss_mask(inbox, bit)

    def _compute_loss_mask(self, inbox: int, bit: int) -> int:
        """Return the inbox bits to flip when a message is lost."""
        messages = inbox & self.message_mask
        return messages ^ self.remove(messages, bit)

    def _react(self, node: int, code_and_trigger: tuple[int, Trigger]) -> tuple[tuple[int, int, Choices], ...]:
        """Call a handler and return (next state bits, sent bits, choices) for each outcome."""
        self.deadline.check()
        code, trigger = code_and_trigger
        local, trigger = self.local(node, code), self._decode_trigger(trigger)
        if (
            trigger[0] == "receive"
            and self.network.retains_messages
            and not self.system.has_effect(node, local, *trigger[1:])
        ):
            return ()
        outcomes = self.system.runner(node, local, trigger, self.max_outcomes)
        return tuple(
            (self.encode_local(node, reaction.local), self.post(node, reaction.sent), choices)
            for choices, reaction in outcomes
        )

    def _is_idle(self, node: int, inbox: int) -> bool:
        """Return whether no event other than a fault can happen at `node`."""
        return not (self.local(node, inbox).timers or self._can_receive(node, inbox))

    def _can_receive(self, node: int, inbox: int) -> bool:
        """Return whether a delivery or proposal is enabled at `node`, apart from messages that may be lost."""
        local, code = self.local(node, inbox), inbox & self.state_masks[node]
        if self.network.faulty:
            return local.up and bool(inbox & self.proposal_mask or not local.started)
        return local.up and any(self._reactions[node][code, bit] for bit in iter_bits(inbox & self.ready_mask))

    def _decode_trigger(self, trigger: Trigger) -> HandlerCall:
        """Convert a trigger to a handler name and arguments."""
        match trigger:
            case int():
                item = self.item(trigger)
                return ("propose", item[1]) if len(item) == 2 else ("receive", item[0], item[2])
        return trigger

    def decode_event(self, node: int, trigger: Trigger, choices: Choices) -> Event:
        """Build the event in which `node` handles `trigger` with the given choices."""
        match self._decode_trigger(trigger):
            case ("propose", value):
                return Propose(node, value, choices)
            case ("receive", sender, message):
                return Deliver(Envelope(sender, node, message), choices)
            case (kind, bit) if kind == DROP:
                sender, _, message, _ = self.item(bit)
                return Drop(Envelope(sender, node, message))
            case (kind, name) if kind == TIMEOUT:
                return Timeout(node, name, choices)
            case (kind,) if kind == CRASH:
                return Crash(node)
            case _:
                return Restart(node, choices)
