"""Bookkeeping for reads that wait until a majority confirms the leader."""

from consensus_lab import Node, NodeId


class ConfirmedReads(Node):
    """A mixin that delays each read until a majority confirms the leader in reply to a numbered request.

    Confirming a request also confirms all earlier ones. Subclasses send the requests.
    """

    last_applied: int = 0  # the highest index applied to the state machine
    last_request: int = 0  # the number of confirmation requests sent
    reads: list = []  # (request number, entry, log index that must be applied first)
    confirmed: dict[NodeId, int] = {}  # server -> the latest request it confirmed

    def postpone(self, entry, read_index):
        """Queue a read until a new request is confirmed and the log is applied up to `read_index`."""
        self.last_request += 1
        self.reads.append((self.last_request, entry, read_index))

    def confirm(self, server, number):
        """Record a server's confirmation and answer any reads that are ready."""
        self.confirmed[server] = max(number, self.confirmed.get(server, 0))
        self.answer_reads()

    def is_confirmed(self, number):
        """Return whether a majority has confirmed this request or a later one."""
        return self.is_quorum([server for server, last in self.confirmed.items() if last >= number])

    def answer_reads(self):
        """Answer the reads that are ready, in arrival order."""
        ready = [read for read in self.reads if read[2] <= self.last_applied and self.is_confirmed(read[0])]
        self.reads = [read for read in self.reads if read not in ready]
        for _, entry, _ in ready:
            self.answer_read(entry)

    def clear_reads(self):
        """Drop pending reads after a leadership change. Their clients will retry."""
        self.reads, self.confirmed = [], {}

    def is_quorum(self, servers):
        """Return whether `servers` is a majority."""
        return len(servers) >= self.majority

    def answer_read(self, entry):
        """Answer a read from the local state machine."""
        raise NotImplementedError("subclasses must implement answer_read(self, entry)")
