from consensus_book.exercises.challenges.scaffolding import Ballots
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise


class TheSynod(Ballots):
    """Single-decree Paxos: each ballot takes two round trips to a majority."""

    durable = ("promised", "accepted")

    def receive(self, sender, message):
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.promises[sender] = accepted
                if len(self.promises) >= self.majority:
                    votes = [vote for vote in self.promises.values() if vote]
                    self.proposal = max(votes)[1] if votes else self.client_value
                    self.promises = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised, self.accepted = ballot, (ballot, value)
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.broadcast(Decided(self.proposal))
            case Decided(value):
                self.finish(value)


class Sooner(TheSynod):
    """With three nodes, an acceptor can decide early: its vote and the proposer's are a majority."""

    def receive(self, sender, message):
        match message:
            case Promise(ballot, _) if ballot < self.promised:
                pass  # this node can no longer vote in its own ballot
            case Accept(ballot, value) if ballot >= self.promised and sender != self.id and self.majority == 2:
                super().receive(sender, message)
                self.finish(value)
            case Accepted(ballot) if ballot == self.ballot and sender != self.id and self.majority == 2:
                self.finish(self.proposal)
            case _:
                super().receive(sender, message)
