"""Call handlers on local states and memoize the results.

A `HandlerCall` is a tuple of a handler's name and arguments, such as ``("receive", sender, message)`` or
``("crash",)``. This module also does the bookkeeping before a call: it disarms a timer that fires and marks a
restarting node as up.

Memoization and reproducible seeds both require that a handler depend only on its node's fields and its arguments, so a
sample of handler calls is repeated. In an exhaustive search, every call that iterates over a sorted dict is also
repeated in other orders; see `consensus_lab.model.values.ordering`.

Code can be edited at any time in a notebook, so results are kept only until the next run or check starts.
"""

from __future__ import annotations

import operator
from collections import Counter
from collections.abc import Callable, Generator, Hashable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from copy import copy
from functools import cached_property
from itertools import islice, zip_longest
from typing import Any, NamedTuple, NoReturn

from consensus_lab.model.errors import (
    INTERRUPTS,
    Failure,
    HandlerError,
    ProtocolError,
    TooManyChoices,
)
from consensus_lab.model.events import HandlerCall
from consensus_lab.model.faults import Links
from consensus_lab.model.local_state import LocalState, Reaction
from consensus_lab.model.message import StartSignal
from consensus_lab.model.network import Copy
from consensus_lab.model.node import MAX_CHOICES, Node
from consensus_lab.model.support import class_reload
from consensus_lab.model.support.created_fields import add_created_fields
from consensus_lab.model.support.output import CapturedOutput, ignore_breakpoints
from consensus_lab.model.values import Value, canonical_key, show, strict_equal, thaw, type_signature
from consensus_lab.model.values.ordering import Trial, require_any_order
from consensus_lab.model.values.purity import Guard

Choices = tuple[Value, ...]
Outcomes = tuple[tuple[Choices, Reaction], ...]  # every possible handler result, with its choices

MAX_OUTPUT = 2_000  # characters of printed text kept per step
MAX_CACHE_SIZE = 200_000  # entries; a larger cache costs more than it saves
INITIAL_CHECKS = 100  # this many calls are always checked
CHECK_INTERVAL = 16  # after that, one call in this many is checked
DETERMINISM_HINT = (
    "a handler must depend only on its fields and arguments: use self.choose(...) for randomness and "
    "self.set_timer(...) for time"
)


class HandlerResult(NamedTuple):
    """The result of one handler call.

    Attributes
    ----------
    choices : tuple
        The value returned by each `choose` call.
    options : tuple of tuple
        The options passed to each `choose` call.
    reaction : Reaction
        The new state and the effects.
    trial : Trial
        The sorted dicts that the handler iterated over.
    node : Node
        Kept alive so that a repeated call gets an instance with a different ``id()``.
    """

    choices: Choices
    options: tuple[Choices, ...]
    reaction: Reaction
    trial: Trial
    node: Node


def _prepare_call(node: int, local: LocalState, call: HandlerCall) -> tuple[LocalState, tuple[Any, ...]]:
    """Return the local state that the handler starts in, and the call's cache key."""
    if call[0] == "timeout":
        local = local.update(timers=tuple(timer for timer in local.timers if timer != call[1]))
    elif call[0] == "restart":
        local = local._replace(up=True)
    return local, (node, local, call, type_signature(call[1]) if call[0] in ("propose", "timeout") else None)


def _defer_choices(node: int, choices: Choices, start: Reaction) -> Reaction:
    """Postpone a `start` handler that makes choices, because a system has only one initial configuration."""
    if not choices:
        return start
    return Reaction(LocalState.create(start.local.fields, (), ())._replace(started=False), ((node, StartSignal()),), ())


def _reject_action(*_: object) -> NoReturn:
    raise ProtocolError("it can only assign fields; send, choose, decide and set timers in start")


