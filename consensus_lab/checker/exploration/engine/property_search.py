"""Evaluate properties on encoded states, memoized by the parts of the configuration that each property reads."""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import lru_cache, partial
from itertools import filterfalse
from typing import Any, cast

from consensus_lab.checker.exploration.engine.property_reads import ReadsMessages, get_reads, restrict_view
from consensus_lab.checker.exploration.engine.read_tracking import (
    METADATA,
    TrackedConfiguration,
    create_read_sets,
    project,
)
from consensus_lab.checker.exploration.engine.successors import Memo, StateSpace
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.properties import EveryStep, Property, Sometimes, check_property, has_happened

DECODE_CACHE_SIZE = 128  # decoded configurations, shared between properties


class PropertySearches(dict):
    """A memoized search for each safety or reachability property, by name. They share a decoding cache."""

    def __init__(self, space: StateSpace, properties: Sequence[Property]) -> None:
        self._arguments, decode = (space, properties), lru_cache(DECODE_CACHE_SIZE)(space.decode)
        for prop in properties:
            if not prop.eventual:
                self[prop.name] = (StepSearch if isinstance(prop, EveryStep) else PropertySearch)(space, prop, decode)

    def __reduce__(self) -> tuple[Any, ...]:
        return PropertySearches, self._arguments  # the caches can't be pickled


class PropertySearch:
    """A memoized test for states that *match*, meaning that they violate an invariant or satisfy a `sometimes`."""

    def __init__(self, space: StateSpace, prop: Property, decode: Callable[[int], Configuration]) -> None:
        self._space, self._prop, self._decode, self._cache = space, prop, decode, {}
        self._reads, self._projection = get_reads(prop), Projection(space, prop)

    @property
    def read_mask(self) -> int:
        """The bits of an encoded state that the property may read."""
        return -1 if self._reads == "messages" else ~self._space.message_mask

    def matches(self, key: int) -> bool:
        """Return whether an encoded state matches."""
        is_match = self._cache.get(self._get_signature(key))
        if is_match is None:
            is_match = self._evaluate(key)
            self._cache[self._get_signature(key)] = is_match  # evaluating may have refined the signature
        return is_match

    def _get_signature(self, key: int) -> Hashable:
        """Return a value shared by the encoded states that the property can't tell apart."""
        if self._reads == "decisions":
            return self._space.decided(key), key & self._space.proposal_mask
        return self._projection.signature(key) if self._reads == "nodes" else key

    def _evaluate(self, *keys: int) -> bool:
        """Evaluate the property, and clear the cache if it read a new field."""
        configs = [self._decode(key & self.read_mask) for key in keys]  # messages decode slowly
        if self._reads != "nodes":
            return self._is_match(configs)
        is_match = None
        with suppress(ProtocolError):
            is_match = self._is_match(map(self._projection.track, configs))
        if is_match is None:  # the proxy may have caused the error, so retry without it
            self._projection.mark_all_read()
            is_match = self._is_match(configs)
        if self._projection.refresh():
            self._cache.clear()
        return is_match

    def _is_match(self, configs: Iterable[Configuration]) -> bool:
        prop, views = self._prop, [restrict_view(self._prop, config) for config in configs]
        if isinstance(prop, EveryStep):
            return not prop.allows(*views)
        return bool(has_happened(cast(Sometimes, prop), *views) if prop.sometimes else check_property(prop, *views))


class StepSearch(PropertySearch):
    """A memoized test for steps that violate an `every_step` property."""

    def __init__(self, space: StateSpace, prop: Property, decode: Callable[[int], Configuration]) -> None:
        super().__init__(space, prop, decode)
        self._checked = set()  # (node, all local states and its inbox); together they determine that node's steps

    def find_violation(self, keys: Iterable[int]) -> tuple[int, int] | None:
        """Return the first of the expanded states `keys` that has a violating step, and where that step leads."""
        space = self._space
        for key in filterfalse(space.is_cut, keys):
            views = []
            if self._reads == "nodes":
                views = [(i, key & (inbox | ~space.message_mask)) for i, inbox in enumerate(space.inbox_masks)]
                if self._checked.issuperset(views):
                    continue
            if space.reduction and not self._allows_stuttering(key):
                raise ReadsMessages(self._prop)  # even the delivery of an ignored message matters
            for successor in space.successors(key):
                if successor != key and self._is_violated(key, successor):
                    return key, successor
            self._checked.update(views)
        return None

    def _allows_stuttering(self, key: int) -> bool:
        """Return whether the property allows a step that changes only the messages in flight."""
        with suppress(ProtocolError):
            return not self._is_violated(key, key)
        return False

    def _is_violated(self, before: int, after: int) -> bool:
        is_violated = self._cache.get((self._get_signature(before), self._get_signature(after)))
        if is_violated is None:
            is_violated = self._evaluate(before, after)
            self._cache[self._get_signature(before), self._get_signature(after)] = is_violated
        return is_violated


