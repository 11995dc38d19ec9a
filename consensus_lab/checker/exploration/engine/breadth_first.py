"""The search loop: breadth-first search over encoded configurations."""

import sys
from contextlib import suppress
from itertools import filterfalse, islice

from consensus_lab.checker.exploration.engine.bounds import Progress
from consensus_lab.checker.exploration.engine.encoding import Parents
from consensus_lab.checker.exploration.engine.property_search import ViolationMonitor
from consensus_lab.checker.exploration.engine.search_state import SearchState
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.model.errors import TooManyChoices

MIN_OUTCOME_LIMIT = 1_000  # outcomes allowed per handler call, however small max_states is
CHUNK_SIZE = 1_000  # configurations expanded between checks of the bounds
REPORT_INTERVAL = 10_000  # configurations found between progress reports


def search_breadth_first(
    state: SearchState, max_states: int, progress: Progress | None, monitor: ViolationMonitor | None
) -> None:
    """Expand the queued configurations, level by level, until none is left or `max_states` have been found.

    After each chunk, `monitor` receives the expanded and the new states and may stop the search.
    """
    space, parents = state.space, state.parents
    level, size = list(islice(parents, state.expanded, None)), min(CHUNK_SIZE, 1 + max_states // 100)
    next_report = REPORT_INTERVAL * (len(parents) // REPORT_INTERVAL + 1)
    space.max_outcomes = max(max_states, MIN_OUTCOME_LIMIT)
    with suppress(TooManyChoices):  # like reaching max_states
        while level:
            next_level = []
            for offset in range(0, len(level), size):
                space.deadline.check()
                chunk = level[offset : offset + size]
                new = _expand(space, chunk, parents)
                if is_full := len(parents) > max_states:
                    chunk = chunk[: chunk.index(_trim(parents, max_states))]
                    new = [key for key in new if key in parents]
                next_level += new
                state.expanded += len(chunk)
                if monitor and monitor(chunk, new):
                    state.stop_reason = "violation"
                if is_full or state.stop_reason:
                    return
                if progress and len(parents) >= next_report:
                    next_report = REPORT_INTERVAL * (len(parents) // REPORT_INTERVAL + 1)
                    progress(len(parents), len(parents) - state.expanded)
            level = next_level


def _expand(space: StateSpace, keys: list[int], parents: Parents) -> list[int]:
    """Add the successors of `keys` to `parents` and return those that are new."""
    new_keys, tables, reduction = [], space.tables, space.reduction
    has_queues = not space.network.retains_messages
    keys = list(filterfalse(space.is_cut, keys)) if space.constraint else keys
    for key in keys:  # this is `StateSpace.successors`, inlined for speed
        for mask, memo in tables:
            for flip, sent in memo[key & mask]:
                if has_queues and key & space.conflict_masks[sent]:
                    sent = space.add(key, sent)
                successor = (key ^ flip) | sent
                if successor in parents or reduction and (successor := reduction.discard(successor, key)) in parents:
                    continue
                parents[successor] = key
                new_keys.append(successor)
    return new_keys


def _trim(parents: Parents, max_states: int) -> int:
    """Truncate `parents` to `max_states` entries and return the first encoded state that lost a successor."""
    key = None
    while len(parents) > max_states:
        _, key = parents.popitem()
    assert key is not None
    return key


def print_progress(found: int, remaining: int) -> None:
    """Print a progress line to standard error."""
    print(f"{found:,} configurations, {remaining:,} to go", file=sys.stderr)
