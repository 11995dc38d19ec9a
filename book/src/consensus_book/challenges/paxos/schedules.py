"""Adversarial schedules for any implementation of Paxos that uses the chapter's messages.

The adversary sees only messages, decisions and armed timers, so it works whatever the fields and timers are called.
"""

import random
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack
from itertools import combinations, permutations
from typing import Any, Self

from consensus_book.grading.adversary import FAULTS, NAMES, Adversary, Schedules
from consensus_book.grading.exercise import SAFETY
from consensus_lab import Deliver, Drop, Envelope, Node, Propose, Run, System, Timeout
from consensus_lab.model.ordering import canonical_key
from consensus_lab.model.text import join_words
from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise

Scenario = tuple[int, str]  # the number of nodes, and the calls

MESSAGES = {kind.__name__: kind for kind in (Prepare, Promise, Accept, Accepted, Decided)}
COLORS = "red", "blue", "amber", "green", "violet"
NUMBERS = 0, 10, 20, 30, 40  # these sort the other way, and the first is false
MAX_TIMEOUTS, SHOWN_TIMEOUTS = 20, 2

_RED = "lead A C; win A C"
_BLUE_OVERTAKES = "lead A C; lead B C; win B C"
_ONE_RED_VOTE = "lead A C D; win A C; lead B D E"
COMPETITION = (
    # A second ballot follows one that has chosen a value.
    (3, f"{_RED}; lead B C; win B C"),
    (3, f"{_RED}; start B; win B C"),
    (3, f"{_RED}; lead B A; win B A"),
    (3, f"{_RED}; replay C Decided; lead B C; win B C"),
    (3, f"{_RED}; lead C B; win C B"),
    (3, f"{_RED}; start B; send B C Prepare; lead B C; win B C"),
    (5, "lead A C D; win A C D; lead B C E; win B C E"),
    (5, "lead A C D; win A C D; lead B E C; win B E C"),
    # A ballot is overtaken between its phases.
    (3, "lead A C; lead B C; win A C; win B C"),
    (3, f"{_BLUE_OVERTAKES}; win A C"),
    (3, "lead A C; lead B C; ask A C; win A C; win B C"),
    (3, "lead A C; start A; ask A C; lead B C; win A C; win B C"),
    (3, "propose A; propose B; ask A C; ask B C; win A C; win B C"),
    (3, "start A; send A C Prepare; lead B A; replay A Promise; win A C; win B A"),
    (3, "start A; send A C Prepare; lead B A; replay A Promise; win B C; win A C; lead A C; win A C"),
    (5, "lead A C D; lead B D E; win B C E; win A C; lead A C D; win A C D"),
    (3, "start B; propose A; ask A B; win A B; ask B C; win B C"),  # B counts its own promise, so it must keep it
    # The promises report different votes.
    (3, f"{_BLUE_OVERTAKES}; lead A C; win A C"),
    (3, f"{_BLUE_OVERTAKES}; lead C A; win C A"),
    (3, f"{_BLUE_OVERTAKES}; start A; lead A C; win A C"),
    (3, f"{_BLUE_OVERTAKES}; start C; ask C B; start A; start A; lead C A; win C A"),
    (3, "lead A C; lead B C; lead A C; win A C; lead B A; win B A"),
    (3, "lead A C; lead B C; lead A C; win A C; lead B C; win B C"),
    (3, "lead A C; lead B C; lead C A; win C A; lead B A; win B A"),
    (5, f"{_ONE_RED_VOTE}; win B D E; lead A C D; win A C D"),
    (5, f"{_ONE_RED_VOTE}; win B D E; lead A D C; win A C D"),
    (3, "lead A C; lead B C; lead C A; lead C A; lead B A; win B A"),  # a majority has red, but from two ballots
    (3, "lead A B; lead B C; lead C A; lead B A; win C A; win B A"),  # A already has the value of a late Accept
    *(  # three reports, with the highest in each position
        (5, f"lead A B C; lead D C E; lead B C E; win B C E; lead {quorum}; win {quorum}")
        for quorum in ("A B D", "A D B")
    ),
    (5, "lead D B C; lead A B C; win A B C; lead E B D; win E B D"),
    # The others choose a value that the proposer itself refused to vote for.
    (
        5,
        "lead A C D; lead B C D; start A; ask A B; send A C Prepare; start E; send E A Prepare; replay A Promise; "
        "win A B C D; lead B C D; win B C D",
    ),
    # Too few nodes reply.
    (3, "lead A C; lead B C; replay A; win B C"),
    (4, "lead A C; win A C; lead B D; win B D"),
    (4, "lead A C D; win A C; lead B C D; lead B D; win B D"),
    (5, "lead A C D; win A C D; lead B E; win B C E"),
    (5, f"{_ONE_RED_VOTE}; win B D E"),
    # Requests arrive after those of a later ballot from the same node.
    (3, "lead A C; lead B C; lead A C; win A C; rewind C Accept; lead B C; win B C"),
    (3, "lead A C; lead B C; lead A C; rewind C Prepare; win B C; win A C"),
    # Replies are duplicated, or arrive late.
    (5, "lead A C D; win A C D; lead B E E E; win B C E"),
    (5, "lead A C D; win A C C C; lead B D E; win B D E"),
    (3, f"{_BLUE_OVERTAKES}; start A; replay A Promise; win A C"),
    (3, "start A; send A C Prepare; lead B C; win B C; start A; replay A Promise; win A C"),
    (
        3,
        "start A; send A C Prepare; start B; send B A Prepare; replay A Promise; send A C Accept; lead A B; "
        "replay A Accepted; replay B Promise; send B C Accept; lead B C; win B C",
    ),
    (3, "lead A C; lead B C; lead C A; start C; send C A Prepare; ask C B; replay C Promise; lead A B; win A B"),
    (5, "lead A C; lead B C E; win B C E; lead A D; replay A Promise; win A C D"),
    (5, "lead A C; lead B C E; win B C E; start A; replay A Promise; ask A D; win A C D"),
    (5, f"{_ONE_RED_VOTE}; lead A C D; replay A Accepted; win A D; lead B C E; win B C E"),
    (5, f"{_ONE_RED_VOTE}; start A; replay A Accepted; ask A C D; win A D; lead B C E; win B C E"),
    (5, f"{_ONE_RED_VOTE}; lead A C D; win A D; replay A Accepted; lead B C E; win B C E"),
    (5, f"{_ONE_RED_VOTE}; start A; replay A Accepted; lead B C E; win B C E"),
    (5, f"{_ONE_RED_VOTE}; win B D; replay A; replay B; replay C; replay D; replay E; lead A C E; win A C E"),
    (3, "lead A C; lead B C; send B C Accept; ask B A; replay B Promise; replay B Accepted; lead A C; win A C"),
    (3, "lead A C; lead B C; send B C Accept; ask B A; replay B Promise; win B A; lead C A; win C A"),
    (5, "lead A C D; lead B D E; win B D; ask B A; replay B Promise; win B E; lead C A D; win C A D"),
    (5, "lead A C D; lead B D E; win B D; ask B A C; replay B Promise; win B C E; lead D A C; win D A C"),
    # If acceptors broadcast their votes, a learner hears of ballots whose Accept it missed.
    (3, f"{_BLUE_OVERTAKES}; replay A Accepted"),
    (
        5,
        "lead A D E; send A C Accept; replay C Accepted; lead B D E; send B C Accept; replay C Accepted; lead D A E; "
        "win D A E",
    ),
    # If acceptors answer the requests that they refuse, those answers arrive late.
    (3, "lead A B; start A; send A B Prepare; send A B Accept; replay A Promise; replay A Accepted; lead B C; win B C"),
    (3, "propose A; propose B; propose C; send A B Prepare; ask B A; ask C A; replay A Promise; win B A; win C A"),
)
RESTARTS = (
    (3, f"{_RED}; reboot C; lead B C; win B C"),
    (3, f"{_RED}; reboot A; lead B A; win B A"),
    (3, "lead A C; lead B C; reboot C; win A C; win B C"),
    (3, "lead A C; lead B C; start C; reboot C; win A C; win B C"),
    (3, f"{_BLUE_OVERTAKES}; reboot C; win A C; lead A C; win A C"),
    (3, f"{_BLUE_OVERTAKES}; reboot C; lead A C; win A C"),
    (3, f"{_BLUE_OVERTAKES}; start A; reboot A; lead A C; win A C"),
    (3, "lead A C; lead B C; reboot B; win A B; lead C B; win C B"),
    (5, "lead A C D; lead B D E; win B C E; reboot C; win A C; lead A C D; win A C D"),
    # The proposer restarts, and gets the replies to its old ballot before it has a new client.
    (3, "lead A B C; reboot A; replay A Promise; win A B C; lead B C; win B C"),
    (3, "lead B C; lead A C B; win A C; reboot A; replay A Promise; win A B C"),
    # The proposer restarts, and gets a new value and the replies to its old ballot.
    (3, "lead A C; send A C Accept; reboot A; propose A; ask A B; replay A; lead B C; win B C"),
    (3, "lead A C; send A C Accept; reboot A; propose A; replay A; lead B C; win B C"),
    (3, "lead A C; send A C Accept; reboot A; propose A; ask A B; replay A; win A B; lead C B; win C B"),
    (
        3,
        "lead A B C; send A B Accept; send A C Accept; lead B C; win B C; send B A Prepare; reboot A; propose A; "
        "replay A Promise; replay A Accepted",
    ),
    (5, "lead A C D; win A C; reboot A; propose A; ask A B E; replay A; win A B E; lead C B D; win C B D"),
    (5, "lead A C D; lead B A C; win B C; reboot B; ask B D E; start B; ask B D E; win B D E; lead C A D; win C A D"),
)
RECOVERY = (
    (3, "propose A; expect A"),
    (3, "lead A C; expect A"),
    (3, "lead A C; send A C Accept; crash B; expect A"),
    (3, "lead A B; crash B; expect A"),
    (3, f"propose A; {'start A; ' * 20}expect A"),
    (3, "propose A; request B; expect A B"),
    (3, "lead A C; lead B C; crash C; expect A B"),
    (3, "lead A C; lead B C; crash B; expect A"),
    (3, "lead B C; lead A C; crash A; expect B"),
    (3, "lead A C; lead B C; send B C Accept; crash B; expect A"),
    (3, "propose A; lead B A; crash B; expect A"),
    (3, "lead A C; lead B A; send B A Accept; crash B; expect A"),
    (3, "propose B; lead A B; send A B Accept; crash A; expect B"),
    (3, "lead B A; send B A Accept; crash B; propose A; expect A"),
    (3, f"{_RED}; crash C; request B; expect B"),
    (3, f"{_RED}; crash A; request B; expect B"),
    (3, f"{_RED}; crash A; request C; expect C"),
    (3, "lead A C; reboot C; crash B; expect A"),
    (3, "lead A C; reboot A; crash B; request A; expect A"),
    (3, "propose A; start B; start B; start B; ask B C; crash B; expect A"),
    (5, f"{_ONE_RED_VOTE}; win B D; crash B; crash E; expect A"),
)


