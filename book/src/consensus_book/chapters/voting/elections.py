"""Sample elections in clusters that are too large to search, for the exercises in which every node votes."""

import random
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import combinations_with_replacement

from consensus_book.grading.adversary import Adversary, Schedules
from consensus_book.grading.exercise import SAFETY
from consensus_lab import Crash, Deliver, Node, Propose, System, Timeout
from consensus_lab.model.text import join_words

SIZES = range(2, 8)  # a quorum that is capped at three first fails with six nodes


class Election(Adversary):
    """A schedule in which each node proposes a value, and so votes for it."""

    properties = SAFETY

    def vote(self) -> None:
        """Let every live node propose before it hears from any other."""
        self.apply(*(Propose(node, value) for node, value in self.system.proposals.items()))

    def deliver_randomly(self, rng: random.Random, within_parties: bool = False) -> None:
        """Deliver the messages sent so far in random order, firing timers as early as possible."""
        votes = self.system.proposals
        for envelope in rng.sample(self.sent, len(self.sent)):
            if not within_parties or votes[envelope.sender] == votes[envelope.receiver]:
                self.apply(Deliver(envelope))
                self.apply(*(Timeout(envelope.receiver, name) for name in self.last.timers(envelope.receiver)))

    def expect_decisions(self, nodes: Sequence[int], situation: str) -> None:
        """Record a stall unless these nodes have decided."""
        if not self.stall and (waiting := [self.system.names[i] for i in nodes if i not in self.last.decisions]):
            verb = "has" if len(waiting) == 1 else "have"
            self.stall = len(self.events), f"{situation}, but {join_words(waiting)} {verb} not decided."


def sample_elections(values: Sequence[str], breaks_ties: bool = False) -> Schedules:
    """Require safety and progress in elections of two to seven nodes, with every margin of victory and every tie.

    Parameters
    ----------
    values : sequence of str
        The values that nodes vote for.
    breaks_ties : bool
        Whether all nodes must decide once every message has arrived, even if no value has a majority.

    Returns
    -------
    Schedules
        The requirement.
    """
    about = f"Agreement, Validity and progress: random schedules of {SIZES[0]} to {SIZES[-1]} nodes, with the votes"
    return Schedules(f"{about} split between {join_words(values)}", partial(_play, values, breaks_ties), SAFETY)


def _play(values: Sequence[str], breaks_ties: bool, protocol: type[Node]) -> Iterator[Election]:
    rng = random.Random(0)
    for n in SIZES:
        for split in combinations_with_replacement(values, n):
            counts = [split.count(value) for value in values]
            if any(counts[2:]) and counts != sorted(counts):  # try a third value in only one of the permutations
                continue
            votes = dict(enumerate(rng.sample(split, n)))
            system = System(protocol, n, votes, crashes=None, timeouts=None, halt_on_error=True)
            winners = [node for node, value in votes.items() if 2 * split.count(value) > n]
            with system.memoize():
                for is_partitioned in True, False:
                    election = Election(system)
                    if is_partitioned:  # a majority has to manage without the others
                        election.apply(*map(Crash, winners[n // 2 + 1 :]))
                    election.vote()
                    if is_partitioned:
                        election.deliver_randomly(rng, within_parties=True)
                        election.expect_decisions(winners[: n // 2 + 1], "A majority have heard each other's votes")
                    election.deliver_randomly(rng)
                    election.settle(election.sent.copy(), system.nodes)
                    if not election.last.crashed and (breaks_ties or len(winners) == n):
                        election.expect_decisions(system.nodes, "Every vote has arrived")
                    yield election
