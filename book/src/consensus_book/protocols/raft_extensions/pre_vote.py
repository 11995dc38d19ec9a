"""PreVote and CheckQuorum: Raft extensions for partial network partitions.

A server that cannot hear the leader campaigns repeatedly, and each new term deposes the leader. With `PreVote` it
first checks that it could win. That alone can stall the cluster: a leader that has lost its majority may still reach a
few followers, which then reject every other candidate. `CheckQuorum` makes such a leader step down.

Neither needs a clock. A follower considers its leader alive until its election timer fires.
"""

from consensus_lab import Message, NodeId
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import AppendEntriesReply
from consensus_lab.protocols.raft.messages import InTerm


class PreVoteRequest(Message):
    """A pre-vote request for `next_term`. It does not change any server's term."""

    next_term: int
    last_log_index: int
    last_log_term: int

    caption = (
        "would you vote for me in term {next_term}? My log ends with entry {last_log_index} from term {last_log_term}"
    )
    label = "for T{next_term}"


class PreVoteReply(InTerm):
    """The reply to `PreVoteRequest`, from a server in `term`."""

    next_term: int
    vote_granted: bool

    @property
    def caption(self) -> str:
        """The format string used in transcripts."""
        return (
            "I would vote for you in term {next_term}"
            if self.vote_granted
            else "I would not vote for you in term {next_term}"
        )

    @property
    def label(self) -> str:
        """The template for the message's pill."""
        return "T{next_term} yes" if self.vote_granted else "T{next_term} no"


class PreVote(Raft):
    """Raft whose servers enter a new term only if a majority would vote for them.

    References
    ----------
    Ongaro, Consensus: bridging theory and practice (PhD thesis, 2014), section 9.6,
    https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.
    """

    pre_votes: set[NodeId] = set()  # the servers that would vote for it

    def timeout(self, name):
        if name == "election":
            self.start_pre_vote()
        else:
            super().timeout(name)

    def start_pre_vote(self):
        """Ask the other servers whether they would vote for this one in the next term."""
        self.become("follower", None)
        self.pre_votes = {self.id}
        self.reset_election_timer()
        for to in self.others():
            self.send(to, PreVoteRequest(self.current_term + 1, self.last_index(), self.term_at(self.last_index())))
        self.count_pre_votes()

    def count_pre_votes(self):
        """Start an election once a majority has granted a pre-vote."""
        if self.is_quorum(self.pre_votes):
            self.campaign()

    def receive(self, sender, message):
        super().receive(sender, message)
        match message:
            case PreVoteRequest(next_term, last_log_index, last_log_term):
                granted = (
                    self.leader is None
                    and next_term > self.current_term
                    and self.is_up_to_date(last_log_term, last_log_index)
                )
                self.send(sender, PreVoteReply(self.current_term, next_term, granted))
            case PreVoteReply(_, next_term, True) if next_term == self.current_term + 1 and self.pre_votes:
                self.pre_votes.add(sender)
                self.count_pre_votes()

    def become(self, role, leader):
        super().become(role, leader)
        self.pre_votes = set()


class CheckQuorum(PreVote):
    """Raft with `PreVote` whose leader steps down if a majority does not answer its heartbeats.

    References
    ----------
    Ongaro, Consensus: bridging theory and practice (PhD thesis, 2014), section 6.2,
    https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.

    Howard and Abraham, Raft does not guarantee liveness in the face of network faults (2020),
    https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/.
    """

    active_followers: set[NodeId] = set()  # the servers that have answered the leader since the last check

    def become_leader(self):
        super().become_leader()
        self.set_timer("quorum", after=max(self.timeouts))

    def timeout(self, name):
        if name != "quorum":
            super().timeout(name)
        elif self.is_quorum(self.active_followers | {self.id}):
            self.active_followers = set()
            self.set_timer("quorum", after=max(self.timeouts))
            self.send_heartbeats()
        else:
            self.become("follower", None)
            self.reset_election_timer()

    def receive(self, sender, message):
        super().receive(sender, message)
        if isinstance(message, AppendEntriesReply) and self.is_leader_of(message.term):
            self.active_followers.add(sender)

    def become(self, role, leader):
        super().become(role, leader)
        self.active_followers = set()
        self.clear_timer("quorum")
