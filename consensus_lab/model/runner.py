"""Remember how each state of a node reacts to each event, so that a handler runs once for each.

That is valid only if a handler depends on nothing but its node's fields and its arguments, which reproducible seeds
need too. So a sample of calls is repeated, to see whether the result changes. If dicts are sorted, every call that
iterates over one is also repeated in other orders; see `consensus_lab.model.ordering`.
"""

from __future__ import annotations

import operator
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import islice, zip_longest

from consensus_lab.model.debugging import ignore_breakpoints
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver, Event
from consensus_lab.model.handlers import Handlers, Invoke, describe_call, describe_changed_field
from consensus_lab.model.messages import Envelope, StartSignal
from consensus_lab.model.node import Options, Pick
from consensus_lab.model.ordering import Trial, canonical_key, require_any_order
from consensus_lab.model.parameters import Parameters
from consensus_lab.model.states import ERASED, LocalState, NodeSnapshot, Reaction
from consensus_lab.model.text import show
from consensus_lab.model.values import Snapshot, freeze, thaw

INITIAL_REPEATS = 100  # this many calls are always repeated
REPEAT_INTERVAL = 16  # after that, one call in this many is
MAX_START_OUTCOMES = 1_000  # compared to find the fields that no choice affects
DETERMINISM_HINT = (
    "a handler must depend only on its fields and arguments: use self.choose(...) for randomness and "
    "self.set_timer(...) for time"
)


class TooManyChoices(Exception):
    """Raised when a handler has more outcomes than a search allows, which leaves the search incomplete."""


def pick_first(options: Options) -> int:
    """Choose the first option."""
    return 0


def pick_indices(indices: Iterable[int], then: Pick = pick_first) -> Pick:
    """Return a function that chooses the options at `indices` in turn, or calls `then` if it has no valid index."""
    remaining = iter(indices)

    def pick(options: Options) -> int:
        index = next(remaining, -1)
        return index if 0 <= index < len(options) else then(options)

    return pick


def pick_values(snapshots: Iterable[Snapshot]) -> Pick:
    """Return a function that chooses the given values, in turn, or the first option if one isn't offered."""
    remaining = iter(snapshots)
    return lambda options: options.index(value) if (value := next(remaining, options[0])) in options else 0


