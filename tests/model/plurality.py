"""A protocol that decides with any function of the votes, for tests of the sets that such a function builds."""

from consensus_lab import Agreement, Message, Node, System, explore


class Vote(Message):
    value: object


def count_with(pick, proposals=("red", "blue")):
    class Plurality(Node):
        votes: dict = {}

        def propose(self, value):
            self.broadcast(Vote(value))

        def receive(self, sender, message):
            self.votes[sender] = message.value
            if len(self.votes) == len(self.nodes):
                self.decide(pick([self.votes[node] for node in self.nodes]))

    return System(Plurality, len(proposals), dict(enumerate(proposals)))


def most_common(votes):
    return max(set(votes), key=votes.count)


def check(system):
    return explore(system, properties=[Agreement()]).results["Agreement"]


def is_exactly(value, cls):
    return type(value) is cls
