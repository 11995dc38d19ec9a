"""Raft with log compaction: a server replaces applied entries with a snapshot of its state.

Committed entries never change, so each server takes snapshots independently. A snapshot records the index and term of
its last entry, for the consistency check in the next AppendEntries. A leader sends its snapshot when it has discarded
entries that a follower needs. If the follower has the snapshot's last entry, it keeps the entries after it. Otherwise
it discards its whole log.

Snapshots include the client sessions, so that retries are still deduplicated.
"""

from consensus_lab.model.values.snapshots import copy_value
from consensus_lab.protocols import ExactlyOnce, Raft
from consensus_lab.protocols.raft import AppendEntriesReply
from consensus_lab.protocols.raft.messages import InTerm


class InstallSnapshot(InTerm):
    """A complete snapshot. Figure 13 of the paper sends it in chunks instead."""

    last_index: int
    last_term: int
    state: tuple

    caption = "in term {term}: the state after entry {last_index} from term {last_term}"
    label = "T{term} state {state} after #{last_index}"


class SnapshotRaft(Raft):
    """Raft whose servers store a snapshot and only the log entries that follow it.

    References
    ----------
    Ongaro and Ousterhout, In search of an understandable consensus algorithm (extended version, 2014), section 7
    and Figure 13, https://raft.github.io/raft.pdf.
    """

    base: int = 0  # the index of the last entry that the snapshot replaces
    base_term: int = 0  # the term of that entry
    snapshot: tuple = Raft.state_defaults["state"]

    durable = (*Raft.durable, "base", "base_term", "snapshot")
    snapshot_threshold = 8  # compact the log when it holds more applied entries than this

    def __init_subclass__(cls, **options: object) -> None:
        cls.snapshot = ExactlyOnce(cls.machine).initial
        super().__init_subclass__(**options)

    def restart(self):
        self.restore_snapshot()
        super().restart()

    def restore_snapshot(self):
        """Reset the state machine and the commit index to the snapshot."""
        self.commit_index = self.last_applied = self.base
        self.state = copy_value(self.snapshot)

    def learn(self, index):
        super().learn(index)
        if self.last_applied - self.base > self.snapshot_threshold:
            self.compact(self.last_applied, self.term_at(self.last_applied), self.state)

    def compact(self, index, term, state):
        """Replace the log up to `index` with a snapshot. Discard the whole log if that entry does not match."""
        self.log = self.entries_after(index) if self.has_entry(index, term) else []
        self.base, self.base_term = index, term
        self.snapshot = copy_value(state)

    def replicate(self, to):
        if self.next_index[to] > self.base:
            super().replicate(to)
        else:
            self.send(to, InstallSnapshot(self.current_term, self.base, self.base_term, self.snapshot))

    def receive(self, sender, message):
        super().receive(sender, message)
        match message:
            case InstallSnapshot(term) if term < self.current_term:
                self.send(sender, AppendEntriesReply(self.current_term, False, 0))
            case InstallSnapshot(term, last_index, last_term, state):
                self.become("follower", sender)
                self.reset_election_timer()
                if last_index > self.commit_index:
                    self.compact(last_index, last_term, state)
                    self.restore_snapshot()
                self.send(sender, AppendEntriesReply(term, True, last_index))

    # -- the log, without the entries that the snapshot replaces --------------------------------------------

    def snapshot_index(self):
        return self.base

    def term_at(self, index):
        return self.base_term if index == self.base else super().term_at(index)

    def has_entry(self, index, term):
        """Treat compacted entries as matching: they are committed, so every later leader has them."""
        return index < self.base or super().has_entry(index, term)