class Projection:
    """A projection of encoded states onto the fields that a property has read so far."""

    def __init__(self, space: StateSpace, prop: Property) -> None:
        self._space, self._metadata_reads = space, set()
        self._reads = create_read_sets(space.system, prop)
        self._size = 0
        self._reset()

    def _reset(self) -> None:
        nodes = self._space.system.nodes
        self._groups = [Memo(partial(self._get_group_id, i)) for i in nodes]
        self._indices = [{} for _ in nodes]

    def _get_group_id(self, node: int, state: int) -> int:
        """Return an ID shared by the local states of `node` that agree on the fields read."""
        values = project(self._space.local(node, state), self._reads[node])
        return self._indices[node].setdefault(values, len(self._indices[node]))

    def signature(self, key: int) -> Hashable:
        """Return a value shared by all encoded states that agree on the fields read."""
        space = self._space
        groups = [group[key & state] for group, state in zip(self._groups, space.state_masks)]
        return *groups, key & (space.proposal_mask | space.all_budgets_mask) if self._metadata_reads else 0

    def track(self, config: Configuration) -> TrackedConfiguration:
        """Wrap a configuration in a proxy that records reads."""
        return TrackedConfiguration(config, self._reads, self._metadata_reads)

    def mark_all_read(self) -> None:
        """Treat every field as read."""
        self._metadata_reads.add(METADATA)
        for reads in self._reads:
            reads |= dict.fromkeys(LocalState._fields)

    def refresh(self) -> bool:
        """Return whether new fields were read since the last call, which invalidates earlier signatures."""
        size, self._size = self._size, len(self._metadata_reads) + sum(map(len, self._reads))
        if size != self._size:
            self._reset()
        return size != self._size


class ViolationMonitor:
    """A callback that checks properties during the search, to implement `stop_on_violation`."""

    def __init__(self, space: StateSpace, searches: PropertySearches, properties: tuple[Property, ...]) -> None:
        self.found: tuple[Property, Sequence[int]] | None = None  # a property, and a state or step that violates it
        self._space = space
        safety = [prop for prop in properties if prop.name in searches and not prop.sometimes]
        self._step_searches = [(prop, searches[prop.name]) for prop in safety if isinstance(prop, EveryStep)]
        safety = [prop for prop in safety if not isinstance(prop, EveryStep)]
        self._node_searches = [(prop, searches[prop.name]) for prop in safety if get_reads(prop) == "nodes"]
        self._other_searches = [(prop, searches[prop.name]) for prop in safety if get_reads(prop) != "nodes"]
        self._seen = set()  # encoded states without their messages
        self._eventual = [prop for prop in properties if prop.eventual]

    def __call__(self, expanded: Iterable[int], new: Iterable[int]) -> bool:
        """Check the `new` states, and the steps and deadlocks of the `expanded` ones; return True on a failure."""
        self.found = self.found or next(self._find_violations(expanded, new), None)
        return self.found is not None

    def _is_new(self, key: int) -> bool:
        """Accept only the first of any encoded states that differ just in their messages."""
        count = len(self._seen)
        self._seen.add(key & ~self._space.message_mask)
        return len(self._seen) > count

    def _find_violations(self, expanded: Iterable[int], new: Iterable[int]) -> Iterator[tuple[Property, Sequence[int]]]:
        for searches, keys in (self._other_searches, new), (self._node_searches, filter(self._is_new, new)):
            for key in keys if searches else ():
                for prop, search in searches:
                    if search.matches(key):
                        yield prop, [key]
        yield from ((prop, step) for prop, search in self._step_searches if (step := search.find_violation(expanded)))
        space = self._space
        ends = new if space.network.faulty else expanded
        for key in filter(space.is_quiescent, ends if self._eventual else ()):
            yield from ((prop, [key]) for prop in self._eventual if check_property(prop, space.decode_quiescent(key)))
