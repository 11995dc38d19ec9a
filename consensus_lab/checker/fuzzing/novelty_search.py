"""A best-first search that steers toward local states it has not seen together before.

Random schedules start from scratch, so a bug that needs several unlikely steps in a row is exponentially rare. This
search keeps its progress. It pairs the effect of each step with the state of every node, counts how often each pair has
occurred, and continues from the configuration with the rarest pair. Most interleavings produce no new pair, so it gets
much deeper than breadth-first search. The idea is known as width-based or novelty search in AI planning.
"""

import random
from collections import defaultdict
from collections.abc import Sequence
from functools import lru_cache, partial
from heapq import heappop, heappush
from typing import Any

from consensus_lab.checker.exploration.engine.bounds import Deadline, OutOfTime
from consensus_lab.checker.exploration.engine.property_reads import retry_on_message_read
from consensus_lab.checker.exploration.engine.property_search import PropertySearch
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.fuzzing.shrinking import is_state_property
from consensus_lab.model.errors import TooManyChoices
from consensus_lab.model.events import Event
from consensus_lab.model.properties import Property
from consensus_lab.model.system import System

Counterexample = tuple[str, list[Event]]  # the name of the violated property, and the schedule

NEW_EFFECT_COST = 20  # in memoized steps; a new effect means calling handlers and checking properties
MAX_WORK = 500_000  # bounds memory
MAX_OUTCOMES = 100  # per handler call; systems with more are left to random sampling


class NoveltySearch:
    """A resumable search for a violation of those `properties` that can be checked on single configurations.

    It alternates between two queues. The first favors depth and prefers the newest step with any rare pair. The second
    stays broad: it prefers the oldest step whose pairs are all rare. Each finds bugs that the other misses.

    Attributes
    ----------
    events : int
        The number of steps taken so far.
    """

    def __init__(self, system: System, properties: Sequence[Property], seed: int | str) -> None:
        self._space, self._rng, self.events = StateSpace(system), random.Random(seed), 0
        self._space.max_outcomes = MAX_OUTCOMES
        self._set_properties(tuple(prop for prop in properties if is_state_property(prop, system)))
        root = self._space.encode(system.initial())
        self._parents: dict[int, Any] = {root: None}
        self._frontier = {root} if self._properties else set()
        self._queues = [(0, 0, root)], [(0, 0, root)]
        self._counts = defaultdict(lambda: [{} for _ in system.nodes])  # effect -> node -> local state -> count
        self._budget = self._turn = 0

    def resume(self, work: int, deadline: Deadline) -> Counterexample | None:
        """Continue for the equivalent of `work` memoized steps, or until the deadline."""
        self._budget, self._space.deadline = min(self._budget + work, MAX_WORK), deadline
        try:
            while self._frontier and self.events + NEW_EFFECT_COST * len(self._counts) < self._budget:
                deadline.check()
                if counterexample := self._expand(self._pop()):
                    return counterexample
        except (OutOfTime, TooManyChoices):
            self._frontier.clear()
        return None

    def _pop(self) -> int:
        self._turn = 1 - self._turn
        while (key := heappop(self._queues[self._turn])[2]) not in self._frontier:
            pass  # already taken from the other queue
        self._frontier.remove(key)
        return key

    def _expand(self, key: int) -> Counterexample | None:
        successors, parents, (deep, broad) = self._space.successors(key), self._parents, self._queues
        self.events += len(successors)
        self._rng.shuffle(successors)
        for after in successors:
            if after in parents:
                continue
            parents[after] = key
            if name := retry_on_message_read(self._properties, partial(self._check, after)):
                return name, self._trace_schedule(after)
            counts = self._count_pairs(key, after)
            self._frontier.add(after)
            heappush(deep, (min(counts), -len(parents), after))
            heappush(broad, (max(counts), len(parents), after))
        return None

    def _count_pairs(self, key: int, after: int) -> list[int]:
        """Record a step, and return how often its effect has occurred with each node's current state."""
        masks, changed = self._space.state_masks, key ^ after
        effect = after & changed & self._space.message_mask  # the messages sent, plus the new local state
        for mask in masks:
            if changed & mask:
                effect |= after & mask
        counts = []
        for mask, seen in zip(masks, self._counts[effect]):
            state = after & mask
            seen[state] = count = seen.get(state, 0) + 1
            counts.append(count)
        return counts

    def _set_properties(self, properties: tuple[Property, ...]) -> None:
        decode = lru_cache(1)(self._space.decode)
        self._properties = properties
        self._checks = [(prop.name, PropertySearch(self._space, prop, decode)) for prop in properties]

    def _check(self, key: int, properties: tuple[Property, ...]) -> str | None:
        """Return the name of a property that `key` violates, or None."""
        if properties is not self._properties:  # one of them turned out to read messages
            self._set_properties(properties)
        for name, check in self._checks:
            if check.matches(key):
                return name
        return None

    def _trace_schedule(self, key: int) -> list[Event]:
        events = []
        while (parent := self._parents[key]) is not None:
            events.append(self._space.event(parent, key))
            key = parent
        return events[::-1]
