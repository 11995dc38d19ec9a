"""Captions for a timeline of ballots, since automatic ones are about messages, which it doesn't draw."""

from bisect import bisect
from collections.abc import Iterator

from consensus_lab import Propose, Run
from consensus_lab.text import join_words
from consensus_lab.widgets import Moment

__all__ = ["narrate_ballots"]

LAG = 0.3  # virtual time from an event to its moment, in which a new bar grows long enough to see


def narrate_ballots(run: Run) -> list[Moment]:
    """Return the key moments of a contest between Paxos proposers.

    Parameters
    ----------
    run : Run
        A run of `Synod` or of a subclass.

    Returns
    -------
    list of Moment
        The opening, the first time that a proposer gives up, retries, reaches phase 2 and decides, and the end.
    """
    opening = next((k for k, event in enumerate(run.events) if not isinstance(event, Propose)), len(run))
    proposers = [run.system.names[event.node] for event in run.events[:opening]]
    verb = "each start" if len(proposers) > 1 else "starts"
    moments = [Moment(opening, f"{join_words(proposers or ['Nobody'])} {verb} a ballot.", focus=None)]
    told = set()
    for step, name, action in _iter_actions(run):
        if opening < step < len(run) and action not in told:
            told.add(action)
            shown = min(bisect(run.times, run.times[step - 1] + LAG), len(run) - 1)
            moments.append(Moment(shown, f"{name} {action}.", focus=None))
    return [*moments, Moment("end", "", focus=None)]


def _iter_actions(run: Run) -> Iterator[tuple[int, str, str]]:
    """Yield the step, the node's name and what it does, for each step of a proposer up to the first decision."""
    for step, event in enumerate(run.events, 1):
        name = run.system.names[event.node]
        before = run.configurations[step - 1][event.node]
        after = run.configurations[step][event.node]
        if event.node in run.configurations[step].crashed:
            yield step, name, "crashes"
        elif after.decided is not None:
            yield step, name, f"gets through both phases, and decides {after.decided}"
            return
        elif before.ballot and not after.ballot:
            yield step, name, "has been outbid, so it gives up and waits"
        elif after.ballot != before.ballot and before.client_value is not None:
            yield step, name, "tries again with a higher ballot, which can interrupt the others"
        elif before.proposal is None and after.proposal is not None:
            yield step, name, "has promises from a majority, and starts phase 2"
