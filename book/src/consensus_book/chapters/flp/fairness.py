"""Track how long each event of a run has waited, to tell whether a scheduler is fair.

A delivery, proposal or timeout is *pending* from the step that enables it until it happens. A *round* ends when every
event that was pending at its start has happened, so a scheduler that keeps completing rounds puts nothing off forever.
"""

from collections.abc import Iterator

from consensus_lab import Configuration, Run, Timeout
from consensus_lab.model.engine.states import Reaction
from consensus_lab.model.events import Event, without_choices

Pending = dict[Event, int]  # each pending event and the step at which it became pending, oldest first


def pending_events(run: Run) -> Pending:
    """Return the events that are pending at the end of a run."""
    *_, last = _iter_pending(run)
    return last


def find_round_boundaries(run: Run) -> list[int]:
    """Return 0 followed by each step at which a round ends."""
    boundaries = [0]
    for step, pending in enumerate(_iter_pending(run)):
        if step > 0 and is_round_over(pending, round_start=boundaries[-1]):
            boundaries.append(step)
    return boundaries


def is_round_over(pending: Pending, round_start: int) -> bool:
    """Return whether none of these events was already pending at the step `round_start`."""
    return all(since > round_start for since in pending.values())


def update_pending(pending: Pending, event: Event, reaction: Reaction, after: Configuration, step: int) -> Pending:
    """Return the pending events after `event`. New events and rearmed timers go to the back of the queue."""
    # An event can be enabled again right after it happens, as when a handler sets the timer that just fired. It then
    # counts as new. So does any other timer that this step set. A delay of None means that the timer was cleared.
    served = {without_choices(event)}
    for name, delay in reaction.timer_updates:
        if delay is not None:
            served.add(Timeout(event.node, name))
    enabled = dict.fromkeys(after.system.non_fault_events(after))
    updated = {old: since for old, since in pending.items() if old in enabled and old not in served}
    for new in enabled:
        updated.setdefault(new, step)
    return updated


def _iter_pending(run: Run) -> Iterator[Pending]:
    """Yield the pending events at the start of a run and after each step."""
    pending: Pending = dict.fromkeys(run.system.non_fault_events(run.configurations[0]), 0)
    yield pending
    for step, event in enumerate(run.events, 1):
        pending = update_pending(pending, event, run.reaction(step), run.configurations[step], step)
        yield pending