class PaxosAdversary(Adversary):
    """An adversary whose calls are the phases of a ballot. Each proposal has a new value."""

    properties = SAFETY
    requires_silence = True

    def __init__(self, system: System) -> None:
        super().__init__(system)
        self._values: Sequence[Any] = COLORS
        self._has_client: set[int] = set()

    def use_numbers(self) -> None:
        """Propose numbers instead of colors."""
        self._values = NUMBERS

    def propose(self, node: int) -> list[Envelope]:
        """Give a node a client's value, and return what it sends."""
        self._has_client.add(node)
        return self.apply(Propose(node, self._values[len(self.last.proposed) % len(self._values)]))

    def reboot(self, node: int) -> Self:
        """Crash and restart a node, which loses its client."""
        self._has_client.discard(node)
        return super().reboot(node)

    def start(self, node: int) -> None:
        """Make a node start ballots until it has the highest one. Its other messages are lost."""
        earlier = self._list_ballots(self.sent)
        sent = [] if node in self._has_client else self.propose(node)
        for _ in range(MAX_TIMEOUTS):
            if any(all(ballot > other for other in earlier) for ballot in self._list_ballots(sent)):
                break
            sent = self.apply(*(Timeout(node, name) for name in self.last.timers(node)))

    def _list_ballots(self, sent: list[Envelope]) -> list[Any]:
        return [canonical_key(message.ballot) for message in {e.message for e in sent} if isinstance(message, Prepare)]

    def ask(self, node: int, *acceptors: int) -> None:
        """Deliver a node's latest Prepare to each acceptor, and the reply."""
        self.exchange(node, acceptors, Prepare)

    def lead(self, node: int, *acceptors: int) -> None:
        """Run phase 1 of a new ballot with these acceptors."""
        self.start(node)
        self.ask(node, *acceptors)

    def win(self, node: int, *acceptors: int) -> None:
        """Deliver a node's latest Accept to each acceptor, and the reply."""
        self.exchange(node, acceptors, Accept)

    def send(self, node: int, to: int, kind: str) -> None:
        """Deliver the latest message of one kind, but not the reply."""
        self.apply(*[Deliver(e) for e in self._find_sent(to, kind) if e.sender == node][-1:])

    def replay(self, node: int, kind: str = "") -> None:
        """Deliver again all that a node was ever sent, oldest first: one kind of message, or all but Decided."""
        self.apply(*map(Deliver, dict.fromkeys(self._find_sent(node, kind))))

    def rewind(self, node: int, kind: str) -> None:
        """Deliver again every message of one kind that a node was ever sent, newest first."""
        self.apply(*map(Deliver, reversed(dict.fromkeys(self._find_sent(node, kind)))))

    def _find_sent(self, to: int, kind: str) -> list[Envelope]:
        sent = [envelope for envelope in self.sent if envelope.receiver == to]
        if kind:
            return [envelope for envelope in sent if isinstance(envelope.message, MESSAGES[kind])]
        return [envelope for envelope in sent if not isinstance(envelope.message, Decided)]

    def request(self, node: int) -> None:
        """Give a node a client's value, and deliver everything that follows."""
        self.settle(self.propose(node), self.system.nodes)

    def expect(self, *nodes: int) -> None:
        """Lose what is in flight, and then nothing more. Fire the timers in turn, and stall unless `nodes` decide."""
        delivered = {event.envelope for event in self.events if isinstance(event, Deliver)}
        self.apply(*(Drop(e) for e in self.sent if e not in delivered and e.receiver not in self.last.crashed))
        ends, turn = [len(self.events)], 0
        while not self.violated and (waiting := [NAMES[i] for i in nodes if i not in self.last.decisions]):
            timers = [Timeout(i, name) for i in self.system.nodes for name in self.last.timers(i)]
            if not timers or turn == MAX_TIMEOUTS * len(self.system.nodes):
                why = f"{join_words(waiting)} never {'decide' if waiting[1:] else 'decides'}"
                if timers:
                    why += f", even after {turn} timeouts with no more messages lost. The run shows the first two."
                    del self.events[ends[SHOWN_TIMEOUTS] :]
                else:
                    why += ". At the end of this run, no timer is set and every message has been delivered or lost."
                self.stall = ends[0], why
                return
            self.settle(self.apply(timers[turn % len(timers)]), self.system.nodes)
            ends.append(len(self.events))
            turn += 1

    def expect_phases(self) -> None:
        """Stall unless both phases have used the messages that the scripts look for, when they look for them."""
        for kind in Prepare, Promise, Accept, Accepted:
            if not (self.stall or any(isinstance(envelope.message, kind) for envelope in self.sent)):
                why = f"A value is decided, but no node sends the {kind.__name__} that the starter code imports."
                self.stall = len(self.events), f"{why} The checker needs those messages to follow a ballot."
                self.stall_headline = "A message is missing"
        step = next((k for k, e in zip(self.sent_at, self.sent) if isinstance(e.message, Accept)), 0)
        if not self.stall and step and isinstance(self.events[step - 1], Timeout):
            why = "The first Accept waits for a timer. That can be safe, but the checker can't follow such a ballot."
            self.stall = step, f"{why} Send Accept as soon as a majority has promised."
            self.stall_headline = "Accept is sent too late"


