"""Explain a failed run of Paxos by naming the rule that a node broke.

This reads only the run's messages, decisions and timers. It never judges a submission: some correct ones bend these
rules, so it is consulted only about a run that has already violated a property or stalled.

A node's messages to itself don't appear in a run. It is assumed to answer them as a correct acceptor would.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from consensus_book.grading.outcome import ENDLESS, Outcome
from consensus_lab import Deliver, Propose, Restart, Run, Timeout
from consensus_lab.model.ordering import canonical_key
from consensus_lab.model.text import join_words, show
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise

ONE_VALUE = "A ballot must never have two values"


class Note(NamedTuple):
    """A message, its sender, and the step at which it was sent or received."""

    step: int
    node: int
    message: Any


class History:
    """The messages that each node of a run sent and received."""

    def __init__(self, run: Run) -> None:
        self.run, self.names, self.majority = run, run.system.names, run.system.n // 2 + 1
        self.steps = list(enumerate(run.events, 1))
        sent = (Note(k, event.node, message) for k, event in self.steps for _, message in run.reaction(k).sent)
        self.sent = list(dict.fromkeys(sent))

    def list_sent(self, node: int, kinds: Any, until: int) -> list[Note]:
        """Return what a node sent up to and including a step."""
        return [n for n in self.sent if n.node == node and n.step <= until and isinstance(n.message, kinds)]

    def list_received(self, node: int, kind: type, until: int) -> list[Note]:
        """Return what a node received up to and including a step."""
        envelopes = [(k, e.envelope) for k, e in self.steps[:until] if isinstance(e, Deliver) and e.node == node]
        return [Note(k, e.sender, e.message) for k, e in envelopes if isinstance(e.message, kind)]

    def list_replies(self, node: int, kind: type, ballot: Any, until: int) -> dict[int, Note]:
        """Return the replies to a ballot that a node received, by sender."""
        return {note.node: note for note in self.list_received(node, kind, until) if note.message.ballot == ballot}

    def find_higher_promise(self, node: int, ballot: Any, step: int) -> Note | None:
        """Return a message with which a node committed itself to a higher ballot before a step."""
        notes = self.list_sent(node, (Prepare, Promise, Accepted), step - 1)
        return next((note for note in notes if canonical_key(note.message.ballot) > canonical_key(ballot)), None)

    def list_votes(self, node: int, until: int) -> list[Note]:
        """Return the Accept requests that a node voted for, including its own."""
        own = self.list_sent(node, Accept, until)
        votes = [note for note in own if not self.find_higher_promise(node, note.message.ballot, note.step)]
        replies = {(note.step, note.message.ballot) for note in self.list_sent(node, Accepted, until)}
        votes += [n for n in self.list_received(node, Accept, until) if (n.step, n.message.ballot) in replies]
        return sorted(votes, key=lambda note: note.step)

    def describe_restart(self, node: int, start: int, end: int) -> str:
        """Return a sentence on a restart between two steps, or "" if there is none."""
        steps = [k for k, event in self.steps[start:end] if isinstance(event, Restart) and event.node == node]
        return f"{self.names[node]} restarted in between, at step {steps[0]}." if steps else ""

    def label(self, ballot: Any) -> str:
        """Format a ballot as the figure does."""
        match ballot:
            case (int(round), int(node)) if round > 0 and node in range(len(self.names)):
                return f"{round}{self.names[node]}"
            case _:
                return show(ballot)

    def describe_vote(self, ballot: Any, value: Any) -> str:
        """Format a vote."""
        return f"{show(value)} in ballot {self.label(ballot)}"

    def describe_nodes(self, nodes: Any) -> str:
        """List nodes by name."""
        return join_words([self.names[node] for node in sorted(nodes)])


def diagnose(outcome: Outcome) -> str:
    """Return a hint about the first rule that is broken in the outcome's run, or "" if none is."""
    if not outcome.runs:
        return ""
    history = History(next(iter(outcome.runs.values())))
    for envelope in history.run.configurations[0].in_flight:
        if isinstance(envelope.message, Prepare):
            name = history.names[envelope.sender]
            return f"{name} sent Prepare before it had a client. A method named start is called when the node boots."
    if outcome.kind == "error":
        return ""
    if outcome.headline == ENDLESS:
        return (
            "Which message gets an answer every time it arrives? A Decided needs none, and a retry waits for a timer."
        )
    return next(_explain_violation(history) if outcome.kind == "violated" else _explain_stall(history), "")