class HandlerRunner:
    """A memoized function from a node, its local state and a handler call to the possible handler results.

    Attributes
    ----------
    sorts_dicts : bool
        Whether the dicts in fields are sorted.
    checks_order : bool
        Whether a call whose result depends on that raises `DictOrderError`.
    called : set of (int, str)
        The node and name of every handler that has run.
    invoke : callable
        Calls a handler with its arguments. A `Probe` replaces it to limit loops.
    """

    def __init__(
        self,
        classes: Sequence[type[Node]],
        names: Sequence[str],
        servers: range,
        links: Links,
        is_fifo: bool,
        halt_on_error: bool,
    ) -> None:
        self.classes, self.names, self.servers, self.links = classes, names, servers, links
        self.is_fifo, self.halt_on_error = is_fifo, halt_on_error
        self.sorts_dicts = self.checks_order = self.is_retained = False
        self.invoke: Callable[..., object] = operator.call
        self.reset()
        for cls in classes:
            class_reload.record_use(cls)
        add_created_fields(self.classes, self.servers)

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        add_created_fields(self.classes, self.servers)  # another process has its own copy of each class

    def reset(self) -> None:
        """Forget everything that was learned about the protocol's code, unless a check is using it."""
        if self.is_retained:
            return
        self._cache: dict[tuple[Any, ...], Outcomes] = {}
        self._ignored: dict[tuple[int, LocalState], set[Copy]] = {}
        # For each sampled call that makes choices, what follows each sequence of them: more options, or the result.
        self._samples: dict[tuple[Any, ...], dict[Hashable, Choices | Reaction]] = {}
        self._call_count = self._cache_size = 0
        self._defaults: dict[int, LocalState] = {}
        self._search_runners: dict[bool, HandlerRunner] = {}
        self.called: set[tuple[int, str]] = set()
        vars(self).pop("guard", None)

    @contextmanager
    def retain(self) -> Generator[None]:
        """Keep results across all the runs and searches of one check."""
        self.reset()
        before, self.is_retained = self.is_retained, True
        try:
            yield
        finally:
            self.is_retained = before

    def copy_for_search(self, sort_dicts: bool, checks_order: bool = True) -> HandlerRunner:
        """Return a new runner for an exhaustive search, which keeps its results."""
        runner = HandlerRunner(self.classes, self.names, self.servers, self.links, self.is_fifo, self.halt_on_error)
        runner.is_retained, runner.sorts_dicts, runner.checks_order = True, sort_dicts, checks_order
        return runner

    def copy_with_invoke(self, invoke: Callable[..., object]) -> HandlerRunner:
        """Return a runner that calls handlers through `invoke`."""
        runner = copy(self)
        runner.invoke, runner.guard = invoke, self.guard
        return runner

    def get_search_runner(self, sort_dicts: bool) -> HandlerRunner:
        """Return a runner for an exhaustive search: a new one, or the same one for as long as this one is retained."""
        if not self.is_retained:
            return self.copy_for_search(sort_dicts)
        runner = self._search_runners.setdefault(sort_dicts, self.copy_for_search(sort_dicts))
        runner.called = self.called
        return runner

    def __call__(self, node: int, local: LocalState, call: HandlerCall, max_outcomes: int | None = None) -> Outcomes:
        """Return every possible (choices, handler result) pair for `call` at `node`.

        There is exactly one unless the handler calls `choose`. Raise TooManyChoices if there are over `max_outcomes`.
        """
        if call[0] == "crash":
            return (((), self._crash(node, local)),)
        if call[0] in ("drop", "duplicate"):
            return (((), Reaction(local, (), ())),)
        local, key = _prepare_call(node, local, call)
        cached = self._cache.get(key)
        if cached is None:
            outcomes = self._enumerate_outcomes(node, local, call)
            if call[0] == "start":
                outcomes = [((), _defer_choices(node, *next(outcomes)))]
            cached = tuple(outcomes if max_outcomes is None else islice(outcomes, max_outcomes + 1))
            if max_outcomes is not None and len(cached) > max_outcomes:
                raise TooManyChoices
            self._cache[key] = cached
            self._limit_cache()
        return cached

    @cached_property
    def guard(self) -> Guard:
        """The context in which handlers are called, which checks that they are pure."""
        return Guard(self.classes)

    def get_ignored(self, node: int, local: LocalState) -> set[Copy]:
        """Return the in-flight messages known to have no effect on `node` in state `local`; callers add to the set.

        On a lossy network most messages have no effect, and one set difference skips them all.
        """
        return self._ignored.setdefault((node, local), set())

    def _limit_cache(self) -> None:
        self._cache_size += 1
        if self._cache_size >= MAX_CACHE_SIZE:
            self._cache_size = 0
            for cache in self._cache, self._samples, self._ignored:
                cache.clear()

    def sample(
        self, node: int, local: LocalState, call: HandlerCall, pick: Callable[[Choices], Value]
    ) -> tuple[Choices, Reaction]:
        """Return one outcome without enumerating the others; `pick(options)` makes each choice.

        `pick` is called in the same way whether or not the outcome is cached, so a seed always gives the same run.
        """
        if call[0] in ("crash", "drop", "duplicate"):
            return self(node, local, call)[0]
        local, key = _prepare_call(node, local, call)
        if (cached := self._cache.get(key)) and not cached[0][0]:  # the handler makes no choices
            return cached[0]
        tree, choices = self._samples.get(key, {}), ()
        while known := tree.get((choices, type_signature(choices))):
            if isinstance(known, Reaction):
                return choices, known
            choices += (pick(known),)
        made = [*reversed(choices)]
        result = self._call(node, local, call, lambda options: made.pop() if made else pick(options))
        self._check(node, local, call, result)
        self._limit_cache()
        if result.choices:
            self._samples[key] = tree
            for position, known in enumerate((*result.options, result.reaction)):
                prefix = result.choices[:position]
                tree[prefix, type_signature(prefix)] = known
        else:
            self._cache[key] = (((), result.reaction),)
        return result.choices, result.reaction

    def run_uncached(
        self, node: int, local: LocalState, call: HandlerCall, pick: Callable[[Choices], Value]
    ) -> Reaction:
        """Call a handler once without hashing or keeping the state, for a node that never returns to a state."""
        return self._call(node, _prepare_call(node, local, call)[0], call, pick).reaction

    def default_state(self, node_id: int) -> LocalState:
        """Return the local state of node `node_id` after ``__init__`` and before `start`."""
        if node_id not in self._defaults:
            local = self._initialize(node_id)
            self._defaults[node_id] = local.sort_dicts() if self.sorts_dicts else local
        return self._defaults[node_id]

    def _initialize(self, node_id: int) -> LocalState:
        cls = self.classes[node_id]
        local = LocalState.create(cls._read_defaults(), (), ())  # pyright: ignore[reportPrivateUsage]
        if cls.__init__ is not object.__init__:
            node = self.instantiate(node_id, local, _reject_action)
            arguments, keywords = thaw(cls.init_arguments)
            try:
                with self.guard:
                    node.__init__(*arguments, **keywords)
                if node._outbox or node._to_self or node._timer_updates or node._decisions:
                    _reject_action()
                local = node._snapshot(sort=False)
            except BaseException as error:
                raise self.wrap_error(node_id, ("__init__", *arguments), error) from error
        return local

    def start(self, node: int) -> Reaction:
        """Run the `start` handler of `node`, or send it a `StartSignal` if that handler makes choices."""
        return self(node, self.default_state(node), ("start",))[0][1]

    def get_reset_values(self, node: int) -> tuple[Value, ...]:
        """Return the values that a crash gives the non-durable fields of `node`.

        A field that `start` creates gets the value it had after `start`, or None if that depends on a choice.
        """
        cls, default = self.classes[node], self.default_state(node)
        if not cls.created_in_start:
            return default.fields
        outcomes = self(node, self.start(node).local, ("receive", node, StartSignal()))
        columns = zip(*(reaction.local.fields for _, reaction in outcomes))
        return tuple(
            first if name in cls.created_in_start and all(strict_equal(first, other) for other in rest) else value
            for name, value, (first, *rest) in zip(cls.state_defaults, default.fields, columns)
        )

    def instantiate(self, node: int, local: LocalState, choose: Callable[[Choices], Value]) -> Any:
        """Create an instance of `node` in state `local`, ready for a handler call."""
        addresses = range(len(self.classes))
        return self.classes[node]._instantiate(node, self.servers, addresses, local, choose, self.invoke)  # pyright: ignore[reportPrivateUsage]

    def wrap_error(self, node: int, call: HandlerCall, error: BaseException) -> ProtocolError:
        """Wrap a handler's exception in a ProtocolError that names the class, node and call; re-raise Ctrl-C."""
        if isinstance(error, INTERRUPTS):
            raise error
        handler, *arguments = call
        cls, name = self.classes[node].__name__, self.names[node]
        signature = f"{handler}({', '.join(map(repr, arguments))})"
        detail = error if isinstance(error, ProtocolError) else f"it {Failure.from_exception(error)}"
        is_bug = isinstance(error, Exception) and not isinstance(error, (ProtocolError, MemoryError))
        return (HandlerError if is_bug else ProtocolError)(f"{cls}, node {node} ({name}), in {signature}: {detail}")

    def _enumerate_outcomes(
        self, node: int, local: LocalState, call: HandlerCall
    ) -> Iterator[tuple[Choices, Reaction]]:
        """Yield (choices, handler result) for every sequence of choices, depth first in option order."""
        stack: list[Choices] = [()]
        while stack:
            prefix = stack.pop()
            choices, options, reaction, *_ = result = self._replay(node, local, call, prefix)
            self._check(node, local, call, result)
            yield choices, reaction
            for position in range(len(prefix), len(choices)):  # queue the untried options
                _, *others = dict.fromkeys((option, type_signature(option)) for option in options[position])
                stack += [(*choices[:position], option) for option, _ in reversed(others)]

    def _replay(
        self, node: int, local: LocalState, call: HandlerCall, prefix: Choices, trial: Trial | None = None
    ) -> HandlerResult:
        """Call a handler with the choices in `prefix`, then with the first option of each later choice."""
        remaining = iter(prefix)
        return self._call(node, local, call, lambda options: next(remaining, options[0]), trial)

    def _call(
        self,
        node_id: int,
        local: LocalState,
        call: HandlerCall,
        pick: Callable[[Choices], Value],
        trial: Trial | None = None,
    ) -> HandlerResult:
        """Call a handler once; `pick(options)` makes each choice, and `trial` orders the sorted dicts."""
        choices: list[Value] = []
        offered: list[Choices] = []

        def choose(options: Choices) -> Value:
            if len(choices) == MAX_CHOICES:
                raise ProtocolError(f"made {MAX_CHOICES} choices in one step; check for an infinite loop")
            offered.append(options)
            choices.append(pick(options))
            return choices[-1]

        node = self.instantiate(node_id, local if local.started else self.default_state(node_id), choose)
        handler, *arguments = call
        output, trial, reaction = CapturedOutput(), trial or Trial(), Reaction(local, (), ())
        try:
            if not local.failure:
                with output, trial, self.guard:
                    reaction = node._react(handler, arguments, local, self.sorts_dicts)
        except BaseException as error:  # includes SystemExit, which would otherwise look like success
            wrapped = self.wrap_error(node_id, call, error)
            if not (self.halt_on_error and (isinstance(wrapped, HandlerError) or isinstance(error, ProtocolError))):
                raise wrapped from error
            reaction = Reaction(local.update(timers=(), failure=Failure.from_exception(error)), (), ())
        if output:
            reaction = reaction._replace(output="".join(output)[:MAX_OUTPUT])
        if self.links.pairs is not None:
            reaction = reaction._replace(
                sent=tuple(pair for pair in reaction.sent if (node_id, pair[0]) in self.links.pairs)
            )
        return HandlerResult(tuple(choices), tuple(offered), reaction, trial, node)

    def _check(self, node: int, local: LocalState, call: HandlerCall, result: HandlerResult) -> None:
        """Repeat a new handler call if a determinism check is due, or if a search must try it in other orders."""

        def repeat(trial: Trial) -> str | None:
            with ignore_breakpoints():
                repeated = self._replay(node, local, call, result.choices, trial)
            return _describe_difference(self.classes[node].state_defaults, result, repeated, self.is_fifo)

        self._call_count += 1
        self.called.update((node, name) for name in result.node._called)  # pyright: ignore[reportPrivateUsage]
        is_due = self._call_count <= INITIAL_CHECKS or self._call_count % CHECK_INTERVAL == 0
        if is_due and (difference := repeat(Trial())):
            raise self.wrap_error(
                node, call, ProtocolError(f"when called twice in the same state, {difference}; {DETERMINISM_HINT}")
            )
        if result.trial.sizes and self.checks_order:
            require_any_order(f"{self.classes[node].__name__}.{call[0]}", result.trial, repeat)

    def _crash(self, node: int, local: LocalState) -> Reaction:
        """Return the result of a crash, which clears the timers and resets non-durable fields."""
        if local.failure or not local.started:
            return Reaction(local._replace(up=False), (), ())
        cls = self.classes[node]
        fields = tuple(
            value if name in cls.durable else default
            for name, default, value in zip(cls.state_defaults, self.get_reset_values(node), local.fields)
        )
        return Reaction(LocalState.create(fields, local.decisions, (), up=False), (), ())