class Runner(Handlers):
    """The code of the nodes of a system, memoized. Equal states are one `LocalState`, which holds its reactions.

    Attributes
    ----------
    checks_order : bool
        Whether a call that depends on the order of a sorted dict raises `OrderMatters`.
    max_reactions : int or None
        An event with more reactions than this raises `TooManyChoices`.
    invoke : callable
        Calls a handler with its arguments. A probe replaces it to limit loops.
    call_count : int
        The number of results that have been memoized.
    """

    def __init__(self, system: Parameters, sorts_dicts: bool = False, halts_on_bugs: bool = False) -> None:
        super().__init__(system, sorts_dicts, halts_on_bugs)
        self.checks_order, self.call_count = True, 0
        self.max_reactions: int | None = None
        self.invoke: Invoke = operator.call
        self.states: dict[tuple[int, NodeSnapshot], LocalState] = {}
        self._starts: dict[int, Reaction] = {}

    def intern(self, local: LocalState) -> LocalState:
        """Return the one state that is equal to `local`, which must not belong to another runner."""
        return self.states.setdefault((local.node, local.snapshot), local)

    def start(self, node: int) -> Reaction:
        """Return the result of a node's `start` handler.

        A system has only one initial configuration. So if the handler makes choices, it is put off until an event can
        record them: the node sends itself a `StartSignal`.
        """
        if node not in self._starts:
            signal = Deliver(Envelope(node, node, StartSignal()))
            reaction = self.sample(self.get_blank(node), signal, pick_first)
            if reaction.picks:
                waiting = self.intern(LocalState(node, self._create_waiting_snapshot(reaction.local, signal)))
                reaction = Reaction(signal, waiting, (signal.envelope,))
            self._starts[node] = reaction
        return self._starts[node]

    def react(self, local: LocalState, event: Event) -> tuple[Reaction, ...]:
        """Return a node's reaction to an event for every sequence of choices. Without `choose`, there is just one."""
        reactions = local.reactions.get(event)
        if reactions is None:
            limit = self.max_reactions
            reactions = tuple(islice(self._iter_reactions(local, event), limit and limit + 1))
            if limit and len(reactions) > limit:
                raise TooManyChoices
            local.reactions[event] = reactions
        return reactions

    def ignores(self, local: LocalState, event: Event) -> bool:
        """Return whether an event has no effect on a node, whatever its handler chooses."""
        return all(reaction.is_ignored for reaction in self.react(local, event))

    def sample(self, local: LocalState, event: Event, pick: Pick) -> Reaction:
        """Return one reaction to an event, with `pick` making each choice.

        `pick` is called in the same way whether or not the reaction is known, so a seed always gives the same run.
        """
        # `outcomes` is a tree, keyed by the indices chosen so far. A branch is a tuple of options and a leaf is a
        # reaction. Follow it as far as it is known, and call the handler only if that doesn't reach a leaf.
        path: tuple[int, ...] = ()
        while isinstance(known := local.outcomes.get((event, path)), tuple):
            path += (pick(known),)
        if known is not None:
            return known
        reaction = self._call_and_check(local, event, pick_indices(path, pick))
        if reaction.local is not local:
            reaction.local = self.intern(reaction.local)
        path = ()
        for options, index in reaction.picks:
            local.outcomes[event, path] = options
            path += (index,)
        local.outcomes[event, path] = reaction
        return reaction

    def _create_waiting_snapshot(self, started: LocalState, signal: Deliver) -> NodeSnapshot:
        """Return the state of a node that has yet to start, given one of the states that it can start in.

        Its fields have their defaults. A field that `start` creates has none, so it has the value that every choice
        gives it, or else it is absent.
        """
        blank = self.get_blank(started.node)
        certain = {name: value for name, value in started.fields.items() if name not in blank.fields}
        for count, reaction in enumerate(self._iter_reactions(blank, signal)):
            if count == MAX_START_OUTCOMES:
                certain = {}
            if not reaction.local.snapshot.failure:
                fields = reaction.local.fields
                certain = {name: value for name, value in certain.items() if fields.get(name, ERASED) == value}
            if not certain:
                break
        known = blank.fields | certain
        names = started.snapshot.names
        snapshot = NodeSnapshot(names, tuple([known.get(name, ERASED) for name in names]), started=False)
        return snapshot.freeze_again(sort=True) if self.sorts_dicts else snapshot

    def _iter_reactions(self, local: LocalState, event: Event) -> Iterator[Reaction]:
        """Try every sequence of choices, depth first and in the order of the options."""
        prefixes: list[tuple[int, ...]] = [()]
        while prefixes:
            prefix = prefixes.pop()
            reaction = self.sample(local, event, pick_indices(prefix))
            yield reaction
            path = tuple([index for _, index in reaction.picks])
            for position in range(len(prefix), len(path)):
                options, _ = reaction.picks[position]
                first_index = {option: index for index, option in reversed([*enumerate(options)])}  # skips duplicates
                untried = [index for index in first_index.values() if index != 0]  # this call chose option 0
                prefixes += [(*path[:position], index) for index in sorted(untried, reverse=True)]

    def _call_and_check(self, local: LocalState, event: Event, pick: Pick) -> Reaction:
        """Call a handler, and repeat the call if that is due, or if it has to be tried in other orders."""
        reaction = self.call(local, event, pick, trial := Trial(), self.invoke)
        chosen = [options[index] for options, index in reaction.picks]

        def repeat(other: Trial) -> str | None:
            with ignore_breakpoints():
                again = self.call(local, event, pick_values(chosen), other, self.invoke)
            return describe_difference(reaction, again, self.system.network.ordered)

        self.call_count += 1
        is_due = self.call_count <= INITIAL_REPEATS or self.call_count % REPEAT_INTERVAL == 0
        if is_due and (difference := repeat(Trial())):
            error = ProtocolError(f"when called twice in the same state, {difference}; {DETERMINISM_HINT}")
            raise self.wrap_error(local.node, describe_call(event), error)
        if trial.sizes and self.checks_order:
            require_any_order(self.system.classes[local.node].__name__, trial, repeat)
        return reaction


def describe_difference(first: Reaction, second: Reaction, is_fifo: bool) -> str | None:
    """Describe how two calls of a handler differ, or return None if they have the same effect."""
    one, other = first.local.snapshot, second.local.snapshot
    if [Counter(options) for options, _ in first.picks] != [Counter(options) for options, _ in second.picks]:
        return "it passes different options to self.choose"
    if one.failure != other.failure:  # the message may show a set or an address
        is_same_line = one.failure and other.failure and one.failure[1:] == other.failure[1:]
        return None if is_same_line else "it fails in only one of the calls, or on different lines"
    if difference := describe_changed_field(one, other):
        return difference
    if first.envelopes != second.envelopes:
        for pair in zip_longest(_sort_sent(first, is_fifo), _sort_sent(second, is_fifo)):
            if pair[0] != pair[1]:
                sent, resent = (f"{show(e.message)} to {e.receiver}" if e else "nothing" for e in pair)
                return f"it sends {sent}, and then {resent}"
    if one.decisions != other.decisions:
        decided, again = (show(tuple(map(thaw, snapshot.decisions))) for snapshot in (one, other))
        return f"it decides {decided}, and then {again}"
    if one.timers != other.timers or _get_delays(first) != _get_delays(second):
        return f"it sets its timers to {first.timer_updates}, and then to {second.timer_updates}"
    return None


def _sort_sent(reaction: Reaction, is_fifo: bool) -> list[Envelope]:
    """Sort the messages of a reaction. The order in which they were sent matters only within a FIFO channel."""
    return sorted(reaction.envelopes, key=lambda e: (e.receiver, () if is_fifo else canonical_key(e.message)))


def _get_delays(reaction: Reaction) -> dict[Snapshot, float | None]:
    return {freeze(name): delay for name, delay in reaction.timer_updates}
