"""The rules of Figure 2 of the Raft paper about voting, for the `monitor`.

A reader's server may call its fields anything, so who voted for whom is worked out from the messages.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from consensus_book.challenges.raft.observations import (
    IGNORE_OLD_REPLIES,
    REJECT_OLD_REQUESTS,
    WHEN_TO_RESET,
    Breach,
    Severity,
    Step,
    get_term,
)
from consensus_lab.model.values.text import join_words
from consensus_lab.protocols.raft import RequestVote, RequestVoteReply


class Vote(NamedTuple):
    """Whom a server voted for, and at which step."""

    candidate: int
    step: int


class ElectionRules:
    """Remembers the votes of a run. Each ``check`` method yields the rules that a step breaks.

    See `Monitor` for `commits` and `checks_commit_rules`.
    """

    def __init__(self, names: Sequence[str], commits: bool, checks_commit_rules: bool) -> None:
        self.names = names
        self.majority = len(names) // 2 + 1
        self.commits = commits
        self.checks_commit_rules = checks_commit_rules
        self.votes: dict[tuple[int, int], Vote] = {}  # by voter and term
        # The senders and the replies, by receiver and the term that it was in.
        self.replies: dict[tuple[int, int], list[tuple[int, RequestVoteReply]]] = defaultdict(list)
        self.latest_crash: dict[int, int] = {}  # a step, by server

    def record_vote(self, step: Step, candidate: int) -> None:
        """Remember that the server votes for a candidate, which may be itself."""
        self.votes[step.node, step.term] = Vote(candidate, step.number)

    def record_reply(self, step: Step, voter: int, reply: RequestVoteReply) -> None:
        """Remember that the server receives a reply."""
        self.replies[step.node, step.term].append((voter, reply))

    def record_crash(self, step: Step) -> None:
        """Remember that the server crashes or restarts."""
        self.latest_crash[step.node] = step.number

    def check_request(
        self, step: Step, candidate: int, request: RequestVote, reply: RequestVoteReply | None
    ) -> Iterator[Breach]:
        """Check how the server answers a request for its vote."""
        if reply and reply.vote_granted:
            yield from self._check_grant(step, candidate, request)
            self.record_vote(step, candidate)
        else:
            yield from self._check_refusal(step, candidate, request)

    def _check_grant(self, step: Step, candidate: int, request: RequestVote) -> Iterator[Breach]:
        if request.term < step.term:
            deed = f"granted a vote for term {request.term} while in term {step.term}"
            yield Breach(Severity.MINOR, deed, REJECT_OLD_REQUESTS)

        earlier = self.votes.get((step.node, step.term))
        if earlier:
            if earlier.candidate != candidate:
                rule = "A server votes at most once per term"
                if earlier.candidate == step.node:
                    rule += ", and a candidate has voted for itself"
                if self.latest_crash.get(step.node, 0) > earlier.step:
                    rule += ", so its vote must survive a crash"
                yield Breach(Severity.SAFETY, f"granted a second vote in term {step.term}", f"{rule}.")
            return  # A server may repeat its vote, even if its log has grown since.

        if self.checks_commit_rules and _is_candidate_behind(step, request):
            deed = f"voted for {self.names[candidate]}, whose log is less up to date than its own"
            rule = (
                "By the election restriction, the candidate's log must end in a later term than the voter's, or end in "
                "the same term and be at least as long."
            )
            yield Breach(Severity.SAFETY, deed, rule)
        if not step.resets_election_timer:
            rule = "A voter resets it, to give the candidate time to win."
            yield Breach(Severity.MINOR, "granted a vote without resetting its election timer", rule)

    def _check_refusal(self, step: Step, candidate: int, request: RequestVote) -> Iterator[Breach]:
        name = self.names[candidate]
        has_voted = (step.node, step.term) in self.votes
        if request.term == step.term and not has_voted and not _is_candidate_behind(step, request):
            deed = f"didn't vote for {name}, although no one else had its vote in term {step.term}"
            rule = (
                "A new term starts with no vote cast, and it goes to the first candidate whose log is at least as "
                "up to date as the voter's."
            )
            yield Breach(Severity.PROGRESS, deed, rule)
        if step.resets_election_timer and step.before.role != "leader":
            yield Breach(Severity.MINOR, f"reset its election timer although it refused {name} its vote", WHEN_TO_RESET)

    def check_reply(self, step: Step) -> Iterator[Breach]:
        """Check that a candidate that has just received a reply doesn't overlook its majority."""
        if step.after.role != "candidate":
            return
        voters = self._list_voters(step)
        if len(voters) >= self.majority:
            rule = "A candidate becomes the leader once a majority has voted for it, counting its own vote."
            yield Breach(Severity.PROGRESS, f"had votes from {join_words(voters)} but stayed a candidate", rule)

    def check_new_leader(self, step: Step) -> Iterator[Breach]:
        """Check that a server that has just become the leader has a majority, and guess why it thought so if not."""
        voters = self._list_voters(step)
        if len(voters) >= self.majority:
            return
        replies = self.replies[step.node, step.term]
        if any(reply.term < step.term for _, reply in replies):
            likely_cause = IGNORE_OLD_REPLIES
        elif len(set(replies)) < len(replies):
            likely_cause = "A reply that arrives twice is still one vote."
        else:
            likely_cause = "Only votes that were granted in this election count."
        deed = f"became the leader of term {step.term} with votes from only {join_words(voters)}"
        rule = f"A candidate needs votes from a majority, which is {self.majority} of {len(self.names)} servers."
        yield Breach(Severity.SAFETY, deed, f"{rule} {likely_cause}")

    def check_sent_request(self, step: Step, request: RequestVote) -> Iterator[Breach]:
        """Check that a candidate's request describes its log, if the task needs that."""
        if not (self.checks_commit_rules or self.commits):
            return
        log = step.after.log
        if request.last_log_index != len(log) or request.last_log_term != get_term(log, len(log)):
            severity = Severity.SAFETY if self.checks_commit_rules else Severity.MINOR
            rule = "For the election restriction, it carries the index and term of the last entry, or 0 and 0."
            yield Breach(severity, "sent a RequestVote that doesn't describe its log", rule)

    def _list_voters(self, step: Step) -> list[str]:
        """Name the server itself, and those whose votes it has received in its current term."""
        voters = {step.node}
        for voter, reply in self.replies[step.node, step.term]:
            if reply.term == step.term and reply.vote_granted:
                voters.add(voter)
        return [self.names[voter] for voter in sorted(voters)]


def _is_candidate_behind(step: Step, request: RequestVote) -> bool:
    """Return whether the candidate's log is less up to date than the voter's."""
    log = step.before.log
    return (request.last_log_term, request.last_log_index) < (get_term(log, len(log)), len(log))
