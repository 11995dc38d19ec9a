"""Random protocols whose nodes store each other's IDs."""

from hypothesis import strategies as st

from consensus_lab import Message, Node, System
from tests.model.small import BUDGETS, NETWORKS


class Word(Message):
    text: str


def make_gossip(rules):
    """Build a Node class that stores node IDs and follows `rules`: {(state, trigger): (next state, actions)}."""

    class Gossip(Node):
        state: int = 0
        fuel: int = 2
        heard: frozenset = frozenset()
        leader: int = -1

        durable = ("fuel",)

        def act(self, trigger, sender=None):
            self.state, actions = rules.get((self.state, trigger), (self.state, ()))
            for action, argument in actions:
                if action == "decide":
                    self.decide(argument)
                elif action == "hear" and sender is not None:
                    self.heard |= {sender}
                elif action == "follow" and sender is not None:
                    self.leader = sender
                elif action == "elect" and sender is not None and len(self.heard) == self.majority - 1:
                    self.leader = min(self.heard)
                elif self.fuel and action in ("broadcast", "reply", "timer"):
                    self.fuel -= 1
                    if action == "broadcast":
                        self.broadcast(Word(argument))
                    elif action == "timer":
                        self.set_timer("timer")
                    elif sender is not None:
                        self.send(sender, Word(argument))

        def propose(self, value):
            self.act("propose")

        def receive(self, sender, message):
            self.act(message.text, sender)

        def timeout(self, name):
            self.act("timer")

        def restart(self):
            self.act("restart")

    return Gossip


WORDS = ("ping", "pong")
ACTIONS = st.one_of(
    st.tuples(st.sampled_from(("broadcast", "reply")), st.sampled_from(WORDS)),
    st.tuples(st.just("decide"), st.sampled_from(("red", "blue"))),
    st.tuples(st.sampled_from(("hear", "follow", "timer")), st.none()),
    st.tuples(st.just("elect"), st.none()),
)
RULES = st.dictionaries(
    st.tuples(st.sampled_from((0, 1)), st.sampled_from(("propose", "timer", "restart", *WORDS))),
    st.tuples(st.sampled_from((0, 1)), st.lists(ACTIONS, max_size=3).map(tuple)),
    min_size=3,
    max_size=10,
)


@st.composite
def gossip_systems(draw):
    n = draw(st.integers(2, 3))
    proposals = {i: "red" for i in range(n)} if draw(st.booleans()) else {0: "red"}
    return System(make_gossip(draw(RULES)), n, proposals, network=draw(NETWORKS), **draw(BUDGETS))
