from consensus_book.exercises.challenges.scaffolding import Proposer
from consensus_lab.protocols.paxos import Accept, Accepted, Prepare, Promise


class Promises(Proposer):
    """An acceptor that says yes. self.promised is (0, 0) at first, and self.accepted is None."""

    def answer(self, sender, message):
        match message:
            case Prepare(ballot):
                self.send(sender, Promise(ballot, self.accepted))
            case Accept(ballot, value):
                self.accepted = (ballot, value)
                self.send(sender, Accepted(ballot))
