"""Replicated logs that go wrong only after their first command, and the schedules that expose them."""

from consensus_lab import Deliver, Script, System
from consensus_lab.protocols import Client, MultiPaxos, Put, Raft, ReplicatedLog

A, B, C = range(3)
COMMANDS = {B: Put("x", 1), A: Put("y", 2), C: Put("z", 3)}  # by the server that receives each


class Story:
    """A run of three servers, which receive the commands directly or from one client each."""

    def __init__(self, protocol, clients):
        self.is_raft = issubclass(protocol, Raft)
        self.offset = 3 if clients else 0
        self.classes = [protocol] * 3 + [Client] * self.offset
        proposals = {server + self.offset: command for server, command in COMMANDS.items()}
        self.options = dict(proposals=proposals, network="fifo", crashes=1, restarts=1, timeouts=8)
        self.system = System(self.classes, **self.options)
        self.script = Script(self.system)

    def deliver(self, envelope):
        self.script.apply(Deliver(envelope))

    def flow(self, *servers):
        """Deliver all messages among these servers and their clients."""
        for _ in range(200):
            ready = [m for m in self.script.last.in_flight if {m.sender % 3, m.receiver % 3} <= set(servers)]
            if not ready:
                return
            self.deliver(ready[0])

    def fire(self, server, timer, *others):
        if timer in self.script.last.timers(server):
            self.script.fire(server, timer)
            self.flow(server, *others)

    def submit(self, server, *others):
        self.script.propose(server + self.offset, COMMANDS[server])
        self.flow(server, *others)

    def begin(self):
        """Have all servers apply the first command."""
        self.fire(A, "election", B, C)
        self.submit(B, A, C)
        self.fire(A, "heartbeat", B, C)


def failover(story):
    """A and B commit the second command. C has missed it, and takes over with one of them."""
    story.begin()
    story.submit(A, B)
    partner = B if story.is_raft else A
    story.fire(C, "election", partner)
    story.submit(C, partner)
    story.fire(C, "retry", partner)


def minority(story):
    """A is cut off with the second command, while the others commit the third. Then it returns."""
    story.begin()
    story.submit(A)
    story.fire(C, "election", B)
    story.submit(C, B)
    story.flow(A, B, C)
    story.fire(C, "heartbeat", A, B)


def reboot(story):
    """C restarts after two commands, and then submits the third."""
    story.begin()
    story.submit(A, B, C)
    story.fire(A, "heartbeat", B, C)
    story.script.crash(C).restart(C)
    story.fire(A, "heartbeat", B, C)
    story.submit(C, A, B)


def race(story):
    """A learns that the second command is chosen. B has only voted for it when C runs a ballot."""
    story.begin()
    story.submit(A)
    while story.script.last[A].last_applied < 2:
        message = next(m for m in story.script.last.in_flight if {m.sender, m.receiver} == {A, B})
        story.deliver(message)
    story.submit(C, B)


def find_divergence(run):
    """Return the first step after which two states have been seen for the same number of applied entries."""
    states = {}
    for step, configuration in enumerate(run.configurations):
        for server in {A, B, C} - configuration.crashed:
            state = configuration.field(server, "state")
            if states.setdefault(configuration.field(server, "last_applied"), state) != state:
                return step
    return None


class ComparesOnlyTerms(Raft):
    """A voter ignores the length of the candidate's log."""

    def is_up_to_date(self, last_log_term, last_log_index):
        return last_log_term >= self.term_at(self.last_index())


class NeverTruncates(Raft):
    """A follower keeps an entry that conflicts with the leader's."""

    def store(self, prev_log_index, entries):
        self.log += entries[self.last_index() - prev_log_index :]

    def has_entry(self, index, term):
        return index <= self.last_index()


class SavesLastApplied(Raft):
    """The position in the log is on disk, but the state that it led to isn't."""

    durable = (*Raft.durable, "last_applied")


class HidesAppliedVotes(MultiPaxos):
    """An acceptor reports the votes after its own position in the log, instead of the candidate's."""

    def votes_after(self, after):
        return super().votes_after(self.last_applied)


class AdoptsOnlyAtFirst(ReplicatedLog):
    """A proposer that has a log no longer adopts earlier votes."""

    def select_value(self):
        return self.pending[0] if self.log else super().select_value()


MUTANTS = [
    (ComparesOnlyTerms, failover),
    (NeverTruncates, minority),
    (SavesLastApplied, reboot),
    (HidesAppliedVotes, failover),
    (AdoptsOnlyAtFirst, race),
]
