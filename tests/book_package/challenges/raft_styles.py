"""Correct Raft servers that differ from the book's solution in every way that the tasks allow."""

from dataclasses import dataclass
from typing import NamedTuple

from consensus_lab import Node
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply


class Frugal(Node):
    """Append a no-op, send one entry per message and only with heartbeats, back up by one, and reject silently.

    The timeouts are staggered instead of random, and some names are ones that a grader might want for itself.
    """

    role: str = "follower"
    current_term: int = 0
    log: tuple = ()
    commit_index: int = 0
    elections: dict = {}  # the vote in each term
    supporters: list = []
    base: list = []  # for each server, how many entries it is thought to have
    acknowledged: list = []

    durable = ("current_term", "elections", "log", "commit_index")

    def start(self):
        self.set_timer("election", after=10 + 2.3 * self.id)

    def restart(self):
        self.start()

    def items(self, count):
        return self.log[count - 1][0] if count else 0, count

    def timeout(self, name):
        if name == "election":
            self.start()
            if self.role != "leader":
                self.current_term += 1
                self.role, self.supporters = "candidate", [self.id]
                self.elections[self.current_term] = self.id
                for peer in set(self.nodes) - {self.id}:
                    self.send(peer, RequestVote(self.current_term, len(self.log), self.items(len(self.log))[0]))
        elif self.role == "leader":
            self.set_timer("heartbeat", after=5)
            for peer, count in enumerate(self.base):
                if peer != self.id:
                    term, entries = self.items(count)[0], self.log[count : count + 1]
                    self.send(peer, AppendEntries(self.current_term, count, term, entries, self.commit_index))

    def propose(self, command):
        if self.role == "leader":
            self.log += ((self.current_term, command),)

    def committed(self):
        count = sorted([len(self.log), *self.acknowledged])[-self.majority]
        return count if self.items(count)[0] == self.current_term else 0

    def receive(self, sender, message):
        if message.term < self.current_term:
            return
        if message.term > self.current_term:
            self.role, self.current_term = "follower", message.term
        match message:
            case RequestVote(term, index, last_term) if (last_term, index) >= self.items(len(self.log)):
                if self.elections.setdefault(term, sender) == sender:
                    self.start()
                    self.send(sender, RequestVoteReply(term, True))
            case RequestVoteReply(term, True) if self.role == "candidate":
                self.supporters.append(sender)
                if 2 * len(set(self.supporters)) > len(self.nodes):
                    self.role = "leader"
                    self.base, self.acknowledged = [len(self.log) for _ in self.nodes], [0 for _ in self.nodes]
                    self.propose(None)
                    self.timeout("heartbeat")
            case AppendEntries(term, count, last_term, entries, commit):
                self.role = "follower"
                self.start()
                if count > len(self.log) or self.items(count)[0] != last_term:
                    self.send(sender, AppendEntriesReply(term, False, -1))
                    return
                end = count + len(entries)
                if self.log[count:end] != entries:
                    self.log = self.log[:count] + entries
                if commit > self.commit_index:
                    self.commit_index = min(commit, end)
                self.send(sender, AppendEntriesReply(term, True, end))
            case AppendEntriesReply(_, success, index) if self.role == "leader":
                if success:
                    self.base[sender] = self.acknowledged[sender] = index
                    self.commit_index = max(self.commit_index, self.committed())
                else:
                    self.base[sender] = max(0, self.base[sender] - 1)


class Entry(NamedTuple):
    term: int
    command: str | None


@dataclass
class Progress:
    sent: int
    matched: int = 0


