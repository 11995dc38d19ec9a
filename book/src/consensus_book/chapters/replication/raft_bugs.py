"""Buggy variants of Raft, each with one rule missing or wrong.

Each variant differs from its correct base class only by that bug. Section numbers refer to the Raft paper.
"""

from consensus_book.protocols.raft_extensions import LeaseReadRaft, LocalReadRaft, MembershipRaft
from consensus_lab.protocols import Raft, RegisterMachine
from consensus_lab.protocols.raft import AppendEntries, RequestVote

# Elections


class ElectsByHalf(Raft):
    """A candidate wins with the votes of half the servers, rounded down."""

    def count_votes(self):
        if len(self.votes) >= len(self.members()) // 2:
            self.become_leader()


class VotesAgain(Raft):
    """A server can vote for several candidates in the same term (section 5.2)."""

    def receive(self, sender, message):
        match message:
            case RequestVote(self.current_term, last_log_index, last_log_term) if self.is_up_to_date(
                last_log_term, last_log_index
            ):
                self.voted_for = None
        super().receive(sender, message)


class VotesBlindly(Raft):
    """A server votes without checking that the candidate's log is up to date (section 5.4.1)."""

    def is_up_to_date(self, last_log_term, last_log_index):
        return True


# Replication


class AppendsBlindly(Raft):
    """A follower matches entries by index alone, ignoring their terms (section 5.3)."""

    def has_entry(self, index, term):
        return index <= self.last_index()


class AlwaysTruncates(Raft):
    """A follower truncates its log on every AppendEntries, even without a conflict (section 5.3)."""

    def store(self, prev_log_index, entries):
        self.truncate(prev_log_index + 1)
        super().store(prev_log_index, entries)


class AcceptsStaleTerms(Raft):
    """A server accepts entries from the leader of an earlier term (section 5.1)."""

    def receive(self, sender, message):
        match message:
            case AppendEntries(term, prev_log_index, prev_log_term, entries, commit) if term < self.current_term:
                message = AppendEntries(self.current_term, prev_log_index, prev_log_term, entries, commit)
        super().receive(sender, message)


# Commitment


class OneByOne(Raft):
    """Correct Raft with one entry per message, so an old entry can reach a majority before a new one does."""

    batch = 1


class CommitsOldTerms(OneByOne):
    """A leader commits entries from earlier terms by counting their replicas (section 5.4.2)."""

    def can_commit(self, index):
        return self.is_quorum(self.replicas(index))


# Membership


class FourMembers(MembershipRaft):
    """Correct Raft that starts with four members."""

    initial = 4


class ChangesEarly(FourMembers):
    """A leader changes the membership before committing an entry in its term, as originally published."""

    def can_change_members(self):
        return self.members_index() <= self.commit_index


# Durable state


class ForgetsItsVote(Raft):
    """The vote is not stored on disk."""

    durable = ("current_term", "log", "serial")


class ForgetsItsTerm(Raft):
    """The current term is not stored on disk."""

    durable = ("voted_for", "log", "serial")


class ForgetsItsLog(Raft):
    """The log is not stored on disk."""

    durable = ("current_term", "voted_for", "serial")


# Reads


class FastReads(LocalReadRaft):
    """A register whose leader answers reads from memory, without checking that it still leads (section 8)."""

    machine = RegisterMachine()


class SlowClockRaft(LeaseReadRaft):
    """Lease reads with a slow clock on the leader: a lease of 8 time units actually lasts 60."""

    lease = 60.0
