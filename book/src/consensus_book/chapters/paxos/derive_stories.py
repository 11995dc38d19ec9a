"""What `Derive` tells about each draft on the way to Paxos: the steps of its run, and the failure in one sentence.

The run of a flawed draft is the checker's shortest counterexample, so a `Moment` here raises an error if that changes.
The last draft has no counterexample, and shows a run that needs every rule instead.
"""

from typing import NamedTuple

from consensus_book.chapters.paxos import drafts
from consensus_book.chapters.paxos.derivation import find_draft
from consensus_lab import Run, Script
from consensus_lab.protocols.paxos import Accept, Decided, Prepare
from consensus_lab.widgets import Moment

A, B, C = range(3)


class Story(NamedTuple):
    """The narration of a draft's run."""

    failure: str  # what goes wrong, which the next draft fixes
    fields: tuple[str, ...]  # on the cards
    moments: tuple[Moment, ...]


def build_success() -> Run:
    """Return a run of Paxos in which a second proposer adopts a vote that has survived a restart."""
    script = Script(find_draft(drafts.Paxos).system())
    script.propose(A, "red").exchange(A, C, Prepare).deliver(A, C, Accept)
    script.crash(C).restart(C)
    script.propose(B, "blue").exchange(B, C, Prepare).exchange(B, C, Accept)
    return script.deliver(B, A, Decided).deliver(B, C, Decided).run


STORIES = {
    drafts.OneBallot: Story(
        "A split vote and one crash left everyone stuck.",
        ("accepted",),
        (
            Moment("start", "A starts a ballot for red, and B one for blue. Each votes in its own.", ["A", "B"]),
            Moment("C crashes", "C could have settled it, but it crashes."),
            Moment("end", "A and B have each used their only vote, so both wait forever.", ["A -> B", "B -> A"]),
        ),
    ),
    drafts.ManyBallots: Story(
        "Two ballots chose different values.",
        ("accepted",),
        (
            Moment("start", "A starts ballot 1A for red, and B starts 1B for blue.", ["A", "B", "B -> A", "A -> C"]),
            Moment("B -> A Accept", "1B is higher, so A votes again. Blue is chosen."),
            Moment("A -> C Accept", "C has heard nothing of 1B. It accepts red, so red is chosen too."),
            Moment("end", "Both ballots succeed. B decides blue, and A decides red.", ["A", "B"]),
        ),
    ),
    drafts.AskFirst: Story(
        "An answer went stale before it was used.",
        ("accepted",),
        (
            Moment(
                "A -> B Prepare",
                "A and B ask each other about votes. Neither has cast one.",
                ["A", "B", "A -> B LastVote"],
            ),
            Moment(
                "B -> A LastVote", "A goes ahead with red. Its own answer to B is now stale.", ["A", "A -> B LastVote"]
            ),
            Moment("A -> B LastVote", "B trusts that answer, and goes ahead with blue."),
            Moment("B decides", "A accepts blue in the higher ballot, and B decides it.", ["B", "A -> B Accepted"]),
            Moment("end", "Nothing stops C from accepting red in 1A, so A decides red.", ["A", "B", "C -> A Accepted"]),
        ),
    ),
    drafts.PromiseAndAdopt: Story(
        "A restart erased a promise and a vote.",
        ("promised", "accepted"),
        (
            Moment("C -> A Promise", "C promises 1A, so A asks for red. That request is slow.", ["A", "A -> B Accept"]),
            Moment("B decides", "Meanwhile, B runs ballot 1B, and decides blue.", ["B", "A -> B Accepted"]),
            Moment(
                "B restarts", "B restarts, with no memory of its promise or its vote.", ["B.promised", "B.accepted"]
            ),
            Moment("A -> B Accept", "The old request arrives, and B has no reason to refuse it."),
            Moment("end", "A counts two votes for red. B had already decided blue.", ["A", "B", "B -> A Accepted"]),
        ),
    ),
    drafts.Paxos: Story(
        "",
        ("promised", "accepted"),
        (
            Moment("C -> A Promise", "A asks first. C promises 1A, and has no vote to report."),
            Moment("A -> C Accept", "C accepts red. Red is chosen, though nobody knows it yet."),
            Moment("C restarts", "C restarts, but its promise and its vote are on disk.", ["C.promised", "C.accepted"]),
            Moment("B -> C Prepare", "B wants blue. C promises 1B, and reports its vote.", ["C", "C -> B Promise"]),
            Moment("C -> B Promise", "B adopts red, and asks for votes.", ["B", "B -> C Accept"]),
            Moment("end", "Two proposers and a restart, and all three nodes decide red.", ["A", "B", "C", "Decided"]),
        ),
    ),
}
