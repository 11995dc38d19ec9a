"""Captions for any run of Raft's elections, since automatic ones don't count the votes.

A simulated run depends on its seed, so its captions can't be written in advance. Each term gets two:
one when its last candidate times out, and one with the tally when it ends.
"""

from collections import Counter
from collections.abc import Iterator

from consensus_lab import Configuration, Crash, Run, Timeout
from consensus_lab.model.values.text import format_count, join_words
from consensus_lab.widgets import Moment


def narrate_elections(run: Run, since: int = 0) -> list[Moment]:
    """Return the moments of a run of `Raft`: who runs in each term and how that ends, up to the next leader.

    Parameters
    ----------
    run : Run
        A run of `Raft` or of a subclass.
    since : int, default 0
        The step at which to start. If a server leads then, its crash gets a moment too.

    Returns
    -------
    list of Moment
        The last one is at the end of the run.
    """
    captions = sorted([*_iter_opening(run, since), *_iter_captions(run, since)], key=lambda caption: caption[0])
    last_step, last_caption = captions[-1]
    if any(isinstance(event, Crash) for event in run.events[last_step:]) or _has_new_term(run, last_step):
        captions.append((len(run), ""))  # The automatic caption says how the run ended.
    else:
        captions[-1] = len(run), last_caption
    return [Moment(step, caption, focus=None) for step, caption in captions]


def _iter_opening(run: Run, since: int) -> Iterator[tuple[int, str]]:
    servers = run.configurations[since]
    leader = next((node for node in run.system.nodes if servers[node].role == "leader"), None)
    if leader is None:
        yield since, "There's no leader yet, and the election timers are running."
        return
    name = run.system.names[leader]
    yield since, f"{name} is the leader of term {servers[leader].current_term}."
    if Crash(leader) in run.events[since:]:
        yield run.events.index(Crash(leader), since) + 1, f"{name} crashes, so its heartbeats stop."


def _has_new_term(run: Run, step: int) -> bool:
    term = max(server.current_term for server in run.configurations[step])
    return any(server.current_term > term for server in run.last)


def _iter_captions(run: Run, since: int) -> Iterator[tuple[int, str]]:
    """Yield the step and text of two captions for each term."""
    names = run.system.names
    first_win = _find_next_win(run, since)
    campaigns = _find_campaigns(run, since, first_win)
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

        yield end, _describe_win(run, end) or _describe_failure(run, end, term, candidates)


def _find_next_win(run: Run, since: int) -> int:
    """Return the first step after `since` in which a server becomes the leader, or else the last step."""
    return next((step for step in range(since + 1, len(run)) if _describe_win(run, step)), len(run))


def _find_campaigns(run: Run, since: int, last_step: int) -> dict[int, dict[int, int]]:
    """Return the step at which each candidate timed out, by term and then by candidate."""
    campaigns: dict[int, dict[int, int]] = {}
    for step, event in enumerate(run.events[since:last_step], since + 1):
        if isinstance(event, Timeout) and event.name == "election":
            term = run.configurations[step][event.node].current_term
            campaigns.setdefault(term, {})[event.node] = step
    return campaigns


def _count_votes(configuration: Configuration, term: int) -> Counter[int]:
    voters = [server for server in configuration if server.current_term == term and server.voted_for is not None]
    return Counter(server.voted_for for server in voters)


def _describe_win(run: Run, step: int) -> str:
    """Return a caption if a server wins in this step. It gives the votes that it has counted, not those cast."""
    node = run.events[step - 1].node
    before, after = run.configurations[step - 1][node], run.configurations[step][node]
    if after.role != "leader" or before.role == "leader":
        return ""
    votes = format_count(run.system.n // 2 + 1, "vote")
    return f"{run.system.names[node]} has {votes} out of {run.system.n}, so it leads term {after.current_term}."


def _describe_failure(run: Run, step: int, term: int, candidates: list[int]) -> str:
    configuration = run.configurations[step]
    votes = _count_votes(configuration, term)
    tally = join_words(f"{run.system.names[node]} has {format_count(votes[node], 'vote')}" for node in candidates)
    has_everyone_voted = votes.total() >= run.system.n - len(configuration.crashed)
    if has_everyone_voted and max(votes.values(), default=0) <= run.system.n // 2:
        return f"{tally}. It's a split vote, so term {term} has no leader."
    if step == len(run):
        return f"{tally}. The run stops before anyone has received a majority."
    return f"{tally}. Nobody has counted a majority in time."
