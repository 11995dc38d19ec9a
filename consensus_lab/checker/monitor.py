"""Evaluate properties on the configurations that a search finds, as seldom as possible.

Most configurations differ only in their messages, and most properties look only at the nodes. So a property is called
once per *view*, which is a configuration without its messages. To be sure that this is enough, it gets a configuration
that raises `ReadsMessages` if they are read. From then on, that property is called on every configuration.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable
from contextlib import suppress
from functools import partial
from typing import Any

from consensus_lab.checker.reduction import ReducedSpace
from consensus_lab.checker.search import Deadline, Search
from consensus_lab.model.conditions import Condition, EveryStep, LeadsTo, Sometimes, evaluate_condition
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError, require
from consensus_lab.model.properties import CheckResult, Property, check_property, evaluate
from consensus_lab.model.source import describe_function
from consensus_lab.model.states import LocalState
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count
from consensus_lab.model.transitions import Vector

LOSSY_MESSAGES = (
    "reading the messages in flight requires a reliable or FIFO network, got a lossy one, on which a search keeps "
    'every message in flight forever; use network="reliable" with losses=1, or test the fields of the nodes'
)


class ReadsMessages(BaseException):  # not an Exception, so that the property can't catch it by accident
    """Raised when a property reads the messages in flight. A search that discards any must start over and keep them."""


class _HiddenMessages(Configuration):
    @property
    def vector(self) -> Vector:
        raise ReadsMessages


class _Ending(_HiddenMessages):
    def is_quiescent(self) -> bool:
        return True  # the search has established that, so the property needn't look


def get_view(vector: Vector) -> Hashable:
    """Return everything in a configuration but its messages."""
    return *[site.local for site in vector[:-1]], vector[-1]


def is_idle(vector: Vector, timers: bool = True) -> bool:
    """Return whether nothing is sure to happen in a configuration, with or without counting its armed `timers`.

    A lossy network may lose every message, apart from the signal that starts a node.
    """
    space = vector[0].space
    for site in vector[:-1]:
        state = site.local.snapshot
        expects_delivery = not state.started if space.network.faulty else site.inbox
        if (timers and state.timers) or (state.up and expects_delivery):
            return False
    return all(event in vector[-1].proposals or not vector[node].local.up for node, event in space.planned.items())


class Summarizer:
    """Like `get_view`, but leaves out timers and all but the given `fields`, so that more configurations look alike."""

    def __init__(self, fields: tuple[str, ...]) -> None:
        self._fields = fields
        self._by_state: dict[LocalState, int] = {}
        self._by_contents: dict[Hashable, int] = {}

    def summarize(self, vector: Vector) -> Hashable:
        """Return the environment of a configuration, and a number that stands for each node."""
        known = self._by_state
        return *[known.get(site.local) or self._number(site.local) for site in vector[:-1]], vector[-1]

    def _number(self, local: LocalState) -> int:
        state = local.snapshot
        contents = state.decisions, state.failure, state.up, *map(local.fields.get, self._fields)
        number = self._by_state[local] = self._by_contents.setdefault(contents, len(self._by_contents) + 1)
        return number


class Predicate:
    """One of the functions of a property, as a memoized test of state vectors.

    Parameters
    ----------
    prop : Property
        The property.
    function : function of one or two Configurations
        The function. It must call the property through `evaluate`.
    system : System
        The system that the configurations belong to.
    deadline : Deadline
        Once it has passed, calling the function raises OutOfTime.
    at_endings : bool
        Whether the configurations are known to be idle. On a lossy network, they have then lost their messages.

    Attributes
    ----------
    reads_messages : bool
        Whether the function has been seen to read the messages in flight.
    fields : tuple of str, or None
        The only fields that it reads, if its property says so.
    """

    def __init__(
        self, prop: Property, function: Callable[..., Any], system: System, deadline: Deadline, at_endings: bool = False
    ) -> None:
        self.prop, self.reads_messages = prop, False
        self._function, self._system, self._deadline, self._at_endings = function, system, deadline, at_endings
        self.fields: tuple[str, ...] | None = vars(type(prop)).get("_fields_read")
        self._summarize = get_view if self.fields is None else Summarizer(self.fields).summarize
        self._results: dict[Hashable, bool] = {}

    def __call__(self, *vectors: Vector) -> bool:
        """Return whether the function's result is true."""
        key = vectors if self.reads_messages else tuple(map(self._summarize, vectors))
        result = self._results.get(key)
        if result is None:
            self._deadline.check()
            try:
                result = self._results[key] = bool(self._function(*map(self._present, vectors)))
            except ReadsMessages:
                if self._system.network.faulty and not self._at_endings:  # an ending has lost its messages
                    raise ProtocolError(f"{self.prop.name}: {LOSSY_MESSAGES}") from None
                if isinstance(vectors[0][0].space, ReducedSpace):
                    raise
                self.reads_messages = True
                return self(*vectors)
        return result

    def _present(self, vector: Vector) -> Configuration:
        if not self.reads_messages:
            return (_Ending if self._at_endings else _HiddenMessages)(self._system, vector)
        configuration = Configuration(self._system, vector)
        return configuration.with_messages(()) if self._at_endings and self._system.network.faulty else configuration


