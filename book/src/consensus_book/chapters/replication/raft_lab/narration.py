"""Narrate the notable events of a Raft run, and recognize the playground's missions among them.

The notes have to be true of a reader's Raft too, so they rely only on the four messages and the four given fields.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from consensus_book.chapters.replication.raft_lab.votes import Votes
from consensus_lab import Crash, Propose, Restart, Run, Timeout
from consensus_lab.model.text import join_words, show
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import RequestVote, RequestVoteReply
from consensus_lab.protocols.raft.messages import NoOp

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

BLANK = {"role": "follower", "current_term": 0, "log": (), "commit_index": 0}  # A crash removes what `start` created.

State = dict[str, Any]
Item = tuple[int, Any]  # a log's (term, entry)


class Note(NamedTuple):
    """A sentence about an event, and the ID of the mission that the event completes, if any."""

    time: float
    text: str
    mission: str | None


def read_state(run: Run, step: int, node: int) -> State:
    """Return a server's fields after a step, which always include the four given ones."""
    return BLANK | run.configurations[step].state(node)


def narrate(run: Run) -> Iterator[Note]:
    """Yield a note for each election, split vote, command, commit, crash, restart and overwritten or lost entry."""
    names, states = run.system.names, [read_state(run, 0, i) for i in run.system.nodes]
    committed: dict[int, Item] = {}
    closings, votes = _find_closings(run), Votes(run)
    for step, (event, time) in enumerate(zip(run.events, run.times), 1):
        i, (earlier, later) = event.node, run.configurations[step - 1 : step + 1]
        if later.has_same_state(earlier, i) and step not in closings and not isinstance(event, Propose):
            continue
        before, states[i] = states[i], read_state(run, step, i)
        for text, mission in (
            *_describe_server(run, step, before, states),
            *(_describe_split(step, closings[step], names, states, votes) if step in closings else ()),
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


def _describe_split(
    step: int, term: int, names: tuple[str, ...], states: list[State], votes: Votes
) -> Iterator[tuple[str, str | None]]:
    """Describe an election that has closed, if several candidates shared the votes and none has a majority."""
    counts = Counter(vote for i in range(len(states)) for vote in votes.list_candidates(step, i, term))
    majority = len(states) // 2 + 1
    is_open = all((state["current_term"], state["role"] == "leader") < (term, True) for state in states)
    if is_open and len(counts) > 1 and max(counts.values()) < majority:
        text = join_words(f"{names[i]} has {count}" for i, count in sorted(counts.items()))
        yield f"Split vote: {text}, but it takes {majority}. The next timer to run out starts over.", "split-vote"


def _describe_server(run: Run, step: int, before: State, states: list[State]) -> Iterator[tuple[str, str | None]]:
    event, names = run.events[step - 1], run.system.names
    name, after = names[event.node], states[event.node]
    role, term = after["role"], after["current_term"]
    if isinstance(event, (Crash, Restart)):
        yield f"{name} {'crashes' if isinstance(event, Crash) else 'restarts'}.", None
    elif isinstance(event, Propose):
        is_appended = any(_format(item) == show(event.value) for item in after["log"])
        forwards = issubclass(run.system.classes[event.node], Raft)
        otherwise = " and will pass it on to a leader" if forwards else ", but isn't the leader"
        outcome = " and appends it to its log" if is_appended else otherwise * (role != "leader")
        yield f"{name} receives {show(event.value)}{outcome}.", None
    elif isinstance(event, Timeout) and any(isinstance(sent, RequestVote) for _, sent in run.reaction(step).sent):
        yield f"{name} times out and asks for votes in term {term}.", None
    elif role == "leader" != before["role"]:
        rivals = [i for i, state in enumerate(states) if i != event.node and state["role"] == "leader"]
        rivals = [i for i in rivals if i not in run.configurations[step].crashed]
        but = f", but {names[rivals[0]]} still leads term {states[rivals[0]]['current_term']}" if rivals else ""
        yield f"{name} is elected leader of term {term}{but}.", "two-leaders" if rivals else None
    elif before["role"] == "leader" != role:
        reason = f"hears of term {term} and " * (term > before["current_term"] and not isinstance(event, Timeout))
        yield f"{name} {reason}steps down.", None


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
    return "a no-op" if entry is None or isinstance(entry, NoOp) else show(getattr(entry, "command", entry))
