"""Captions for any run of Raft's first elections, since automatic ones don't count the votes.

A simulated run depends on its seed, so its captions can't be written in advance. Each term gets two:
one when its last candidate times out, and one with the tally when it ends.
"""

from collections import Counter
from collections.abc import Iterator

from consensus_lab import Configuration, Crash, Run, Timeout
from consensus_lab.model.text import format_count, join_words
from consensus_lab.widgets import Moment


def narrate_elections(run: Run) -> list[Moment]:
    """Return the moments of a run of `Raft`: who runs in each term and how that ends, up to the first leader."""
    captions = [(0, "There's no leader yet, and the election timers are running."), *_iter_captions(run)]
    last_step, _ = captions[-1]
    if any(isinstance(event, Crash) for event in run.events[last_step:]) or _has_new_term(run, last_step):
        captions.append((len(run), ""))  # The automatic caption says how the run ended.
    return [Moment(step, caption, focus=None) for step, caption in captions]


def _has_new_term(run: Run, step: int) -> bool:
    term = max(server.current_term for server in run.configurations[step])
    return any(server.current_term > term for server in run.last)


def _iter_captions(run: Run) -> Iterator[tuple[int, str]]:
    """Yield the step and text of two captions for each term."""
    names = run.system.names
    first_win = _find_first_win(run)
    campaigns = _find_campaigns(run, first_win)
    for term, timeouts in campaigns.items():
        # An election ends just before the first timeout of the next term. The last one ends when someone wins.
        if term + 1 in campaigns:
            end = min(campaigns[term + 1].values()) - 1
        else:
            end = first_win
        candidates = sorted(node for node, step in timeouts.items() if step <= end)
        if not candidates:
            continue
        last_timeout = max(timeouts[node] for node in candidates)
        verbs = "time out and ask" if len(candidates) > 1 else "times out and asks"
        yield last_timeout, f"{join_words(names[node] for node in candidates)} {verbs} for votes in term {term}."

        votes = _count_votes(run.configurations[end], term)
        tally = join_words(f"{names[node]} has {format_count(votes[node], 'vote')}" for node in candidates)
        yield end, f"{tally}. {_describe_result(run, end, term, votes)}"


def _find_first_win(run: Run) -> int:
    """Return the first step after which there is a leader, or else the last step."""
    for step, configuration in enumerate(run.configurations):
        if any(server.role == "leader" for server in configuration):
            return step
    return len(run)


def _find_campaigns(run: Run, last_step: int) -> dict[int, dict[int, int]]:
    """Return the step at which each candidate timed out, by term and then by candidate."""
    campaigns: dict[int, dict[int, int]] = {}
    for step, event in enumerate(run.events[:last_step], 1):
        if isinstance(event, Timeout):
            term = run.configurations[step][event.node].current_term
            campaigns.setdefault(term, {})[event.node] = step
    return campaigns


def _count_votes(configuration: Configuration, term: int) -> Counter[int]:
    voters = [server for server in configuration if server.current_term == term and server.voted_for is not None]
    return Counter(server.voted_for for server in voters)


def _describe_result(run: Run, step: int, term: int, votes: Counter[int]) -> str:
    for name, server in zip(run.system.names, run.configurations[step]):
        if server.role == "leader":
            return f"{name} has counted a majority, so it leads term {server.current_term}."
    has_everyone_voted = votes.total() == run.system.n
    if has_everyone_voted and max(votes.values()) <= run.system.n // 2:
        return f"It's a split vote, so term {term} has no leader."
    if step == len(run):
        return "The run stops here."
    return "Nobody has counted a majority in time."
