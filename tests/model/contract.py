"""A program that uses the stable API."""

PROTOCOL = '''
from consensus_lab import Message, Node, System, explore, simulate, verdict


class VoteFor(Message):
    value: str


class Voted(Message):
    value: str


class MajorityVote(Node):
    """Vote for the first value heard. A value with more than half the votes wins."""

    vote: str | None = None
    ballots: frozenset[tuple[int, str]] = frozenset()

    def propose(self, value):
        self.broadcast(VoteFor(value))

    def receive(self, sender, message):
        match message:
            case VoteFor(value) if self.vote is None:
                self.vote = value
                self.broadcast(Voted(value))
            case Voted(value):
                self.ballots |= {(sender, value)}
                if sum(v == value for _, v in self.ballots) >= self.majority:
                    self.decide(value)
'''
USE = """
system = System(MajorityVote, n=4, proposals={0: "red", 1: "blue"})
print(simulate(system, seed=7))
graph = explore(system)
print(graph.stuck[0])
print(verdict(MajorityVote))
run = simulate(system, seed=7)
run.decisions
graph.complete, len(graph)
graph.stuck
graph.violations
graph.valency(system.initial())
"""
CONTRACT = PROTOCOL + USE