def create_test(prop: Property, system: System, deadline: Deadline) -> Predicate:
    """Return the test for what settles a property: a violating configuration, step or ending, or else a witness."""
    if isinstance(prop, EveryStep):
        return Predicate(prop, lambda before, after: not prop.allows(before, after), system, deadline)
    if isinstance(prop, Sometimes):
        return Predicate(prop, partial(evaluate, prop, prop.happens), system, deadline)
    return Predicate(prop, partial(check_property, prop), system, deadline, at_endings=prop.eventual)


class Monitor:
    """Follows a `search`, and finds the first configuration that settles each of the `properties`.

    Attributes
    ----------
    found : dict of str to list of state vector
        For each property that is settled, a configuration, or the two ends of a step.
    stuck : dict of str to dict
        For each eventual property, its *endings*: the idle configurations that violate it, as keys in the order found.
    """

    def __init__(self, search: Search, system: System, properties: list[Property], deadline: Deadline) -> None:
        tests = [create_test(prop, system, deadline) for prop in properties if not isinstance(prop, LeadsTo)]
        self._search, self._ending_tests = search, [test for test in tests if test.prop.eventual]
        self._step_tests = [test for test in tests if isinstance(test.prop, EveryStep)]
        self._state_tests = [test for test in tests if test not in self._ending_tests + self._step_tests]
        self._states_checked = self._steps_checked = 0
        self.found: dict[str, list[Vector]] = {}
        self.stuck: dict[str, dict[Vector, None]] = {test.prop.name: {} for test in self._ending_tests}
        # The first configuration with each view, and with each *outcome*: the environment, and each node's decisions,
        # failure and whether it is up. A test that reads no fields, such as Agreement, needs only one call per outcome.
        self._views: dict[Hashable, Vector] = {}
        self._outcomes: dict[Hashable, Vector] = {}
        self._get_outcome = Summarizer(()).summarize

    def catch_up(self) -> None:
        """Check whatever the search has found since the last call."""
        queue, is_lossy = self._search.queue, self._search.space.network.faulty
        field_tests = [test for test in self._state_tests if test.fields != ()]
        for vector in queue[self._states_checked :]:
            is_new_view = self._views.setdefault(get_view(vector), vector) is vector
            is_new_outcome = is_new_view and self._outcomes.setdefault(self._get_outcome(vector), vector) is vector
            for test in self._state_tests if is_new_outcome else field_tests:
                if (is_new_view or test.reads_messages) and test.prop.name not in self.found and test(vector):
                    self.found[test.prop.name] = [vector]
            if is_new_view and is_lossy:
                self._check_ending(vector)
            self._states_checked += 1
        for vector in queue[self._steps_checked : self._search.expanded]:
            for test in self._step_tests:
                if test.prop.name not in self.found:
                    self._check_steps(test, vector)
            if not is_lossy:
                self._check_ending(vector)
            self._steps_checked += 1

    def _check_ending(self, vector: Vector) -> None:
        if self._ending_tests and is_idle(vector) and not self._search.is_cut(vector):
            for test in self._ending_tests:
                if test(vector):
                    self.stuck[test.prop.name][vector] = None

    def _check_steps(self, test: Predicate, vector: Vector) -> None:
        if isinstance(self._search.space, ReducedSpace) and not _allows_stuttering(test, vector):
            raise ReadsMessages  # even the delivery of an ignored message matters
        for _, after in self._search.list_steps(vector):
            if after != vector and test(vector, after):
                self.found[test.prop.name] = [vector, after]
                return


def _allows_stuttering(test: Predicate, vector: Vector) -> bool:
    """Return whether a property of steps allows one that changes only the messages in flight."""
    with suppress(ProtocolError):
        return not test(vector, vector)
    return False


class Constraint(Property):
    """The `bound` and `capacity` of a search, like a ``CONSTRAINT`` in TLC; see Lamport, *Specifying Systems*, 14.3.

    It is a property so that it is guarded and memoized like one. A configuration that violates it is *cut off*.
    """

    name = "bound"

    def __init__(self, system: System, bound: Condition | None, capacity: int | None) -> None:
        example = "try bound=lambda c: all(node.term <= 3 for node in c)"
        require(bound is None or callable(bound), "bound must be a function of a configuration", bound, example)
        is_valid = capacity is None or type(capacity) is int and capacity > 0
        require(is_valid, "capacity must be a positive integer or None", capacity)
        if capacity and system.network.faulty:
            raise ProtocolError(
                f"capacity requires a reliable or FIFO network, got {system.network}, on which resending a message "
                "takes no space; use bound to limit the fields that make messages differ"
            )
        self.bound, self.capacity = bound, capacity

    def __str__(self) -> str:
        parts = [f"at most {format_count(self.capacity, 'message')} per channel"] if self.capacity else []
        return ", ".join([*parts, *([f"bounded by {describe_function(self.bound)}"] if self.bound else [])])

    def check(self, configuration: Configuration) -> CheckResult:
        """Return None if `configuration` is within the bound."""
        if self.capacity:
            for site in configuration.vector[:-1]:
                lengths = Counter(packet.sender for packet in site.inbox if packet.sender != packet.receiver)
                if max(lengths.values(), default=0) > self.capacity:
                    return (), "raise capacity"
        return None if not self.bound or evaluate_condition(self.bound, configuration) else ((), "loosen bound")
