"""Ben-Or's randomized consensus: vote in rounds, and toss a coin when a round is inconclusive.

It tolerates f < n/2 crashes. A node can wait for at most n - f messages, which for the largest f is a majority.

Each round has two phases. In the first, every node reports its value. In the second, a node suggests a value if more
than half of *all* nodes reported it, and otherwise suggests nothing. A node that receives more than f suggestions
decides. One that receives at least one adopts that value for the next round. One that receives none tosses a coin.

Why it is safe: at most one value is suggested per round, because two majorities share a node and each node reports
once. If a node receives more than f suggestions for v, every node receives at least one, since it misses at most f
senders. All nodes then start the next round with v, and can never report, suggest or decide anything else. Validity
holds because the coin chooses only among reported values.

It terminates with probability 1: under any schedule, each round has a chance that every coin lands on the suggested
value, if there is one. A node stops one round after deciding, by which time all others have decided too. A node with no
proposal of its own adopts the first value it receives.
"""

from consensus_lab import Message, Node
from consensus_lab.model.values.node_ids import NodeName
from consensus_lab.model.values.text import Phrase


class Report(Message):
    """Phase 1: the sender's current value."""

    round: int
    value: object

    caption = "in round {round} I hold {value}"
    label = "round {round} {value}"


class Suggest(Message):
    """Phase 2: the value that a majority reported, or None."""

    round: int
    value: object  # None: no value had a majority of the reports

    caption = "in round {round} I suggest {value}"
    label = "round {round} {value}"


class BenOr(Node):
    """Report, suggest, and toss a coin if no value was suggested.

    References
    ----------
    Ben-Or, Another advantage of free choice: completely asynchronous agreement protocols (1983), Protocol A,
    https://doi.org/10.1145/800221.806707.
    """

    round: int = 0
    value: object = None
    phase: int = 1  # 1 collects reports, 2 collects suggestions
    received: set = set()  # (sender, message) of this round and later ones

    card_fields = ("round", "value", "received")

    def propose(self, value):
        if self.round == 0:
            self.start_round(1, value)

    def receive(self, sender, message):
        if self.round == 0 and isinstance(message, Report):
            self.start_round(1, message.value)
        if message.round >= self.round:
            self.received.add((sender, message))
        self.advance()

    def start_round(self, round, value):
        self.round, self.value, self.phase = round, value, 1
        self.received = {(sender, message) for sender, message in self.received if message.round >= round}
        self.broadcast(Report(round, value))

    def advance(self):
        """End the phase once a majority has voted. Waiting for more could block forever."""
        values = self.collected(Report if self.phase == 1 else Suggest)
        if len(values) < self.majority:
            return
        if self.phase == 1:
            self.phase = 2
            most_common = max(values, key=values.count)
            self.broadcast(Suggest(self.round, most_common if values.count(most_common) >= self.majority else None))
        else:
            self.end_round([value for value in values if value is not None])

    def end_round(self, suggested):
        is_last_round = self.decided is not None
        if suggested:
            self.value = suggested[0]
        else:
            self.value = self.choose(set(self.collected(Report)))
        if len(suggested) > len(self.nodes) - self.majority:
            self.decide(self.value)
        if not is_last_round:
            self.start_round(self.round + 1, self.value)

    def collected(self, kind):
        """Return the values in this round's messages of one type, ordered by sender."""
        votes = [(sender, m.value) for sender, m in self.received if type(m) is kind and m.round == self.round]
        return [value for _, value in sorted(votes, key=lambda pair: pair[0])]

    @staticmethod
    def format_field(name, value):
        """Show `received` as the reports and then the suggestions of its earliest round."""
        if name == "received" and value:
            round = min(m.round for _, m in value)
            votes = sorted((type(m) is Suggest, sender, m.value) for sender, m in value if m.round == round)
            return [Phrase((NodeName(i), *["suggests"] * is_suggestion, vote)) for is_suggestion, i, vote in votes]
        return value
