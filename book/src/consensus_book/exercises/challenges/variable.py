"""The first challenges: a write-once variable stored on a single node."""

from consensus_book.exercises.challenges.challenge import Challenge
from consensus_book.exercises.challenges.parsons import Distractor
from consensus_book.exercises.challenges.scores import LowerBound
from consensus_book.exercises.definition import SAFETY, Case, can_decide

one_voice = Challenge(
    "one_voice",
    "One voice",
    "There are three nodes, and a client tells just one of them what's for lunch. All three have to find out and "
    "`decide` the same thing.\n\n"
    "Right now, that node decides and keeps it to itself. Tell the others: `self.send(1, Say(value))` sends a "
    "message to node 1, and `self.broadcast(Say(value))` sends it to every node, including the sender. When it "
    "arrives, that node's `receive` method runs and can read `message.value`.",
    "OneVoice",
    (
        Case(proposals=((0, "tea"),), sometimes=can_decide("tea")),
        Case(n=4, proposals=((2, "soup"),), sometimes=can_decide("soup")),
    ),
    teaches="sending, receiving, deciding",
    hints={
        "Termination": "Does propose() send the value to every node, and does receive() decide it?",
        "bound": "Does every message trigger more messages? A node that receives the value doesn't need to reply.",
        "Agreement": "Only one value was proposed. Where did the second come from?",
    },
    lower_bounds=(
        LowerBound("messages", "Every other node needs at least one message to learn the value."),
        LowerBound("delays", "A node can't learn the value before a message arrives."),
    ),
)

two_voices = Challenge(
    "two_voices",
    "Two voices",
    "Now two nodes get different proposals at the same moment. What worked for one voice fails for two: each node "
    "decides the first value it hears, and they don't all hear the same one first.\n\n"
    "Nothing crashes here, and no messages are lost. You need a single place that determines which value came *first*.",
    "TwoVoices",
    (
        Case(),
        Case(n=4, proposals=((1, "tea"), (2, "soup"), (3, "cake")), sometimes=can_decide("tea", "soup", "cake")),
    ),
    teaches="a coordinator",
    hints={
        "Agreement": "The nodes saw the proposals in different orders. Who could settle which came first?",
        "Termination": "Whose answer is missing?",
        "never": "Every proposal must have a chance to win.",
    },
    lower_bounds=(
        LowerBound("messages", "One message carries the request, and each other node needs one to learn the result."),
        LowerBound("delays", "The proposer must hear back from another node, and a round trip takes two delays."),
    ),
    distractors=(
        Distractor("case Ask(value) if self.value is None:", "case Ask(value):"),
        Distractor("self.send(0, Ask(value))", "self.broadcast(Ask(value))"),
    ),
)

short_memory = Challenge(
    "short_memory",
    "A short memory",
    "The node that stores the value loses power. When it restarts, its fields are back to their defaults, so it "
    "treats the next proposal as the first.\n\n"
    "Fields stored on disk survive a crash: list their names in the tuple `durable`.",
    "ShortMemory",
    (
        Case(),
        Case(crashes=1, restarts=1, properties=SAFETY),
        Case(crashes=2, restarts=2, proposals=((1, "tea"), (2, "soup")), properties=SAFETY, sometimes=()),
    ),
    teaches="what has to be on disk",
    hints={
        "Agreement": "What did the restarted node forget?",
        "Termination": "Whose answer is missing?",
    },
)
