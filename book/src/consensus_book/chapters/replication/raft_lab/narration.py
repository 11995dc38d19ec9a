"""Narrate the notable events of a Raft run, and recognize the playground's missions among them.

A *note* is one sentence under the picture. A *mission* is a goal for the reader, which is done once a note names it.
The notes have to be true of a reader's Raft too, so they rely only on the four messages and the four given fields.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple, TypedDict

from consensus_book.chapters.replication.raft_lab.votes import Votes
from consensus_lab import Crash, Propose, Restart, Run, Timeout
from consensus_lab.model.values.text import join_words, show
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import RequestVote, RequestVoteReply
from consensus_lab.protocols.raft.messages import NoOp

State = dict[str, Any]  # a server's fields
Item = tuple[int, Any]  # a log's (term, entry)

# Stand-ins for the four given fields. A reader's server may create them in `start`, and then lacks them after a crash.
BLANK = {"role": "follower", "current_term": 0, "log": (), "commit_index": 0}


class Mission(TypedDict):
    """Something for the reader to bring about."""

    id: str
    title: str
    hint: str


MISSIONS: list[Mission] = [
    {
        "id": "split-vote",
        "title": "Split a vote",
        "hint": "Pause, and crash the leader. Make three of the others time out now, and press Play. Can you do it "
        "with only two?",
    },
    {
        "id": "two-leaders",
        "title": "Get two leaders at once",
        "hint": "A leader steps down only when it hears of a later term. Cut it off, and wait for the others to "
        "elect a new one. That takes a majority, so restart any that have crashed.",
    },
    {
        "id": "overwritten",
        "title": "Get an entry overwritten",
        "hint": "Get two leaders, as in mission 2. Click each of them and send it a command. Then reconnect the old "
        "leader. Its entry is overwritten, though it may retry that command afterward.",
    },
    {
        "id": "lost",
        "title": "Lose a committed entry",
        "hint": "Voters refuse a candidate whose log is behind. Turn off “Check the candidate's log,” below, to start "
        "over without that rule. Crash a follower and commit a command. Pause, restart it, make it time out, and send "
        "a command once it leads.",
    },
]


class Note(TypedDict):
    """A sentence about an event."""

    time: float
    text: str
    mission: str | None  # the ID of the mission that the event completes


class _Sentence(NamedTuple):
    """A note without its time."""

    text: str
    mission: str | None = None


def read_state(run: Run, step: int, node: int) -> State:
    """Return a server's fields after a step, which always include the four given ones."""
    return BLANK | run.configurations[step].state(node)


def narrate(run: Run) -> Iterator[Note]:
    """Yield a note for each election, split vote, command, commit, crash, restart and overwritten or lost entry."""
    narrator = _Narrator(run)
    for step, time in enumerate(run.times, 1):
        for text, mission in narrator.describe(step):
            yield {"time": round(time, 3), "text": text, "mission": mission}


