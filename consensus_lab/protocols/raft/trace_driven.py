"""A Raft model whose sends are dictated by the trace of a real implementation.

Raft specifies what a message contains but not when it is sent. Unlike `Raft`, etcd pipelines entries, has separate
heartbeat messages, and waits for the leader's own disk as it would for a follower. `TraceDrivenRaft` allows these runs:
its leader sends whichever part of its log an `Append` command specifies. The rules for voting, appending and committing
are inherited from `Raft`.

As in etcd, each log starts with one entry per server in term 1, every new leader appends a no-op, a server that knows
its term's leader grants no new vote, and a candidate rejected by a majority steps down. See
https://github.com/etcd-io/raft, and for the leader's disk, section 10.2 of Ongaro's thesis,
https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.
"""

from consensus_lab.model.message import Message
from consensus_lab.protocols.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    InTerm,
    NoOp,
    RequestVote,
    RequestVoteReply,
)
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.protocols.state_machines import Entry


class Append(Message):
    """A command that makes the leader send server `to` the given number of entries following index `after`."""

    to: int
    after: int
    entries: int

    @property
    def caption(self) -> str:
        """The format string used in transcripts."""
        entries = {0: "no entries", 1: "one entry"}.get(self.entries, f"{self.entries} entries")
        return f"send {entries} after entry {{after}}"


class StepDown(Message):
    """A command that makes the leader step down because it has lost its quorum."""

    caption = "step down"


class Heartbeat(InTerm):
    """A heartbeat with the leader's commit index, capped at the receiver's match index."""

    commit: int

    caption = "I lead term {term}; my commit index is {commit}"


class Alive(InTerm):
    """The answer to a `Heartbeat`."""

    caption = "I follow you in term {term}"


class TraceDrivenRaft(Raft):
    """Raft whose leaders send entries only in response to an `Append` command."""

    rejections: set = set()  # the servers that rejected its vote request
    pending_writes: list = []  # pending disk writes: entry indexes, or 0 for its own vote

    durable = ("current_term", "voted_for", "log", "serial", "commit_index", "last_applied", "state")
    timeouts = (10.0,)

    def start(self):
        self.current_term, self.log = 1, [(1, NoOp())] * len(self.nodes)
        self.learn(self.last_index())
        super().start()

    def restart(self):
        self.election_timeout = self.timeouts[0]
        self.reset_election_timer()

    def propose(self, command):
        match command:
            case Append(to, after, count):
                if self.role == "leader" and to in self.others() and after + count <= self.last_index():
                    entries = tuple(self.entries_after(after)[:count])
                    self.send(
                        to, AppendEntries(self.current_term, after, self.term_at(after), entries, self.commit_index)
                    )
            case StepDown() if self.role == "leader":
                self.become("follower", None)
                self.reset_election_timer()
            case _ if self.role == "leader":
                self.serial += 1
                self.append(Entry(self.id, self.serial, command))

    def timeout(self, name):
        if name == "disk":
            self.finish_write()
        else:
            super().timeout(name)

    def receive(self, sender, message):
        if message.term > self.current_term:
            self.enter_term(message.term)
        match message:
            case RequestVote(term) if term < self.current_term:
                pass
            case RequestVote() if self.voted_for is None and self.leader is not None:
                self.send(sender, RequestVoteReply(self.current_term, False))
            case RequestVoteReply(term, False) if term == self.current_term and self.role == "candidate":
                self.rejections.add(sender)
                if self.is_quorum(self.rejections):
                    self.become("follower", None)
            case Heartbeat(term, commit) if term == self.current_term:
                self.become("follower", sender)
                self.reset_election_timer()
                self.learn(min(commit, self.last_index()))
                self.send(sender, Alive(term))
            case AppendEntries(term, prev_log_index) if (
                term == self.current_term and prev_log_index < self.commit_index
            ):
                self.become("follower", sender)
                self.reset_election_timer()
                self.send(sender, AppendEntriesReply(term, True, self.commit_index))
            case _:
                super().receive(sender, message)

    # Asynchronous disk writes

    def start_write(self, index):
        """Queue a disk write for the entry at `index`, or for this server's vote if `index` is 0."""
        self.pending_writes.append(index)
        self.set_timer("disk")

    def finish_write(self):
        """Complete the oldest disk write and count it toward the quorum."""
        index = self.pending_writes.pop(0)
        if self.pending_writes:
            self.set_timer("disk")
        if index:
            self.match_index[self.id] = max(index, self.match_index[self.id])
            self.advance_commit()
        else:
            self.votes.add(self.id)
            self.count_votes()

    # Differences between etcd and `Raft`

    def become(self, role, leader):
        super().become(role, leader)
        self.rejections, self.pending_writes = set(), []
        self.clear_timer("disk")

    def campaign(self):
        self.enter_term(self.current_term + 1)
        self.role, self.voted_for = "candidate", self.id
        self.reset_election_timer()
        for to in self.others():
            self.send(to, RequestVote(self.current_term, self.last_index(), self.term_at(self.last_index())))
        self.start_write(0)

    def become_leader(self):
        self.become("leader", self.id)
        self.clear_timer("election")
        self.set_timer("heartbeat", after=self.heartbeat)
        self.next_index = [self.last_index() + 1] * len(self.nodes)
        self.match_index = [self.last_index() if i == self.id else 0 for i in self.nodes]
        self.append(NoOp())

    def send_heartbeats(self):
        self.set_timer("heartbeat", after=self.heartbeat)
        for to in self.others():
            self.send(to, Heartbeat(self.current_term, min(self.commit_index, self.match_index[to])))

    def append(self, entry):
        self.log.append((self.current_term, entry))
        self.start_write(self.last_index())

    def replicate(self, to):
        pass

    def replicas(self, index):
        return [to for to in self.members() if self.match_index[to] >= index]
