"""Narrate the notable events of a Raft run, and recognize the playground's missions among them.

A *note* is one sentence under the picture. Its *kind* tells the browser what happened, whatever the wording.
The notes have to be true of a reader's Raft too, so they rely only on the four messages and the four given fields.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Any, Literal, NamedTuple, TypedDict

from consensus_book.chapters.replication.raft_bugs import VotesBlindly
from consensus_book.chapters.replication.raft_lab.missions import Goal
from consensus_book.chapters.replication.raft_lab.votes import Votes
from consensus_lab import Crash, Deliver, Propose, Restart, Run, Timeout
from consensus_lab.model.values.text import join_words, show
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import RequestVote, RequestVoteReply
from consensus_lab.protocols.raft.messages import NoOp

State = dict[str, Any]  # a server's fields
Item = tuple[int, Any]  # a log's (term, entry)
Kind = Goal | Literal["candidacy", "elected", "refused", "other"]

# Stand-ins for the four given fields. A reader's server may create them in `start`, and then lacks them after a crash.
BLANK = {"role": "follower", "current_term": 0, "log": (), "commit_index": 0}


class NotedEntry(TypedDict):
    """A log entry that is overwritten or lost, or that a refused candidate lacks."""

    index: int
    term: int
    command: str
    servers: list[int]  # in whose logs to mark it


class Note(TypedDict):
    """A sentence about an event."""

    time: float
    text: str
    kind: Kind
    entry: NotedEntry | None
    topic: str | None  # a note replaces the earlier ones with its topic


class _Sentence(NamedTuple):
    """A note without its time."""

    text: str
    kind: Kind = "other"
    entry: NotedEntry | None = None
    topic: str | None = None


def read_state(run: Run, step: int, node: int) -> State:
    """Return a server's fields after a step, which always include the four given ones."""
    return BLANK | run.configurations[step].state(node)


def narrate(run: Run) -> Iterator[Note]:
    """Yield a note for each election, refusal, split vote, command, commit, crash, restart, overwrite and loss."""
    narrator = _Narrator(run)
    for step, time in enumerate(run.times, 1):
        for text, kind, entry, topic in narrator.describe(step):
            yield {"time": round(time, 3), "text": text, "kind": kind, "entry": entry, "topic": topic}