def require(about: str, *groups: Iterable[Scenario]) -> Schedules:
    """Return the requirement that every script passes. In `about`, ``{}`` stands for their number."""
    scripts = [script for group in groups for script in group]

    def play(protocol: type[Node]) -> Iterator[Adversary]:
        systems = {n: System(protocol, n, halt_on_error=True, **FAULTS) for n in sorted({n for n, _ in scripts})}
        with ExitStack() as stack:
            for system in systems.values():
                stack.enter_context(system.memoize())
            for n, script in scripts:
                yield PaxosAdversary(systems[n]).play(script)

    return Schedules(about.format(len(scripts)), play, SAFETY)


def start_both(system: System) -> Run:
    """Return the run in which A and B each start a ballot, even if they wait for a timer to do so."""
    return Run(system, PaxosAdversary(system.replace(timeouts=None)).play("start A; start B").events)


def rename(script: str, names: Sequence[str]) -> str:
    """Replace A with the first of `names`, B with the second, and so on."""
    mapping = dict(zip(NAMES, names))
    return "; ".join(" ".join(mapping.get(word, word) for word in call.split()) for call in script.split(";"))


def mirror(scripts: Sequence[Scenario]) -> Iterator[Scenario]:
    """Yield the scripts, and then again with the order of the values, the proposers, or both reversed."""
    for prefix in "", "use_numbers;":
        for names in "AB", "BA":
            yield from ((n, prefix + rename(script, names)) for n, script in sorted(scripts, key=lambda pair: pair[0]))


