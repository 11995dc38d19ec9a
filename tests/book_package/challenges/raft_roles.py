"""A Raft server from which any one rule can be removed, in one role and for one kind of event.

Students often write a handler for each role, and leave a rule out of one of them. An `Omission` is such a mistake at
its narrowest. A grader that catches these also catches the broader ones.
"""

from itertools import product
from typing import NamedTuple

from consensus_lab import Node
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply

ROLES = "follower", "candidate", "leader"
KINDS = "RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"
TERMS = "older", "equal", "newer"


class Omission(NamedTuple):
    """A rule that is missing when a server in some role handles some event."""

    rule: str
    role: str  # when the event arrives
    event: str  # the class of a message, the name of a timer, "propose" or "restart"
    term: str = ""  # of the message, compared with the server's

    def __str__(self):
        return f"{self.role}, {self.term} {self.event}: {self.rule}".replace("  ", " ")


VOTING = "votes once", "records its vote", "compares last terms", "compares lengths", "grants a vote"
APPENDING = (
    "resets its timer",
    "checks the previous index",
    "checks the previous term",
    "truncates at a conflict",
    "truncates only at a conflict",
    "stores the entries",
    "commits only what matches",
    "commits only after the check",
    "acknowledges only what matches",
)
STEPPING_DOWN = "notices the term", "adopts the term", "becomes a follower", "clears its vote", "has a timer"
RULES = {
    **{(kind, "newer"): STEPPING_DOWN for kind in KINDS},
    ("RequestVote", "older"): ("rejects it", "keeps its term", "keeps its vote", "keeps its role"),
    ("RequestVote", "equal"): (*VOTING, "keeps its vote", "keeps its role"),
    ("RequestVote", "newer"): (*STEPPING_DOWN, *VOTING[1:]),
    ("AppendEntries", "older"): (
        "rejects it",
        "keeps its term",
        "keeps its vote",
        "keeps its role",
        "says no",
        "leaves its timer",
    ),
    ("AppendEntries", "equal"): (*APPENDING, "becomes a follower", "keeps its vote"),
    ("AppendEntries", "newer"): (*STEPPING_DOWN, *APPENDING),
    ("RequestVoteReply", "older"): ("rejects it", "keeps its term", "keeps its vote", "keeps its role"),
    ("RequestVoteReply", "equal"): ("checks its role", "checks the answer", "keeps its vote", "keeps its role"),
    ("AppendEntriesReply", "older"): ("rejects it", "keeps its term", "keeps its vote", "keeps its role"),
    ("AppendEntriesReply", "equal"): ("checks its role", "checks the answer", "keeps its vote", "keeps its role"),
    ("election", ""): ("raises its term", "records its vote", "clears the votes", "resets its timer"),
    ("propose", ""): ("checks its role",),
    ("restart", ""): ("keeps its term", "keeps its vote", "keeps its log", "becomes a follower", "starts its timer"),
}
READERS = {"RequestVoteReply": "candidate", "AppendEntriesReply": "leader", "propose": "leader"}  # who acts on each


def is_applicable(omission):
    """Return whether the situation can occur, and the rule makes the server do something in it."""
    rule, role, event, term = omission
    if role == "leader" and (event, term) in [("AppendEntries", "equal"), ("election", "")]:
        return False
    if rule in ("becomes a follower", "keeps its role"):
        return role != "follower"
    if rule == "leaves its timer":
        return role != "leader"
    if (event, term) == ("RequestVote", "equal") and rule in VOTING[1:]:
        return role == "follower"  # The others have voted for themselves.
    if event in READERS and rule in ("rejects it", "checks the answer", "checks its role"):
        return (role == READERS[event]) != (rule == "checks its role")
    return True


CANDIDATES = [Omission(rule, role, *event) for role, event in product(ROLES, RULES) for rule in RULES[event]]
OMISSIONS = list(filter(is_applicable, CANDIDATES))


