"""The step-by-step derivation of Paxos: successive drafts, tempting wrong turns and their counterexamples."""

import difflib
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

from consensus_book.chapters.paxos import bugs, drafts
from consensus_book.chapters.paxos.drafts import Paxos
from consensus_book.printed.edits import SOURCES
from consensus_lab import Configuration, Node, Property, Run, StateGraph, System, explore
from consensus_lab.model.properties import CONSENSUS
from consensus_lab.protocols.paxos import within


class MajorityPossible(Property):
    """Some value can still win a majority, assuming that nodes never change their votes."""

    name = "Majority possible"

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        c, system = configuration, configuration.system
        votes = [node.accepted and node.accepted[1] for node in c]
        free = sum(vote is None and i not in c.crashed for i, vote in enumerate(votes))
        if any(votes.count(value) + free > system.n // 2 for value in system.proposals.values()):
            return None
        waiting = tuple(i for i in system.nodes if i not in c.crashed)
        return waiting, "the votes are split, and no live node will ever change its vote"


@dataclass(frozen=True)
class Draft:
    """A draft of the synod, or a wrong turn in its derivation.

    Attributes
    ----------
    protocol : type[Node]
        The implementation.
    title, idea : str
        A short name, and a sentence on what this draft changes.
    predecessor : type[Node] or None
        The draft that this one tries to fix.
    violates : str or None
        The name of the property it violates, or None if it is correct.
    options : mapping
        `System` options. A fix is checked with every fault of the system that broke its predecessor. Any other
        fault is there to show the result.
    rounds : int or None
        The maximum number of ballot rounds to search, if the options don't already bound it.
    n : int
        Number of nodes. The first proposes red and the second blue.
    properties : tuple of Property
        The properties to check.
    key_lines : tuple of str
        How the statements that `excerpt` shows begin.
    """

    protocol: type
    title: str
    idea: str
    predecessor: type | None
    violates: str | None
    options: Mapping = field(default_factory=dict)
    rounds: int | None = None
    n: int = 3
    properties: tuple[Property, ...] = CONSENSUS
    key_lines: tuple[str, ...] = ()

    def system(self, protocol: type[Node] | None = None) -> System:
        """Build the system that this draft is checked in."""
        return System(protocol or self.protocol, self.n, {0: "red", 1: "blue"}, **self.options)

    @cached_property
    def graph(self) -> StateGraph:
        """The state graph of all its schedules."""
        limited = within(self.protocol, self.rounds) if self.rounds else self.protocol
        return explore(self.system(limited), properties=self.properties)

    @cached_property
    def counterexample(self) -> Run | None:
        """The shortest run that violates the expected property, or None."""
        run = self.graph.violations.get(self.violates) if self.violates else None
        return run and Run(self.system(), run.events)

    def source(self) -> str:
        """Return the class's source."""
        return SOURCES[self.protocol]

    def excerpt(self) -> str:
        """Return the statements that express the draft's idea, with a "+" before each new line."""
        before, after = SOURCES[self.predecessor or self.protocol].splitlines(), self.source().splitlines()
        diff = "\n".join(line for line in difflib.ndiff(before, after) if line[0] in " +")
        lines = []
        for start in self.key_lines:
            block = re.search(rf"(?m)^.( +){start}\b.*(\n.\1 .*)*", diff)  # the statement and its indented body
            assert block, f"{self.title} has no {start!r}"
            lines += ["@@", *(line.replace(block[1], " ", 1) for line in block[0].splitlines())]
        return "\n".join(lines)

    def diff(self) -> str:
        """Return a unified diff against the predecessor. Without one, every line counts as added."""
        before = SOURCES[self.predecessor] if self.predecessor else ""
        lines = difflib.unified_diff(before.splitlines(), self.source().splitlines(), lineterm="", n=1)
        return "\n".join(list(lines)[2:])


def find_fixes(protocol: type[Node]) -> list[Draft]:
    """Return the drafts that try to fix `protocol`, wrong turns first."""
    return [draft for draft in (*DETOURS, *DRAFTS) if draft.predecessor is protocol]


def find_draft(protocol: type[Node]) -> Draft:
    """Return the entry of `DRAFTS` or `DETOURS` for a protocol."""
    return next(draft for draft in (*DRAFTS, *DETOURS) if draft.protocol is protocol)


CRASH = {"crashes": 1}
ASYNC = {"network": "lossy", "timeouts": None}
RESTART = ASYNC | CRASH | {"restarts": 1}

DRAFTS = (
    Draft(
        drafts.OneBallot, "One ballot", "A ballot has one value: a node votes for it, or not at all.",
        None, "Termination", CRASH, key_lines=("case Accept", "case Accepted"),
    ),
    Draft(
        drafts.ManyBallots, "Many ballots", "If a ballot doesn't reach a decision, start another.",
        drafts.OneBallot, "Agreement", CRASH, key_lines=("def timeout", "case Accept"),
    ),
    Draft(
        drafts.AskFirst, "Ask first",
        "Before starting a ballot, ask a majority how they voted, and adopt the latest vote.",
        drafts.ManyBallots, "Agreement", CRASH, key_lines=("case Prepare", "case LastVote"),
    ),
    Draft(
        drafts.PromiseAndAdopt, "Promise as well", "Each answer also promises to ignore earlier ballots.",
        drafts.AskFirst, "Agreement", RESTART, 1, key_lines=("case Prepare", "case Accept", "self.proposal = max"),
    ),
    Draft(
        Paxos, "The synod", "A node writes its promise and its vote to disk.",
        drafts.PromiseAndAdopt, None, RESTART, 2, key_lines=("durable",),
    ),
)  # fmt: skip

DETOURS = (
    Draft(
        bugs.HalfIsEnough, "Half is enough", "Half of the nodes choose a value, so that a tie has a winner.",
        drafts.OneBallot, "Agreement", CRASH,
    ),
    Draft(
        bugs.GiveUp, "Wait, then decide", "A proposer that has waited long enough declares its value the winner.",
        drafts.OneBallot, "Agreement", CRASH | {"timeouts": 1},
    ),
    Draft(
        bugs.VoteAsBefore, "Never change your mind", "Once a node votes red, it votes red in every later ballot.",
        drafts.ManyBallots, "Majority possible", CRASH | {"timeouts": 1},
        properties=(*CONSENSUS, MajorityPossible()),
    ),
    Draft(
        bugs.AskAnyone, "Ask anyone", "One answer is enough to know how the others have voted.",
        drafts.ManyBallots, "Agreement", CRASH,
    ),
    Draft(
        bugs.AskEverybody, "Ask everybody", "Wait for every node to answer, so that no vote is missed.",
        drafts.AskFirst, "Agreement", CRASH,
    ),
    Draft(
        drafts.PromiseOnly, "Promise instead",
        "Stop adopting votes, and promise to ignore earlier ballots.",
        drafts.AskFirst, "Agreement", CRASH | {"timeouts": None}, 1,
    ),
    Draft(
        bugs.ForgetsVote, "Keep the promise on disk", "A node writes its promise to disk.",
        drafts.PromiseAndAdopt, "Agreement", RESTART, 1,
    ),
    Draft(
        bugs.ForgetsPromise, "Keep the vote on disk", "A node writes its vote to disk.",
        drafts.PromiseAndAdopt, "Agreement", RESTART, 1,
    ),
    Draft(
        bugs.AdoptAny, "Adopt any vote", "It needn't be the latest.",
        Paxos, "Agreement", {"timeouts": None}, 2,
    ),
    Draft(
        bugs.AcceptAlways, "Accept whatever comes", "Vote without checking promises.",
        Paxos, "Agreement", {"timeouts": None}, 1,
    ),
    Draft(
        bugs.SharedBallots, "Share ballots",
        "Leave out the node ID, and promise the same ballot twice. Each is safe by itself.",
        Paxos, "Agreement", ASYNC, 2,
    ),
    Draft(
        bugs.TwoThenOneSynod, "Shrink phase 2", "One vote is enough.",
        Paxos, "Agreement", ASYNC, 2,
    ),
    Draft(
        bugs.HalvesSynod, "Settle for half", "Two of four are a quorum.",
        Paxos, "Agreement", ASYNC, 1, 4,
    ),
)  # fmt: skip