class _Narrator:
    """Describes the steps of a run, which it must be given in order."""

    def __init__(self, run: Run) -> None:
        self.run = run
        self.names = run.system.names
        self.votes = Votes(run)
        self.election_ends = _find_election_ends(run)
        self.servers = [read_state(run, 0, node) for node in run.system.nodes]  # after the latest step
        self.committed: dict[int, Item] = {}  # by index, what any server has committed
        self.dropped: list[tuple[int, int, Item]] = []  # each server, index and item that has left a log
        self.refusers: dict[str, set[str]] = defaultdict(set)  # by topic

    def describe(self, step: int) -> Iterator[_Sentence]:
        """Yield what there is to say about a step."""
        event = self.run.events[step - 1]
        node = event.node
        if isinstance(event, Deliver) and isinstance(event.envelope.message, RequestVote) and self._refuses_vote(step):
            yield self._describe_refusal(step, node, event.envelope.sender, event.envelope.message)
        is_unchanged = self.run.configurations[step].has_same_state(self.run.configurations[step - 1], node)
        if is_unchanged and step not in self.election_ends and not isinstance(event, Propose):
            return
        before = self.servers[node]
        after = read_state(self.run, step, node)
        self.servers[node] = after
        yield from self._describe_event(step, before, after)
        if step in self.election_ends:
            yield from self._describe_split_vote(step, self.election_ends[step])
        yield from self._track_overwrites(node, before, after)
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
            yield _describe_restart(name, after)
        elif isinstance(event, Propose):
            yield self._describe_command(event, after)
        elif isinstance(event, Timeout) and self._asks_for_votes(step):
            yield _Sentence(f"{name} times out and asks for votes in term {term}.", "candidacy")
        elif is_leader and not was_leader:
            appended = after["log"][len(before["log"]) :]
            yield self._describe_new_leader(step, event.node, term, appended)
        elif was_leader and not is_leader:
            if term > before["current_term"] and not isinstance(event, Timeout):
                yield _Sentence(f"{name} hears of term {term} and steps down.")
            else:
                yield _Sentence(f"{name} steps down.")

    def _asks_for_votes(self, step: int) -> bool:
        return any(isinstance(message, RequestVote) for _, message in self.run.reaction(step).sent)

    def _refuses_vote(self, step: int) -> bool:
        sent = self.run.reaction(step).sent
        return any(isinstance(message, RequestVoteReply) and not message.vote_granted for _, message in sent)

    def _describe_refusal(self, step: int, voter: int, candidate: int, request: RequestVote) -> _Sentence:
        """Say why a voter says no. Refusals come too fast to read, so name all who have had the same reason."""
        name = self.names[candidate]
        entry = None
        if request.term < self.servers[voter]["current_term"]:
            reason = f", because term {request.term} is over"
        elif self._fails_log_check(voter, request):
            reason = f", because {name}'s log is behind"
            entry = self._find_missing_entry(candidate)
        elif set(self.votes.list_candidates(step, voter, request.term)) - {candidate}:
            reason = ", because a server votes only once per term"
        else:  # A reader's server may refuse when Raft wouldn't.
            reason = ""
        topic = f"{name} in term {request.term}{reason}"
        self.refusers[topic].add(self.names[voter])
        voters = join_words(sorted(self.refusers[topic]))
        return _Sentence(f"{voters} won't vote for {name}{reason}.", "refused", entry, topic)

    def _fails_log_check(self, voter: int, request: RequestVote) -> bool:
        log = self.servers[voter]["log"]
        if not log or issubclass(self.run.system.classes[voter], VotesBlindly):
            return False
        last_term, _ = log[-1]
        return (request.last_log_term, request.last_log_index) < (last_term, len(log))

    def _find_missing_entry(self, node: int) -> NotedEntry | None:
        """Return the first committed entry that a server lacks."""
        for index, item in sorted(self.committed.items()):
            if not _has_entry(self.servers[node], index, item):
                return _note_entry(index, item, self._list_holders(index, item))
        return None

    def _list_holders(self, index: int, item: Item) -> list[int]:
        return [node for node, server in enumerate(self.servers) if _has_entry(server, index, item)]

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

    def _describe_new_leader(self, step: int, leader: int, term: int, appended: Sequence[Item]) -> _Sentence:
        elected = f"{self.names[leader]} is elected leader of term {term}"
        crashed = self.run.configurations[step].crashed
        for node, server in enumerate(self.servers):
            if node != leader and server["role"] == "leader" and node not in crashed:
                rival = f"{self.names[node]} still leads term {server['current_term']}"
                return _Sentence(f"{elected}, but {rival}.", "two-leaders")
        if appended:
            entries = join_words(map(_format, appended))
            return _Sentence(f"{elected}, and appends {entries} to its log.", "elected")
        return _Sentence(f"{elected}.", "elected")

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

    def _track_overwrites(self, node: int, before: State, after: State) -> Iterator[_Sentence]:
        """Record the entries that leave a server's log, and describe those whose place another has taken."""
        for index, old in enumerate(before["log"], 1):
            if _has_entry(after, index, old):
                continue
            self.dropped.append((node, index, old))
            if index <= len(after["log"]):
                new = after["log"][index - 1]
                text = f"{self.names[node]} overwrites {_format(old)} with {_format(new)} at index {index}."
                yield _Sentence(text, "overwritten", _note_entry(index, old, [node]))

    def _track_commits(self, name: str, before: State, after: State) -> Iterator[_Sentence]:
        """Record the entries that a server commits. One that takes another's place means that the other is lost."""
        start = before["commit_index"]
        for index, item in enumerate(after["log"][start : after["commit_index"]], start + 1):
            earlier = self.committed.get(index)
            self.committed[index] = item
            if earlier is None:
                yield _Sentence(f"{name} commits {_format(item)} at index {index}.")
            elif earlier != item:
                yield self._describe_loss(index, earlier, f"{name} commits {_format(item)} in its place")

    def _track_losses(self, before: State) -> Iterator[_Sentence]:
        """Forget each committed entry of which a server has just dropped the last copy."""
        for index, item in enumerate(before["log"], 1):
            if self.committed.get(index) == item and not self._list_holders(index, item):
                del self.committed[index]
                yield self._describe_loss(index, item, "no log has it now")

    def _describe_loss(self, index: int, item: Item, evidence: str) -> _Sentence:
        servers = {node for node in self.run.system.nodes if (node, index, item) in self.dropped}
        servers.update(self._list_holders(index, item))
        text = f"{_format(item)} was committed, but it's lost: {evidence}."
        return _Sentence(text, "lost", _note_entry(index, item, sorted(servers)))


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


def _describe_restart(name: str, after: State) -> _Sentence:
    if after["log"] and after["commit_index"] == 0:
        return _Sentence(f"{name} restarts. Its entries are pale until it learns which of them are committed.")
    return _Sentence(f"{name} restarts.")


def _note_entry(index: int, item: Item, servers: list[int]) -> NotedEntry:
    term, _ = item
    return {"index": index, "term": term, "command": _format(item, no_op="no-op"), "servers": servers}


def _has_entry(server: State, index: int, item: Item) -> bool:
    log = server["log"]
    return index <= len(log) and log[index - 1] == item


def _format(item: Item, no_op: str = "a no-op (an empty entry)") -> str:
    _, entry = item
    if entry is None or isinstance(entry, NoOp):
        return no_op
    return show(getattr(entry, "command", entry))  # The book's Raft wraps a command in an entry.
