from consensus_book.exercises.challenges.scaffolding import Proposer
from consensus_lab.protocols.paxos import Accept, Accepted, Prepare, Promise


class Promises(Proposer):
    """After promising a ballot, ignore all earlier ones."""

    def answer(self, sender, message):
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised = ballot
                self.accepted = (ballot, value)
                self.send(sender, Accepted(ballot))
