from consensus_book.exercises.challenges.scaffolding import Acceptor
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Promise


class WhoseValue(Acceptor):
    """A proposer in a hurry.

    It's running self.ballot, and its client wants self.client_value. Each ballot starts with
    an empty dict self.promises, an empty set self.votes, and self.proposal as None.
    """

    def count(self, sender, message):
        match message:
            case Promise(ballot, accepted):
                self.proposal = self.client_value
                self.broadcast(Accept(ballot, self.proposal))
            case Accepted(ballot):
                self.broadcast(Decided(self.proposal))
