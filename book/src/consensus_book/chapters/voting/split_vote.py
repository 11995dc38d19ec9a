"""The other ways that the introduction's vote can go. Clicking a node in its figure plays one of them."""

from consensus_book.chapters.voting.schedule import vote_in_turn
from consensus_lab import Crash, Run, Script, System
from consensus_lab.protocols import MajorityVote
from consensus_lab.protocols.voting import VoteFor
from consensus_lab.widgets.figure.moments import Moments

__all__ = ["build_branches"]

A, B, C, D, E = range(5)


def build_branches(run: Run) -> list[tuple[Run, Moments]]:
    """Return the narrated branches in which A, B, D or E crashes instead of C, and then the one in which nobody does.

    Their captions are about one particular vote, so a run that the reader has changed gets none.
    """
    system = System(MajorityVote, n=5, proposals={A: "red", D: "blue"}, crashes=None, restarts=None)
    start = Script(system).propose(A, "red").propose(D, "blue").run
    voted = Script(start).deliver(A, B, VoteFor).deliver(D, E, VoteFor)
    tie = voted.deliver(D, B, VoteFor).deliver(A, E, VoteFor).run
    stuck = Script(tie).crash(C).settle().run
    if not run.system.is_equivalent(system) or run.events != stuck.events:
        return []
    return [*(_crash_instead(start, node) for node in (A, B, D, E)), _break_tie(tie)]


def _crash_instead(start: Run, node: int) -> tuple[Run, Moments]:
    run = vote_in_turn(start.then(Crash(node)), {B: A, E: D, C: D})
    name = run.system.names[node]
    others = [other for other in run.system.names if other != name]
    if node == E:
        ending = "It's two against two again, and everyone waits forever for E."
    else:
        ending = f"Blue still gets three votes, so the others agree without {name}."
    return run, [("crashes", f"Same vote, but this time {name} crashes instead."), ("end", ending, others)]


def _break_tie(tie: Run) -> tuple[Run, Moments]:
    # A branch belongs to the node that takes its first different step, so C's vote comes next.
    run = vote_in_turn(tie, {C: D})
    focus = ["C", "-> C VoteFor"]
    return run, [
        (len(tie), "Same vote, but this time C stays up.", focus),
        ("A -> C VoteFor", "D's request arrives first, so C votes blue.", focus),
        ("end", "All five decide blue. Now click another node to crash it.", list(run.system.names)),
    ]
