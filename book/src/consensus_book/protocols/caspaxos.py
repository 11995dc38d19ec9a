"""CASPaxos: a replicated register without a log.

A log needs a leader, catch-up and compaction. For a single mutable variable, the synod is enough, with one extra step
between its phases:

1. (Prepare) As in the synod, a majority promises and reports its last votes.
2. (Change) The proposer applies its client's command to the value of the latest vote, or to the initial state.
3. (Accept) It proposes the result. The change takes effect once a majority has accepted it.

Commands are those of `RegisterMachine` or any other deterministic machine. A read also needs both phases: the
value it finds may be stored on only a minority, and must be written back so that no later read sees an older one.

Why it is safe: suppose a majority accepts state s in ballot b. The next ballot that proposes a value learns of s from
at least one acceptor, and of nothing later, so its proposal is derived from s. Chosen states therefore form a single
chain, ordered by ballot. A command that starts after another has finished has a later ballot.

When a ballot fails, its proposer cannot tell whether the change took effect, because a later ballot may have built on
it. A naive retry could apply the command twice, so the state includes client sessions: see
`ExactlyOnce`. (The paper leaves this to the client.)

Each key of a map can be an independent register, with no ordering between keys. Apache Cassandra's lightweight
transactions (`INSERT ... IF NOT EXISTS`, `UPDATE ... IF`) work similarly: each partition has a synod, whose proposer
reads, checks the condition and proposes the update. Originally this took four round trips: prepare, read, propose and
commit.
"""

from consensus_lab import Message, NodeId
from consensus_lab.model.values.snapshots import copy_value
from consensus_lab.protocols import ExactlyOnce, RegisterMachine
from consensus_lab.protocols.paxos import NO_BALLOT, Accepted, Ballot, Prepare
from consensus_lab.protocols.replication.clients import Request
from consensus_lab.protocols.replication.replicas import Server, name_ballot
from consensus_lab.protocols.state_machines import Entry, format_state


class Promise(Message):
    """Phase 1b; `accepted` is the sender's last vote: (ballot, (state, first command)), or None."""

    ballot: tuple[int, NodeId]
    accepted: tuple[Ballot, tuple] | None

    caption = "I promise to ignore all ballots before {ballot}; my last vote: {accepted}"
    label = "{ballot} accepted {accepted}"


class Accept(Message):
    """Phase 2a: a proposer asks the acceptors to vote for a value."""

    ballot: tuple[int, NodeId]
    value: tuple

    caption = "in ballot {ballot}, accept {value}!"


class First(Message):
    """An announcement of the first command ever applied, which serves as the consensus decision."""

    command: object

    caption = "{command} was the first"


class Register(Server):
    """A CASPaxos server: each ballot adopts the latest accepted state and applies a command to it.

    References
    ----------
    Rystsov, CASPaxos: replicated state machines without logs (2018), sections 2 and 3,
    https://arxiv.org/abs/1802.07000.

    On Cassandra: DataStax, Lightweight transactions,
    https://docs.datastax.com/en/hyper-converged-database/1.2/architecture/database-internals/lightweight-transactions.html.
    """

    # acceptor
    promised: tuple[int, NodeId] = NO_BALLOT  # earlier ballots are ignored
    accepted: tuple[Ballot, tuple] | None = None  # the last vote: (ballot, (state, first command))
    # proposer
    ballot: tuple[int, NodeId] | None = None  # the ballot it is running
    promises: dict[NodeId, tuple[Ballot, tuple] | None] = {}  # acceptor -> its vote
    proposal: tuple | None = None  # the value proposed in phase 2: (state, first command)
    votes: set[NodeId] = set()  # the acceptors that have accepted it

    durable = (*Server.durable, "promised", "accepted")
    card_fields = ("promised", "accepted")
    machine = RegisterMachine()
    retry_timeout = 6.0  # how long to wait for a ballot before trying the next

    def replicate_pending(self):
        if self.ballot is None:
            self.start_ballot()

    def timeout(self, name):
        self.start_ballot()

    def start_ballot(self):
        """Start a ballot higher than any this node has promised."""
        round, _ = self.promised
        ballot = round + 1, self.id
        self.reset_proposer(ballot)
        self.set_timer("retry", after=self.retry_timeout + self.id)  # stagger retries
        self.broadcast(Prepare(ballot))

    def reset_proposer(self, ballot):
        """Switch to `ballot` (or None) and clear the proposer state."""
        self.ballot, self.proposal = ballot, None
        self.promises, self.votes = {}, set()

    def receive(self, sender, message):
        match message:
            case Request(serial, command):
                self.submit(Entry(sender, serial, command))
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, accepted) if ballot == self.ballot and self.proposal is None:
                self.promises[sender] = accepted
                if len(self.promises) >= self.majority:
                    self.proposal = self.change(*self.select_value())
                    self.promises = {}
                    self.broadcast(Accept(ballot, self.proposal))
            case Accept(ballot, value) if ballot >= self.promised:
                self.promised, self.accepted = ballot, (ballot, value)
                self.send(sender, Accepted(ballot))
            case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:
                self.votes.add(sender)
                if len(self.votes) >= self.majority:
                    self.finish_ballot(*self.proposal)
            case First(command):
                self.decide(command)

    def select_value(self):
        """Return the value of the latest vote, or the initial state if nobody has voted."""
        voted = [accepted for accepted in self.promises.values() if accepted]
        if voted:
            return max(voted, key=lambda accepted: accepted[0])[1]
        return ExactlyOnce(self.machine).initial, None

    def change(self, state, first):
        """Apply the oldest pending entry, and return the new state and the first command ever applied."""
        entry = self.pending[0]
        state, _ = ExactlyOnce(self.machine).apply(state, entry)
        return state, copy_value(entry.command) if first is None else first

    def finish_ballot(self, state, first):
        """Record the chosen state, answer clients, and start a ballot for the next pending entry."""
        self.state = state
        if self.decided is None:
            self.broadcast(First(first))
        self.reset_proposer(None)
        self.clear_timer("retry")
        self.answer_applied()
        if self.pending and self.ballot is None:
            self.start_ballot()

    @staticmethod
    def format_field(name, value):
        """Show only the machine's own state in a value, without the sessions and the first command."""
        match name, value:
            case "accepted", (ballot, ((state, _), _)):
                return name_ballot((ballot, state))
            case (("value" | "proposal"), ((state, _), _)):
                return state
            case "state", (state, _):
                return format_state(state)
        return value
