"""Find the rules of Paxos that were broken in a run that ended in a violation.

`explain_violation` goes through the run in order, and checks each message and decision against what its node had sent
and received by then. Each ``_check`` function yields the problems that it finds, as the rest of a sentence that begins
"At step 7, A". The reader sees only the first, so the likeliest cause comes first.
"""

from collections.abc import Callable, Iterator
from typing import Any

from consensus_book.challenges.paxos.history import Ballot, History, Vote, is_higher
from consensus_lab.model.values.ordering import canonical_key
from consensus_lab.model.values.text import show
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise

ONE_VALUE = "A ballot must never have two values"


def explain_violation(history: History) -> Iterator[str]:
    """Yield a hint for each broken rule, earliest first."""
    configurations = history.run.configurations
    for step, event in history.steps:
        node = event.node
        problems = []
        for record in history.sent:
            check = MESSAGE_CHECKS.get(type(record.message))
            if check and record.step == step:
                problems += check(history, step, node, record.message)
        # Faulty code can decide more than once, so check only the decisions that this step added.
        earlier_decisions = len(configurations[step - 1].decided_values(node))
        for value in configurations[step].decided_values(node)[earlier_decisions:]:
            problems += _check_decision(history, step, node, value)
        for problem in problems:
            yield f"At step {step}, {history.names[node]} {problem}"


# The acceptor


def _check_promise(history: History, step: int, node: int, promise: Promise) -> Iterator[str]:
    """Check that a promise reports the acceptor's last vote."""
    promised = f"promised ballot {history.describe_ballot(promise.ballot)}"
    reported = _read_reported_vote(promise)
    votes = history.list_votes(node, step)
    if not votes:
        if reported:
            yield f"{promised} and reported a vote that it never cast. A promise must report the last vote, if any."
        return
    last = votes[-1]
    last_vote = Vote.from_request(last.message)
    if reported == last_vote:
        return
    report = history.describe_vote(reported) if reported else show(promise.accepted or "no vote")
    if restart := history.describe_restart(node, last.step, step):
        rule = f"{restart} A vote must survive a crash."
    else:
        rule = "A promise must report the acceptor's last vote, with the ballot that it was cast in."
    yield (
        f"{promised} and reported {report}, but at step {last.step} it had voted for "
        f"{history.describe_vote(last_vote)}. {rule}"
    )


def _read_reported_vote(promise: Promise) -> Vote | None:
    match promise.accepted:
        case (ballot, value) if value is not None:
            return Vote(ballot, value)
        case _:
            return None


def _check_accepted(history: History, step: int, node: int, reply: Accepted) -> Iterator[str]:
    """Check that a vote answers a request, and breaks no promise."""
    if all(request.message.ballot != reply.ballot for request in history.list_requests(node, step)):
        label = history.describe_ballot(reply.ballot)
        yield f"sent Accepted for ballot {label}, whose Accept it never got. Every Accepted counts as a vote."
    yield from _check_promise_is_kept(history, step, node, reply.ballot)


def _check_promise_is_kept(history: History, step: int, node: int, ballot: Ballot) -> Iterator[str]:
    """Check that a node that votes in a ballot has promised no higher one."""
    higher = history.find_higher_promise(node, ballot, step)
    if not higher:
        return
    was_vote = isinstance(higher.message, Accepted)
    later_promises = [promise for promise in history.list_sent(node, Promise, step) if promise.step > higher.step]
    lower_promises = [promise for promise in later_promises if is_higher(higher.message.ballot, promise.message.ballot)]
    if restart := history.describe_restart(node, higher.step, step):
        rule = f"{restart} A promise must survive a crash."
    elif lower_promises:
        rule = f"At step {lower_promises[0].step}, it answered a lower Prepare. A promise must never go back down."
    elif was_vote:
        rule = "Voting in a ballot counts as promising it, even if its Prepare never arrived."
    else:
        rule = "After promising a ballot, an acceptor must not vote in a lower one."
    verb = "voted in" if was_vote else "promised"
    yield (
        f"voted in ballot {history.describe_ballot(ballot)}, although it had {verb} "
        f"ballot {history.describe_ballot(higher.message.ballot)} at step {higher.step}. {rule}"
    )


# The proposer


def _check_proposal(history: History, step: int, node: int, request: Accept) -> Iterator[str]:
    """Check that an Accept has its ballot's only value, and that the value follows from a majority's promises."""
    proposed = f"proposed {history.describe_vote(Vote.from_request(request))}"
    for problem in _check_one_value(history, step, node, request):
        yield f"{proposed}, {problem}"
    if history.list_sent_in_ballot(node, Accept, request.ballot, step - 1):
        return  # The rest was checked when it first proposed in this ballot.
    for problem in _check_quorum(history, step, node, Promise, request.ballot):
        yield f"{proposed}, {problem}"
    for problem in _check_adoption(history, step, node, request):
        yield f"{proposed}, {problem}"
    if request.value not in history.run.configurations[step].proposed:
        yield f"{proposed}, but no client asked for that. If no promise reports a vote, propose the client's value."


def _check_one_value(history: History, step: int, node: int, request: Accept) -> Iterator[str]:
    """Check that nobody has proposed another value in the same ballot."""
    earlier = (record for record in history.sent if record.step < step and isinstance(record.message, Accept))
    conflicts = [record for record in earlier if record.message.ballot == request.ballot and record.message != request]
    if not conflicts:
        return
    conflict = conflicts[0]
    if conflict.sender != node:
        rule = f"{ONE_VALUE}, so no two nodes may use the same ballot number."
    elif restart := history.describe_restart(node, conflict.step, step):
        rule = f"{restart} {ONE_VALUE}, so a node must not reuse a ballot number after a crash."
    else:
        rule = f"{ONE_VALUE}, so a proposer picks only once, whatever arrives later."
    who = "it" if conflict.sender == node else history.names[conflict.sender]
    yield f"but {who} had proposed {show(conflict.message.value)} in it at step {conflict.step}. {rule}"


