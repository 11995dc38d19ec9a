"""Custom exercises. The grader finds this file because it is next to `solutions`."""

from pathlib import Path

from consensus_book.exercises import Case, Exercise
from consensus_lab import at_most_one, sometimes

one_eater = at_most_one(lambda node: node.eats, name="One slice, one eater")
eaten = sometimes(lambda c: any(node.eats for node in c), name="somebody eats it")
options = {"proposals": (), "properties": (one_eater,), "sometimes": (eaten,)}

last_slice = Exercise(
    "last_slice",
    "The last slice",
    "There's one slice of cake left, and everybody asks the kitchen for it. Press Check and count how many nodes eat "
    "it.\n\n"
    "Then fix the kitchen. It may crash and restart, but there's still only one slice.",
    "Kitchen",
    (Case(**options), Case(**options, network="lossy", crashes=1, restarts=1)),
    starter=Path(__file__).with_name("last_slice.py"),
)
