from consensus_lab import Node
from consensus_lab.protocols.paxos import (
    NO_BALLOT,  # lower than any other
    Accept,  # (ballot, value)
    Accepted,  # (ballot)
    Decided,  # (value)
    Prepare,  # (ballot)
    Promise,  # (ballot, the sender's last vote)
)


class MySynod(Node):
    """The synod. Fill in the three numbered parts."""

    # acceptor
    promised: tuple = NO_BALLOT
    accepted: tuple | None = None  # its last vote: (ballot, value)
    # proposer
    client_value: object = None
    ballot: tuple = NO_BALLOT  # the ballot this node is running
    promises: dict = {}  # acceptor -> its last vote
    proposal: object = None
    votes: set = set()

    durable = ()  # 3. which of the fields have to be on disk?

    def receive(self, sender, message):
        match message:
            case Prepare(ballot):  # 1. when may it promise? What's recorded?
                self.send(sender, Promise(ballot, self.accepted))
            case Accept(ballot, value):  # 1. when may it vote? What's recorded?
                self.send(sender, Accepted(ballot))
            case _:
                self.receive_as_proposer(sender, message)

    def select_value(self, votes):
        """2. Pick the value to propose, given (ballot, value) `votes`."""
        return self.client_value

    # -- the code below here is complete ---------------------------------------

    def propose(self, value):
        if self.decided is None:
            self.client_value = value
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        round, _ = self.promised
        if round < 2:  # two per node, so that every schedule can be searched
            self.reset_proposer((round + 1, self.id))
            self.set_timer("retry", after=6.0)
            self.broadcast(Prepare(self.ballot))

    def reset_proposer(self, ballot):
        """Switch to a ballot and clear the replies to the previous one."""
        self.ballot, self.proposal = ballot, None
        self.promises, self.votes = {}, set()

    def receive_as_proposer(self, sender, message):
        match message:
            case Promise(self.ballot, accepted) if self.proposal is None:
                self.promises[sender] = accepted
                if len(self.promises) >= self.majority:
                    votes = [vote for vote in self.promises.values() if vote]
                    self.proposal = self.select_value(votes)
                    self.promises = {}
                    self.broadcast(Accept(self.ballot, self.proposal))
            case Accepted(self.ballot) if self.proposal is not None:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.broadcast(Decided(self.proposal))
            case Decided(value):
                self.reset_proposer(NO_BALLOT)
                self.clear_timer("retry")
                self.decide(value)