def _check_adoption(history: History, step: int, node: int, request: Accept) -> Iterator[str]:
    """Check that a proposer adopts the highest vote that it knows of: those in its promises, and its own last one."""
    promises = history.find_received_in_ballot(node, Promise, request.ballot, step).values()
    reports = [_read_reported_vote(promise.message) for promise in promises]
    votes = [vote for vote in reports if vote]
    prepares = history.list_sent_in_ballot(node, Prepare, request.ballot, step)
    # The proposer's promise to itself leaves no message. It would have reported the last vote from before the Prepare.
    ballot_start = prepares[0].step if prepares else step
    own_votes = history.list_votes(node, ballot_start - 1)
    if own_votes:
        votes.append(Vote.from_request(own_votes[-1].message))
    if not votes:
        return
    highest = max(votes, key=lambda vote: canonical_key(vote.ballot))
    if highest.value == request.value:
        return

    if len({vote.value for vote in votes}) == 1:
        rule = "That value may have been chosen, so a proposer must adopt it."
    else:
        rule = "A proposer must adopt the value from the highest ballot reported, however many votes the others have."
    missed = history.describe_vote(highest)
    if highest in reports:
        yield f"although a promise reported a vote for {missed}. {rule}"
    elif restart := history.describe_restart(node, own_votes[-1].step, step):
        yield f"although it had itself voted for {missed}. {restart} A vote must survive a crash."
    else:
        yield f"although it had itself voted for {missed}. Its own vote is a report too. {rule}"


def _check_quorum(history: History, step: int, node: int, kind: type, ballot: Ballot) -> Iterator[str]:
    """Check that a node has a majority's replies to a ballot, counting itself. `kind` is Promise or Accepted."""
    senders = {node, *history.find_received_in_ballot(node, kind, ballot, step)}
    if len(senders) >= history.majority:
        return
    noun = "promise" if kind is Promise else "vote"
    label = history.describe_ballot(ballot)
    problem = f"but it had {noun}s for ballot {label} only from {history.describe_nodes(senders)}"
    needed = f"It needs a majority, which is {history.majority} of these {len(history.names)} nodes."
    received = history.list_received(node, kind, step)
    # The proposer went ahead without a majority. Look for what it may have counted by mistake. `senders` has everyone
    # who replied to this ballot, so a reply from anyone else belongs to another ballot.
    from_other_ballots = [reply for reply in received if reply.sender not in senders]
    distinct = {(reply.sender, reply.message) for reply in received}
    if from_other_ballots:
        stale = from_other_ballots[-1]
        yield (
            f"{problem}. {needed} Did it count {history.names[stale.sender]}'s {noun} from ballot "
            f"{history.describe_ballot(stale.message.ballot)}, which arrived at step {stale.step}? "
            f"A {noun} counts only toward its own ballot, so each ballot starts from zero."
        )
    elif len(received) > len(distinct):
        yield f"{problem}. One arrived twice. Messages can be duplicated, but each node counts only once."
    else:
        yield f"{problem}. {needed}"


# The learner


def _check_decision(history: History, step: int, node: int, value: Any) -> Iterator[str]:
    """Check that a node was told the value that it decides, or has counted a majority's votes for it."""
    decided = f"decided {show(value)}"
    if told := history.list_received(node, Decided, step):
        if all(record.message.value != value for record in told):
            yield f"{decided}, although it was told {show(told[-1].message.value)}. A learner decides what was chosen."
        return
    if _has_seen_majority(history, step, node, value):
        return

    requests = history.list_requests(node, step)
    own_ballots = history.list_sent(node, Prepare, step)
    if not own_ballots and not requests:
        yield f"{decided} before any vote. A value is chosen only when a majority has voted for it in one ballot."
        return
    # Assume that it was counting votes for its own last ballot, or else for the last one that it heard of.
    latest = own_ballots[-1] if own_ballots else requests[-1]
    ballot = latest.message.ballot
    for problem in _check_quorum(history, step, node, Accepted, ballot):
        yield f"{decided}, {problem}"
    for request in requests:
        if request.message.ballot == ballot and request.message.value != value:
            vote = history.describe_vote(Vote(ballot, request.message.value))
            yield f"{decided}, but the votes were for {vote}. A node must decide the value that was voted for."
    if len(history.find_received_in_ballot(node, Accepted, ballot, step)) < history.majority:  # so it counted itself
        for problem in _check_promise_is_kept(history, step, node, ballot):
            yield f"{decided} by counting itself as a voter. In effect, it {problem}"


def _has_seen_majority(history: History, step: int, node: int, value: Any) -> bool:
    """Return whether a node knows of a majority for a value in any ballot, which needn't be its own latest one."""
    own_votes = [vote.message for vote in history.list_votes(node, step)]
    for record in history.list_requests(node, step):
        request = record.message
        voters = set(history.find_received_in_ballot(node, Accepted, request.ballot, step))
        if request in own_votes:
            voters.add(node)
        if request.value == value and len(voters) >= history.majority:
            return True
    return False


MESSAGE_CHECKS: dict[type, Callable[[History, int, int, Any], Iterator[str]]] = {
    Promise: _check_promise,
    Accept: _check_proposal,
    Accepted: _check_accepted,
}
