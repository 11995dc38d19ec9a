from consensus_book.exercises import Ballots
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise


class MyPaxos(Ballots):
    """A node that knows how to begin a ballot, and nothing else."""

    # The acceptor's fields are promised and accepted. The proposer's are
    # client_value, ballot, promises, proposal and votes.

    durable = ()

    def receive(self, sender, message):
        match message:
            case Prepare(ballot):
                self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, accepted):
                self.broadcast(Decided(self.client_value))
            case Accept(ballot, value):
                pass
            case Accepted(ballot):
                pass
            case Decided(value):
                self.finish(value)
