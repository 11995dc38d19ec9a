"""Weak fairness in a single run. A run that ends in a fair cycle stands for an infinite run that repeats it."""

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import FAULTS, Event, Timeout, without_choices
from consensus_lab.model.properties.base import RunLike, omit_delivered


def describe_fair_cycle(run: RunLike, first: int = 0) -> str | None:
    """Describe the fair cycle that ends `run` and starts at step `first` or later, or return None if there is none."""
    first = max([first, *(step for step, event in enumerate(run.events, 1) if isinstance(event, FAULTS))])
    # If the longest cycle starves an event, so does every shorter one.
    start = next((step for step in range(first, len(run)) if is_repeat(run.configurations[step], run.last)), None)
    if start is None or not _is_fair(run, start):
        return None
    count = len(run) - start
    return f"the last {f'{count} steps' if count > 1 else 'step'} can repeat forever"


def is_repeat(earlier: Configuration, later: Configuration) -> bool:
    """Return whether two configurations are equal, apart from messages to crashed nodes."""
    if earlier.with_network(later.network) != later:
        return False
    return later.crashed.issuperset(receiver for _, receiver, _, _ in earlier.network ^ later.network)


def _is_fair(run: RunLike, start: int) -> bool:
    """Return whether every event that stays enabled from step `start` on also happens."""
    starved = _find_obligations(omit_delivered(run))
    for step, event in enumerate(run.events[start:], start + 1):
        starved &= _find_obligations(run.configurations[step])
        starved.discard(without_choices(event))
        starved -= {Timeout(event.node, name) for name, after in run.reaction(step).timer_updates if after is not None}
        if not starved:
            return True
    return False


def _find_obligations(config: Configuration) -> set[Event]:
    """Return the enabled non-fault events, counting armed timers regardless of the timeout budget."""
    timeouts = (Timeout(i, name) for i, local in enumerate(config.local_states) for name in local.timers)
    return {*config.system.non_fault_events(config), *timeouts}
