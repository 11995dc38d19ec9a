"""Work out from a run's messages whom each server has voted for, whatever its fields are called."""

from collections import defaultdict
from math import inf

from consensus_lab import Envelope, Run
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
    """The votes cast in a run, and when each server learned who had won. A candidate votes for itself."""

    def __init__(self, run: Run) -> None:
        # By server and term:
        self._votes: dict[tuple[int, int], list[tuple[int, int]]] = defaultdict(list)  # steps and candidates
        self._first_heard: dict[tuple[int, int], float] = defaultdict(lambda: inf)  # a step
        for record in run.message_records:
            envelope = record.envelope
            term = getattr(envelope.message, "term", 0)
            candidate = get_candidate(envelope)
            if candidate is not None:
                self._votes[envelope.sender, term].append((record.sent, candidate))
            elif isinstance(envelope.message, AppendEntries):
                self._learn_leader(record.sent, envelope.sender, term)
                if record.end and record.outcome == "deliver":
                    self._learn_leader(record.end, envelope.receiver, term)

    def _learn_leader(self, step: int, node: int, term: int) -> None:
        self._first_heard[node, term] = min(step, self._first_heard[node, term])

    def list_candidates(self, step: int, node: int, term: int) -> list[int]:
        """Return whom a server has voted for in a term, as of a step. Only a buggy one has more than one."""
        candidates = [candidate for sent, candidate in self._votes[node, term] if sent <= step]
        return list(dict.fromkeys(candidates))

    def has_known_leader(self, step: int, node: int, term: int) -> bool:
        """Return whether a server has sent or received an AppendEntries of a term, as of a step."""
        return self._first_heard[node, term] <= step
