"""Scaffolding for the last challenge: Multi-Paxos without the leader's recovery logic."""

from collections.abc import Mapping
from typing import Any

from consensus_lab.model.node import Message, Node

NO_BALLOT = (0, 0)
MAX_ROUNDS = 2  # keeps the state space finite


class Prepare(Message):
    """Phase 1a, for all slots at once."""

    ballot: tuple[int, int]

    caption = "will you follow me in ballot {ballot}, in all slots?"


class Promise(Message):
    """Phase 1b: the sender's last vote in each slot, (slot, ballot, command)."""

    ballot: tuple[int, int]
    votes: frozenset

    caption = "I promise to ignore all ballots before {ballot}; my last votes: {votes}"


class Accept(Message):
    """Phase 2a, in one slot."""

    ballot: tuple[int, int]
    slot: int
    command: Any

    caption = "slot {slot}: in ballot {ballot}, accept {command}!"


class Accepted(Message):
    """Phase 2b, in one slot."""

    ballot: tuple[int, int]
    slot: int
    command: Any

    caption = "slot {slot}: in ballot {ballot}, I accept {command}"


class Chosen(Message):
    """Announces the command chosen for a slot."""

    slot: int
    command: Any

    caption = "slot {slot} has {command}"


class Follower(Node):
    """A replica that votes, counts votes and stores the log. Subclasses implement `lead`."""

    promised: tuple[int, int] = NO_BALLOT
    accepted: frozenset = frozenset()  # its last vote in each slot: (slot, ballot, command)
    chosen: frozenset = frozenset()  # chosen (slot, command) pairs
    pending: tuple = ()  # the client's commands that haven't been chosen yet
    ballot: tuple[int, int] = NO_BALLOT
    promises: frozenset | None = frozenset()  # (node, its votes); None once a majority has promised
    acks: frozenset = frozenset()  # (slot, node)

    durable = ("promised", "accepted", "chosen", "pending")

    @staticmethod
    def log(state: Mapping[str, Any]) -> list[Any]:
        """Return the chosen commands in slot order, up to the first gap."""
        known, log = dict(state["chosen"]), []
        while len(log) + 1 in known:
            log.append(known[len(log) + 1])
        return log

    def propose(self, value: Any) -> None:
        self.pending = value
        self.start_ballot()

    def timeout(self, name: str) -> None:
        self.start_ballot()

    def start_ballot(self) -> None:
        """Try to become the leader."""
        round, _ = self.promised
        if round < MAX_ROUNDS:
            self.ballot, self.promises, self.acks = (round + 1, self.id), frozenset(), frozenset()
            self.set_timer("retry", after=8.0 + 3.0 * self.id)
            self.broadcast(Prepare(self.ballot))

    def ask(self, slot: int, command: Any) -> None:
        """Ask every node to accept a command in a slot."""
        self.broadcast(Accept(self.ballot, slot, command))

    def lead(self, votes: list[tuple[int, tuple[int, int], Any]]) -> None:
        """Propose commands once a majority has promised, given their sorted (slot, ballot, command) votes."""
        raise NotImplementedError("your class must define lead(self, votes)")

    def receive(self, sender: int, message: Any) -> None:
        match message:
            case Prepare(ballot) if ballot > self.promised:
                self.promised = ballot
                self.send(sender, Promise(ballot, self.accepted))
            case Promise(ballot, votes) if ballot == self.ballot and self.promises is not None:
                self.promises |= {(sender, votes)}
                if len(self.promises) >= self.majority:
                    reported_votes = sorted({vote for _, votes in self.promises for vote in votes})
                    self.promises = None
                    self.lead(reported_votes)
            case Accept(ballot, slot, command) if ballot >= self.promised:
                self.promised = ballot
                others = {vote for vote in self.accepted if vote[0] != slot}
                self.accepted = frozenset(others | {(slot, ballot, command)})
                self.send(sender, Accepted(ballot, slot, command))
            case Accepted(ballot, slot, command) if ballot == self.ballot and (slot, command) not in self.chosen:
                self.acks |= {(slot, sender)}
                if sum(number == slot for number, _ in self.acks) >= self.majority:
                    self.acks = frozenset(ack for ack in self.acks if ack[0] != slot)
                    self.broadcast(Chosen(slot, command))
            case Chosen(slot, command):
                self.chosen |= {(slot, command)}
                self.pending = tuple(other for other in self.pending if other != command)
                if not self.pending:
                    self.clear_timer("retry")
