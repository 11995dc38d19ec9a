"""Mistakes in the final Raft solution, with the first step that must catch each and a phrase of its hint.

Most are from Jon Gjengset, "Students' Guide to Raft" (2016), https://thesquareplanet.com/blog/students-guide-to-raft/.
"""

from typing import NamedTuple


class Mistake(NamedTuple):
    task: str
    hint: str
    edits: dict[str, str]
    style: dict[str, str] = {}  # correct edits that make it harmful, if it isn't in the solution's own style


ELECTION, REPLICATION, COMMIT, FINAL = "raft_election", "raft_replication", "raft_commit", "write_raft"
RESET = "self.reset_election_timer()"
MISMATCH = "index > len(self.log) or self.term_at(index) != request.prev_log_term"
MATCH = "max(self.match_index[follower], reply.index)"
STALE_REQUEST = "        if request.term < self.current_term:\n"
# These two are correct. Some mistakes are harmless if every request carries the rest of the log.
ONE_ENTRY = {"self.log[prev:]": "self.log[prev : prev + 1]"}
EMPTY_HEARTBEATS = {
    "self.replicate(node)": "self.replicate(node, 0)",
    "def replicate(self, follower)": "def replicate(self, follower, size=100)",
    "self.log[prev:]": "self.log[prev : prev + size]",
    "self.advance_commit_index()": "self.advance_commit_index()\n"
    "            if reply.index < len(self.log):\n"
    "                self.replicate(follower)",
}
# So are these, which change what a script has to deliver or wait for.
SEPARATE_HEARTBEATS = {
    "self.replicate(node)": "if (known := self.match_index[node]) < len(self.log):\n"
    "                self.replicate(node)\n"
    "            self.send(node, AppendEntries(self.current_term, known, self.term_at(known), (), self.commit_index))"
}
LOYAL_VOTERS = {  # section 4.2.3 of Ongaro's dissertation
    "    durable =": "    has_leader: bool = False\n    durable =",
    "        if message.term > self": "        if isinstance(message, RequestVote) and self.has_leader:\n"
    "            return\n"
    "        if message.term > self",
    "self.current_term += 1": "self.current_term, self.has_leader = self.current_term + 1, False",
    'self.role = "follower"': 'self.role, self.has_leader = "follower", True',
}
_COUNT_ANSWERS = {
    "    durable =": "    answered: set = set()\n    silence: int = 0\n    durable =",
    "        if reply.success:": "        self.answered.add(follower)\n        if reply.success:",
    'self.role = "leader"': 'self.role, self.answered, self.silence = "leader", set(), 0',
    "    # Elections": "    def check_quorum(self):\n"
    "        answered, self.answered = self.answered, set()\n"
    "        if len(answered) + 1 < self.majority:\n"
    '            self.role = "follower"\n'
    '            self.clear_timer("heartbeat")\n'
    f"            {RESET}\n",
}
CHECK_QUORUM = {  # section 6.2 of Ongaro's dissertation
    **_COUNT_ANSWERS,
    'self.clear_timer("election")': RESET,
    '        if name == "election":': '        if name == "election" and self.role == "leader":\n'
    f"            {RESET}\n"
    "            self.check_quorum()\n"
    '        elif name == "election":',
}
CHECK_QUORUM_BY_HEARTBEATS = {
    **_COUNT_ANSWERS,
    "        else:\n            self.send_heartbeats()": "        else:\n"
    "            self.send_heartbeats()\n"
    "            self.silence = (self.silence + 1) % 4\n"
    "            if self.silence == 0:\n"
    "                self.check_quorum()",
}
OLD_ENTRIES = {" and self.term_at(index) == self.current_term": ""}
REJECT = "self.send(leader, AppendEntriesReply(self.current_term, False, index))"
BACK_UP = "self.next_index[follower] = reply.index"
ANY_REJECTION = {"elif self.match_index[follower] < reply.index < self.next_index[follower]:": "else:"}
ADVANCE = "self.next_index[follower] = self.match_index[follower] + 1"
FOLLOW_COMMIT = "self.commit_index = max(self.commit_index, min(request.leader_commit, index))"
HEARD = f"        {RESET}\n        index = request"
ANSWERS = "answers a reply with another request"
STORE = "        for term, command in"
DECREMENT = {**ANY_REJECTION, BACK_UP: "self.next_index[follower] = max(1, self.next_index[follower] - 1)"}
PIPELINED = {
    "self.send(follower, request)": "self.send(follower, request)\n"
    "        self.next_index[follower] = prev + len(entries) + 1",
    ADVANCE: "self.next_index[follower] = max(self.next_index[follower], self.match_index[follower] + 1)",
    "self.advance_commit_index()": "self.advance_commit_index()\n"
    "            if self.next_index[follower] <= len(self.log):\n"
    "                self.replicate(follower)",
}