def _describe_difference(
    field_names: Iterable[str], result: HandlerResult, repeat: HandlerResult, is_fifo: bool
) -> str | None:
    """Describe how two calls of a handler differ, or return None if they have the same effect."""
    first, second = result.reaction, repeat.reaction
    if first == second and result.options == repeat.options:
        return None
    if [*map(Counter, result.options)] != [*map(Counter, repeat.options)]:
        return "it passes different options to self.choose"
    if (failure := first.local.failure) != (other := second.local.failure):
        is_same_line = failure and other and failure[1:] == other[1:]  # the message may show a set or an address
        return None if is_same_line else "it fails in only one of the calls, or on different lines"
    for name, expected, actual in zip(field_names, first.local.fields, second.local.fields):
        if not strict_equal(expected, actual):
            return f"it sets self.{name} to {show(expected)}, and then to {show(actual)}"
    key = operator.itemgetter(0) if is_fifo else canonical_key  # the order of sends matters only within a FIFO channel
    for expected, actual in zip_longest(sorted(first.sent, key=key), sorted(second.sent, key=key)):
        if expected != actual:
            sent, resent = (f"{show(pair[1])} to {pair[0]}" if pair else "nothing" for pair in (expected, actual))
            return f"it sends {sent}, and then {resent}"
    if not strict_equal(first.local.decisions, second.local.decisions):
        return f"it decides {show(first.local.decisions)}, and then {show(second.local.decisions)}"
    if dict(first.timer_updates) != dict(second.timer_updates) or first.local != second.local:
        return f"it sets its timers to {first.timer_updates}, and then to {second.timer_updates}"
    return None
