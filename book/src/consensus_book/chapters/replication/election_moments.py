"""Captions for any run of Raft's first elections, since automatic ones don't count the votes."""

from collections.abc import Iterator

from consensus_lab import Crash, Run, Timeout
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
    names, configurations = run.system.names, run.configurations
    won = next((k for k, c in enumerate(configurations) if any(server.role == "leader" for server in c)), len(run))
    campaigns: dict[int, dict[int, int]] = {}  # by term: the step at which each candidate timed out
    for k, event in enumerate(run.events[:won], 1):
        if isinstance(event, Timeout):
            campaigns.setdefault(configurations[k][event.node].current_term, {})[event.node] = k
    for term, steps in campaigns.items():
        end = min(campaigns[term + 1].values()) - 1 if term + 1 in campaigns else won
        if not (steps := {node: k for node, k in steps.items() if k <= end}):
            continue
        verbs = "time out and ask" if len(steps) > 1 else "times out and asks"
        candidates = join_words(names[node] for node in sorted(steps))
        yield max(steps.values()), f"{candidates} {verbs} for votes in term {term}."

        servers = configurations[end]
        votes = [server.voted_for for server in servers if server.current_term == term]
        tally = join_words([f"{names[node]} has {format_count(votes.count(node), 'vote')}" for node in sorted(steps)])
        if leaders := [(name, server.current_term) for name, server in zip(names, servers) if server.role == "leader"]:
            ending = "{} has counted a majority, so it leads term {}.".format(*leaders[0])
        elif len(votes) - votes.count(None) == len(names) and max(map(votes.count, votes)) <= len(names) // 2:
            ending = f"It's a split vote, so term {term} has no leader."
        else:
            ending = "The run stops here." if end == len(run) else "Nobody has counted a majority in time."
        yield end, f"{tally}. {ending}"
