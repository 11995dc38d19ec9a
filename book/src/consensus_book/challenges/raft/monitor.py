"""Step through a run of a reader's Raft, and find each rule of the paper's Figure 2 that a server breaks.

A property says that a run ended badly, often long after the mistake. The monitor finds the mistake itself, and `hints`
chooses which finding to show. Some rules can be bent safely, so a finding never fails a submission.

This module has the rules about terms, roles, timers and crashes. It passes each message on to `election_rules` or
`replication_rules`.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import Any, NamedTuple

from consensus_book.challenges.raft.election_rules import ElectionRules
from consensus_book.challenges.raft.observations import IGNORE_OLD_REPLIES, Breach, Server, Severity, Step
from consensus_book.challenges.raft.replication_rules import FollowerRules, LeaderRules
from consensus_lab import Crash, Deliver, Propose, Restart, Run, Timeout
from consensus_lab.model.messages import StartSignal
from consensus_lab.model.values.text import join_words
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply


class Finding(NamedTuple):
    """A broken rule, explained for the reader. Findings sort by severity, and then by step."""

    severity: Severity
    step: int
    text: str


class Monitor:
    """An observer of one run. Call `scan` once.

    Parameters
    ----------
    run : Run
        A run of servers that keep the `contract`.
    commits : bool
        Whether the task requires servers to commit entries.
    checks_commit_rules : bool
        Whether to also check the election restriction and the commit rule, which protect committed entries.
        It differs from `commits` in `hints.diagnose`, which blames these rules only for a violation that they could
        have caused: one of Leader Completeness or State Machine Safety.
    """

    def __init__(self, run: Run, commits: bool, checks_commit_rules: bool) -> None:
        self.run = run
        self.names = run.system.names
        self.elections = ElectionRules(self.names, commits, checks_commit_rules)
        self.followers = FollowerRules(self.names, commits)
        self.leaders = LeaderRules(self.names, commits, checks_commit_rules)
        self.election_timeouts: set[float] = set()  # every length that a server has chosen after the start
        # For CheckQuorum: who has answered each leader since it last reset its election timer.
        self.heard_from: dict[int, set[int]] = defaultdict(set)

    def scan(self) -> Iterator[Finding]:
        """Yield every broken rule, in the order of the steps."""
        yield from self._check_start()
        for step in self._observe_steps():
            for severity, deed, rule in self._check_step(step):
                yield Finding(severity, step.number, f"At step {step.number}, {self.names[step.node]} {deed}. {rule}")
            if step.resets_election_timer:
                self.heard_from[step.node].clear()

    def _observe_steps(self) -> Iterator[Step]:
        configurations = self.run.configurations
        servers = [Server(**configurations[0].state(node)) for node in self.run.system.nodes]
        for number, event in enumerate(self.run.events, 1):
            node = event.node
            before = servers[node]
            after = Server(**configurations[number].state(node))
            servers[node] = after
            reaction = self.run.reaction(number)
            timeouts = [delay for name, delay in reaction.timer_updates if name == "election" and delay]
            self.election_timeouts.update(timeouts)
            timers = configurations[number].timers(node)
            yield Step(number, event, node, before, after, after.current_term, reaction.sent, timers, bool(timeouts))

    def _check_start(self) -> Iterator[Finding]:
        initial = self.run.configurations[0]
        unstarted = {envelope.receiver for envelope in initial.in_flight if isinstance(envelope.message, StartSignal)}
        for node in self.run.system.nodes:
            if node not in unstarted and "election" not in initial.timers(node):
                rule = "A follower that hears from no leader must time out and start an election."
                yield Finding(Severity.PROGRESS, 0, f"{self.names[node]} starts with no election timer. {rule}")

    def _check_step(self, step: Step) -> Iterator[Breach]:
        match step.event:
            case Deliver(envelope):
                if not isinstance(envelope.message, StartSignal):
                    yield from self._check_delivery(step, envelope.sender, envelope.message)
            case Timeout(_, name):
                yield from self._check_timeout(step, name)
            case Propose(_, command):
                yield from self.leaders.check_proposal(step, command)
            case Restart():
                yield from self._check_disk(step)
                if step.after.role == "leader":
                    yield Breach(Severity.PROGRESS, "restarted as a leader", "A server always restarts as a follower.")
            case Crash():
                yield from self._check_disk(step)
                return
            case _:
                return

        # The rest applies whenever a handler has run.
        old_term = step.before.current_term
        if step.term > old_term and step.after.role == "candidate":
            self.elections.record_vote(step, step.node)
        if step.term < old_term:
            yield Breach(Severity.SAFETY, f"went back from term {old_term} to {step.term}", "A term never decreases.")
        if step.after.role == "leader":
            yield from self._check_leader(step)
        elif "election" not in step.timers:
            yield _describe_missing_election_timer(step)
        for receiver, message in step.sent:
            yield from self._check_sent(step, receiver, message)

    def _check_disk(self, step: Step) -> Iterator[Breach]:
        """Check what a server keeps when it crashes or restarts."""
        self.elections.record_crash(step)
        remaining = self.run.events[step.number - 1 :]
        if not any(isinstance(event, Restart) and event.node == step.node for event in remaining):
            return  # It stays down, so what it forgets doesn't matter.
        rule = "A server keeps its term, its vote and its log on disk, because others rely on them."
        if step.term < step.before.current_term:
            yield Breach(Severity.SAFETY, "lost its term in a crash", rule)
        if step.after.log != step.before.log:
            yield Breach(Severity.SAFETY, "lost its log in a crash", rule)

    def _check_timeout(self, step: Step, timer: object) -> Iterator[Breach]:
        if len(step.after.log) < len(step.before.log):
            rule = "A server can't tell which of its entries are committed, so it deletes them only at a conflict."
            yield Breach(Severity.SAFETY, f"deleted entries when its {timer} timer fired", rule)
        if timer == "heartbeat":
            yield from self._check_heartbeat(step)
        elif step.before.role == "leader":
            yield from self._check_resignation(step)
        else:
            yield from self._check_campaign(step)

    def _check_heartbeat(self, step: Step) -> Iterator[Breach]:
        if step.before.role != "leader" or step.after.role != "leader":
            return
        if skipped := self._list_skipped(step, AppendEntries):
            rule = "A leader sends AppendEntries to every follower at each heartbeat, even with no new entries."
            yield Breach(Severity.PROGRESS, f"sent no heartbeat to {join_words(skipped)}", rule)

    def _check_resignation(self, step: Step) -> Iterator[Breach]:
        """Check a leader whose election timer fires. It may resign on purpose, if it has lost its majority."""
        has_quorum = len({step.node, *self.heard_from[step.node]}) >= self.leaders.majority
        # A leader that campaigns with its heartbeat timer still running has probably just forgotten to stop its
        # election timer when it won.
        is_accident = step.after.role == "candidate" and "heartbeat" in step.timers
        if is_accident or (step.after.role != "leader" and has_quorum):
            rule = "A leader has no election timeout. With CheckQuorum, it resigns if no majority answers."
            yield Breach(Severity.SAFETY, "gave up its leadership when its election timer fired", rule)

    def _check_campaign(self, step: Step) -> Iterator[Breach]:
        """Check a follower or candidate whose election timer fires."""
        if step.term <= step.before.current_term or step.after.role == "follower":
            severity = Severity.SAFETY if step.sent else Severity.PROGRESS
            rule = "On each election timeout, a follower or candidate increments its term and becomes a candidate."
            yield Breach(severity, "timed out but didn't become a candidate in a new term", rule)
        elif skipped := self._list_skipped(step, RequestVote):
            rule = "A candidate sends RequestVote to every other server."
            yield Breach(Severity.PROGRESS, f"didn't ask {join_words(skipped)} for a vote", rule)

    def _list_skipped(self, step: Step, kind: type) -> list[str]:
        """Name the other servers to which this step sends no message of a kind."""
        reached = {receiver for receiver, message in step.sent if isinstance(message, kind)}
        return [name for node, name in enumerate(self.names) if node != step.node and node not in reached]

    def _check_delivery(self, step: Step, sender: int, message: Any) -> Iterator[Breach]:
        reply = _find_reply(step, sender, message)
        self.leaders.record_answer(step, message, reply)
        if isinstance(message, AppendEntriesReply):
            self.leaders.record_reply(step, sender, message)
        elif isinstance(message, RequestVoteReply):
            self.elections.record_reply(step, sender, message)

        has_adopted_term = step.term == message.term and step.after.role == "follower"
        if message.term > step.before.current_term and not has_adopted_term:
            yield _describe_ignored_term(step, message)
        elif isinstance(message, RequestVote):
            yield from self.elections.check_request(step, sender, message, reply)
        elif isinstance(message, AppendEntries):
            yield from self.followers.check_request(step, sender, message, reply)
        elif message.term < step.term:
            yield from self._check_old_reply(step, message)
        elif isinstance(message, RequestVoteReply):
            yield from self.elections.check_reply(step)
        elif step.after.role == "leader":
            self.heard_from[step.node].add(sender)
            yield from self.leaders.check_reply(step, sender, message)

        if _steps_down_needlessly(step, message):
            deed = f"stepped down in term {step.term} on {type(message).__name__} from term {message.term}"
            rule = "Only a higher term, or the leader of its own term, makes a server step down."
            yield Breach(Severity.PROGRESS, deed, rule)
        has_committed = step.after.commit_index > step.before.commit_index
        if has_committed and step.after.role != "leader" and not isinstance(message, AppendEntries):
            deed = f"raised its commit index as a {step.after.role}"
            yield Breach(Severity.SAFETY, deed, "Only the leader decides what is committed.")

    def _check_old_reply(self, step: Step, reply: Any) -> Iterator[Breach]:
        configurations = self.run.configurations
        if not configurations[step.number].has_same_state(configurations[step.number - 1]):
            deed = f"acted on a reply from term {reply.term} while in term {step.term}"
            yield Breach(Severity.MINOR, deed, IGNORE_OLD_REPLIES)

    def _check_leader(self, step: Step) -> Iterator[Breach]:
        if not step.was_leader_of(step.term):
            yield from self.elections.check_new_leader(step)
        yield from self.leaders.check_log(step)
        if "heartbeat" not in step.timers:
            rule = "A leader repeats its heartbeats to prevent elections."
            yield Breach(Severity.PROGRESS, "was the leader with no heartbeat timer", rule)
        if step.after.commit_index > step.before.commit_index:
            yield from self.leaders.check_commit(step)

    def _check_sent(self, step: Step, receiver: int, message: Any) -> Iterator[Breach]:
        if message.term != step.term:
            deed = f"sent {type(message).__name__} with term {message.term} while in term {step.term}"
            yield Breach(Severity.SAFETY, deed, "Every message carries its sender's current term.")
        if isinstance(message, RequestVote):
            yield from self.elections.check_sent_request(step, message)
        elif isinstance(message, AppendEntries):
            yield from self.leaders.check_sent_request(step, receiver, message)


def _find_reply(step: Step, requester: int, request: Any) -> Any:
    """Return the first reply of the right kind that a step sends for a request, or None."""
    kind = RequestVoteReply if isinstance(request, RequestVote) else AppendEntriesReply
    for receiver, message in step.sent:
        if receiver == requester and isinstance(message, kind):
            return message
    return None


def _steps_down_needlessly(step: Step, message: Any) -> bool:
    if step.before.role == "follower" or step.after.role != "follower":
        return False
    if message.term == step.before.current_term:
        return not isinstance(message, AppendEntries)
    return message.term < step.before.current_term


def _describe_ignored_term(step: Step, message: Any) -> Breach:
    is_passive = step.before.role == "follower" and step.after.log == step.before.log and not step.sent
    severity = Severity.PROGRESS if is_passive else Severity.SAFETY
    received = f"received {type(message).__name__} from term {message.term}"
    rule = "On any request or reply with a higher term, a server adopts that term and becomes a follower."
    return Breach(severity, f"{received} and ended up a {step.after.role} in term {step.term}", rule)


def _describe_missing_election_timer(step: Step) -> Breach:
    if isinstance(step.event, Restart):
        how = "restarted"
    elif step.before.role == "leader":
        how = "stepped down"
    else:
        how = f"was left as a {step.after.role}"
    rule = "Every server but the leader keeps one running, or it could never start another election."
    return Breach(Severity.PROGRESS, f"{how} with no election timer", rule)
