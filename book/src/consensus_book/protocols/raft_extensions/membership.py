"""Raft with single-server membership changes.

The membership is stored in the log, and each server uses its latest membership entry, committed or not. When a single
server is added or removed, every old majority intersects every new one, so a term cannot have two leaders. A leader
therefore starts a change only after the previous one is committed. It must also have committed an entry in its own
term. Otherwise an earlier leader's change, unknown to it, could combine with its own into a two-server change.

A non-member does not campaign and its vote does not count. It still answers requests, because it may have been added
without knowing yet. A removed leader steps down once its removal is committed.
"""

from consensus_lab import Message, NodeId, ProtocolError
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft.messages import NoOp


class Members(Message):
    """A log entry that sets the cluster membership."""

    servers: frozenset[NodeId]

    @property
    def label(self) -> str:
        """The text of the entry in a figure."""
        return f"{len(self.servers)} nodes"


class AddServer(Message):
    """A command that asks the leader to add a server."""

    server: NodeId

    label = caption = "add {server}"


class RemoveServer(Message):
    """A command that asks the leader to remove a server."""

    server: NodeId

    label = caption = "remove {server}"


class MembershipRaft(Raft):
    """Raft with single-server membership changes. The first `initial` nodes are the initial members.

    References
    ----------
    Ongaro, Consensus: bridging theory and practice (PhD thesis, 2014), sections 4.1 to 4.3,
    https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf.

    The condition on the leader's own term is from Ongaro, Bug in single-server membership changes (2015),
    https://groups.google.com/d/msg/raft-dev/t4xj6dJTP6E/d2D9LrWRza8J.

    Section 6 of the Raft paper, https://raft.github.io/raft.pdf, describes joint consensus, which allows arbitrary
    changes.
    """

    initial = 3

    def propose(self, command):
        match command:
            case AddServer(server) | RemoveServer(server) if type(server) is not int or server not in self.nodes:
                raise ProtocolError(f"server must be a node ID from 0 to {self.nodes[-1]}, got {server!r}")
            case AddServer(server):
                self.change_members(frozenset(self.members()) | {server})
            case RemoveServer(server):
                self.change_members(frozenset(self.members()) - {server})
            case _:
                super().propose(command)

    def change_members(self, members):
        """Append an entry with the new members, if a change can begin now."""
        if self.role == "leader" and self.can_change_members() and members and members != set(self.members()):
            self.append(Members(members))

    def can_change_members(self):
        """Return whether the last change and an entry from the current term are both committed."""
        return self.members_index() <= self.commit_index and self.term_at(self.commit_index) == self.current_term

    def become_leader(self):
        super().become_leader()
        if self.role == "leader" and self.term_at(self.last_index()) != self.current_term:
            self.append(NoOp())  # so that a change can begin

    def campaign(self):
        if self.id in self.members():
            super().campaign()

    def receive(self, sender, message):
        super().receive(sender, message)
        if self.role == "leader" and self.id not in self.members() and self.members_index() <= self.commit_index:
            self.become("follower", None)

    def members(self):
        """Return the sorted IDs in the latest membership entry, or the initial members."""
        index = self.members_index()
        return sorted(self.log[index - 1][1].servers) if index else self.nodes[: self.initial]

    def members_index(self):
        """Return the index of the latest membership entry, or 0."""
        entries = enumerate(self.log, 1)
        return max((index for index, (_, entry) in entries if isinstance(entry, Members)), default=0)

    def is_quorum(self, servers):
        members = self.members()
        return len(set(servers) & set(members)) > len(members) // 2
