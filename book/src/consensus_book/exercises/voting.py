"""Exercises for the voting chapter."""

from consensus_book.exercises.definition import SAFETY, Case, Exercise, can_decide

BLUE_FIRST = ((0, "blue"), (1, "red"))

off_by_one = Exercise(
    "off_by_one",
    "Off by one",
    "A colleague has tidied up the vote counting. It works with three nodes, and all the tests used three nodes. "
    "Press Check to see what happens with four.\n\n"
    "One character in this code is wrong. Find it, and make the code work for any number of nodes.",
    "TidyVote",
    (
        Case(n=3),
        Case(n=4, properties=SAFETY),
        Case(n=3, network="lossy", crashes=1, properties=SAFETY),
    ),
)

tie_break = Exercise(
    "tie_break",
    "Your own tie-break rule",
    "When the timer fires, one vote is missing, and `pick` has to name a winner. It gets the votes received so far as "
    "`{node: value}`, and it can use `self.id`, `self.nodes` and `self.choose([...])`. It may be called before the "
    "node itself has voted.\n\n"
    "Write a rule you believe in, press Check, and read the run that breaks it. Which case of the argument above did "
    "it run into?\n\n"
    "When you've had enough, give something up: `pick` can also return `None` to keep waiting. It's called again when "
    "the last vote arrives. Find a rule where nobody ever disagrees, and everybody decides as long as all nodes are "
    "up, even if four of them split two against two.",
    "MyRule",
    (
        Case(crashes=1, timeouts=2, properties=SAFETY),
        Case(crashes=1, timeouts=2, proposals=BLUE_FIRST, properties=SAFETY),
        Case(n=4, timeouts=None),
    ),
)

change_a_vote = Exercise(
    "change_a_vote",
    "A change of mind",
    "Maybe we can fix a split vote if some voters give in. This node does: if the votes it has seen are tied and it "
    "voted red, it switches to blue and tells everyone. Only a node's latest vote counts, so once it has said blue it "
    "stays blue, even if its older red vote arrives later. Is that safe? Try to find a bad run in your head, then "
    "press Check.\n\n"
    "Then change `should_switch` so that nobody disagrees, and two or four nodes never get stuck while all of them "
    "are up.",
    "SwitchingVote",
    (
        Case(n=2),
        Case(n=3),
        Case(n=4),
        Case(n=3, crashes=1, properties=SAFETY),
    ),
)

split_vote = Exercise(
    "split_vote",
    "Two against two",
    "Business is good, so you add a fourth node. On its first day, two nodes vote red, two vote blue, and all four "
    "wait for a majority that never comes.\n\n"
    "Nobody has crashed, and all the votes are in. Get them to decide, whether there are two, three or four nodes.\n\n"
    "If one of the four crashes and only one value was proposed, the others must still decide. With a crash and two "
    "values, they're allowed to get stuck.",
    "SplitVote",
    (
        Case(n=4),
        Case(n=4, proposals=((1, "tea"),), crashes=1, sometimes=can_decide("tea")),
        Case(n=3),
        Case(n=2, proposals=((0, "tea"), (1, "soup")), sometimes=()),
    ),
    hints={
        "Termination": "What does each of them know by now, and what could all of them conclude from it?",
        "Agreement": "Which votes had one node counted that the other hadn't?",
    },
)
