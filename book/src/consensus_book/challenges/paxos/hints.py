"""Explain a failed run of Paxos by naming the rule that a node broke.

The exercises in `tasks` call these functions for the hint under a failed Check. A hint never judges a submission: some
correct ones bend the rules, so it is sought only for a run that has already violated a property or stalled.
"""

from consensus_book.challenges.paxos.broken_rules import explain_violation
from consensus_book.challenges.paxos.history import History, Vote
from consensus_book.challenges.paxos.stalls import explain_stall
from consensus_book.grading.outcome import ENDLESS, Outcome
from consensus_lab.protocols.paxos import Accept, Prepare, Promise


def diagnose(outcome: Outcome) -> str:
    """Return a hint about the first rule that is broken in the outcome's run, or "" if none is."""
    if not outcome.runs:
        return ""
    history = History(next(iter(outcome.runs.values())))
    # A reader may name a helper `start`, as in "start a ballot", which overrides the handler `Node.start`. Its Prepare
    # is then in flight before the first event.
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
    hints = explain_violation(history) if outcome.kind == "violated" else explain_stall(history)
    return next(hints, "")


def diagnose_quorums(outcome: Outcome) -> str:
    """Return a hint that names a phase 1 quorum and a phase 2 quorum with no node in common, if the run has them."""
    if outcome.kind != "violated":
        return ""
    history = History(next(iter(outcome.runs.values())))
    proposals = [record for record in history.sent if isinstance(record.message, Accept)]
    for step, proposer, request in proposals:
        promisers = {proposer, *history.find_received_in_ballot(proposer, Promise, request.ballot, step)}
        for rival in proposals:
            voters = _find_voters(history, rival.message)
            if rival.sender != proposer and len(voters) > 1 and voters.isdisjoint(promisers):
                return (
                    f"At step {step}, {history.names[proposer]} finished phase 1 having heard only from "
                    f"{history.describe_nodes(promisers)}. {history.describe_nodes(voters)} can choose a value "
                    f"without them, and voted for {history.describe_vote(Vote.from_request(rival.message))}. "
                    "What must the two groups have in common?"
                )
    return ""


def _find_voters(history: History, request: Accept) -> set[int]:
    """Return the nodes that vote for a request at any time."""
    voters = set()
    for node in history.run.system.nodes:
        if any(vote.message == request for vote in history.list_votes(node, history.end)):
            voters.add(node)
    return voters