def diagnose_quorums(outcome: Outcome) -> str:
    """Return a hint that names a phase 1 quorum and a phase 2 quorum with no node in common, if the run has them."""
    if outcome.kind != "violated":
        return ""
    history = History(next(iter(outcome.runs.values())))
    proposals, end = [note for note in history.sent if isinstance(note.message, Accept)], len(history.run)
    for step, node, message in proposals:
        promisers = {node, *history.list_replies(node, Promise, message.ballot, step)}
        for _, other, earlier in proposals:
            voters = {i for i in history.run.system.nodes for n in history.list_votes(i, end) if n.message == earlier}
            if other != node and len(voters) > 1 and not voters & promisers:
                return (
                    f"At step {step}, {history.names[node]} finished phase 1 having heard only from "
                    f"{history.describe_nodes(promisers)}. {history.describe_nodes(voters)} can choose a value "
                    f"without them, and voted for {history.describe_vote(earlier.ballot, earlier.value)}. "
                    "What must the two groups have in common?"
                )
    return ""


def _explain_violation(history: History) -> Iterator[str]:
    for step, event in history.steps:
        node, problems = event.node, []
        for note in history.sent:
            if note.step == step and (check := CHECKS.get(type(note.message))):
                problems += check(history, *note)
        before, after = (history.run.configurations[k].decided_values(node) for k in (step - 1, step))
        for value in after[len(before) :]:
            problems += _check_decision(history, step, node, value)
        yield from (f"At step {step}, {history.names[node]} {problem}" for problem in problems)


def _check_promise(history: History, step: int, node: int, message: Promise) -> Iterator[str]:
    votes, promised = history.list_votes(node, step), f"promised ballot {history.label(message.ballot)}"
    reported = _read_vote(message)
    if votes and reported != (last := (votes[-1].message.ballot, votes[-1].message.value)):
        report = history.describe_vote(*reported) if reported else show(message.accepted or "no vote")
        restart = history.describe_restart(node, votes[-1].step, step)
        rule = "A promise must report the acceptor's last vote, with the ballot that it was cast in."
        yield (
            f"{promised} and reported {report}, but at step {votes[-1].step} it had voted for "
            f"{history.describe_vote(*last)}. {restart + ' A vote must survive a crash.' if restart else rule}"
        )
    elif reported and not votes:
        yield f"{promised} and reported a vote that it never cast. A promise must report the last vote, if any."


def _check_vote(history: History, step: int, node: int, message: Accept | Accepted) -> Iterator[str]:
    if not (higher := history.find_higher_promise(node, message.ballot, step)):
        return
    was_vote = isinstance(higher.message, Accepted)
    lower = [n for n in history.list_sent(node, Promise, step) if n.step > higher.step]
    lower = [n for n in lower if canonical_key(n.message.ballot) < canonical_key(higher.message.ballot)]
    if restart := history.describe_restart(node, higher.step, step):
        rule = f"{restart} A promise must survive a crash."
    elif lower:
        rule = f"At step {lower[0].step}, it answered a lower Prepare. A promise must never go back down."
    elif was_vote:
        rule = "Voting in a ballot counts as promising it, even if its Prepare never arrived."
    else:
        rule = "After promising a ballot, an acceptor must not vote in a lower one."
    yield (
        f"voted in ballot {history.label(message.ballot)}, although it had {'voted in' if was_vote else 'promised'} "
        f"ballot {history.label(higher.message.ballot)} at step {higher.step}. {rule}"
    )


def _check_accepted(history: History, step: int, node: int, message: Accepted) -> Iterator[str]:
    requests = history.list_received(node, Accept, step) + history.list_sent(node, Accept, step)
    if all(note.message.ballot != message.ballot for note in requests):
        label = history.label(message.ballot)
        yield f"sent Accepted for ballot {label}, whose Accept it never got. Every Accepted counts as a vote."
    yield from _check_vote(history, step, node, message)


