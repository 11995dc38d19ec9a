"""The last Raft task reaches every situation in which a message can arrive, and notices a rule missing in any."""

from itertools import product
from typing import NamedTuple

import pytest

from consensus_book.exercises import CATALOG
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from tests.book_package.challenges.raft_matrix import is_caught
from tests.book_package.challenges.raft_roles import KINDS, OMISSIONS, ROLES, TERMS, Server, build_server

STYLES = {}, {"batch": 1}, {"has_empty_heartbeats": True}, {"batch": 2, "no_op": True}
REPLIES = "RequestVoteReply", "AppendEntriesReply"


class Situation(NamedTuple):
    role: str
    kind: str
    term: str
    is_match: bool  # For a request, whether the logs allow it. For a reply, whether it says yes.

    def can_occur(self):
        if self.kind in REPLIES and self.is_match:  # A yes has the term of its request, which the receiver sent.
            is_ack_for_candidate = (self.role, self.kind) == ("candidate", "AppendEntriesReply")
            return self.term == "older" or (self.term == "equal" and not is_ack_for_candidate)
        return (self.role, self.kind, self.term) != ("leader", "AppendEntries", "equal")  # A term has one leader.


SITUATIONS = [Situation(*parts) for parts in product(ROLES, KINDS, TERMS, (True, False))]


class Detector(Server):
    """A correct server, except that it raises an exception in one situation."""

    situation = None

    def receive(self, sender, message):
        situation = self.role, type(message).__name__, self.compare_term(message), self.is_match(message)
        assert situation != self.situation
        super().receive(sender, message)

    def is_match(self, message):
        match message:
            case RequestVote(_, index, term):
                return (term, index) >= (self.get_term(len(self.log)), len(self.log))
            case AppendEntries(_, index, term):
                return index <= len(self.log) and self.get_term(index) == term
            case RequestVoteReply(_, answer) | AppendEntriesReply(_, answer):
                return answer


def explain_harmless(omission):
    """Say why an omission can neither break a safety property nor stop progress for long, or return ""."""
    rule, role, event, term = omission
    if rule == "notices the term" and event in REPLIES:
        return "It is as if the refusal had been lost."
    if rule in ("clears its vote", "grants a vote") and (role, event, term) != ("follower", "RequestVote", "newer"):
        return "It withholds its vote in one election, and is a follower in the next."
    if rule == "resets its timer" and event == "AppendEntries" and (role, term) != ("follower", "equal"):
        return "The leader's next request resets it."
    if (rule, event) == ("has a timer", "AppendEntries"):
        return "The request itself starts it."
    if (rule, term) == ("truncates only at a conflict", "newer"):
        return "A leader's first request covers every entry from an earlier term that may be committed."
    if (rule, event) == ("rejects it", "RequestVote"):
        return "It still votes once per term, and a log that had every committed entry keeps them."
    if (rule, event) == ("checks its role", "RequestVoteReply"):
        return "Only the server that has won a term can count a majority in it."
    if (rule, role) == ("says no", "leader"):
        return "Only the leader of the reply's term would count it, and that is its sender."
    if rule == "keeps its role":
        return "Stepping down is safe, and it takes an old message or a rival."
    return explain_harmless_in_candidate(omission) if role == "candidate" else ""


def explain_harmless_in_candidate(omission):
    rule, _, event, term = omission
    if rule == "becomes a follower" and term != "equal":
        return "It has asked for no votes in the new term, or has lost its count of them."
    gives_up = (
        (rule == "adopts the term" and event in REPLIES)
        or (rule == "keeps its vote" and event == "restart")
        or (rule, event, term) == ("keeps its vote", "AppendEntries", "equal")
    )
    if gives_up:
        return "It takes back its vote for itself, but also stops campaigning."
    return "It has voted for itself already." if (rule, event) == ("records its vote", "election") else ""


@pytest.fixture(scope="module")
def attacks():
    """The scripts that have failed other servers, which are tried first."""
    return []


@pytest.mark.slow
@pytest.mark.parametrize("situation", list(filter(Situation.can_occur, SITUATIONS)), ids=str)
def test_some_schedule_reaches_the_situation(situation, attacks):
    assert is_caught(type("Detector", (Detector,), {"situation": tuple(situation)}), attacks)


@pytest.mark.slow
@pytest.mark.parametrize("omission", [omission for omission in OMISSIONS if not explain_harmless(omission)], ids=str)
def test_harmful_omission_fails(omission, attacks):
    """Some do no harm if every request carries the rest of the log."""
    needs_short_requests = omission.rule in ("commits only what matches", "truncates only at a conflict")
    styles = STYLES[1:3] if needs_short_requests else STYLES[:1]
    assert any(is_caught(build_server(omission, **style), attacks) for style in styles)


@pytest.mark.slow
@pytest.mark.parametrize("style", STYLES, ids=str)
def test_server_without_an_omission_passes(style):
    outcome = CATALOG["write_raft"].check(build_server(**style))
    assert outcome.passed and not outcome.note, outcome