def declare(field):
    return {"    durable =": f"    {field}\n    durable ="}


def before_rejecting(*lines):
    return {REJECT: "\n            ".join([*lines, REJECT])}


def when_refused(statement):
    header = "def on_vote(self, voter, reply):"
    return {header: f'{header}\n        if self.role == "candidate" and not reply.vote_granted: {statement}'}


def resend_if(condition):
    """Send another request after an acknowledgment, if a condition held when it arrived."""
    return {
        "        if reply.success:": f"        resends = {condition}\n        if reply.success:",
        "self.advance_commit_index()": "self.advance_commit_index()\n"
        "            if resends:\n"
        "                self.replicate(follower)",
    }


def cache_last(name, value, *, on_restart="pass"):
    """Keep the term or index of the last entry in a field, which is right after every step but a restart."""
    update = f"self.{name} = {value}"
    mine, sent = {
        "last_term": ("self.last_term, len(self.log)", "last, self.last_term))"),
        "last_index": ("self.term_at(len(self.log)), self.last_index", "self.last_index, self.term_at(last)))"),
    }[name]
    return declare(f"{name}: int = 0") | {
        "self.term_at(len(self.log)), len(self.log)": mine,
        "last, self.term_at(last)))": sent,
        "self.log.append((self.current_term, command))": f"self.log.append((self.current_term, command)); {update}",
        "self.log.append((term, command))": f"self.log.append((term, command)); {update}",
        "def restart(self):": f"def restart(self):\n        {on_restart}",
    }


LAST_TERM = "self.term_at(len(self.log))"
CACHED_TERM = cache_last("last_term", LAST_TERM, on_restart=f"self.last_term = {LAST_TERM}")  # correct
RESIGN = '            self.role = "follower"\n            self.clear_timer("heartbeat")'
CLEARS_VOTE = {RESIGN: f"{RESIGN}\n            self.voted_for = None"}

