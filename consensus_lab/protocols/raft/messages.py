"""Raft's messages: the RPC arguments and results from Figure 2 of the paper.

A request and its reply are separate messages. The paper's candidateId and leaderId are the sender of the message.
"""

from consensus_lab import Message
from consensus_lab.protocols.state_machines import Entry


class InTerm(Message):
    """Base class for messages that carry the sender's term."""

    term: int


class RequestVote(InTerm):
    """A candidate's request for a vote, with the index and term of its last log entry."""

    last_log_index: int
    last_log_term: int

    caption = "vote for me in term {term}; my log ends with entry {last_log_index} from term {last_log_term}"

    @property
    def label(self) -> str:
        """The template for the message's pill."""
        return "T{term} " + ("log ends #{last_log_index} of T{last_log_term}" if self.last_log_index else "empty log")


class RequestVoteReply(InTerm):
    """The reply to `RequestVote`: whether the candidate has the sender's vote."""

    vote_granted: bool

    @property
    def caption(self) -> str:
        """The format string used in transcripts."""
        return (
            "you have my vote in term {term}" if self.vote_granted else "you do not have my vote; I am in term {term}"
        )

    @property
    def label(self) -> str:
        """The template for the message's pill."""
        return "T{term} yes" if self.vote_granted else "T{term} no"


class AppendEntries(InTerm):
    """The entries that follow `prev_log_index`, or a heartbeat if there are none."""

    prev_log_index: int
    prev_log_term: int
    entries: tuple
    leader_commit: int

    @property
    def caption(self) -> str:
        """The format string used in transcripts."""
        if not self.entries:
            return "I lead term {term}; my commit index is {leader_commit}"
        entries = "this entry" if len(self.entries) == 1 else f"these {len(self.entries)} entries"
        return f"I lead term {{term}}; append {entries} after entry {{prev_log_index}} from term {{prev_log_term}}"

    @property
    def label(self) -> str:
        """The template for the message's pill."""
        previous = " after #{prev_log_index} from T{prev_log_term}" if self.prev_log_index else ""
        if self.entries:
            return "T{term} with {entries}" + previous
        return "T{term} heartbeat" + previous + (" · committed up to #{leader_commit}" if self.leader_commit else "")


class AppendEntriesReply(InTerm):
    """The reply to `AppendEntries`. `index` is the last matching index on success, or the index to retry from."""

    success: bool
    index: int

    @property
    def caption(self) -> str:
        """The format string used in transcripts."""
        return (
            "my log matches yours up to entry {index}" if self.success else "I cannot append that; I am in term {term}"
        )

    @property
    def label(self) -> str:
        """The template for the message's pill."""
        if not self.success:
            return "T{term} no"
        return "T{term} yes, up to #{index}" if self.index else "T{term} yes"


class Forward(Message):
    """A client's entry, forwarded to the leader."""

    entry: Entry

    caption = "please append {entry}"
    label = "{entry}"


class NoOp(Message):
    """An entry that does nothing."""

    label = "no-op"