class _Narrator:
    """Describes the steps of a run, which it must be given in order."""

    def __init__(self, run: Run) -> None:
        self.run = run
        self.names = run.system.names
        self.votes = Votes(run)
        self.election_ends = _find_election_ends(run)
        self.servers = [read_state(run, 0, node) for node in run.system.nodes]  # after the latest step
        self.committed: dict[int, Item] = {}  # by index, what any server has committed

    def describe(self, step: int) -> Iterator[_Sentence]:
        """Yield what there is to say about a step."""
        event = self.run.events[step - 1]
        node = event.node
        is_unchanged = self.run.configurations[step].has_same_state(self.run.configurations[step - 1], node)
        if is_unchanged and step not in self.election_ends and not isinstance(event, Propose):
            return
        before = self.servers[node]
        after = read_state(self.run, step, node)
        self.servers[node] = after
        yield from self._describe_event(step, before, after)
        if step in self.election_ends:
            yield from self._describe_split_vote(step, self.election_ends[step])
        yield from _describe_overwrites(self.names[node], before, after)
        yield from self._track_commits(self.names[node], before, after)
        yield from self._track_losses(before)

    def _describe_event(self, step: int, before: State, after: State) -> Iterator[_Sentence]:
        event = self.run.events[step - 1]
        name = self.names[event.node]
        term = after["current_term"]
        was_leader = before["role"] == "leader"
        is_leader = after["role"] == "leader"
        if isinstance(event, Crash):
            yield _Sentence(f"{name} crashes.")
        elif isinstance(event, Restart):
            yield _Sentence(f"{name} restarts.")
        elif isinstance(event, Propose):
            yield self._describe_command(event, after)
        elif isinstance(event, Timeout) and self._asks_for_votes(step):
            yield _Sentence(f"{name} times out and asks for votes in term {term}.")
        elif is_leader and not was_leader:
            yield self._describe_new_leader(step, event.node, term)
        elif was_leader and not is_leader:
            if term > before["current_term"] and not isinstance(event, Timeout):
                yield _Sentence(f"{name} hears of term {term} and steps down.")
            else:
                yield _Sentence(f"{name} steps down.")

    def _asks_for_votes(self, step: int) -> bool:
        return any(isinstance(message, RequestVote) for _, message in self.run.reaction(step).sent)

    def _describe_command(self, event: Propose, after: State) -> _Sentence:
        command = show(event.value)
        receives = f"{self.names[event.node]} receives {command}"
        if any(_format(item) == command for item in after["log"]):
            return _Sentence(f"{receives} and appends it to its log.")
        if after["role"] == "leader":
            return _Sentence(f"{receives}.")
        if issubclass(self.run.system.classes[event.node], Raft):
            return _Sentence(f"{receives} and will pass it on to a leader.")
        return _Sentence(f"{receives}, but isn't the leader.")

    def _describe_new_leader(self, step: int, leader: int, term: int) -> _Sentence:
        elected = f"{self.names[leader]} is elected leader of term {term}"
        crashed = self.run.configurations[step].crashed
        for node, server in enumerate(self.servers):
            if node != leader and server["role"] == "leader" and node not in crashed:
                rival = f"{self.names[node]} still leads term {server['current_term']}"
                return _Sentence(f"{elected}, but {rival}.", "two-leaders")
        return _Sentence(f"{elected}.")

    def _describe_split_vote(self, step: int, term: int) -> Iterator[_Sentence]:
        """Describe an election that has ended, if several candidates shared the votes and none has a majority."""
        for server in self.servers:
            has_won = server["current_term"] == term and server["role"] == "leader"
            if has_won or server["current_term"] > term:
                return
        counts = Counter[int]()
        for voter in self.run.system.nodes:
            counts.update(self.votes.list_candidates(step, voter, term))
        majority = len(self.servers) // 2 + 1
        if len(counts) > 1 and max(counts.values()) < majority:
            tally = join_words(f"{self.names[candidate]} has {count}" for candidate, count in sorted(counts.items()))
            text = f"Split vote: {tally}, but it takes {majority}. The next timeout starts a new election."
            yield _Sentence(text, "split-vote")

    def _track_commits(self, name: str, before: State, after: State) -> Iterator[_Sentence]:
        """Record the entries that a server commits. One that takes another's place means that the other is lost."""
        start = before["commit_index"]
        for index, item in enumerate(after["log"][start : after["commit_index"]], start + 1):
            earlier = self.committed.get(index)
            self.committed[index] = item
            if earlier is None:
                yield _Sentence(f"{name} commits {_format(item)} at index {index}.")
            elif earlier != item:
                text = f"{_format(earlier)} was committed, but it's lost: {name} commits {_format(item)} in its place."
                yield _Sentence(text, "lost")

    def _track_losses(self, before: State) -> Iterator[_Sentence]:
        """Forget each committed entry of which a server has just dropped the last copy."""
        for index, item in enumerate(before["log"], 1):
            if self.committed.get(index) == item and not any(_has_entry(other, index, item) for other in self.servers):
                del self.committed[index]
                yield _Sentence(f"{_format(item)} was committed, but it's lost: no log has it now.", "lost")


def _find_election_ends(run: Run) -> dict[int, int]:
    """Map the step at which an election's last message arrives or is lost to that election's term."""
    last_steps: dict[int, int] = {}  # by term
    unfinished = set()
    for record in run.message_records:
        message = record.envelope.message
        if not isinstance(message, (RequestVote, RequestVoteReply)):
            continue
        if record.end is None:
            unfinished.add(message.term)
        else:
            last_steps[message.term] = max(record.end, last_steps.get(message.term, 0))
    return {step: term for term, step in last_steps.items() if term not in unfinished}


def _describe_overwrites(name: str, before: State, after: State) -> Iterator[_Sentence]:
    for index, (old, new) in enumerate(zip(before["log"], after["log"]), 1):
        if old != new:
            yield _Sentence(f"{name} overwrites {_format(old)} with {_format(new)} at index {index}.", "overwritten")


def _has_entry(server: State, index: int, item: Item) -> bool:
    log = server["log"]
    return index <= len(log) and log[index - 1] == item


def _format(item: Item) -> str:
    _, entry = item
    if entry is None or isinstance(entry, NoOp):
        return "a no-op"
    return show(getattr(entry, "command", entry))  # The book's Raft wraps a command in an entry.
