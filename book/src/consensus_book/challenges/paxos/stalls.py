"""Find out why a run of Paxos stalled, leaving some live node undecided.

`explain_stall` follows the last ballot of each waiting proposer through both phases, to the point where it stopped.
The reader sees only the first hint, so the most specific come first.
"""

from collections.abc import Iterator
from typing import NamedTuple

from consensus_book.challenges.paxos.history import Ballot, History, Record
from consensus_lab import Propose, Timeout
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise


class Phase(NamedTuple):
    """One of a ballot's two exchanges, and the words for it."""

    request: type
    reply: type
    noun: str  # for a reply
    failure: str  # of a proposer that has enough replies, and doesn't go on


PHASE_1 = Phase(Prepare, Promise, "promise", "sent no Accept")
PHASE_2 = Phase(Accept, Accepted, "vote", "did not decide")


def explain_stall(history: History) -> Iterator[str]:
    """Yield hints about why some nodes haven't decided by the end of a run."""
    run = history.run
    names = history.names
    waiting = [node for node in run.system.nodes if node not in run.last.decisions and node not in run.last.crashed]
    for node in waiting:
        for told in history.list_received(node, Decided, history.end):
            sender = names[told.sender]
            yield f"At step {told.step}, {sender} told {names[node]} the chosen value, but it didn't decide."

    last_proposals = {event.node: step for step, event in history.steps if isinstance(event, Propose)}
    for node, step in last_proposals.items():
        if node not in waiting:
            continue
        prepares = [prepare for prepare in history.list_sent(node, Prepare, history.end) if prepare.step >= step]
        if prepares:
            yield from _explain_ballot(history, prepares[-1])
        else:
            yield f"At step {step}, {names[node]} got a client's value, but it sent no Prepare to start a ballot."

    if waiting and run.last.decisions:
        step = next(step for step, configuration in enumerate(run.configurations) if configuration.decisions)
        yield (
            f"At step {step}, {names[run.events[step - 1].node]} decided, but nothing tells "
            f"{history.describe_nodes(waiting)}. Every node has to learn the chosen value."
        )


def _explain_ballot(history: History, prepare: Record) -> Iterator[str]:
    """Yield hints about why the ballot that a Prepare started didn't succeed."""
    start, proposer, message = prepare
    ballot = message.ballot
    name = history.names[proposer]
    label = history.describe_ballot(ballot)

    # An acceptor that has promised a higher ballot is right to refuse. That explains the stall only if nothing else
    # does, so those hints are held back until the mistakes have been yielded.
    justified_refusals = []
    for phase in PHASE_1, PHASE_2:
        for acceptor, step in _list_refusals(history, proposer, ballot, phase):
            if higher := history.find_higher_promise(acceptor, ballot, step):
                justified_refusals.append(
                    f"At step {step}, {history.names[acceptor]} ignored ballot {label} because it had promised "
                    f"{history.describe_ballot(higher.message.ballot)}. By retrying, {name} must eventually pass any "
                    "other node's ballot."
                )
            else:
                yield (
                    f"At step {step}, {history.names[acceptor]} got {phase.request.__name__} for ballot {label} and "
                    f"sent no {phase.reply.__name__} for it, although it had promised no higher ballot. That is the "
                    f"only reason to refuse a {phase.noun}, even for a node that has already voted or decided."
                )
        yield from _explain_ignored_majority(history, proposer, ballot, phase)

    # Only the first hint is used, so the following ones matter only if neither phase went wrong. The ballot was then
    # bound to fail, and the mistake is in how the proposer retries.
    timeouts = [step for step, event in history.steps[start:] if isinstance(event, Timeout) and event.node == proposer]
    if timeouts:
        yield f"At step {timeouts[0]}, {name} timed out but started no new ballot. It must retry until it decides."
    if not history.run.last.timers(proposer):
        yield (
            f"At step {start}, {name} started ballot {label}, which didn't succeed, and it has no timer set. "
            "Any ballot can fail, so a proposer must retry until it decides."
        )
    yield from justified_refusals
    if any(earlier.message == message for earlier in history.list_sent(proposer, Prepare, start - 1)):
        yield f"At step {start}, {name} used ballot {label} again. Each retry needs a higher ballot."
    yield (
        f"At step {start}, {name} started ballot {label}, which never got replies from a majority. Requests must go "
        "to every node, and replies to the proposer."
    )


def _list_refusals(history: History, proposer: int, ballot: Ballot, phase: Phase) -> list[tuple[int, int]]:
    """Return each acceptor that got the phase's request and never replied, with the step at which it got it."""
    refusals = []
    for acceptor in history.run.system.nodes:
        request = history.find_received_in_ballot(acceptor, phase.request, ballot, history.end).get(proposer)
        if request and not history.list_sent_in_ballot(acceptor, phase.reply, ballot, history.end):
            refusals.append((acceptor, request.step))
    return refusals


def _explain_ignored_majority(history: History, proposer: int, ballot: Ballot, phase: Phase) -> Iterator[str]:
    """Yield a hint if a proposer had enough replies to finish a phase, and no reason to stop."""
    replies = history.find_received_in_ballot(proposer, phase.reply, ballot, history.end)
    quorum = {proposer, *replies}
    if len(quorum) < history.majority or history.find_higher_promise(proposer, ballot, history.end):
        return
    if phase is PHASE_1 and history.list_sent_in_ballot(proposer, Accept, ballot, history.end):
        return
    step = max(reply.step for reply in replies.values())
    yield (
        f"At step {step}, {history.names[proposer]} had heard from a majority in ballot "
        f"{history.describe_ballot(ballot)}, counting its own {phase.noun} ({history.describe_nodes(quorum)}), but it "
        f"{phase.failure}. Any majority must be enough, in any ballot and for any value."
    )