def _check_proposal(history: History, step: int, node: int, message: Accept) -> Iterator[str]:
    ballot, value = message.ballot, message.value
    proposed = f"proposed {history.describe_vote(ballot, value)}"
    earlier = [
        n for n in history.sent if n.step < step and isinstance(n.message, Accept) and n.message.ballot == ballot
    ]
    if conflict := next((note for note in earlier if note.message != message), None):
        if conflict.node != node:
            rule = f"{ONE_VALUE}, so no two nodes may use the same ballot number."
        elif restart := history.describe_restart(node, conflict.step, step):
            rule = f"{restart} {ONE_VALUE}, so a node must not reuse a ballot number after a crash."
        else:
            rule = f"{ONE_VALUE}, so a proposer picks only once, whatever arrives later."
        who = "it" if conflict.node == node else history.names[conflict.node]
        yield f"{proposed}, but {who} had proposed {show(conflict.message.value)} in it at step {conflict.step}. {rule}"
    if any(note.node == node for note in earlier):
        return
    yield from _check_quorum(history, step, node, Promise, ballot, proposed)
    reports = [_read_vote(note.message) for note in history.list_replies(node, Promise, ballot, step).values()]
    began = next((n.step for n in history.list_sent(node, Prepare, step) if n.message.ballot == ballot), step)
    own = history.list_votes(node, began - 1)[-1:]
    votes = [*filter(None, reports), *((note.message.ballot, note.message.value) for note in own)]
    if votes and (highest := max(votes, key=lambda vote: canonical_key(vote[0])))[1] != value:
        rule = "A proposer must adopt the value from the highest ballot reported, however many votes the others have."
        if len({vote[1] for vote in votes}) == 1:
            rule = "That value may have been chosen, so a proposer must adopt it."
        if highest in reports:
            yield f"{proposed}, although a promise reported a vote for {history.describe_vote(*highest)}. {rule}"
        else:
            restart = history.describe_restart(node, own[0].step, step)
            rule = f"{restart} A vote must survive a crash." if restart else f"Its own vote is a report too. {rule}"
            yield f"{proposed}, although it had itself voted for {history.describe_vote(*highest)}. {rule}"
    if value not in history.run.configurations[step].proposed:
        yield f"{proposed}, but no client asked for that. If no promise reports a vote, propose the client's value."


def _check_decision(history: History, step: int, node: int, value: Any) -> Iterator[str]:
    decided = f"decided {show(value)}"
    if told := history.list_received(node, Decided, step):
        if all(note.message.value != value for note in told):
            yield f"{decided}, although it was told {show(told[-1].message.value)}. A learner decides what was chosen."
        return
    requests = history.list_received(node, Accept, step) + history.list_sent(node, Accept, step)
    own = [note.message for note in history.list_votes(node, step)]
    for _, _, request in requests:  # a learner may follow any ballot, and not only its own latest one
        voters = {*history.list_replies(node, Accepted, request.ballot, step), *[node] * (request in own)}
        if request.value == value and len(voters) >= history.majority:
            return
    ballots = history.list_sent(node, Prepare, step)
    if not (ballots or requests):
        yield f"{decided} before any vote. A value is chosen only when a majority has voted for it in one ballot."
        return
    ballot = (ballots or requests)[-1].message.ballot
    yield from _check_quorum(history, step, node, Accepted, ballot, decided)
    for note in requests:
        if note.message.ballot == ballot and note.message.value != value:
            vote = history.describe_vote(ballot, note.message.value)
            yield f"{decided}, but the votes were for {vote}. A node must decide the value that was voted for."
    if len(history.list_replies(node, Accepted, ballot, step)) < history.majority:  # so it counted itself
        for problem in _check_vote(history, step, node, Accepted(ballot)):
            yield f"{decided} by counting itself as a voter. In effect, it {problem}"


def _check_quorum(history: History, step: int, node: int, kind: type, ballot: Any, action: str) -> Iterator[str]:
    noun, label = "promise" if kind is Promise else "vote", history.label(ballot)
    senders = {node, *history.list_replies(node, kind, ballot, step)}
    if len(senders) >= history.majority:
        return
    received = history.list_received(node, kind, step)
    problem = f"{action}, but it had {noun}s for ballot {label} only from {history.describe_nodes(senders)}"
    needed = f"It needs a majority, which is {history.majority} of these {len(history.names)} nodes."
    if stale := [note for note in received if note.node not in senders]:
        yield (
            f"{problem}. {needed} Did it count {history.names[stale[-1].node]}'s {noun} from ballot "
            f"{history.label(stale[-1].message.ballot)}, which arrived at step {stale[-1].step}? "
            f"A {noun} counts only toward its own ballot, so each ballot starts from zero."
        )
    elif len(received) > len(set(note[1:] for note in received)):
        yield f"{problem}. One arrived twice. Messages can be duplicated, but each node counts only once."
    else:
        yield f"{problem}. {needed}"


