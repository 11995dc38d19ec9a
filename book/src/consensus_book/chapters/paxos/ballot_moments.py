"""Captions for a timeline of ballots, since automatic ones are about messages, which it doesn't draw."""

from bisect import bisect
from collections.abc import Iterator

from consensus_lab import Crash, Propose, Restart, Run
from consensus_lab.model.text import join_words
from consensus_lab.widgets import Moment

__all__ = ["narrate_ballots"]

FAULTS: dict[type, str] = {Crash: "crashes", Restart: "restarts"}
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
        The opening, the first time that a proposer gives up, retries, reaches phase 2 and decides, each crash or
        restart until then, and the end.
    """
    opening = next((k for k, event in enumerate(run.events) if not isinstance(event, Propose)), len(run))
    proposers = [name for name, node in zip(run.system.names, run.configurations[opening]) if node.ballot]
    verb = "each start" if len(proposers) > 1 else "starts"
    caption = f"{join_words(proposers)} {verb} a ballot." if proposers else ""
    moments = [Moment(opening, caption, focus=None)]
    actions = list(_iter_actions(run))
    told = set()
    for i, (step, name, action) in enumerate(actions):
        if action in told or not opening < step < len(run):
            continue
        if action not in FAULTS.values():
            told.add(action)
        # Stop before this node moves on, and before the next thing to tell.
        later = [k for k, other, news in actions[i + 1 :] if other == name or news not in told]
        limit = min(later, default=len(run)) - 1
        shown = min(bisect(run.times, run.times[step - 1] + LAG), limit)
        moments.append(Moment(shown, f"{name} {action}.", focus=None))
    return [*moments, Moment("end", "", focus=None)]


def _iter_actions(run: Run) -> Iterator[tuple[int, str, str]]:
    """Yield the step, the node's name and what it does, for each step of a proposer up to the first decision."""
    for step, event in enumerate(run.events, 1):
        name = run.system.names[event.node]
        before = run.configurations[step - 1][event.node]
        after = run.configurations[step][event.node]
        if type(event) in FAULTS:
            yield step, name, FAULTS[type(event)]
        elif after.decided is not None:
            yield step, name, f"gets through both phases, and decides {after.decided}"
            return
        elif before.ballot and not after.ballot:
            yield step, name, "has been outbid, so it gives up and waits"
        elif after.ballot != before.ballot and before.client_value is not None:
            yield step, name, "tries again with a higher ballot, which can interrupt the others"
        elif before.proposal is None and after.proposal is not None:
            yield step, name, "has promises from a majority, and starts phase 2"
