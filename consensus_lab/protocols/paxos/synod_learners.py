"""A synod in which every acceptor notifies every learner.

In `Synod` the proposer counts the votes and announces the result. That uses fewer messages, but adds a message delay,
and nobody learns the result if the proposer crashes. Here each node counts the votes itself. Both designs are in
"Paxos made simple" (2001), section 2.3, https://lamport.azurewebsites.net/pubs/paxos-simple.pdf.
"""

from consensus_lab.model import Message
from consensus_lab.protocols.paxos.synod import Accept, Decided, Synod


class Vote(Message):
    """Phase 2b, broadcast to all learners."""

    ballot: tuple[int, int]
    value: object

    caption = "in ballot {ballot}, I accept {value}"


class BroadcastSynod(Synod):
    """Acceptors broadcast their votes, and a node decides when it sees a majority in one ballot."""

    voters: dict = {}  # ballot -> the acceptors that voted in it

    def receive(self, sender, message):
        match message:
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised, self.accepted = ballot, (ballot, value)
                self.broadcast(Vote(ballot, value))
            case Vote(ballot, value):
                self.voters.setdefault(ballot, set()).add(sender)
                if len(self.voters[ballot]) >= self.majority:
                    super().receive(self.id, Decided(value))
            case _:
                super().receive(sender, message)
