"""Look up the drafts of Paxos."""

from consensus_book.chapters.paxos.derivation import DETOURS, DRAFTS


def find_draft(protocol):
    """Return the entry of `DRAFTS` or `DETOURS` for a protocol."""
    return next(draft for draft in (*DRAFTS, *DETOURS) if draft.protocol is protocol)
