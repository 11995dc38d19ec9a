"""Buggy variants of the synod, and failed attempts to fix its drafts.

Each class differs from its base class by a single change, for which the model checker finds a counterexample. The
exceptions are `PromiseAgain` and `SharedRounds`, which are safe separately and unsafe together (`SharedBallots`).
"""

from consensus_book.paxos.drafts import AskFirst, ManyBallots, OneBallot
from consensus_lab.model.values import canonical_key
from consensus_lab.protocols.paxos.synod import Accept, Accepted, Prepare, Promise, Synod
from consensus_lab.protocols.paxos.synod_quorums import QuorumSynod
from consensus_lab.protocols.quorums import at_least

# Attempts to resolve a split vote


class HalfIsEnough(OneBallot):
    """Half of the nodes, rounded down, is enough."""

    def is_chosen(self):
        return len(self.votes) >= len(self.nodes) // 2


class GiveUp(OneBallot):
    """A proposer that times out decides its own value."""

    retry_timeout = 6.0

    def start_ballot(self):
        self.set_timer("give up", after=self.retry_timeout)
        super().start_ballot()

    def timeout(self, name):
        if self.decided is None:
            self.decide(self.client_value)


# Attempts to make ballots agree


class VoteAsBefore(ManyBallots):
    """A node never votes for a different value, so a split vote is permanent."""

    value: object = None

    def receive(self, sender, message):
        match message:
            case Accept(_, value) if self.value not in (None, value):
                return
            case Accept(_, value):
                self.value = value
        super().receive(sender, message)


class AskAnyone(AskFirst):
    """The proposer waits for one reply instead of a majority."""

    def is_prepared(self):
        return len(self.answers) >= 1


class AskEverybody(AskFirst):
    """The proposer waits for all replies. One crash blocks it, and older ballots can still finish."""

    def is_prepared(self):
        return len(self.answers) == len(self.nodes)


# Adopting the wrong value


class AdoptAny(Synod):
    """The proposer adopts any reported vote instead of the latest."""

    def select_value(self):
        voted = [accepted for accepted in self.promises.values() if accepted]
        return self.choose({value for _, value in voted}) if voted else self.client_value


class AdoptEarliest(Synod):
    """The proposer adopts the earliest reported vote instead of the latest."""

    def select_value(self):
        voted = [accepted for accepted in self.promises.values() if accepted]
        return min(voted)[1] if voted else self.client_value


class AdoptMostCommon(Synod):
    """The proposer adopts the most common reported value, breaking ties alphabetically."""

    def select_value(self):
        voted = [accepted[1] for accepted in self.promises.values() if accepted]
        return min(voted, key=lambda value: (-voted.count(value), canonical_key(value))) if voted else self.client_value


# Missing acceptor checks


class AcceptAlways(Synod):
    """An acceptor accepts every ballot, even one below its promise."""

    def receive(self, sender, message):
        match message:
            case Accept(ballot, value):
                self.promised, self.accepted = max(self.promised, ballot), (ballot, value)
                self.send(sender, Accepted(ballot))
            case _:
                super().receive(sender, message)


class PromiseAgain(Synod):
    """An acceptor answers a repeated Prepare again. This is safe if each ballot has one proposer."""

    def receive(self, sender, message):
        match message:
            case Prepare(ballot) if ballot == self.promised:
                self.send(sender, Promise(ballot, self.accepted))
            case _:
                super().receive(sender, message)


class SharedRounds(Synod):
    """Proposers share ballot numbers. This is safe if an acceptor promises each ballot only once.

    At most one proposer can then collect a majority of promises, which is how Raft elects a leader for a term.
    """

    def reset_proposer(self, ballot):
        """Start the ballot with the node ID removed from its number."""
        super().reset_proposer(ballot and (ballot[0], 0))


class SharedBallots(PromiseAgain):
    """Shared ballot numbers plus repeated promises, so two proposers can win the same ballot."""

    def reset_proposer(self, ballot):
        super().reset_proposer(ballot and (ballot[0], 0))


# Missing durable state


class ForgetsPromise(Synod):
    """The last vote is stored on disk, but the promise is not."""

    durable = ("accepted",)


class ForgetsVote(Synod):
    """The promise is stored on disk, but the last vote is not."""

    durable = ("promised",)


class HalvesSynod(QuorumSynod):
    """Four nodes with quorums of two. This is unsafe, because two halves need not intersect."""

    phase_1 = phase_2 = at_least(2, 4)


class TwoThenOneSynod(QuorumSynod):
    """Three nodes: phase 1 needs two, and phase 2 one. This is unsafe, because they need not intersect."""

    phase_1, phase_2 = at_least(2, 3), at_least(1, 3)
