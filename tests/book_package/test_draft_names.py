"""Readers' drafts are stored under these names, so removing or changing one would orphan their code."""

from consensus_book.catalog import CATALOG, LISTINGS
from consensus_book.grading.playground import TEMPLATES

PUBLISHED_EXERCISES = """
    hand_over single_coordinator off_by_one tie_break change_a_vote split_vote one_sided_round paxos_acceptor
    paxos_proposer write_paxos flexible_quorums withdraw raft_election raft_replication raft_commit write_raft
    pay_once
""".split()
PUBLISHED_TEMPLATES = """
    empty first_heard constant unanimous coordinator two_phase_commit majority tie_break gossip_min ring echo paxos
""".split()
PUBLISHED_SUGGESTIONS = {
    "Coordinator": ["take-every-request", "lowest-id", "ask-every-node"],
    "Failover": ["wait-longer", "ask-again"],
    "MajorityVote": ["vote-again", "half-is-enough", "vote-on-hearing"],
    "TieBreakVote": ["wait-longer", "red-wins", "last-vote"],
    "Paxos": ["oldest-vote", "forget-promise", "promise-twice"],
    "TakesOver": ["drop-own-value", "decide-as-asked", "invent-value"],
    "Voter": ["vote-twice", "longer-log", "old-term"],
    "Follower": ["always-truncate", "ignore-previous-term", "truncate-on-reject"],
    "CountsCopies": ["own-term", "send-all", "on-every-server"],
    "FencedStorage": ["any-token", "higher-token", "forget-token"],
}


def test_published_names_still_exist():
    assert set(PUBLISHED_EXERCISES) <= set(CATALOG) and set(PUBLISHED_TEMPLATES) <= set(TEMPLATES)
    assert TEMPLATES[0] == PUBLISHED_TEMPLATES[0]  # The first template's draft has no name.
    for listing, names in PUBLISHED_SUGGESTIONS.items():
        assert set(names) <= {suggestion.name for suggestion in LISTINGS[listing].suggestions}


def test_names_of_suggestions_are_unique_in_their_chapter():
    names = [(listing.chapter, edit.name) for listing in LISTINGS.values() for edit in listing.suggestions]
    assert len(set(names)) == len(names)
