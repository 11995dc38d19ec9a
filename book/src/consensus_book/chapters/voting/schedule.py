"""A schedule for majority votes that is easy to follow in a figure."""

from collections.abc import Mapping

from consensus_lab import Crash, Deliver, Propose, Run, Script, System
from consensus_lab.protocols import MajorityVote


def vote_in_turn(run: Run, first_heard: Mapping[int, int]) -> Run:
    """Finish a run of `MajorityVote` in which the requests race for one voter at a time, and the votes arrive last.

    `first_heard` maps each voter, in voting order, to the proposer whose request wins the race. For example, with
    ``{B: A, C: D}``, B gets A's request first and votes for A's value, and then C votes for D's.
    """
    script = Script(run, strict=False)  # a crashed node receives nothing
    for voter, proposer in first_heard.items():
        inbox = [envelope for envelope in script.undelivered if envelope.receiver == voter]
        # The chapter's notebook defines its own `VoteFor`, which isn't the library's class, so compare the names.
        requests = [envelope for envelope in inbox if type(envelope.message).__name__ == "VoteFor"]
        winning = [request for request in requests if request.sender == proposer]
        losing = [request for request in requests if request.sender != proposer]
        script.apply(*map(Deliver, winning + losing))
    return script.settle().run


def hold_vote(n: int, proposals: Mapping[int, str], first_heard: Mapping[int, int]) -> Run:
    """Run `vote_in_turn` among `n` nodes. Those that neither propose nor are in `first_heard` crash before voting."""
    system = System(MajorityVote, n, proposals, crashes=1)
    opening = [Propose(node, value) for node, value in proposals.items()]
    crashes = [Crash(node) for node in range(n) if node not in proposals and node not in first_heard]
    return vote_in_turn(Run(system).then(*opening, *crashes), first_heard)
