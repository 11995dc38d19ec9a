"""Discard messages that their receiver ignores, and verify afterward that it would always have ignored them.

Discarding is optimistic, but everything that a reduced search visits is reachable: a discarded message is one that the
network never delivers. Suppose that the search misses something. Then some run has a first delivery of a discarded
message that has an effect. The reduced search covers that run up to the delivery, so it sees the receiver move from
the state that ignored the message to the one that doesn't. `verify` looks for such moves. If there are any, the
search keeps those messages and starts over.

The same argument applies to the runs of any given length, so an unfinished search can be verified as far as it went.
"""

from collections import defaultdict
from functools import cached_property

from consensus_lab.checker.exploration.engine.encoding import iter_bits
from consensus_lab.checker.exploration.engine.successors import RESTART, Memo, StateSpace
from consensus_lab.checker.probing import MAX_OUTCOMES, Probe
from consensus_lab.model.errors import HandlerError, TooManyChoices
from consensus_lab.model.events import HandlerCall
from consensus_lab.model.handler_runner import Outcomes
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.system import System

FIRST_CHECKPOINT, CHECKPOINT_FACTOR = 750, 4
Context = tuple[int, int]  # a message's receiver, and the bits of its local state


def can_discard_messages(system: System) -> bool:
    """Return False if even an ignored message matters, because it holds up a FIFO queue or can use up a loss."""
    return not (system.network.ordered or system.budgets.losses)


def get_checkpoint(size: int) -> int:
    """Return the size at which to verify a search that has `size` states, so that a mistake wastes little work."""
    checkpoint = FIRST_CHECKPOINT
    while checkpoint <= size:
        checkpoint *= CHECKPOINT_FACTOR
    return checkpoint


class DiscardedByMistake(Exception):
    """Some discarded messages have an effect later, so the search must keep them and start over."""

    def __init__(self, messages: int) -> None:
        self.messages = messages


class IgnoredMessages:
    """Finds the messages to discard from the encoded states of `space`. Assign it to ``space.reduction``.

    A node ignores a message if receiving it changes nothing and sends nothing. A crashed node ignores the messages
    that it would ignore after restarting, or all of them if it can't restart.

    A message is represented by the bit of its first copy, and a set of messages by the sum of these bits.
    """

    def __init__(self, space: StateSpace) -> None:
        self._space = space
        self._kept = 0  # the messages that were discarded by mistake
        self._assumed: dict[Context, int] = defaultdict(int)  # the messages that must be ignored from a context on
        self._tested: dict[tuple[int, int], bool] = {}  # (message, state bits of a context) -> whether it is ignored
        self._inboxes = [Memo(self._find_ignored) for _ in space.system.nodes]
        self._origins = Memo(self._get_origin)

    def discard(self, key: int, before: int | None = None) -> int:
        """Return `key` without its ignored messages. Inboxes that are the same in the state `before` are skipped."""
        space = self._space
        changed = -1 if before is None else key ^ before
        for mask, ignored in zip(space.inbox_masks, self._inboxes):
            if changed & mask:
                key ^= ignored[key & mask]
        return key

    def _find_ignored(self, inbox: int) -> int:
        """Return the bits of the messages to discard from part of a reachable state, and remember to verify them."""
        ignored = 0
        for bit in iter_bits(inbox & self._space.message_mask):
            message, context = self._locate(bit, inbox)
            if not message & self._kept and self._is_ignored(message, context, is_reachable=True):
                self._assumed[context] |= message
                ignored |= bit
        return ignored

    def discard_verified(self, key: int) -> int:
        """Like `discard`, but for a state that may be unreachable: remove only what the search has accounted for."""
        for bit in iter_bits(key & self._space.message_mask):
            message, context = self._locate(bit, key)
            key ^= bit if message & self._assumed.get(context, 0) else 0
        return key

    @property
    def has_discarded(self) -> bool:
        """Whether there is anything to verify."""
        return bool(self._assumed)

    def verify(self) -> None:
        """Raise DiscardedByMistake if a discarded message has an effect in a state that its receiver moved on to."""
        space, assumed, mistakes = self._space, self._assumed, 0
        moves = space.collect_moves() if assumed else []
        worklist = [*assumed]
        while worklist:
            space.deadline.check()
            node, state = context = worklist.pop()
            for successor in moves[node].get(state, ()):
                later = node, successor
                if new := assumed[context] & ~assumed[later] & ~mistakes:
                    wrong = sum(message for message in iter_bits(new) if not self._is_ignored(message, later))
                    mistakes |= wrong
                    assumed[later] |= new ^ wrong
                    worklist.append(later)
        if mistakes:
            raise DiscardedByMistake(mistakes)

    def keep(self, messages: int) -> None:
        """Stop discarding `messages`. The search must then start over."""
        self._kept |= messages
        for cache in self._assumed, *self._inboxes:
            cache.clear()

    def _get_origin(self, bit: int) -> tuple[int, int]:
        return self._space.renumber(bit, 0), self._space.item(bit)[1]

    def _locate(self, bit: int, key: int) -> tuple[int, Context]:
        """Return the message that `bit` is a copy of, and its context in `key`."""
        message, receiver = self._origins[bit]
        return message, (receiver, key & self._space.state_masks[receiver])

    def _is_ignored(self, message: int, context: Context, is_reachable: bool = False) -> bool:
        node, state = context
        if (is_ignored := self._tested.get((message, state))) is None:
            self._space.deadline.check()
            sender, _, content, _ = self._space.item(message)
            local = self._space.local(node, state)
            is_ignored = self._try_delivery(node, local, ("receive", sender, content), is_reachable)
            self._tested[message, state] = is_ignored
        return is_ignored

    def _try_delivery(self, node: int, local: LocalState, call: HandlerCall, is_reachable: bool) -> bool:
        """Return whether `node` ignores a message in the state `local`."""
        if not local.up:
            outcomes = () if self._space.system.budgets.restarts == 0 else self._probe(node, local, (RESTART,))
            return outcomes is not None and all(
                self._try_delivery(node, reaction.local, call, False) for _, reaction in outcomes
            )
        outcomes = (self._run if is_reachable else self._probe)(node, local, call)
        return outcomes is not None and all(
            reaction.local == local and not reaction.timer_updates and not reaction.sent for _, reaction in outcomes
        )

    def _run(self, node: int, local: LocalState, call: HandlerCall) -> Outcomes | None:
        """Like a probe, but for a call that the search is about to make anyway and can then reuse."""
        try:
            outcomes = self._space.system.runner(node, local, call, MAX_OUTCOMES)
        except (HandlerError, TooManyChoices):  # the search reports these if it gets that far
            return None
        return outcomes if len(outcomes) <= MAX_OUTCOMES else None

    @cached_property
    def _probe(self) -> Probe:
        return Probe(self._space.system)


class _MessagesToCrashedNodes(IgnoredMessages):
    def _try_delivery(self, node: int, local: LocalState, call: HandlerCall, is_reachable: bool) -> bool:
        return not local.up


def create_crash_stop_space(system: System) -> StateSpace:
    """Return a space that discards messages to crashed nodes if they can't restart, which needs no verification."""
    space = StateSpace(system)
    if system.budgets.restarts == 0:
        space.reduction = _MessagesToCrashedNodes(space)
    return space
