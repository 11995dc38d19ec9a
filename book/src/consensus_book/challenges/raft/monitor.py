"""Find the rule of Figure 2 that a run breaks, from its messages, timers and the four given fields.

A broken rule explains a failure, or adds a note to a pass. Some can be bent safely, so none ever fails a submission.
"""

from collections import defaultdict
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

from consensus_book.grading.outcome import ENDLESS, Outcome
from consensus_lab import Crash, Deliver, Propose, Restart, Run, Timeout
from consensus_lab.model.messages import StartSignal
from consensus_lab.model.text import format_count, join_words
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply

# Breaking a minor rule is often harmless. Many correct servers send wasteful requests, so a pass has no note on those.
SAFETY, PROGRESS, MINOR, WASTE = range(4)
COMMIT_PROPERTIES = {"LeaderCompleteness", "StateMachineSafety"}
RESET = "Only three things reset it: starting an election, granting a vote, and hearing from the current leader."
STALE = "A server ignores replies from earlier terms."
ENDLESS_HINT = (
    "Which handler answers a reply with another request? A server does that only if it has something new to send, "
    "such as earlier entries after a rejection. Otherwise it waits for its timer."
)

Finding = tuple[int, str]  # the kind of rule, and what follows "At step 7, C "


def diagnose(outcome: Outcome, commits: bool) -> str:
    """Name the first rule that the outcome's run breaks, or return "". `commits` says if the task has commitment."""
    run, violated = next(iter(outcome.runs.values())), outcome.results.counterexamples.keys()
    if "Assertion" in violated:
        return _explain_bad_index(run, commits) if outcome.why.startswith("IndexError") else ""
    monitor = Monitor(run, commits, checks_commit_rules=bool(violated & COMMIT_PROPERTIES))
    if outcome.headline == ENDLESS:  # only a rule that the exchange itself breaks can explain it
        start = outcome.step or 0
        return next((text for step, kind, text in monitor.scan() if step > start and kind != MINOR), ENDLESS_HINT)
    ranks = (SAFETY, MINOR, WASTE, PROGRESS) if violated else (SAFETY, PROGRESS, MINOR, WASTE)
    if findings := [(ranks.index(kind), step, text) for step, kind, text in monitor.scan()]:
        return min(findings, key=lambda finding: finding[:2])[2]
    timeouts = monitor.timeouts | {r.due for r in run.timer_records if r.set_at == 0 and r.name == "election"}
    if not violated and len(timeouts) == 1 and len(monitor.votes) > 2 * run.system.n:
        return (
            f"Every election timeout in this run is {timeouts.pop():g}, so the servers keep splitting the "
            "vote. Each election timeout is chosen at random."
        )
    return ""


def _explain_bad_index(run: Run, commits: bool) -> str:
    """Name the stale reply that may have put an index out of range in the last step of a run, or return ""."""
    if not any(isinstance(record.envelope.message, AppendEntriesReply) for record in run.message_records):
        return ""
    findings = Monitor(run.rewind(len(run) - 1), commits, checks_commit_rules=False).scan()
    return next((text for _, _, text in findings if STALE in text), "")


def find_broken_rule(run: Run, commits: bool) -> tuple[int, int, str] | None:
    """Return the kind, step and explanation of the most serious rule that a passing run breaks, if any."""
    findings = Monitor(run, commits, checks_commit_rules=commits).scan()
    return min(((kind, step, text) for step, kind, text in findings if kind != WASTE), default=None)