MISTAKES = {
    "forgets its last term in a restart": Mistake(FINAL, "less up to date", cache_last("last_term", LAST_TERM)),
    "forgets its last index in a restart": Mistake(FINAL, "less up to date", cache_last("last_index", "len(self.log)")),
    "restores its last term from its current term": Mistake(
        FINAL,
        "doesn't describe its log",
        cache_last("last_term", LAST_TERM, on_restart="self.last_term = self.current_term"),
    ),
    "doesn't lower its last index when it truncates": Mistake(
        COMMIT,
        "doesn't describe its log",
        cache_last("last_index", "max(self.last_index, len(self.log))", on_restart="self.last_index = len(self.log)"),
    ),
    "takes its last term from the last entry of any request": Mistake(
        COMMIT,
        "less up to date",
        CACHED_TERM | {FOLLOW_COMMIT: f"self.last_term = self.term_at(index)\n        {FOLLOW_COMMIT}"},
    ),
    "resigns without an election timer": Mistake(
        REPLICATION, "no election timer", CHECK_QUORUM_BY_HEARTBEATS | {f"{RESIGN}\n            {RESET}": RESIGN}
    ),
    "deletes entries when it resigns": Mistake(
        COMMIT,
        "only at a conflict",
        CHECK_QUORUM | {RESIGN: f"{RESIGN}\n            del self.log[self.commit_index :]"},
    ),
    "clears its vote when it resigns": Mistake(ELECTION, "at most once per term", CHECK_QUORUM | CLEARS_VOTE),
    "clears its vote when heartbeats make it resign": Mistake(
        ELECTION, "at most once per term", CHECK_QUORUM_BY_HEARTBEATS | CLEARS_VOTE
    ),
    "votes twice": Mistake(ELECTION, "at most once per term", {"self.voted_for in (None, candidate)": "True"}),
    "forgets its own vote": Mistake(ELECTION, "has voted for itself", {'"candidate", self.id,': '"candidate", None,'}),
    "clears its vote for a leader": Mistake(
        ELECTION, "at most once per term", {'self.role = "follower"': 'self.role, self.voted_for = "follower", None'}
    ),
    "never clears its vote": Mistake(ELECTION, "starts with no vote", {"term, None": "term, self.voted_for"}),
    "counts duplicate votes": Mistake(
        ELECTION, "arrives twice", {"{self.id}": "[self.id]", "votes.add": "votes.append"}
    ),
    "counts old votes": Mistake(
        ELECTION,
        "replies from earlier terms",
        {"RequestVoteReply() if message.term == self.current_term": "RequestVoteReply()"},
    ),
    "keeps the votes of the last election": Mistake(
        ELECTION, "in this election", {"{self.id}": "self.votes | {self.id}"}
    ),
    "counts refusals": Mistake(ELECTION, "votes that were granted", {" and reply.vote_granted": ""}),
    "needs two votes": Mistake(ELECTION, "3 of 5", {"len(self.votes) >= self.majority": "len(self.votes) >= 2"}),
    "needs three votes": Mistake(ELECTION, "stayed a candidate", {"votes) >= self.majority": "votes) >= 3"}),
    "stays the leader in a later term": Mistake(ELECTION, "higher term", {'"follower", term,': "self.role, term,"}),
    "ignores the leader as a candidate": Mistake(ELECTION, "becomes a follower", {'self.role = "follower"': "pass"}),
    "sends one heartbeat": Mistake(ELECTION, "no heartbeat timer", {'self.set_timer("heartbeat", after=3)': "pass"}),
    "keeps sending heartbeats": Mistake(ELECTION, "Only a leader", {'self.clear_timer("heartbeat")': "pass"}),
    "times out as the leader": Mistake(ELECTION, "no election timeout", {'self.clear_timer("election")': "pass"}),
    "isn't reset by heartbeats": Mistake(ELECTION, "without resetting", {f'"follower"\n        {RESET}': '"follower"'}),
    "campaigns once": Mistake(ELECTION, "no election timer", {f"{{self.id}}\n        {RESET}": "{self.id}"}),
    "has a fixed timeout": Mistake(ELECTION, "at random", {"self.choose(range(10, 21))": "15"}),
    "accepts commands as a follower": Mistake(
        REPLICATION,
        "Only the leader accepts",
        {
            'if self.role == "leader":\n            self.log.append((self.current_term, command))': (
                'self.log.append((max(1, self.current_term), command))\n        if self.role == "leader":'
            )
        },
    ),
    "ignores the previous term": Mistake(REPLICATION, "has the previous entry", {MISMATCH: "index > len(self.log)"}),
    "skips the check for heartbeats": Mistake(
        REPLICATION, "even a heartbeat", {MISMATCH: f"request.entries and ({MISMATCH})"}
    ),
    "never truncates": Mistake(REPLICATION, "conflicting entry", {"del self.log[index - 1 :]": "pass"}),
    "truncates on an old request": Mistake(
        REPLICATION,
        "only at a conflict",
        {"        for term, command in": "        del self.log[index:]\n        for term, command in"},
    ),
    "appends a repeated entry again": Mistake(
        REPLICATION, "doesn't have yet", {"if index > len(self.log):": "if index >= len(self.log):"}
    ),
    "remembers a refused candidate": Mistake(ELECTION, "at most once per term", {"if granted:": "if True:"}),
    "backs up to index 0": Mistake(
        COMMIT, "never goes below 1", {"self.match_index[follower] < reply.index <": "reply.index <"}
    ),
    "sends only the first entries": Mistake(
        REPLICATION, "what it is missing", {"self.log[prev:]": "self.log[prev:16]"}
    ),
    "finds conflicts by command": Mistake(
        REPLICATION, "conflicting entry", {"self.term_at(index) != term": "self.log[index - 1][1] != command"}
    ),
    "skips an entry that equals another": Mistake(
        REPLICATION, "doesn't have yet", {"if index > len(self.log):": "if (term, command) not in self.log:"}
    ),
    "starts match_index at -1": Mistake(REPLICATION, "never goes below 1", {"{node: 0 for": "{node: -1 for"}),
    "never backs up": Mistake(REPLICATION, "didn't back up", {"self.next_index[follower] = reply.index": "pass"}),
    "acknowledges its whole log": Mistake(REPLICATION, "matched or added", {"True, index)": "True, len(self.log))"}),
    "follows an old leader": Mistake(COMMIT, "requests from earlier terms", {STALE_REQUEST: "        if False:\n"}),
    "replaces only the conflicting entry": Mistake(
        COMMIT, "all that follow", {"del self.log[index - 1 :]": "self.log[index - 1] = term, command"}
    ),
    "has no election restriction": Mistake(COMMIT, "election restriction", {"theirs >= mine": "True"}),
    "compares only lengths": Mistake(COMMIT, "election restriction", {"theirs >= mine": "theirs[1] >= mine[1]"}),
    "compares only terms": Mistake(COMMIT, "election restriction", {"theirs >= mine": "theirs[0] >= mine[0]"}),
    "wants both term and length": Mistake(
        COMMIT, "at least as up to date", {"theirs >= mine": "theirs[0] >= mine[0] and theirs[1] >= mine[1]"}
    ),
    "commits old entries": Mistake(COMMIT, "Figure 8", OLD_ENTRIES),
    "commits old entries, with separate heartbeats": Mistake(COMMIT, "Figure 8", OLD_ENTRIES | SEPARATE_HEARTBEATS),
    "commits old entries, with loyal voters": Mistake(COMMIT, "Figure 8", OLD_ENTRIES | LOYAL_VOTERS),
    "commits old entries once it has a new one": Mistake(
        COMMIT, "Figure 8", {"self.term_at(index) == self.current_term": "self.log[-1][0] == self.current_term"}
    ),
    "commits old entries once it has ever committed": Mistake(
        COMMIT,
        "Figure 8",
        {"self.term_at(index) == self.current_term": "(self.commit_index or self.term_at(index) == self.current_term)"},
    ),
    "compares only lengths, with separate heartbeats": Mistake(
        COMMIT, "election restriction", {"theirs >= mine": "theirs[1] >= mine[1]", **SEPARATE_HEARTBEATS}
    ),
    "truncates above its commit index": Mistake(
        COMMIT,
        "only at a conflict",
        {
            "        for term, command in": "        end = index + len(request.entries)\n"
            "        if end > max(index, self.commit_index):\n"
            "            del self.log[index:]\n"
            "        for term, command in"
        },
    ),
    "commits with two copies": Mistake(
        COMMIT, "a majority has acknowledged", {"copies >= self.majority": "copies >= 2"}
    ),
    "copies leader_commit": Mistake(
        COMMIT, "not past the last entry", {"min(request.leader_commit, index)": "request.leader_commit"}, ONE_ENTRY
    ),
    "commits to the end of its log": Mistake(
        COMMIT, "not past the last entry", {"commit, index)": "commit, len(self.log))"}, EMPTY_HEARTBEATS
    ),
    "takes match_index from its log": Mistake(COMMIT, "an index that it has reported", {MATCH: "len(self.log)"}),
    "takes match_index from next_index": Mistake(
        COMMIT,
        "an index that it has reported",
        {
            MATCH: "self.next_index[follower] - 1",
            "self.send(follower, request)": "self.send(follower, request)\n"
            "        self.next_index[follower] = len(self.log) + 1",
        },
    ),
    "keeps match_index between terms": Mistake(
        COMMIT, "starts at 0", {"{node: 0 for": "{node: self.match_index.get(node, 0) for"}
    ),
    "counts old acknowledgments": Mistake(
        COMMIT,
        "replies from earlier terms",
        {"AppendEntriesReply() if message.term == self.current_term": "AppendEntriesReply()"},
    ),
    "counts old acknowledgments that fit its log": Mistake(
        COMMIT,
        "replies from earlier terms",
        {"EntriesReply() if message.term == self.current_term": "EntriesReply() if message.index <= len(self.log)"},
    ),
    "takes match_index from a rejection": Mistake(
        COMMIT,
        "an index that it has reported",
        {
            "self.send(follower, request)": "self.send(follower, request)\n"
            "        self.next_index[follower] = len(self.log) + 1",
            "False, index))": "False, min(index - 1, len(self.log))))",
            "elif self.match_index[follower] < reply.index < self.next_index[follower]:": "else:",
            "self.next_index[follower] = reply.index": "self.match_index[follower] = reply.index\n"
            "            self.next_index[follower] = reply.index + 1",
        },
    ),
    "commits while its log is too short": Mistake(
        COMMIT,
        "while rejecting",
        before_rejecting(
            "if index > len(self.log):",
            "    self.commit_index = max(self.commit_index, min(request.leader_commit, len(self.log)))",
        ),
    ),
    "drops uncommitted entries on a rejection": Mistake(
        COMMIT, "while rejecting", before_rejecting("del self.log[self.commit_index :]")
    ),
    "drops uncommitted entries on a conflict": Mistake(
        COMMIT,
        "while rejecting",
        before_rejecting("if index <= len(self.log):", "    del self.log[self.commit_index :]"),
    ),
    "commits to the end of its log after backing up a whole term": Mistake(
        COMMIT,
        "not past the last entry",
        {
            "commit, index)": "commit, len(self.log))",
            "self.log[prev:]": "self.log[prev : prev + 2]",
            **before_rejecting(
                "index = min(index, len(self.log) + 1)",
                "while 1 < index <= len(self.log) and self.term_at(index - 1) == self.term_at(index):",
                "    index -= 1",
            ),
        },
    ),
    **{
        f"commits old entries in batches of {size}, despite a no-op": Mistake(
            COMMIT,
            "Figure 8",
            {
                "self.log[prev:]": f"self.log[prev : prev + {size}]",
                "self.match_index = {": "self.log.append((self.current_term, None))\n        self.match_index = {",
                **OLD_ENTRIES,
            },
        )
        for size in (3, 10)
    },
    "votes again for a better log": Mistake(
        COMMIT,
        "at most once per term",
        {"in (None, candidate)": "in (None, candidate, self.voted_for if theirs > mine else None)"},
    ),
    "trusts its last leader's log": Mistake(
        COMMIT,
        "election restriction",
        {
            "    durable =": "    leader: int | None = None\n    durable =",
            'self.role = "follower"': 'self.role, self.leader = "follower", leader',
            "theirs >= mine": "(theirs >= mine or candidate == self.leader)",
        },
    ),
    "renews its vote without checking the log": Mistake(
        COMMIT,
        "election restriction",
        {
            "self.step_down(message.term)": "vote = self.voted_for\n"
            "            self.step_down(message.term)\n"
            "            self.voted_for = sender if vote == sender else None",
            "theirs >= mine": "(theirs >= mine or candidate == self.voted_for)",
        },
    ),
    "acknowledges an old leader's duplicate": Mistake(
        COMMIT,
        "requests from earlier terms",
        {
            "False, 0))": "bool(request.entries) and tuple(self.log[request.prev_log_index :]) == request.entries,\n"
            "                len(self.log)))"
        },
    ),
    "commits whatever precedes a new entry": Mistake(
        COMMIT,
        "raises it to leader_commit",
        {
            "min(request.leader_commit, index))": "min(request.leader_commit, index))\n"
            "        if request.entries and self.term_at(index) == request.term:\n"
            "            self.commit_index = max(self.commit_index, request.prev_log_index)"
        },
    ),
    "announces each commit once": Mistake(
        COMMIT,
        "carries the leader's commit index",
        {
            "    durable =": "    told: dict = {}\n    durable =",
            "entries, self.commit_index)": "entries, self.commit_index)\n"
            "        if self.told.get(follower) == request:\n"
            "            request = AppendEntries(self.current_term, prev, self.term_at(prev), entries, 0)\n"
            "        else:\n"
            "            self.told[follower] = request",
        },
    ),
    "saves rejected entries for later": Mistake(
        REPLICATION,
        "appends exactly",
        {
            "    durable =": "    early: dict = {}\n    durable =",
            **before_rejecting("if index > len(self.log):", "    self.early[index] = request.entries"),
            "        self.commit_index = max(": "        self.log += self.early.pop(len(self.log), ())\n"
            "        self.commit_index = max(",
        },
    ),
    "takes its last term from the request": Mistake(
        COMMIT,
        "at least as up to date",
        {
            "    durable =": "    last_term: int = 0\n    durable =",
            "mine = self.term_at(len(self.log))": "mine = max(self.last_term, self.term_at(len(self.log)))",
            "self.log.append((term, command))": "self.log.append((term, command)); self.last_term = request.term",
        },
    ),
    "truncates for each new leader, and forgets that it did": Mistake(
        FINAL,
        "only at a conflict",
        {
            "    durable =": "    synced: int = 0\n    durable =",
            "index = request.prev_log_index": "index = request.prev_log_index\n"
            "        if self.synced != request.term:\n"
            "            self.synced = request.term\n"
            "            del self.log[max(self.commit_index, index) :]",
        },
    ),
    "has no timer after stepping down": Mistake(
        ELECTION, "stepped down with no election timer", {f'"heartbeat")\n            {RESET}': '"heartbeat")'}
    ),
    "loses its term": Mistake(FINAL, "lost its term", {'("current_term", ': "("}),
    "loses its vote": Mistake(FINAL, "vote must survive a crash", {'"voted_for", ': ""}),
    "loses its log": Mistake(FINAL, "lost its log", {', "log")': ")"}),
    "has no timer after a restart": Mistake(FINAL, "restarted with no election timer", {"def restart": "def unused"}),
    "is reset by every RequestVote": Mistake(
        FINAL,
        "although it refused",
        {"        if granted:": f'        if self.role != "leader":\n            {RESET}\n        if granted:'},
    ),
    **{
        f"is reset by every later term, with a timeout of {delay}": Mistake(
            FINAL,
            "although it refused",
            {
                f'"heartbeat")\n            {RESET}': f'"heartbeat")\n        {RESET}',
                "self.choose(range(10, 21))": delay,
            },
        )
        for delay in ("20 - 2 * self.id", "20 - self.choose(range(11))")
    },
    "is reset by an old leader": Mistake(
        FINAL,
        "leader of an earlier term",
        {STALE_REQUEST: f'        if self.role != "leader":\n            {RESET}\n{STALE_REQUEST}'},
    ),
    "backs up with no floor": Mistake(
        REPLICATION, "never goes below 1", {**ANY_REJECTION, BACK_UP: "self.next_index[follower] -= 1"}
    ),
    "backs up with a floor of 0": Mistake(
        REPLICATION,
        "never goes below 1",
        {**ANY_REJECTION, BACK_UP: "self.next_index[follower] = max(0, self.next_index[follower] - 1)"},
    ),
    "is reset only by a request that it accepts": Mistake(
        FINAL,
        "without resetting",
        {HEARD: "        index = request", STORE: f"        {RESET}\n{STORE}"},
    ),
    "is reset only by a heartbeat": Mistake(
        FINAL,
        "without resetting",
        {HEARD: f"        if not request.entries:\n    {HEARD}"},
    ),
    "is reset only by entries": Mistake(
        ELECTION,
        "without resetting",
        {HEARD: f"        if request.entries:\n    {HEARD}"},
    ),
    "counts acknowledgments": Mistake(
        COMMIT, "an index that it has reported", {MATCH: "min(len(self.log), self.match_index[follower] + 1)"}
    ),
    "advances next_index on each acknowledgment": Mistake(
        COMMIT, "an index that it has reported", {MATCH: "min(len(self.log), self.next_index[follower])"}
    ),
    "takes match_index from its latest request": Mistake(
        COMMIT,
        "an index that it has reported",
        {
            **declare("last_sent: dict = {}"),
            "self.send(follower, request)": "self.send(follower, request)\n"
            "        self.last_sent[follower] = prev + len(entries)",
            MATCH: "self.last_sent[follower]",
        },
    ),
    "takes an acknowledgment for the next index": Mistake(
        REPLICATION, "already acknowledged", {ADVANCE: "self.next_index[follower] = max(1, reply.index)"}, ONE_ENTRY
    ),
    "acknowledges the next index": Mistake(REPLICATION, "IndexError", {"True, index)": "True, index + 1)"}),
    "keeps next_index between terms": Mistake(
        REPLICATION,
        "IndexError",
        {"{node: len(self.log) + 1 for": "{node: self.next_index.get(node, len(self.log) + 1) for"},
    ),
    "starts next_index at its last entry": Mistake(
        REPLICATION, "never goes below 1", {"len(self.log) + 1 for": "len(self.log) for"}
    ),
    "starts match_index at its last entry": Mistake(
        REPLICATION, "didn't back up", {"{node: 0 for": "{node: len(self.log) for"}
    ),
    "counts next_index as copies": Mistake(
        COMMIT,
        "an index that it has reported",
        {"match >= index for match in self.match_index": "after > index for after in self.next_index"},
        PIPELINED,
    ),
    "stops at the first old entry": Mistake(
        COMMIT,
        "didn't commit it",
        {"self.commit_index = index\n": "self.commit_index = index\n            else:\n                break\n"},
    ),
    "doesn't count its own copy": Mistake(COMMIT, "didn't commit it", {"copies = 1 + sum": "copies = sum"}),
    "commits with half": Mistake(
        COMMIT, "a majority has acknowledged", {"copies >= self.majority": "copies >= len(self.nodes) // 2"}
    ),
    "checks the term of the entry after its commit index": Mistake(
        COMMIT,
        "didn't commit it",
        {"self.term_at(index) == self.current_term": "self.term_at(self.commit_index + 1) == self.current_term"},
    ),
    "commits before the consistency check": Mistake(
        COMMIT,
        "while rejecting",
        {
            "index = request.prev_log_index": "index = request.prev_log_index\n"
            "        self.commit_index = max(self.commit_index, min(request.leader_commit, len(self.log)))"
        },
    ),
    "commits to the previous index before the consistency check": Mistake(
        COMMIT,
        "while rejecting",
        {
            "index = request.prev_log_index": "index = request.prev_log_index\n"
            "        self.commit_index = max(self.commit_index, min(request.leader_commit, index, len(self.log)))"
        },
    ),
    "commits only with new entries": Mistake(
        COMMIT, "left its commit index", {FOLLOW_COMMIT: f"if request.entries:\n            {FOLLOW_COMMIT}"}
    ),
    "commits to the end of its log on a heartbeat": Mistake(
        COMMIT,
        "not past the last entry",
        {"commit, index)": "commit, index if request.entries else len(self.log))"},
        EMPTY_HEARTBEATS,
    ),
    "commits all that it stores": Mistake(
        COMMIT, "not past the last entry", {"min(request.leader_commit, index)": "index"}
    ),
    "truncates on a heartbeat": Mistake(
        REPLICATION,
        "only at a conflict",
        {STORE: f"        if not request.entries:\n            del self.log[index:]\n{STORE}"},
    ),
    "truncates for any entries": Mistake(
        REPLICATION,
        "only at a conflict",
        {STORE: f"        if request.entries:\n            del self.log[index:]\n{STORE}"},
    ),
    "looks for a conflict only in the first entry": Mistake(
        REPLICATION,
        "conflicting entry",
        {"if index <= len(self.log) and": "if request.prev_log_index + 1 == index <= len(self.log) and"},
        DECREMENT,
    ),
    "truncates one entry too many on a mismatch": Mistake(
        COMMIT,
        "while rejecting",
        before_rejecting("if index <= len(self.log):", "    del self.log[max(0, index - 2) :]"),
    ),
    "sends its current term as the previous term": Mistake(
        REPLICATION, "precedes the new ones", {"prev, self.term_at(prev)": "prev, prev and self.current_term"}
    ),
    "sends its current term as its last term": Mistake(
        COMMIT, "election restriction", {"last, self.term_at(last)": "last, self.current_term"}
    ),
    "compares its current term with the last term": Mistake(
        COMMIT, "at least as up to date", {"mine = self.term_at(len(self.log))": "mine = self.current_term - 1"}
    ),
    "compares commit indexes": Mistake(
        COMMIT,
        "election restriction",
        {"(len(self.log)), len(self.log)": "(self.commit_index), self.commit_index"},
    ),
    "wants either term or length": Mistake(
        COMMIT, "election restriction", {"theirs >= mine": "(theirs[0] > mine[0] or theirs[1] >= mine[1])"}
    ),
    "doesn't record its vote": Mistake(ELECTION, "at most once per term", {"self.voted_for = candidate": "pass"}),
    "treats a vote for server 0 as none": Mistake(
        ELECTION,
        "at most once per term",
        {"self.voted_for in (None, candidate)": "(not self.voted_for or self.voted_for == candidate)"},
    ),
    "campaigns again in the same term": Mistake(
        ELECTION, "increments its term", {"self.current_term += 1": 'self.current_term += self.role != "candidate"'}
    ),
    "waits for each reply": Mistake(
        REPLICATION,
        "sent no heartbeat",
        {
            **declare("waiting: set = set()"),
            "        prev = self.next": "        if (self.current_term, follower) in self.waiting:\n"
            "            return\n"
            "        self.waiting.add((self.current_term, follower))\n"
            "        prev = self.next",
            "        if reply.success:": "        self.waiting.discard((self.current_term, follower))\n"
            "        if reply.success:",
        },
    ),
    "retries from the end of the follower's log": Mistake(
        REPLICATION, "didn't back up", {"False, index))": "False, len(self.log) + 1))"}
    ),
    "adopts an earlier term": Mistake(
        COMMIT, "never decreases", {STALE_REQUEST: f"{STALE_REQUEST}            self.current_term = request.term\n"}
    ),
    "clears its vote on a restart": Mistake(
        FINAL, "vote must survive a crash", {"def restart(self):": "def restart(self):\n        self.voted_for = None"}
    ),
    "restarts as the leader": Mistake(FINAL, "KeyError", {'("current_term", ': '("role", "current_term", '}),
    "keeps only committed entries after a restart": Mistake(
        FINAL,
        "lost its log",
        {
            '("current_term", ': '("commit_index", "current_term", ',
            "def restart(self):": "def restart(self):\n        del self.log[self.commit_index :]",
        },
    ),
    "draws its timeout once": Mistake(
        ELECTION,
        "at random",
        {
            **declare("patience: int = 0"),
            'self.set_timer("election", after=self.choose(range(10, 21)))': (
                "self.patience = self.patience or self.choose(range(10, 21))\n"
                '        self.set_timer("election", after=self.patience)'
            ),
        },
    ),
    "lets its timer expire as the leader": Mistake(
        ELECTION,
        "stepped down with no election timer",
        {
            'self.clear_timer("election")': "pass",
            "self.start_election()": 'if self.role != "leader":\n                self.start_election()',
            f'"heartbeat")\n            {RESET}': '"heartbeat")',
        },
    ),
    "sends one more heartbeat after stepping down": Mistake(
        REPLICATION,
        "Only a leader",
        {
            'self.clear_timer("heartbeat")': "pass",
            'self.set_timer("heartbeat", after=3)': 'if self.role == "leader":\n'
            '            self.set_timer("heartbeat", after=3)',
        },
    ),
    "finds conflicts by the request's term": Mistake(
        REPLICATION, "only at a conflict", {"self.term_at(index) != term": "self.term_at(index) != request.term"}
    ),
    "takes match_index from where it retries": Mistake(
        REPLICATION,
        "didn't back up",
        {
            "self.replicate(follower)\n\n": "self.match_index[follower] = self.next_index[follower] - 1\n"
            "            self.replicate(follower)\n\n"
        },
    ),
    "doesn't save the term of its own election": Mistake(
        FINAL,
        "lost its term",
        {
            "    durable = (": '    saved: tuple = (0, None)\n    durable = ("saved", ',
            "self.voted_for = candidate": "self.voted_for, self.saved = candidate, (self.current_term, candidate)",
            "term, None\n": "term, None\n        self.saved = term, None\n",
            "def restart(self):": "def restart(self):\n        self.current_term, self.voted_for = self.saved",
        },
    ),
    "doesn't save a truncation": Mistake(
        FINAL,
        "log in a crash",
        {
            "    durable = (": '    deleted: dict = {}\n    durable = ("deleted", ',
            "del self.log[index - 1 :]": "self.deleted = dict(enumerate(self.log)); del self.log[index - 1 :]",
            "def restart(self):": "def restart(self):\n"
            "        self.log += [entry for i, entry in sorted(self.deleted.items()) if i >= len(self.log)]",
        },
    ),
    "matches only its last entry": Mistake(
        REPLICATION, "matches its log", {"if index > len(self.log) or": "if index not in (0, len(self.log)) or"}
    ),
    "commits the most common match index": Mistake(
        COMMIT,
        "a majority has acknowledged",
        {
            "            copies = 1 + sum(match >= index for match in self.match_index.values())": (
                "            matches = sorted([len(self.log), *self.match_index.values()])"
            ),
            "copies >= self.majority": "index == max(matches, key=matches.count)",
        },
    ),
    "sends entries only for a new command": Mistake(
        REPLICATION,
        "what it is missing",
        {
            "        else:\n            self.send_heartbeats()": "        else:\n            self.send_heartbeats(0)",
            "def send_heartbeats(self)": "def send_heartbeats(self, size=100)",
            "self.replicate(node)": "self.replicate(node, size)",
            "def replicate(self, follower)": "def replicate(self, follower, size=100)",
            "self.log[prev:]": "self.log[prev : prev + size]",
        },
    ),
    **{
        f"trims {count} or more entries on a late heartbeat": Mistake(
            REPLICATION,
            "only at a conflict",
            {
                STORE: f"        if not request.entries and 0 < index <= len(self.log) - {count}:\n"
                f"            del self.log[index:]\n{STORE}"
            },
        )
        for count in (2, 5)
    },
    "asks again when it is refused": Mistake(
        ELECTION,
        ANSWERS,
        when_refused("self.send(voter, RequestVote(self.current_term, len(self.log), self.term_at(len(self.log))))"),
    ),
    "campaigns again when it is refused": Mistake(ELECTION, ANSWERS, when_refused("self.start_election()")),
    "answers every acknowledgment": Mistake(ELECTION, ANSWERS, resend_if("True")),
    "answers an acknowledgment of nothing new": Mistake(
        REPLICATION, ANSWERS, resend_if("0 < reply.index == self.match_index[follower]")
    ),
    "answers while another follower lags": Mistake(
        REPLICATION, ANSWERS, resend_if("min(self.match_index.values()) < len(self.log)")
    ),
    "trusts the index of any rejection": Mistake(
        REPLICATION,
        "IndexError",
        {
            **ANY_REJECTION,
            BACK_UP: "self.next_index[follower] = max(1, reply.index)",
            "False, 0))": "False, request.prev_log_index))",
        },
    ),
}
