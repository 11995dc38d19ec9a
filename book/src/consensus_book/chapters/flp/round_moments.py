"""Captions for the FLP chapter's experiment, which label the three messages of the first round that can succeed."""

from consensus_lab import Run
from consensus_lab.widgets import Moment

__all__ = ["narrate_second_round"]

A, C = 0, 2
# In order: the sender, the receiver and the type of each message. C is the coordinator of round 2.
MESSAGES = (A, C, "Estimate"), (C, A, "Adopt"), (A, C, "Adopted")


def narrate_second_round(run: Run) -> list[Moment]:
    """Return the key moments of a run of `RotatingCoordinator` in which A and C time out of round 1.

    Parameters
    ----------
    run : Run
        A run with three nodes.

    Returns
    -------
    list of Moment
        The opening, the start of round 2, and the end, which is about the messages of round 2. The list is empty if
        that round doesn't start, so that a figure chooses its own moments.
    """
    sent = _list_sent(run)
    starts = [step for step, nodes in enumerate(run.configurations) if nodes[A].round == nodes[C].round == 2]
    if not sent or not starts:
        return []
    focus = [f"{run.system.names[sender]} -> {run.system.names[to]} {kind} round=2" for sender, to, kind in sent]
    _sender, _receiver, last = sent[-1]
    if any(nodes[C].decided and nodes[C].round == 2 for nodes in run.configurations):
        ending = "All of round 2's messages arrive before C's timer fires, so C decides."
    else:
        ending = f"Round 2 times out before {last} arrives."
    return [
        Moment("start", "A and C start round 1, and wait for its coordinator, B.", focus=["A", "C"]),
        Moment(starts[0], "They give up, and start round 2. Its coordinator is C.", focus=["A", "C", focus[0]]),
        Moment("end", ending, focus=focus),
    ]


def _list_sent(run: Run) -> list[tuple[int, int, str]]:
    """Return those of `MESSAGES` that are sent in round 2."""
    sent = set()
    for record in run.message_records:
        envelope = record.envelope
        if getattr(envelope.message, "round", None) == 2:
            sent.add((envelope.sender, envelope.receiver, type(envelope.message).__name__))
    return [message for message in MESSAGES if message in sent]
