"""Narrate the notable events of a Raft run, and recognize the playground's missions among them."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from consensus_lab import Crash, Propose, Restart, Run
from consensus_lab.model import Event
from consensus_lab.protocols.raft import NoOp, RequestVote, RequestVoteReply
from consensus_lab.text import join_words, show

MISSIONS = [
    {
        "id": "split-vote",
        "title": "Split a vote",
        "hint": "Pause, and crash the leader. Make three of the others time out now, and press Play. Can you do it "
        "with only two?",
    },
    {
        "id": "two-leaders",
        "title": "Get two leaders at once",
        "hint": "A leader steps down only when it hears of a later term. Cut it off and wait.",
    },
    {
        "id": "overwritten",
        "title": "Get an entry overwritten",
        "hint": "Cut off the leader and send it a command. Wait for a new leader and send that one a command too. "
        "Then reconnect the old leader.",
    },
    {
        "id": "lost",
        "title": "Lose a committed entry",
        "hint": "Turn off “Check the candidate's log”. Crash a follower and commit a command without it. Pause, "
        "restart that follower and make it time out. Press Play, and send a command once it leads.",
    },
]

State = dict[str, Any]
Item = tuple[int, Any]  # a log's (term, entry)


class Note(NamedTuple):
    """A sentence about an event, and the ID of the mission that the event completes, if any."""

    time: float
    text: str
    mission: str | None


def narrate(run: Run) -> Iterator[Note]:
    """Yield a note for each election, split vote, command, commit, crash, restart and overwritten or lost entry."""
    names, states = run.system.names, [run.configurations[0].state(i) for i in run.system.nodes]
    committed: dict[int, Item] = {}
    closings = _find_closings(run)
    for step, (event, time) in enumerate(zip(run.events, run.times), 1):
        i, (earlier, later) = event.node, run.configurations[step - 1 : step + 1]
        if later.has_same_state(earlier, i) and step not in closings:
            continue
        before, states[i] = states[i], later.state(i)
        for text, mission in (
            *_describe_server(event, names, before, states),
            *(_describe_split(closings[step], names, states) if step in closings else ()),
            *_describe_log(names[i], before, states[i]),
            *_update_committed(committed, names[i], before, states[i], states),
        ):
            yield Note(round(time, 3), text, mission)


def _find_closings(run: Run) -> dict[int, int]:
    """Map the step at which an election's last message arrives or is lost to that election's term."""
    ends: dict[int, list[int | None]] = {}
    for record in run.message_records:
        if isinstance(message := record.envelope.message, (RequestVote, RequestVoteReply)):
            ends.setdefault(message.term, []).append(record.end)
    return {max(filter(None, steps)): term for term, steps in ends.items() if all(steps)}


def _describe_split(term: int, names: tuple[str, ...], states: list[State]) -> Iterator[tuple[str, str | None]]:
    """Describe an election that has closed, if several candidates shared the votes and none has a majority."""
    current = [state for state in states if state["current_term"] == term]
    votes = Counter(state["voted_for"] for state in current if state["voted_for"] is not None)
    majority = len(states) // 2 + 1
    is_open = all(state["current_term"] <= term for state in states) and all(s["leader"] is None for s in current)
    if is_open and len(votes) > 1 and max(votes.values()) < majority:
        counts = join_words(f"{names[i]} has {count}" for i, count in sorted(votes.items()))
        yield f"Split vote: {counts}, but it takes {majority}. The next timer to run out starts over.", "split-vote"


def _describe_server(
    event: Event, names: tuple[str, ...], before: State, states: list[State]
) -> Iterator[tuple[str, str | None]]:
    name, after = names[event.node], states[event.node]
    role, term = after["role"], after["current_term"]
    if isinstance(event, (Crash, Restart)):
        yield f"{name} {'crashes' if isinstance(event, Crash) else 'restarts'}.", None
    elif isinstance(event, Propose):
        outcome = "appends it to its log" if role == "leader" else "will pass it on to a leader"
        yield f"{name} receives {show(event.value)} and {outcome}.", None
    elif role == "candidate" and term != before["current_term"]:
        yield f"{name} times out and asks for votes in term {term}.", None
    elif role == "leader" != before["role"]:
        rivals = [i for i, state in enumerate(states) if i != event.node and state["role"] == "leader"]
        but = f", but {names[rivals[0]]} still leads term {states[rivals[0]]['current_term']}" if rivals else ""
        yield f"{name} is elected leader of term {term}{but}.", "two-leaders" if rivals else None
    elif before["role"] == "leader" != role:
        yield f"{name} hears of term {term} and steps down.", None


def _describe_log(name: str, before: State, after: State) -> Iterator[tuple[str, str | None]]:
    for index, (old, new) in enumerate(zip(before["log"], after["log"]), 1):
        if old != new:
            yield f"{name} overwrites {_format(old)} with {_format(new)} at index {index}.", "overwritten"


def _update_committed(
    committed: dict[int, Item], name: str, before: State, after: State, states: list[State]
) -> Iterator[tuple[str, str | None]]:
    """Track commits. An entry is lost once another is committed in its place, or no log has it."""
    start = before["commit_index"]
    for index, item in enumerate(after["log"][start : after["commit_index"]], start + 1):
        old, committed[index] = committed.get(index), item
        if old is None:
            yield f"{name} commits {_format(item)} at index {index}.", None
        elif old != item:
            yield f"{_format(old)} was committed, but it's lost: {name} commits {_format(item)} in its place.", "lost"
    for index, item in enumerate(before["log"], 1):
        if committed.get(index) == item and not any(item in state["log"][index - 1 : index] for state in states):
            del committed[index]
            yield f"{_format(item)} was committed, but it's lost: no log has it now.", "lost"


def _format(item: Item) -> str:
    _, entry = item
    return "a no-op" if isinstance(entry, NoOp) else show(getattr(entry, "command", entry))