class Monitor:
    """An observer that steps through a run. Its attributes describe the server that takes the current step."""

    def __init__(self, run: Run, commits: bool, checks_commit_rules: bool) -> None:
        self.run, self.names = run, run.system.names
        self.commits = commits  # whether the task requires it
        self.checks_commit_rules = checks_commit_rules  # the election restriction and the commit rule
        self.majority = run.system.n // 2 + 1
        self.timeouts: set[float] = set()  # the election timeouts chosen after the start
        self.heard: dict[int, set[int]] = defaultdict(set)  # who has answered a leader since it last set that timer
        # By server and term:
        self.votes: dict[tuple[int, int], tuple[int, int]] = {}  # the candidate, and the step
        self.received: dict[tuple[int, int], list[tuple[int, Any]]] = defaultdict(list)  # senders and messages
        # By leader, term and follower:
        self.requests: dict[tuple[int, int, int], AppendEntries] = {}  # the latest one
        self.rejected: dict[tuple[int, int, int], int] = {}  # a prev_log_index whose rejection has been delivered
        self.causes: dict[tuple[int, Any], Any] = {}  # the request that each server's reply answered
        self.crashes: dict[int, int] = {}  # the step of each server's latest crash

    def scan(self) -> Iterator[tuple[int, int, str]]:
        """Yield the step, kind and explanation of each broken rule."""
        initial = self.run.configurations[0]
        waiting = {envelope.receiver for envelope in initial.in_flight if isinstance(envelope.message, StartSignal)}
        for node in self.run.system.nodes:
            if node not in waiting and "election" not in initial.timers(node):
                rule = "A follower that hears from no leader must time out and start an election."
                yield 0, PROGRESS, f"{self.names[node]} starts with no election timer. {rule}"
        servers = [self._read(0, node) for node in self.run.system.nodes]
        for step, event in enumerate(self.run.events, 1):
            self.step, self.event = step, event
            self.node, reaction = self.event.node, self.run.reaction(self.step)
            self.before, self.after = servers[self.node], self._read(step, self.node)
            servers[self.node] = self.after
            self.term, self.sent = self.after.current_term, reaction.sent
            self.timers = self.run.configurations[step].timers(self.node)
            delays = [after for name, after in reaction.timer_updates if name == "election" and after]
            self.has_reset = bool(delays)
            self.timeouts.update(delays)
            for kind, text in self._check_step():
                yield self.step, kind, f"At step {self.step}, {self.names[self.node]} {text}"
            if self.has_reset:
                self.heard[self.node].clear()

    def _read(self, step: int, node: int) -> Any:
        return SimpleNamespace(**self.run.configurations[step].state(node))  # faster than a view, which copies fields

    def _check_step(self) -> Iterator[Finding]:
        before, after = self.before, self.after
        match self.event:
            case Crash():
                yield from self._check_crash()
                return
            case Restart():
                yield from self._check_crash()
                if after.role == "leader":
                    yield PROGRESS, "restarted as a leader. A server always restarts as a follower."
            case Timeout(_, name):
                yield from self._check_timeout(name)
            case Propose(_, command):
                if before.role != "leader" and after.log != before.log:
                    yield SAFETY, f"appended a command as a {before.role}. Only the leader accepts commands."
                if before.role == "leader" and [*after.log][-1:] != [(self.term, command)]:
                    rule = "A leader appends each command to its log, with its current term."
                    yield (
                        PROGRESS if after.log == before.log else SAFETY,
                        f"didn't append ({self.term}, {command}). {rule}",
                    )
            case Deliver(envelope) if not isinstance(envelope.message, StartSignal):
                yield from self._check_delivery(envelope.sender, envelope.message)
            case Deliver():
                pass
            case _:
                return
        if self.term > before.current_term and after.role == "candidate":
            self.votes[self.node, self.term] = self.node, self.step
        if self.term < before.current_term:
            yield SAFETY, f"went back from term {before.current_term} to {self.term}. A term never decreases."
        if after.role == "leader":
            yield from self._check_leader()
        elif "election" not in self.timers:
            how = "restarted" if isinstance(self.event, Restart) else "stepped down" if before.role == "leader" else ""
            rule = "Every server but the leader keeps one running, or it could never start another election."
            yield PROGRESS, f"{how or f'was left as a {after.role}'} with no election timer. {rule}"
        for to, message in self.sent:
            yield from self._check_sent(to, message)

    def _check_crash(self) -> Iterator[Finding]:
        self.crashes[self.node] = self.step
        later = self.run.events[self.step - 1 :]
        if not any(isinstance(event, Restart) and event.node == self.node for event in later):
            return  # what it forgets doesn't matter
        rule = "A server keeps its term, its vote and its log on disk, because others rely on them."
        if self.term < self.before.current_term:
            yield SAFETY, f"lost its term in a crash. {rule}"
        if self.after.log != self.before.log:
            yield SAFETY, f"lost its log in a crash. {rule}"

    def _check_timeout(self, name: object) -> Iterator[Finding]:
        before, after = self.before, self.after
        if len(after.log) < len(before.log):
            rule = "A server can't tell which of its entries are committed, so it deletes them only at a conflict."
            yield SAFETY, f"deleted entries when its {name} timer fired. {rule}"
        if name == "heartbeat":
            if before.role == after.role == "leader" and (skipped := self._list_skipped(AppendEntries)):
                rule = "A leader sends AppendEntries to every follower at each heartbeat, even with no new entries."
                yield PROGRESS, f"sent no heartbeat to {skipped}. {rule}"
        elif before.role == "leader":
            has_quorum = len({self.node, *self.heard[self.node]}) >= self.majority
            is_accident = after.role == "candidate" and "heartbeat" in self.timers
            if is_accident or (after.role != "leader" and has_quorum):
                rule = "A leader has no election timeout. With CheckQuorum, it resigns if no majority answers."
                yield SAFETY, f"gave up its leadership when its election timer fired. {rule}"
        elif self.term <= before.current_term or after.role == "follower":
            rule = "On each election timeout, a follower or candidate increments its term and becomes a candidate."
            yield SAFETY if self.sent else PROGRESS, f"timed out but didn't become a candidate in a new term. {rule}"
        elif skipped := self._list_skipped(RequestVote):
            yield PROGRESS, f"didn't ask {skipped} for a vote. A candidate sends RequestVote to every other server."

    def _list_skipped(self, kind: type) -> str:
        reached = {self.node, *(to for to, message in self.sent if isinstance(message, kind))}
        skipped = [name for i, name in enumerate(self.names) if i not in reached]
        return join_words(skipped) if skipped else ""

    def _check_delivery(self, sender: int, message: Any) -> Iterator[Finding]:
        before, after, kind = self.before, self.after, type(message).__name__
        self.received[self.node, self.term].append((sender, message))
        replies = (m for to, m in self.sent if to == sender and isinstance(m, (RequestVoteReply, AppendEntriesReply)))
        reply: Any = next(replies, None)
        self.causes[self.node, reply] = message
        if message.term > before.current_term and (self.term, after.role) != (message.term, "follower"):
            rule = "On any request or reply with a higher term, a server adopts that term and becomes a follower."
            is_follower = (before.role, after.log, self.sent) == ("follower", before.log, ())
            seen = f"received {kind} from term {message.term}"
            yield PROGRESS if is_follower else SAFETY, f"{seen} and ended up a {after.role} in term {self.term}. {rule}"
        elif isinstance(message, RequestVote):
            yield from self._check_vote(sender, message, reply)
        elif isinstance(message, AppendEntries):
            yield from self._check_append(sender, message, reply)
        elif message.term < self.term:
            if not self.run.configurations[self.step].has_same_state(self.run.configurations[self.step - 1]):
                yield MINOR, f"acted on a reply from term {message.term} while in term {self.term}. {STALE}"
        elif isinstance(message, RequestVoteReply):
            if after.role == "candidate" and len(self._list_voters()) >= self.majority:
                rule = "A candidate becomes the leader once a majority has voted for it, counting its own vote."
                yield PROGRESS, f"had votes from {join_words(self._list_voters())} but stayed a candidate. {rule}"
        elif after.role == "leader":
            yield from self._check_append_reply(sender, message)
        if before.role != "follower" and after.role == "follower" and message.term <= before.current_term:
            if message.term < before.current_term or not isinstance(message, AppendEntries):
                rule = "Only a higher term, or the leader of its own term, makes a server step down."
                yield PROGRESS, f"stepped down in term {self.term} on {kind} from term {message.term}. {rule}"
        if (
            after.role != "leader"
            and after.commit_index > before.commit_index
            and not isinstance(message, AppendEntries)
        ):
            yield SAFETY, f"raised its commit index as a {after.role}. Only the leader decides what is committed."

    def _check_vote(self, candidate: int, request: RequestVote, reply: RequestVoteReply | None) -> Iterator[Finding]:
        name, log = self.names[candidate], self.before.log
        choice, step = self.votes.get((self.node, self.term), (candidate, 0))
        is_behind = (request.last_log_term, request.last_log_index) < (_get_term(log, len(log)), len(log))
        if not (reply and reply.vote_granted):
            if request.term == self.term and not step and not is_behind:
                rule = (
                    "A new term starts with no vote cast, and it goes to the first candidate whose log is at least as "
                    "up to date as the voter's."
                )
                yield PROGRESS, f"didn't vote for {name}, although no one else had its vote in term {self.term}. {rule}"
            if self.has_reset and self.before.role != "leader":
                yield MINOR, f"reset its election timer although it refused {name} its vote. {RESET}"
            return
        self.votes[self.node, self.term] = candidate, self.step
        if request.term < self.term:
            rule = "A server rejects requests from earlier terms."
            yield MINOR, f"granted a vote for term {request.term} while in term {self.term}. {rule}"
        if choice != candidate:
            rule = "A server votes at most once per term"
            rule += ", and a candidate has voted for itself" * (choice == self.node)
            rule += ", so its vote must survive a crash" * (self.crashes.get(self.node, 0) > step)
            yield SAFETY, f"granted a second vote in term {self.term}. {rule}."
        if is_behind and self.checks_commit_rules and not step:  # A vote may be repeated after the log has grown.
            rule = (
                "By the election restriction, the candidate's log must end in a later term than the voter's, or end in "
                "the same term and be at least as long."
            )
            yield SAFETY, f"voted for {name}, whose log is less up to date than its own. {rule}"
        if not (self.has_reset or step):
            rule = "A voter resets it, to give the candidate time to win."
            yield MINOR, f"granted a vote without resetting its election timer. {rule}"

    def _check_append(self, leader: int, request: AppendEntries, reply: AppendEntriesReply | None) -> Iterator[Finding]:
        before, after, prev = self.before, self.after, request.prev_log_index
        log, end, succeeded = [*before.log], prev + len(request.entries), bool(reply and reply.success)
        has_accepted = self._has_accepted()
        if request.term < self.term:
            if has_accepted or succeeded or after.log != before.log:
                rule = "A server rejects requests from earlier terms."
                yield SAFETY, f"accepted AppendEntries from term {request.term} while in term {self.term}. {rule}"
            if self.has_reset:
                yield MINOR, f"reset its election timer for {self.names[leader]}, a leader of an earlier term. {RESET}"
            return
        if after.role == "candidate":
            yield PROGRESS, "stayed a candidate. A candidate that hears from the leader of its term becomes a follower."
        if not self.has_reset:
            rule = "Every AppendEntries from the current leader resets it, even one that is rejected."
            yield PROGRESS, f"heard from the leader without resetting its election timer. {rule}"
        if prev > len(log) or _get_term(log, prev) != request.prev_log_term:
            yield from self._check_mismatch(request, reply)
            return
        pairs = enumerate(zip(log[prev:], request.entries), prev + 1)
        conflict = next((index for index, (own, new) in pairs if own[0] != new[0]), None)
        expected = [*log[:prev], *request.entries, *([] if conflict else log[end:])]
        if [*after.log] != expected:
            if conflict:
                rule = "A follower deletes a conflicting entry and all that follow it, and then appends the new ones."
                yield SAFETY, f"didn't replace its log from the conflict at index {conflict}. {rule}"
            elif [*after.log][: len(log)] != log:
                rule = "A follower truncates its log only at a conflict, because a request may be an old one."
                yield SAFETY, f"deleted entries that didn't conflict with the request. {rule}"
            else:
                rule = "A follower appends exactly those entries that it doesn't have yet."
                size = format_count(len(expected), "entry", "entries")
                yield SAFETY if succeeded or has_accepted else PROGRESS, f"should have ended up with {size}. {rule}"
        if not (reply and succeeded):
            yield PROGRESS, "didn't accept a request that matches its log. Every log matches at index 0, too."
        elif reply.index != end:
            rule = "A successful reply reports the last index that the request matched or added."
            yield SAFETY if reply.index > end else PROGRESS, f"acknowledged index {reply.index}, not {end}. {rule}"
        limit = min(request.leader_commit, end)
        rule = "A follower raises it to leader_commit, but not past the last entry that the request matched or added."
        if after.commit_index > max(before.commit_index, limit):
            yield SAFETY, f"raised its commit index to {after.commit_index}, beyond {limit}. {rule}"
        elif after.commit_index < limit and self.commits:
            yield PROGRESS, f"left its commit index at {after.commit_index}, below {limit}. {rule}"

    def _check_mismatch(self, request: AppendEntries, reply: AppendEntriesReply | None) -> Iterator[Finding]:
        before, after, succeeded = self.before, self.after, bool(reply and reply.success)
        entry = f"entry {request.prev_log_index} from term {request.prev_log_term}"
        if reply and not succeeded and after.commit_index > before.commit_index:
            rule = "Until a request matches, a follower can't tell which of its entries the leader has."
            yield SAFETY, f"raised its commit index while rejecting a request. {rule}"
        elif self._has_accepted() or succeeded:
            rule = "A follower rejects any AppendEntries, even a heartbeat, unless it has the previous entry."
            yield (
                SAFETY,
                f"accepted {'entries' if request.entries else 'a heartbeat'} without having {entry}. {rule}",
            )
        elif not reply:
            yield (
                PROGRESS,
                f"lacked {entry} and didn't reply. A follower reports a mismatch, so the leader backs up.",
            )
        elif after.log != before.log:
            yield MINOR, "deleted entries while rejecting a request. A rejected request leaves the log as it is."

    def _has_accepted(self) -> bool:
        """Return whether the server has committed or stored anything new in this step."""
        before, after = self.before, self.after
        return after.commit_index > before.commit_index or [*after.log] != [*before.log][: len(after.log)]

    def _check_append_reply(self, follower: int, reply: AppendEntriesReply) -> Iterator[Finding]:
        key, request = (self.node, self.term, follower), self.causes.get((follower, reply))
        self.heard[self.node].add(follower)
        if not reply.success and request and request == self.requests.get(key) and request.prev_log_index:
            self.rejected[key] = request.prev_log_index
        index = reply.index
        if self.commits and reply.success and self.after.commit_index < index:
            if _get_term(self.after.log, index) == self.term and len(self._list_holders(index)) >= self.majority:
                rule = "A leader commits an entry from its own term once a majority has it, counting itself."
                yield (PROGRESS, f"knew that a majority had entry {index}, but didn't commit it. {rule}")

    def _check_leader(self) -> Iterator[Finding]:
        before, after = self.before, self.after
        if (before.role, before.current_term) != ("leader", self.term):
            if len(voters := self._list_voters()) < self.majority:
                replies = [
                    pair for pair in self.received[self.node, self.term] if isinstance(pair[1], RequestVoteReply)
                ]
                rule = (
                    f"A candidate needs votes from a majority, which is {self.majority} of {len(self.names)} servers."
                )
                if any(reply.term < self.term for _, reply in replies):
                    rule += f" {STALE}"
                elif len(set(replies)) < len(replies):
                    rule += " A reply that arrives twice is still one vote."
                else:
                    rule += " Only votes that were granted in this election count."
                yield SAFETY, f"became the leader of term {self.term} with votes from only {join_words(voters)}. {rule}"
        elif [*after.log][: len(before.log)] != [*before.log]:
            yield SAFETY, "changed an entry of its log as the leader. A leader only appends."
        if any(term != self.term for term, _ in after.log[len(before.log) :]):
            yield SAFETY, "created an entry with another term. A leader's new entries carry its current term."
        if "heartbeat" not in self.timers:
            yield (
                PROGRESS,
                "was the leader with no heartbeat timer. A leader repeats its heartbeats to prevent elections.",
            )
        if (index := after.commit_index) > before.commit_index:
            if len(holders := self._list_holders(index)) < self.majority:
                rule = "An entry is committed once a majority has acknowledged it in this term."
                replies = [m for _, m in self.received[self.node, self.term] if isinstance(m, AppendEntriesReply)]
                if any(reply.term < self.term and reply.success for reply in replies):
                    rule += f" {STALE}"
                else:
                    rule += " A follower's match index starts at 0, and rises only to an index that it has reported."
                yield SAFETY, f"committed entry {index} when only {join_words(holders)} had confirmed it. {rule}"
            elif (term := _get_term(after.log, index)) != self.term and self.checks_commit_rules:
                rule = (
                    "By the commit rule, a leader counts copies only for entries from its own term. An older entry can "
                    "be on a majority and still be overwritten, as in Figure 8."
                )
                yield SAFETY, f"committed entry {index}, from term {term}, as the leader of term {self.term}. {rule}"

    def _check_sent(self, to: int, message: Any) -> Iterator[Finding]:
        log, kind = [*self.after.log], type(message).__name__
        if message.term != self.term:
            rule = "Every message carries its sender's current term."
            yield SAFETY, f"sent {kind} with term {message.term} while in term {self.term}. {rule}"
        if isinstance(message, RequestVote) and (self.checks_commit_rules or self.commits):
            if (message.last_log_index, message.last_log_term) != (len(log), _get_term(log, len(log))):
                rule = "For the election restriction, it carries the index and term of the last entry, or 0 and 0."
                yield (
                    SAFETY if self.checks_commit_rules else MINOR,
                    f"sent a RequestVote that doesn't describe its log. {rule}",
                )
        if not isinstance(message, AppendEntries):
            return
        key, prev, name = (self.node, self.term, to), message.prev_log_index, self.names[to]
        self.requests[key] = message
        if self.after.role != "leader" and (self.before.role, self.before.current_term) != ("leader", message.term):
            rule = "Only a leader does, and it stops on stepping down."
            yield SAFETY, f"sent AppendEntries as a {self.after.role}. {rule}"
        elif prev < 0:
            rule = "A follower's next index never goes below 1, even if a rejection arrives twice."
            yield SAFETY, f"asked {name} about entry {prev}. {rule}"
        elif prev > len(log) or _get_term(log, prev) != message.prev_log_term:
            rule = "AppendEntries names the entry of the leader's log that precedes the new ones, or 0 and 0."
            yield SAFETY, f"told {name} that entry {prev} is from term {message.prev_log_term}. {rule}"
        elif [*message.entries] != log[prev : prev + len(message.entries)]:
            rule = "AppendEntries carries the entries that directly follow prev_log_index in the leader's log."
            yield SAFETY, f"sent {name} the wrong entries after index {prev}. {rule}"
        elif prev >= self.rejected.pop(key, prev + 1) and name not in self._list_holders(prev):
            rule = "After a mismatch, the leader lowers that follower's next index and retries."
            yield PROGRESS, f"didn't back up after {name} rejected index {prev}. {rule}"
        elif prev < len(log) and not message.entries:
            yield WASTE, f"sent {name} no entries after index {prev}. A leader sends each follower what it is missing."
        elif prev + len(message.entries) < len(log) and name in self._list_holders(prev + len(message.entries)):
            rule = "After a success, the leader advances that follower's next index."
            yield WASTE, f"sent {name} only entries that it had already acknowledged. {rule}"
        if message.leader_commit != self.after.commit_index:
            rule = "AppendEntries carries the leader's commit index."
            kind = SAFETY if message.leader_commit > self.after.commit_index else WASTE
            yield kind, f"sent leader_commit {message.leader_commit}, not {self.after.commit_index}. {rule}"

    def _list_voters(self) -> list[str]:
        return self._list_senders(lambda m: isinstance(m, RequestVoteReply) and m.vote_granted)

    def _list_holders(self, index: int) -> list[str]:
        return self._list_senders(lambda m: isinstance(m, AppendEntriesReply) and m.success and m.index >= index)

    def _list_senders(self, condition: Any) -> list[str]:
        """Name the server itself, and those from which it has received a matching message of its current term."""
        senders = {i for i, m in self.received[self.node, self.term] if m.term == self.term and condition(m)}
        return [self.names[i] for i in sorted({self.node, *senders})]


def _get_term(log: Any, index: int) -> int:
    return log[index - 1][0] if 0 < index <= len(log) else 0
