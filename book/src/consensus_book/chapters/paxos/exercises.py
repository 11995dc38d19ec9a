"""The exercise in the Paxos chapter."""

from collections.abc import Iterator
from pathlib import Path

from consensus_book.challenges.paxos.schedules import COLORS, PaxosAdversary, permute
from consensus_book.grading.adversary import FAULTS, Schedules
from consensus_book.grading.exercise import SAFETY, Case, Exercise, can_decide
from consensus_lab import Configuration, Envelope, Node, Property, Propose, Sometimes, System, Timeout, every_step
from consensus_lab.model.properties import CheckResult
from consensus_lab.model.text import show
from consensus_lab.protocols.paxos import Accept, Prepare

FOLDER = Path(__file__).parent
ROUNDS = 2  # as in the starter code
SCRIPTS = (
    # A has offered its value and then sees a rival's, but C still revives A's.
    "lead A C; lead B C; expire A; send A B Prepare; propose C; send C A Prepare; replay A Promise; expire A; "
    "replay C Promise; win C A",
    "propose A; send A C Prepare; propose B; send B A Prepare; replay A Promise; send A C Accept; propose C; "
    "send C B Prepare; replay B Promise; send B A Accept; expire A; replay C Promise; win C B",
    # A is overtaken, before or after it offers its value.
    "propose A; lead B A; expire A",
    "propose A; lead B A; send B A Accept; expire A",
    "lead B A; send B A Accept; propose A; expire A",
    "lead B A; send B A Accept; lead A B; propose C; send C A Prepare; expire A",
    "lead A C; lead B A; expire A",
)


class Withdrawal(Property):
    """No node decides a value that has been withdrawn."""

    def check(self, configuration: Configuration) -> CheckResult:
        names = configuration.system.names
        for proposer, value in configuration.system.proposals.items():
            for node, decision in configuration.decisions.items():
                if decision == value and configuration[proposer].withdrawn:
                    return (proposer, node), f"{names[proposer]} withdrew {show(value)}, but {names[node]} decided it"
        return None


def _require_progress(node: int, own: str, other: str) -> tuple[Sometimes, ...]:
    """Require that a proposer withdraws in both situations where it can, and otherwise tries again."""
    name, second_ballot = "ABC"[node], (2, node)
    return (
        Sometimes(
            f"{name} withdraws {own} during phase 1",
            lambda c: c[node].withdrawn and c[node].promised == (1, node) and c[node].accepted is None,
        ),
        Sometimes(
            f"{name} withdraws {own} after it has adopted {other}",
            lambda c: c[node].withdrawn and c[node].accepted == (second_ballot, other),
        ),
        Sometimes(
            f"{name} tries again and gets {own} decided in its second ballot",
            lambda c: c[node].decided == own and c[node].accepted == (second_ballot, own)
            and any(peer.accepted == ((1, node), own) for peer in c),
        ),
    )  # fmt: skip


IS_FINAL = every_step(lambda old, new: all(b.withdrawn or not a.withdrawn for a, b in zip(old, new)), "Finality")
PROPERTIES = (Withdrawal(), *SAFETY)


class _Adversary(PaxosAdversary):
    properties = PROPERTIES

    def propose(self, node: int) -> list[Envelope]:
        self._has_client.add(node)
        return self.apply(Propose(node, self.system.proposals[node]))

    def expire(self, node: int) -> None:
        """Fire a node's timer, and stall unless it withdraws a value that it never offered, or else tries again."""
        name, value, before = self.system.names[node], self.system.proposals[node], self.last[node]
        timeouts = [Timeout(node, timer) for timer in self.last.timers(node)]
        has_retried = any(isinstance(envelope.message, Prepare) for envelope in self.apply(*timeouts))
        if not timeouts or self.stall or self.last[node].withdrawn:
            return
        if not any(isinstance(e.message, Accept) and e.message.value == value for e in self.sent):
            self.stall = len(self.events), f"{name}'s timer fires, and it doesn't withdraw {show(value)}."
        elif before.promised[0] < ROUNDS and not has_retried:
            self.stall = len(self.events), f"{name}'s timer fires, and it neither withdraws nor starts a ballot."


def _play(protocol: type[Node]) -> Iterator[_Adversary]:
    system = System(protocol, 3, dict(enumerate(COLORS[:3])), halt_on_error=True, **FAULTS)
    with system.memoize():
        yield from (_Adversary(system).play(script) for _, script in permute(3, *SCRIPTS))


withdraw = Exercise(
    "withdraw",
    "Taking it back",
    "A customer is tired of waiting for a seat on a flight, and wants to book a different one. So when a proposer's "
    "timer fires, we'd like it to *withdraw* the request: to promise its client that the value will never be decided, "
    "by any node. The checker calls that promise *Withdrawal*, and *Finality* means that it's never taken back.\n\n"
    "This proposer withdraws whenever its ballot has failed. Press Check to see the customer end up with two seats.\n\n"
    "Then rewrite `timeout`. It must withdraw whenever the node can be sure that this is safe, and start another "
    "ballot otherwise. It can't wait for more messages, and no two clients propose the same value.",
    "Impatient",
    (
        Case(proposals=((0, "red"),), timeouts=2, properties=(*PROPERTIES, IS_FINAL), sometimes=can_decide("red")),
        Case(timeouts=None, properties=PROPERTIES, sometimes=_require_progress(0, "red", "blue")),
        Case(
            proposals=((1, "Ada"), (2, "Grace")), timeouts=1, properties=PROPERTIES,
            sometimes=_require_progress(2, "Grace", "Ada"),
        ),
        Schedules("Withdrawal, Agreement, Validity and progress: scripts with three proposers", _play, PROPERTIES),
    ),
    starter=FOLDER / "starters/withdraw.py",
    solution=FOLDER / "solutions/withdraw.md",
    hints={
        "Withdrawal": "Follow the withdrawn value from its proposer to the node that decided it. When did it get out "
        "of the proposer's hands, and could the proposer have known that when its timer fired?",
        "Finality": "The client has already booked another flight. A withdrawal can't be undone.",
        "Agreement": "Which of the rules of Paxos does your code change? Withdrawing doesn't need to change any.",
        "unreachable": "In that situation, which other nodes could have heard of the client's value? If none, the "
        "node must withdraw. Otherwise it must try again.",
    },
)  # fmt: skip

EXERCISES = (withdraw,)
