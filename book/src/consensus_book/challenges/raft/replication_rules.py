"""The rules of Figure 2 of the Raft paper about logs and commitment, for the `monitor`.

`FollowerRules` judges how a server answers an AppendEntries, which takes only that one step. `LeaderRules` judges
what a leader appends, sends and commits. That depends on what its followers have told it, which it works out from the
messages, because a reader's server may call its fields anything.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from consensus_book.challenges.raft.observations import (
    IGNORE_OLD_REPLIES,
    REJECT_OLD_REQUESTS,
    WHEN_TO_RESET,
    Breach,
    Log,
    Severity,
    Step,
    get_term,
)
from consensus_lab.model.values.text import format_count, join_words
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply


class FollowerRules:
    """The rules for the receiver of an AppendEntries. See `Monitor` for `commits`."""

    def __init__(self, names: Sequence[str], commits: bool) -> None:
        self.names = names
        self.commits = commits

    def check_request(
        self, step: Step, leader: int, request: AppendEntries, reply: AppendEntriesReply | None
    ) -> Iterator[Breach]:
        """Yield the rules that the server breaks in handling a request."""
        if request.term < step.term:
            yield from self._check_old_request(step, leader, request, reply)
            return
        if step.after.role == "candidate":
            rule = "A candidate that hears from the leader of its term becomes a follower."
            yield Breach(Severity.PROGRESS, "stayed a candidate", rule)
        if not step.resets_election_timer:
            rule = "Every AppendEntries from the current leader resets it, even one that is rejected."
            yield Breach(Severity.PROGRESS, "heard from the leader without resetting its election timer", rule)
        if _has_previous_entry(step.before.log, request):
            yield from self._check_stored_entries(step, request, reply)
            yield from self._check_acknowledgment(request, reply)
            yield from self._check_commit_index(step, request)
        else:
            yield from self._check_mismatch(step, request, reply)

    def _check_old_request(
        self, step: Step, leader: int, request: AppendEntries, reply: AppendEntriesReply | None
    ) -> Iterator[Breach]:
        if _has_accepted(step, reply) or step.after.log != step.before.log:
            deed = f"accepted AppendEntries from term {request.term} while in term {step.term}"
            yield Breach(Severity.SAFETY, deed, REJECT_OLD_REQUESTS)
        if step.resets_election_timer:
            deed = f"reset its election timer for {self.names[leader]}, a leader of an earlier term"
            yield Breach(Severity.MINOR, deed, WHEN_TO_RESET)

    def _check_stored_entries(
        self, step: Step, request: AppendEntries, reply: AppendEntriesReply | None
    ) -> Iterator[Breach]:
        old_log = list(step.before.log)
        new_log = list(step.after.log)
        conflict = _find_conflict(old_log, request)
        expected = [*old_log[: request.prev_log_index], *request.entries]
        if not conflict:
            expected += old_log[_get_last_index(request) :]
        if new_log == expected:
            return
        if conflict:
            rule = "A follower deletes a conflicting entry and all that follow it, and then appends the new ones."
            yield Breach(Severity.SAFETY, f"didn't replace its log from the conflict at index {conflict}", rule)
        elif not _is_prefix(old_log, new_log):
            rule = "A follower truncates its log only at a conflict, because a request may be an old one."
            yield Breach(Severity.SAFETY, "deleted entries that didn't conflict with the request", rule)
        else:
            severity = Severity.SAFETY if _has_accepted(step, reply) else Severity.PROGRESS
            deed = f"should have ended up with {format_count(len(expected), 'entry', 'entries')}"
            yield Breach(severity, deed, "A follower appends exactly those entries that it doesn't have yet.")

    def _check_acknowledgment(self, request: AppendEntries, reply: AppendEntriesReply | None) -> Iterator[Breach]:
        last_index = _get_last_index(request)
        if not (reply and reply.success):
            rule = "Every log matches at index 0, too."
            yield Breach(Severity.PROGRESS, "didn't accept a request that matches its log", rule)
        elif reply.index != last_index:
            severity = Severity.SAFETY if reply.index > last_index else Severity.PROGRESS
            rule = "A successful reply reports the last index that the request matched or added."
            yield Breach(severity, f"acknowledged index {reply.index}, not {last_index}", rule)

    def _check_commit_index(self, step: Step, request: AppendEntries) -> Iterator[Breach]:
        commit_index = step.after.commit_index
        limit = min(request.leader_commit, _get_last_index(request))
        rule = "A follower raises it to leader_commit, but not past the last entry that the request matched or added."
        if commit_index > max(step.before.commit_index, limit):
            yield Breach(Severity.SAFETY, f"raised its commit index to {commit_index}, beyond {limit}", rule)
        elif commit_index < limit and self.commits:
            yield Breach(Severity.PROGRESS, f"left its commit index at {commit_index}, below {limit}", rule)

    def _check_mismatch(self, step: Step, request: AppendEntries, reply: AppendEntriesReply | None) -> Iterator[Breach]:
        """Check that a server that lacks the request's previous entry says so, and changes nothing."""
        entry = f"entry {request.prev_log_index} from term {request.prev_log_term}"
        if reply and not reply.success and step.after.commit_index > step.before.commit_index:
            rule = "Until a request matches, a follower can't tell which of its entries the leader has."
            yield Breach(Severity.SAFETY, "raised its commit index while rejecting a request", rule)
        elif _has_accepted(step, reply):
            contents = "entries" if request.entries else "a heartbeat"
            rule = "A follower rejects any AppendEntries, even a heartbeat, unless it has the previous entry."
            yield Breach(Severity.SAFETY, f"accepted {contents} without having {entry}", rule)
        elif not reply:
            rule = "A follower reports a mismatch, so the leader backs up."
            yield Breach(Severity.PROGRESS, f"lacked {entry} and didn't reply", rule)
        elif step.after.log != step.before.log:
            rule = "A rejected request leaves the log as it is."
            yield Breach(Severity.MINOR, "deleted entries while rejecting a request", rule)


