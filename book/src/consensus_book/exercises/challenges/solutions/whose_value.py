from consensus_book.exercises.challenges.scaffolding import Acceptor
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Promise


class WhoseValue(Acceptor):
    """Ask a majority which value may already be chosen, and propose that one."""

    def count(self, sender, message):
        match message:
            case Promise(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.promises[sender] = accepted
                if len(self.promises) >= self.majority:
                    votes = [vote for vote in self.promises.values() if vote]
                    self.proposal = max(votes)[1] if votes else self.client_value
                    self.promises = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.broadcast(Decided(self.proposal))