class Server(Node):
    """The book's solution, except that each handler is told which rule, if any, to leave out."""

    role: str = "follower"
    current_term: int = 0
    log: list = []
    commit_index: int = 0
    voted_for: int | None = None
    votes: set = set()
    next_index: dict = {}
    match_index: dict = {}

    durable = ("role", "current_term", "voted_for", "log")  # `restart` resets the role

    omission = None
    batch = None  # the most entries in a request
    no_op = False
    has_empty_heartbeats = False

    def get_missing_rule(self, event, term=""):
        omission = self.omission
        if omission and (omission.role, omission.event, omission.term) == (self.role, event, term):
            return omission.rule
        return None

    def compare_term(self, message):
        if message.term == self.current_term:
            return "equal"
        return "older" if message.term < self.current_term else "newer"

    def start(self):
        self.reset_election_timer()

    def restart(self):
        missing = self.get_missing_rule("restart")
        if missing == "keeps its term":
            self.current_term = 0
        if missing == "keeps its vote":
            self.voted_for = None
        if missing == "keeps its log":
            self.log = []
        if missing != "becomes a follower":
            self.role = "follower"
        if missing != "starts its timer":
            self.reset_election_timer()

    def timeout(self, name):
        if name == "election":
            self.start_election(self.get_missing_rule("election"))
        elif self.role == "leader":
            self.send_heartbeats(0 if self.has_empty_heartbeats else self.batch)

    def propose(self, command):
        if self.role == "leader":
            self.log.append((self.current_term, command))
            self.send_heartbeats(self.batch)
        elif self.get_missing_rule("propose") == "checks its role" and self.current_term:
            self.log.append((self.current_term, command))

    def receive(self, sender, message):
        term = self.compare_term(message)
        missing = self.get_missing_rule(type(message).__name__, term)
        if term == "newer" and missing != "notices the term":
            self.step_down(message.term, missing)
        if missing == "keeps its term":
            self.current_term = message.term
        if missing == "keeps its vote":
            self.voted_for = None
        if missing == "leaves its timer":
            self.reset_election_timer()
        if missing == "keeps its role":
            self.become_follower(missing)
        is_old = message.term < self.current_term and missing != "rejects it"
        match message:
            case RequestVote() if is_old:
                self.send(sender, RequestVoteReply(self.current_term, False))
            case AppendEntries() if is_old:
                is_success = missing == "says no"
                index = message.prev_log_index + (len(message.entries) if is_success else 0)
                self.send(sender, AppendEntriesReply(self.current_term, is_success, index))
            case RequestVote():
                self.on_request_vote(sender, message, missing)
            case AppendEntries():
                self.on_append_entries(sender, message, missing)
            case RequestVoteReply() if not is_old:
                self.on_vote(sender, message, missing)
            case AppendEntriesReply() if not is_old:
                self.on_append_reply(sender, message, missing)

    def step_down(self, term, missing):
        if missing != "adopts the term":
            self.current_term = term
        if missing != "clears its vote":
            self.voted_for = None
        if missing != "becomes a follower":
            self.become_follower(missing)

    def become_follower(self, missing):
        if missing == "has a timer":
            self.clear_timer("election")
        elif self.role == "leader":
            self.reset_election_timer()
        self.role = "follower"

    def list_others(self):
        return [node for node in self.nodes if node != self.id]

    def get_term(self, index):
        return self.log[index - 1][0] if 0 < index <= len(self.log) else 0

    def reset_election_timer(self):
        self.set_timer("election", after=self.choose(range(10, 21)))

    def start_election(self, missing):
        if missing != "raises its term":
            self.current_term += 1
        if missing != "records its vote":
            self.voted_for = self.id
        if missing != "clears the votes":
            self.votes = set()
        if missing != "resets its timer":
            self.reset_election_timer()
        self.role = "candidate"
        self.votes.add(self.id)
        for node in self.list_others():
            self.send(node, RequestVote(self.current_term, len(self.log), self.get_term(len(self.log))))

    def on_request_vote(self, candidate, request, missing):
        last_term = self.get_term(len(self.log))
        if missing == "compares last terms" or request.last_log_term == last_term:
            is_up_to_date = missing == "compares lengths" or request.last_log_index >= len(self.log)
        else:
            is_up_to_date = request.last_log_term > last_term
        is_free = missing == "votes once" or self.voted_for in (None, candidate)
        is_granted = is_up_to_date and is_free and missing != "grants a vote"
        if is_granted and missing != "records its vote":
            self.voted_for = candidate
        if is_granted and self.role != "leader":
            self.reset_election_timer()
        self.send(candidate, RequestVoteReply(self.current_term, is_granted))

    def on_vote(self, voter, reply, missing):
        if self.role != "candidate" and missing != "checks its role":
            return
        if reply.vote_granted or missing == "checks the answer":
            self.votes.add(voter)
            if len(self.votes) >= self.majority:
                self.become_leader()

    def become_leader(self):
        self.role = "leader"
        self.clear_timer("election")
        self.next_index = {node: len(self.log) + 1 for node in self.list_others()}
        self.match_index = {node: 0 for node in self.list_others()}
        if self.no_op:
            self.log.append((self.current_term, None))
        self.send_heartbeats(self.batch)

    def send_heartbeats(self, size):
        self.set_timer("heartbeat", after=3)
        for node in self.list_others():
            self.replicate(node, size)

    def replicate(self, follower, size):
        prev = self.next_index.get(follower, 1) - 1
        entries = tuple(self.log[prev:][:size])
        self.send(follower, AppendEntries(self.current_term, prev, self.get_term(prev), entries, self.commit_index))

    def on_append_entries(self, leader, request, missing):
        if missing != "becomes a follower":
            self.become_follower(missing)
        if missing != "resets its timer":
            self.reset_election_timer()
        index = request.prev_log_index
        end = index + len(request.entries)
        if missing == "commits only after the check":
            self.commit_index = max(self.commit_index, min(request.leader_commit, end, len(self.log)))
        if index > len(self.log):
            is_match = missing == "checks the previous index"
        else:
            is_match = missing == "checks the previous term" or self.get_term(index) == request.prev_log_term
        if not is_match:
            self.send(leader, AppendEntriesReply(self.current_term, False, index))
            return
        if missing == "truncates only at a conflict":
            del self.log[index:]
        for term, command in () if missing == "stores the entries" else request.entries:
            index += 1
            if index <= len(self.log) and self.get_term(index) != term and missing != "truncates at a conflict":
                del self.log[index - 1 :]
            if index > len(self.log):
                self.log.append((term, command))
        limit = len(self.log) if missing == "commits only what matches" else min(end, len(self.log))
        self.commit_index = max(self.commit_index, min(request.leader_commit, limit))
        acknowledged = len(self.log) if missing == "acknowledges only what matches" else end
        self.send(leader, AppendEntriesReply(self.current_term, True, acknowledged))

    def on_append_reply(self, follower, reply, missing):
        if (self.role != "leader" and missing != "checks its role") or follower not in self.match_index:
            return
        if reply.success or missing == "checks the answer":
            self.match_index[follower] = max(self.match_index[follower], reply.index)
            self.next_index[follower] = self.match_index[follower] + 1
            self.advance_commit_index()
            if self.has_empty_heartbeats and reply.index < len(self.log):
                self.replicate(follower, self.batch)
        elif self.match_index[follower] < reply.index < self.next_index[follower]:
            self.next_index[follower] = reply.index
            self.replicate(follower, self.batch)

    def advance_commit_index(self):
        for index in range(self.commit_index + 1, len(self.log) + 1):
            copies = 1 + sum(match >= index for match in self.match_index.values())
            if copies >= self.majority and self.get_term(index) == self.current_term:
                self.commit_index = index


def build_server(omission=None, **style):
    return type("Server", (Server,), {"omission": omission, **style})
