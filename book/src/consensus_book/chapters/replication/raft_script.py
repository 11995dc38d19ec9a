"""Build Raft runs by hand, choosing each election, delivery and crash.

Figures, questions and tests use this for the library's `Raft`, where each step is known in advance and one that isn't
enabled is an error. The grader has to cope with any reader's code, so it uses the lenient `RaftAdversary` instead.
"""

from collections.abc import Sequence
from typing import Any

from consensus_book.grading.adversary import FAULTS
from consensus_lab import Node, Script, System
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote


class RaftScript(Script):
    """A script for Raft servers, on a lossy network with unlimited faults. `options` are passed to `System`."""

    def __init__(
        self, protocol: type[Node] | Sequence[type[Node]], names: Sequence[str], *, strict: bool = True, **options: Any
    ) -> None:
        super().__init__(System(protocol, len(names), names=names, **FAULTS, **options), strict=strict)

    def elect(self, node: int, *voters: int) -> None:
        """Make `node` campaign in a new highest term, and exchange vote messages with `voters`."""
        highest = max(self.last[i].current_term for i in self.system.servers)
        for _ in range(self.last[node].current_term, highest + 1):
            self.fire(node, "election")
        self.exchange(node, voters, RequestVote)

    def replicate(self, leader: int, *followers: int, **fields: object) -> None:
        """Deliver the leader's latest AppendEntries with these `fields` to each follower, and deliver the reply.

        For example, ``entries=()`` selects a heartbeat, even if a request with entries was sent after it.
        """
        for follower in followers:
            self.deliver(leader, follower, AppendEntries, **fields)
            self.deliver(follower, leader, AppendEntriesReply)

    def heartbeat(self, leader: int, *followers: int) -> None:
        """Fire the leader's heartbeat timer and replicate to `followers`."""
        self.fire(leader, "heartbeat")
        self.replicate(leader, *followers)