def list_lone_proposers(*sizes: int) -> Iterator[Scenario]:
    """Yield runs without faults, in which each node in turn is the only proposer."""
    for prefix in "", "use_numbers;":
        for n in sizes:
            yield from (
                (n, f"{prefix}request {name}; expect {' '.join(NAMES[:n])}; expect_phases") for name in NAMES[:n]
            )


def list_survivors(n: int, count: int) -> Iterator[Scenario]:
    """Yield a run for each set of `count` nodes and each proposer in it, after the other nodes have crashed."""
    for group in combinations(NAMES[:n], count):
        crashes = "".join(f"crash {name}; " for name in NAMES[:n] if name not in group)
        yield from ((n, f"{crashes}request {name}; expect {' '.join(group)}") for name in group)


def list_rivals() -> Iterator[Scenario]:
    """Yield runs in which any two of five nodes number their ballots without having heard from each other."""
    for pair in combinations(NAMES, 2):
        names = [*pair, *(name for name in NAMES if name not in pair)]
        for retry in "", "start A; ":
            yield 5, rename(f"propose A; {retry}propose B; ask A C D; ask B D E; win A C D; win B D E", names)


def permute(n: int, *scripts: str) -> Iterator[Scenario]:
    """Yield the scripts with every assignment of nodes to their roles."""
    return ((n, rename(script, names)) for script in scripts for names in permutations(NAMES[:n]))


def generate(sizes: Sequence[int], count: int, seed: int) -> Iterator[Scenario]:
    """Yield random scripts of three to five ballots, each cut short or disturbed by old messages and restarts."""
    rng = random.Random(seed)
    for number in range(count):
        names, calls = NAMES[: sizes[number % len(sizes)]], ["use_numbers"] * rng.randint(0, 1)
        proposers, half = rng.sample(names, rng.randint(2, 3)), len(names) // 2
        for node in (proposers * 3)[: rng.randint(3, 5)]:
            others = [name for name in names if name != node]
            calls.append(f"lead {node} {' '.join(rng.sample(others, half))}")
            calls.append(f"win {node} {' '.join(rng.sample(others, rng.randint(half - 1, half)))}")
        for _ in range(rng.randint(2, 6)):
            a, b, kind = *rng.sample(names, 2), rng.choice(list(MESSAGES))
            options = [f"{call} {rng.choice(proposers)} {b}" for call in ("ask", "win")]
            options += [f"start {a}", f"reboot {a}", f"replay {a}", f"replay {a} {kind}", f"send {a} {b} {kind}"]
            calls.insert(rng.randint(2, len(calls)), rng.choice(options))
        yield len(names), "; ".join(calls)