def _read_vote(message: Promise) -> tuple[Any, Any] | None:
    match message.accepted:
        case (ballot, value) if value is not None:
            return ballot, value
        case _:
            return None


CHECKS: dict[type, Any] = {Promise: _check_promise, Accept: _check_proposal, Accepted: _check_accepted}


def _explain_stall(history: History) -> Iterator[str]:
    last = history.run.last
    waiting = [node for node in history.run.system.nodes if node not in (*last.decisions, *last.crashed)]
    end, names = len(history.run), history.names
    for node in waiting:
        for step, sender, _ in history.list_received(node, Decided, end):
            yield f"At step {step}, {names[sender]} told {names[node]} the chosen value, but it didn't decide."
    clients = {event.node: k for k, event in history.steps if isinstance(event, Propose) and event.node in waiting}
    for node, step in clients.items():
        if ballots := [note for note in history.list_sent(node, Prepare, end) if note.step >= step]:
            yield from _explain_ballot(history, *ballots[-1])
        else:
            yield f"At step {step}, {names[node]} got a client's value, but it sent no Prepare to start a ballot."
    if waiting and last.decisions:
        step = next(k for k, configuration in enumerate(history.run.configurations) if configuration.decisions)
        yield (
            f"At step {step}, {names[history.run.events[step - 1].node]} decided, but nothing tells "
            f"{history.describe_nodes(waiting)}. Every node has to learn the chosen value."
        )


def _explain_ballot(history: History, start: int, node: int, prepare: Prepare) -> Iterator[str]:
    """Follow a proposer's last ballot to the point where it stopped."""
    ballot, end, names, run = prepare.ballot, len(history.run), history.names, history.run
    name, label, refusals = names[node], history.label(ballot), []
    for request, reply, noun in (Prepare, Promise, "promise"), (Accept, Accepted, "vote"):
        for acceptor in run.system.nodes:
            received = history.list_replies(acceptor, request, ballot, end).get(node)
            sent = [note for note in history.list_sent(acceptor, reply, end) if note.message.ballot == ballot]
            if received and not sent:
                if higher := history.find_higher_promise(acceptor, ballot, received.step):
                    refusals.append((received.step, acceptor, higher))
                    continue
                yield (
                    f"At step {received.step}, {names[acceptor]} got {request.__name__} for ballot {label} and sent no "
                    f"{reply.__name__} for it, although it had promised no higher ballot. That is the only reason "
                    f"to refuse a {noun}, even for a node that has already voted or decided."
                )
        replies = history.list_replies(node, reply, ballot, end)
        has_proposed = any(note.message.ballot == ballot for note in history.list_sent(node, Accept, end))
        is_overtaken = history.find_higher_promise(node, ballot, end)
        if len({node, *replies}) >= history.majority and not (is_overtaken or reply is Promise and has_proposed):
            yield (
                f"At step {max(note.step for note in replies.values())}, {name} had heard from a majority in ballot "
                f"{label}, counting its own {noun} ({history.describe_nodes({node, *replies})}), but it "
                f"{'sent no Accept' if reply is Promise else 'did not decide'}. Any majority must be enough, in any "
                "ballot and for any value."
            )
    timeouts = [k for k, event in history.steps[start:] if isinstance(event, Timeout) and event.node == node]
    if timeouts:
        yield f"At step {timeouts[0]}, {name} timed out but started no new ballot. It must retry until it decides."
    if not run.last.timers(node):
        yield (
            f"At step {start}, {name} started ballot {label}, which didn't succeed, and it has no timer set. "
            "Any ballot can fail, so a proposer must retry until it decides."
        )
    for step, acceptor, higher in refusals:
        yield (
            f"At step {step}, {names[acceptor]} ignored ballot {label} because it had promised "
            f"{history.label(higher.message.ballot)}. By retrying, {name} must eventually pass any other node's ballot."
        )
    if any(note.message == prepare for note in history.list_sent(node, Prepare, start - 1)):
        yield f"At step {start}, {name} used ballot {label} again. Each retry needs a higher ballot."
    yield (
        f"At step {start}, {name} started ballot {label}, which never got replies from a majority. Requests must go "
        "to every node, and replies to the proposer."
    )
