"""The menu of rules that the Raft playground can turn off. Each item runs one of the classes in `raft_bugs`."""

from typing import NamedTuple

from consensus_book.chapters.replication import raft_bugs as bugs
from consensus_lab import ProtocolError
from consensus_lab.protocols import Raft


class Variant(NamedTuple):
    """Raft with one switch turned off."""

    group: str  # the rule that the switch is part of, as "Why Raft needs each rule" names it
    protocol: type[Raft]
    failure: str  # a description of its scripted counterexample
    faulty_steps: tuple[int, ...] = ()  # the steps of that run that show the missing rule
    caption: str = ""  # for such a step if the mistake is to change nothing, which its full caption wouldn't show


# By the label of the switch.
VARIANTS = {
    "None (correct Raft)": Variant("", Raft, ""),
    "Ignore former leaders": Variant(
        "Term check",
        bugs.AcceptsStaleTerms,
        "C appends entries that A sent in term 1, although B now leads term 2. A committed entry is overwritten.",
        faulty_steps=(12,),
    ),
    "Vote once per term": Variant(
        "One vote per term",
        bugs.VotesAgain,
        "C has given A its vote in term 1, and then gives it to B as well.",
        faulty_steps=(7,),
    ),
    "Win a majority of votes": Variant(
        "One vote per term",
        bugs.ElectsByHalf,
        "Half the votes, rounded down, are enough to win. Two candidates elect themselves in the same term.",
        faulty_steps=(1,),
    ),
    "Check the candidate's log": Variant(
        "Election restriction",
        bugs.VotesBlindly,
        "C votes for B without checking its log. B is missing the entry that A has committed.",
        faulty_steps=(9,),
    ),
    "Check the previous entry": Variant(
        "Consistency check",
        bugs.AppendsBlindly,
        "A follower assumes that its entry at an index matches the leader's. A and B apply different entries.",
        faulty_steps=(13,),
        caption=(
            "A hears “I lead term 2; append this entry after entry 0 from term 0” from B. That entry is y, but A "
            "keeps its own x, and sets commit_index to 1. State machine safety is violated: at index 1, A applied x "
            "and B y."
        ),
    ),
    "Truncate only on a conflict": Variant(
        "Consistency check",
        bugs.AlwaysTruncates,
        "A follower truncates its log even when there is no conflict, so a delayed heartbeat erases a committed entry.",
        faulty_steps=(7,),
    ),
    "Don't commit by counting old entries": Variant(
        "Commit rule",
        bugs.CommitsOldTerms,
        "S1 commits an entry of term 2 in term 4, since a majority has it. S5 is elected anyway, and overwrites it.",
        faulty_steps=(101,),
    ),
    "Save the vote to disk": Variant(
        "Persistence",
        bugs.ForgetsItsVote,
        "The vote is not on disk. C votes for A, crashes, restarts, and votes for B in the same term.",
        faulty_steps=(8, 9),
    ),
    "Save the term to disk": Variant(
        "Persistence",
        bugs.ForgetsItsTerm,
        "The term is not on disk. C votes for A in term 1, restarts in term 0, and votes for B in term 1.",
        faulty_steps=(8,),
    ),
    "Save the log to disk": Variant(
        "Persistence",
        bugs.ForgetsItsLog,
        "The log is not on disk. C helps to commit an entry, restarts without it, and votes for B.",
        faulty_steps=(8,),
    ),
}


def get_variant(rule: object) -> Variant:
    """Return the variant for the rule that a request names, or raise `ProtocolError`."""
    if not isinstance(rule, str) or rule not in VARIANTS:
        raise ProtocolError(f"no such rule: {rule!r:.80}; use one from the playground's menu")
    return VARIANTS[rule]
