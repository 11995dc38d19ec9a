"""Work out from a run's messages whom each server has voted for, whatever its fields are called."""

from collections import defaultdict
from math import inf

from consensus_lab import Deliver, Envelope, Run
from consensus_lab.protocols.raft import AppendEntries, RequestVote, RequestVoteReply


def get_candidate(envelope: Envelope) -> int | None:
    """Return the server for which a message asks for a vote or casts one."""
    match envelope.message:
        case RequestVote():
            return envelope.sender
        case RequestVoteReply() as reply if reply.vote_granted:
            return envelope.receiver
    return None


class Votes:
    """The votes cast in a run, and when each server first heard from a leader. A candidate votes for itself."""

    def __init__(self, run: Run) -> None:
        # By server and term:
        self._votes: dict[tuple[int, int], list[tuple[int, int]]] = defaultdict(list)  # steps and candidates
        self._heard: dict[tuple[int, int], float] = defaultdict(lambda: inf)
        for envelope, sent, end, _ in run.message_records:
            term = getattr(envelope.message, "term", 0)
            if (candidate := get_candidate(envelope)) is not None:
                self._votes[envelope.sender, term].append((sent, candidate))
            elif isinstance(envelope.message, AppendEntries) and end and isinstance(run.events[end - 1], Deliver):
                self._heard[envelope.receiver, term] = min(end, self._heard[envelope.receiver, term])

    def list_candidates(self, step: int, node: int, term: int) -> list[int]:
        """Return whom a server has voted for in a term, as of a step. Only a buggy one has more than one."""
        return [*dict.fromkeys(candidate for sent, candidate in self._votes[node, term] if sent <= step)]

    def has_heard_from_leader(self, step: int, node: int, term: int) -> bool:
        """Return whether a server has received an AppendEntries of a term, as of a step."""
        return self._heard[node, term] <= step