class Pipelined(Node):
    """Keep objects in ``__init__``, send entries and commits at once and optimistically, and back up a whole term."""

    durable = ("current_term", "choice", "log")

    def __init__(self):
        self.role, self.current_term, self.choice = "follower", 0, None
        self.log, self.commit_index = [], 0
        self.ballots, self.peers, self.patience = {}, {}, 0

    def start(self):
        self.patience = self.choose([10 + tenths / 10 for tenths in range(100)])
        self.set_timer("election", self.patience)

    restart = start

    def last_term(self, index):
        return self.log[index - 1].term if index else 0

    def timeout(self, name):
        if name == "heartbeat":
            self.set_timer("heartbeat", 2)
            self.push(*self.peers)
            return
        self.current_term += 1
        self.role, self.choice, self.ballots = "candidate", self.id, {self.id: True}
        self.start()
        for peer in self.nodes:
            if peer != self.id:
                self.send(peer, RequestVote(self.current_term, len(self.log), self.last_term(len(self.log))))

    def push(self, *peers):
        for peer in peers:
            prev, self.peers[peer].sent = self.peers[peer].sent, len(self.log)
            request = AppendEntries(self.current_term, prev, self.last_term(prev), self.log[prev:], self.commit_index)
            self.send(peer, request)

    def propose(self, command):
        if self.role == "leader":
            self.log.append(Entry(self.current_term, command))
            self.push(*self.peers)

    def receive(self, sender, message):
        if message.term > self.current_term:
            if self.role == "leader":
                self.clear_timer("heartbeat")
                self.start()
            self.role, self.current_term, self.choice, self.peers = "follower", message.term, None, {}
        getattr(self, type(message).__name__.lower())(sender, message, message.term == self.current_term)

    def requestvote(self, sender, request, is_current):
        ours = self.last_term(len(self.log))
        is_fresh = (
            request.last_log_term > ours or request.last_log_term == ours and request.last_log_index >= len(self.log)
        )
        if is_current and is_fresh and self.choice is None:
            self.choice = sender
            self.start()
        self.send(sender, RequestVoteReply(self.current_term, is_current and self.choice == sender))

    def requestvotereply(self, sender, reply, is_current):
        if is_current and self.role == "candidate":
            self.ballots[sender] = reply.vote_granted
            if sum(self.ballots.values()) == self.majority:
                self.role = "leader"
                self.peers = {peer: Progress(len(self.log)) for peer in self.nodes if peer != self.id}
                self.clear_timer("election")
                self.set_timer("heartbeat", 2)
                self.propose(None)

    def appendentries(self, sender, request, is_current):
        prev, success = request.prev_log_index, False
        if is_current:
            self.role = "follower"
            self.start()
        if not is_current or prev > len(self.log):
            index = len(self.log)
        elif self.last_term(prev) != request.prev_log_term:
            index = [entry.term for entry in self.log].index(self.last_term(prev))
        else:
            index, success = prev + len(request.entries), True
            if self.log[prev:index] != request.entries:
                self.log[prev:] = request.entries
            self.commit_index = max(self.commit_index, min(index, request.leader_commit))
        self.send(sender, AppendEntriesReply(self.current_term, success, index))

    def appendentriesreply(self, sender, reply, is_current):
        if not is_current or self.role != "leader":
            return
        peer, index = self.peers[sender], reply.index
        if not reply.success:
            peer.sent = min(index, peer.sent)
            self.push(sender)
        elif index > peer.matched:
            peer.matched = index
            copies = 1 + sum(other.matched >= index for other in self.peers.values())
            if index > self.commit_index and copies >= self.majority and self.last_term(index) == self.current_term:
                self.commit_index = index
                self.push(*self.peers)


class Broadcaster(Node):
    """Broadcast to every server including itself, always send the whole log, and keep both timers running."""

    role: str = "follower"
    current_term: int = 0
    log: list = []
    commit_index: int = 0
    voted: bool = False
    heard: frozenset = frozenset()  # (sender, reply) in this term

    durable = ("current_term", "log", "voted")

    def start(self):
        self.restart()

    def restart(self):
        self.wait()
        self.set_timer("heartbeat", after=4)

    def wait(self):
        self.set_timer("election", after=10 + 10 * self.choose({0, 0.25, 0.5, 0.75, 1}))

    def rank(self):
        return max(((term, index) for index, (term, _) in enumerate(self.log, 1)), default=(0, 0))

    def timeout(self, name):
        if name == "heartbeat":
            self.set_timer("heartbeat", after=4)
            if self.role == "leader":
                self.broadcast(AppendEntries(self.current_term, 0, 0, tuple(self.log), self.commit_index))
            return
        self.wait()
        if self.role != "leader":
            self.role, self.current_term, self.voted, self.heard = (
                "candidate",
                self.current_term + 1,
                False,
                frozenset(),
            )
            self.broadcast(RequestVote(self.current_term, *reversed(self.rank())))

    def propose(self, command):
        if self.role == "leader":
            self.log = [*self.log, (self.current_term, command)]
            self.timeout("heartbeat")

    def receive(self, sender, message):
        if message.term > self.current_term:
            self.role, self.current_term, self.voted, self.heard = "follower", message.term, False, frozenset()
        term, is_current = self.current_term, message.term == self.current_term
        if isinstance(message, RequestVote):
            grants = is_current and not self.voted and (message.last_log_term, message.last_log_index) >= self.rank()
            if grants:
                self.voted = True
                self.wait()
            self.send(sender, RequestVoteReply(term, grants))
        elif isinstance(message, AppendEntries):
            entries = [*message.entries]
            if is_current and sender != self.id:
                self.role = "follower"
                self.wait()
                self.log = self.log if self.log[: len(entries)] == entries else entries
                self.commit_index = max(self.commit_index, message.leader_commit)
            self.send(sender, AppendEntriesReply(term, is_current, len(entries)))
        elif is_current:
            self.heard |= {(sender, message)}
            if sum(reply == message for _, reply in self.heard) < self.majority:
                return
            if message == RequestVoteReply(term, True) and self.role == "candidate":
                self.role = "leader"
                self.timeout("heartbeat")
            elif isinstance(message, AppendEntriesReply) and message.success and message.index > self.commit_index:
                if self.role == "leader" and self.log[message.index - 1][0] == term:
                    self.commit_index = message.index


STYLES = Frugal, Pipelined, Broadcaster