class LeaderRules:
    """Remembers what each leader has sent and heard. Each ``check`` method yields the rules that a step breaks.

    See `Monitor` for `commits` and `checks_commit_rules`.
    """

    def __init__(self, names: Sequence[str], commits: bool, checks_commit_rules: bool) -> None:
        self.names = names
        self.majority = len(names) // 2 + 1
        self.commits = commits
        self.checks_commit_rules = checks_commit_rules
        # The senders and the replies, by receiver and the term that it was in.
        self.replies: dict[tuple[int, int], list[tuple[int, AppendEntriesReply]]] = defaultdict(list)
        # The request that a reply answers, by follower and reply.
        self.answered_request: dict[tuple[int, AppendEntriesReply], Any] = {}
        # By leader, term and follower:
        self.latest_request: dict[tuple[int, int, int], AppendEntries] = {}
        # The prev_log_index of that request, from when its rejection reaches the leader until the next one is checked.
        self.rejected_index: dict[tuple[int, int, int], int] = {}

    def record_answer(self, step: Step, request: object, reply: object) -> None:
        """Remember which request the server answers, if it sends an AppendEntriesReply."""
        if isinstance(reply, AppendEntriesReply):
            self.answered_request[step.node, reply] = request

    def record_reply(self, step: Step, follower: int, reply: AppendEntriesReply) -> None:
        """Remember that the server receives a reply."""
        self.replies[step.node, step.term].append((follower, reply))

    def check_proposal(self, step: Step, command: object) -> Iterator[Breach]:
        """Check that a leader appends a command, and that no other server does."""
        has_changed = step.after.log != step.before.log
        if step.before.role != "leader":
            if has_changed:
                deed = f"appended a command as a {step.before.role}"
                yield Breach(Severity.SAFETY, deed, "Only the leader accepts commands.")
        elif not step.after.log or step.after.log[-1] != (step.term, command):
            severity = Severity.SAFETY if has_changed else Severity.PROGRESS
            rule = "A leader appends each command to its log, with its current term."
            yield Breach(severity, f"didn't append ({step.term}, {command})", rule)

    def check_reply(self, step: Step, follower: int, reply: AppendEntriesReply) -> Iterator[Breach]:
        """Check that a leader commits what a reply lets it. A rejection is remembered, to check the next request."""
        if not reply.success:
            link = step.node, step.term, follower
            request = self.answered_request.get((follower, reply))
            # The leader has to back up only if its latest request was rejected, and it can't back up from index 0.
            if request and request == self.latest_request.get(link) and request.prev_log_index:
                self.rejected_index[link] = request.prev_log_index
        elif self.commits and step.after.commit_index < reply.index:
            is_own_entry = get_term(step.after.log, reply.index) == step.term
            if is_own_entry and len(self._list_holders(step, reply.index)) >= self.majority:
                deed = f"knew that a majority had entry {reply.index}, but didn't commit it"
                rule = "A leader commits an entry from its own term once a majority has it, counting itself."
                yield Breach(Severity.PROGRESS, deed, rule)

    def check_log(self, step: Step) -> Iterator[Breach]:
        """Check that a leader only appends, and only entries of its term."""
        old_log = step.before.log
        new_log = step.after.log
        if step.was_leader_of(step.term) and not _is_prefix(old_log, new_log):
            yield Breach(Severity.SAFETY, "changed an entry of its log as the leader", "A leader only appends.")
        if any(term != step.term for term, _ in new_log[len(old_log) :]):
            rule = "A leader's new entries carry its current term."
            yield Breach(Severity.SAFETY, "created an entry with another term", rule)

    def check_commit(self, step: Step) -> Iterator[Breach]:
        """Check a leader that has just raised its commit index."""
        index = step.after.commit_index
        entry_term = get_term(step.after.log, index)
        holders = self._list_holders(step, index)
        if len(holders) < self.majority:
            if any(reply.term < step.term and reply.success for _, reply in self.replies[step.node, step.term]):
                likely_cause = IGNORE_OLD_REPLIES
            else:
                likely_cause = "A follower's match index starts at 0, and rises only to an index that it has reported."
            deed = f"committed entry {index} when only {join_words(holders)} had confirmed it"
            rule = "An entry is committed once a majority has acknowledged it in this term."
            yield Breach(Severity.SAFETY, deed, f"{rule} {likely_cause}")
        elif entry_term != step.term and self.checks_commit_rules:
            deed = f"committed entry {index}, from term {entry_term}, as the leader of term {step.term}"
            rule = (
                "By the commit rule, a leader counts copies only for entries from its own term. An older entry can "
                "be on a majority and still be overwritten, as in Figure 8."
            )
            yield Breach(Severity.SAFETY, deed, rule)

    def check_sent_request(self, step: Step, follower: int, request: AppendEntries) -> Iterator[Breach]:
        """Check a request that the server sends, and remember it."""
        self.latest_request[step.node, step.term, follower] = request
        if breach := self._find_false_request(step, follower, request):
            yield breach
        elif breach := self._find_useless_request(step, follower, request):
            yield breach
        commit_index = step.after.commit_index
        if request.leader_commit != commit_index:
            severity = Severity.SAFETY if request.leader_commit > commit_index else Severity.WASTE
            deed = f"sent leader_commit {request.leader_commit}, not {commit_index}"
            yield Breach(severity, deed, "AppendEntries carries the leader's commit index.")

    def _find_false_request(self, step: Step, follower: int, request: AppendEntries) -> Breach | None:
        """Return a breach if a request doesn't come from a leader, or misrepresents its log."""
        log = step.after.log
        name = self.names[follower]
        previous = request.prev_log_index
        if step.after.role != "leader" and not step.was_leader_of(request.term):
            rule = "Only a leader does, and it stops on stepping down."
            return Breach(Severity.SAFETY, f"sent AppendEntries as a {step.after.role}", rule)
        if previous < 0:
            rule = "A follower's next index never goes below 1, even if a rejection arrives twice."
            return Breach(Severity.SAFETY, f"asked {name} about entry {previous}", rule)
        if not _has_previous_entry(log, request):
            deed = f"told {name} that entry {previous} is from term {request.prev_log_term}"
            rule = "AppendEntries names the entry of the leader's log that precedes the new ones, or 0 and 0."
            return Breach(Severity.SAFETY, deed, rule)
        if list(request.entries) != list(log[previous : _get_last_index(request)]):
            rule = "AppendEntries carries the entries that directly follow prev_log_index in the leader's log."
            return Breach(Severity.SAFETY, f"sent {name} the wrong entries after index {previous}", rule)
        return None

    def _find_useless_request(self, step: Step, follower: int, request: AppendEntries) -> Breach | None:
        """Return a breach if a request can't help its follower to catch up."""
        log = step.after.log
        name = self.names[follower]
        previous = request.prev_log_index
        last_index = _get_last_index(request)
        rejected = self.rejected_index.pop((step.node, step.term, follower), None)
        if rejected is not None and previous >= rejected and name not in self._list_holders(step, previous):
            rule = "After a mismatch, the leader lowers that follower's next index and retries."
            return Breach(Severity.PROGRESS, f"didn't back up after {name} rejected index {previous}", rule)
        if previous < len(log) and not request.entries:
            rule = "A leader sends each follower what it is missing."
            return Breach(Severity.WASTE, f"sent {name} no entries after index {previous}", rule)
        if last_index < len(log) and name in self._list_holders(step, last_index):
            rule = "After a success, the leader advances that follower's next index."
            return Breach(Severity.WASTE, f"sent {name} only entries that it had already acknowledged", rule)
        return None

    def _list_holders(self, step: Step, index: int) -> list[str]:
        """Name the leader itself, and the followers that it has heard acknowledge an index in its current term."""
        holders = {step.node}
        for follower, reply in self.replies[step.node, step.term]:
            if reply.term == step.term and reply.success and reply.index >= index:
                holders.add(follower)
        return [self.names[holder] for holder in sorted(holders)]


def _get_last_index(request: AppendEntries) -> int:
    """Return the last index that a request matches or adds."""
    return request.prev_log_index + len(request.entries)


def _has_previous_entry(log: Log, request: AppendEntries) -> bool:
    return request.prev_log_index <= len(log) and get_term(log, request.prev_log_index) == request.prev_log_term


def _find_conflict(log: Log, request: AppendEntries) -> int | None:
    """Return the first index at which a log and a request have entries of different terms."""
    pairs = zip(log[request.prev_log_index :], request.entries)
    for index, ((own_term, _), (new_term, _)) in enumerate(pairs, request.prev_log_index + 1):
        if own_term != new_term:
            return index
    return None


def _is_prefix(prefix: Log, log: Log) -> bool:
    return list(log[: len(prefix)]) == list(prefix)


def _has_accepted(step: Step, reply: AppendEntriesReply | None) -> bool:
    """Return whether the server says that it accepts a request, or has committed or stored anything new."""
    if reply and reply.success:
        return True
    return step.after.commit_index > step.before.commit_index or not _is_prefix(step.after.log, step.before.log)
