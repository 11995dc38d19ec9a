"""Adversarial schedules for a Raft server whose code has been edited.

A script is a list of calls to `Adversary`, such as ``"elect A B; propose A"``. Unlike the chapter's scenarios, it can't
assume that the servers behave as printed, so an event that isn't enabled is skipped.
"""

import random
from collections.abc import Collection, Iterable, Iterator
from itertools import cycle, islice
from typing import Any

from consensus_lab.model.assertions import Assertion
from consensus_lab.model.events import Crash, Deliver, Envelope, Event, Propose, Restart, Timeout, without_choices
from consensus_lab.model.message import Message
from consensus_lab.model.node import Node
from consensus_lab.model.properties import Property
from consensus_lab.model.system import System
from consensus_lab.protocols.raft.messages import AppendEntries, RequestVote
from consensus_lab.protocols.raft.properties import FIGURE_3, with_history

NAMES = "ABCDE"
COMMANDS = "xyzwvutsrqponmlk"
MAX_DELIVERIES, MAX_CAMPAIGNS, MAX_HEARTBEATS = 60, 8, 8  # edited servers may never get anywhere
FAULTS: dict[str, Any] = {"network": "lossy", "crashes": None, "restarts": None, "timeouts": None}

ORDINARY = "elect A B C; propose A; send A B C; sync A B C"
_COMMITTED = "elect A C; propose A; send A C"
_TWO_LEADERS = "elect A C; propose A; propose A; elect B C; propose B; send B C"
SCRIPTS = {
    "a split election": (
        "campaign A; campaign B; ask A C; ask B C; ask A B; ask B A",
        "campaign A; campaign B; ask B C; ask A C",
        "campaign A; campaign B; ask A C; send A C; ask B C",
    ),
    "a restarted voter": ("campaign A; campaign B; ask A C; reboot C; ask B C", f"{_COMMITTED}; reboot C; elect B C"),
    "a lagging candidate": (
        f"{_COMMITTED}; elect B C; elect B C",
        f"{_COMMITTED}; send A B; propose A; send A C; elect B C",
        "elect A B C; propose A; sync A B; elect E C D",
    ),
    "a long stale log": (
        f"{_TWO_LEADERS}; elect A C",
        f"{_TWO_LEADERS}; crash B",
        "elect A C; propose A; elect B C; propose B; resend B A 0; elect A C",
        "elect A B C; propose A; propose A; sync A B; elect E C D; propose E; sync E B",
    ),
    "a replaced leader": (f"{_TWO_LEADERS}; resend A C 1; elect A C", "elect A C; elect B C; propose A; send A C"),
    "a delayed AppendEntries": (
        f"{_COMMITTED}; resend A C 0; elect B C",
        f"{_COMMITTED}; send A B; propose A; send A C; resend A C 1; elect B C",
        # C's rejection of a message from term 1 makes A start over, so its commit index is ahead of what it sends.
        f"{_COMMITTED}; propose A; sync A B C; elect C B; propose C; elect A B; propose A; sync A B; ask A C; "
        "resend A C 0; send A C",
    ),
    "log repair": (
        f"{_TWO_LEADERS}; propose B; sync B C; sync B A; elect A C",
        f"{_TWO_LEADERS}; elect C B; send C A; sync C B A",
        f"{_COMMITTED}; propose A; propose A; propose A; sync A C; elect C A; sync C A B; elect B A",
    ),
}
_OLD_ENTRY = "elect A B C; propose A; send A B; elect E C D; propose E; elect A B C; resend A B -2; send A C C"
FIGURE_8 = (
    "elect A B; propose A; elect C B; propose C; elect A B; send A B B; elect C B",
    f"{_OLD_ENTRY}; elect E B D",
    f"{_OLD_ENTRY} D D; elect E B D",  # even four copies out of five aren't enough
)
LATE_FIGURE_8 = tuple(  # the same, after some entries have been committed
    f"elect A {others}; propose A; propose A; sync A {others}; {script}"
    for script in FIGURE_8
    for others in ["B C D E" if "E" in script else "B C"]
)


class Adversary:
    """A schedule under construction, which ends at the first violation. The servers must have history variables."""

    def __init__(self, system: System) -> None:
        self.system, self.last = system, system.initial()
        self.events: list[Event] = []
        self.sent: list[Envelope] = []
        self.violated: Property | None = None

    def apply(self, *events: Event) -> list[Envelope]:
        """Apply those events that are enabled, with the first option of every choice, and return what they send."""
        count = len(self.sent)
        for event in events:
            if self.violated or not self._is_enabled(event):
                continue
            before = self.last.local_states
            self.events.append(self.system.expand_choices(self.last, without_choices(event))[0])
            reaction, self.last = self.system.react(self.last, self.events[-1])
            self.sent += [Envelope(event.node, to, message) for to, message in reaction.sent]
            if self.last.local_states != before:
                self.violated = next((prop for prop in (Assertion(), *FIGURE_3) if prop.check(self.last)), None)
        return self.sent[count:]

    def _is_enabled(self, event: Event) -> bool:
        local = self.last.local_states[event.node]
        is_armed = not isinstance(event, Timeout) or event.name in local.timers
        return is_armed and local.up != isinstance(event, Restart) and self.last.is_deliverable(event)

    def play(self, script: str) -> "Adversary":
        """Make the calls in a script."""
        for name, *words in map(str.split, filter(None, script.split(";"))):
            getattr(self, name)(*(NAMES.index(word) if word in NAMES else int(word) for word in words))
        return self

    def campaign(self, node: int) -> None:
        """Start an election. A leader has to restart first."""
        if self.last[node].role == "leader":
            self.reboot(node)
        self.apply(Timeout(node, "election"))

    def ask(self, node: int, *voters: int) -> None:
        """Deliver a candidate's latest RequestVote to each voter, and the reply."""
        for voter in voters:
            self.resend(node, voter, -1, RequestVote)

    def elect(self, node: int, *voters: int) -> None:
        """Campaign in a term that is new to the voters, and ask for their votes."""
        for _ in range(MAX_CAMPAIGNS):
            self.campaign(node)
            if all(self.last[node].current_term > self.last[voter].current_term for voter in voters):
                break
        self.ask(node, *voters)

    def propose(self, node: int) -> list[Envelope]:
        """Give a server a new command, and return what it sends."""
        return self.apply(Propose(node, COMMANDS[len(self.last.proposed)]))

    def send(self, node: int, *followers: int) -> None:
        """Deliver a leader's latest AppendEntries to each follower, and the reply."""
        for follower in followers:
            self.resend(node, follower, -1)

    def resend(self, node: int, to: int, position: int, kind: type[Message] = AppendEntries) -> None:
        """Deliver the request at this position among all that `node` has sent to a server, and the reply."""
        sent = [e for e in self.sent if (e.sender, e.receiver) == (node, to) and isinstance(e.message, kind)]
        for request in sent[position:][:1]:
            self.apply(*map(Deliver, self.apply(Deliver(request))[:1]))

    def sync(self, node: int, *followers: int) -> None:
        """Send heartbeats, and deliver everything that follows among these servers."""
        self.settle(self.apply(Timeout(node, "heartbeat")), (node, *followers))

    def reboot(self, node: int) -> None:
        """Crash and restart a server."""
        self.apply(Crash(node), Restart(node))

    def crash(self, node: int) -> None:
        """Crash a server for good."""
        self.apply(Crash(node))

    def settle(self, queue: list[Envelope], nodes: Collection[int]) -> None:
        """Deliver messages to `nodes` in the order sent, including the ones that this causes, but no duplicates."""
        delivered = set()
        for envelope in queue:
            if envelope.receiver in nodes and envelope not in delivered and len(delivered) < MAX_DELIVERIES:
                delivered.add(envelope)
                queue += self.apply(Deliver(envelope))

    def recover(self) -> str:
        """Stop interfering, and try to get a new command applied everywhere. Return what fails, or an empty string."""
        nodes = [i for i in self.system.nodes if i not in self.last.crashed]
        for node in islice(cycle(nodes), 2 * len(nodes)):
            term = max(self.last[i].current_term for i in nodes)
            if leaders := [i for i in nodes if self.last[i].is_leader_of(term)]:
                self.settle(self.propose(leaders[0]), nodes)
                for _ in range(MAX_HEARTBEATS):
                    before = self.last.local_states
                    self.sync(leaders[0], *nodes)
                    if not self._find_laggard(leaders[0], nodes) or self.last.local_states == before:
                        break
                return self._find_laggard(leaders[0], nodes)
            self.settle(self.apply(Timeout(node, "election")), nodes)
        return "no server wins an election"

    def _find_laggard(self, leader: int, nodes: list[int]) -> str:
        log = self.last[leader].log
        problems = [f"{NAMES[i]}'s log doesn't come to match the leader's" for i in nodes if self.last[i].log != log]
        problems += [
            f"{NAMES[i]} doesn't {'commit' if i == leader else 'apply'} the last entry"
            for i in (leader, *nodes)
            if self.last[i].last_applied < len(log)
        ]
        return problems[0] if problems else ""

    def shrink(self) -> "Adversary":
        """Remove events for as long as the same property is violated."""
        best = self
        for index in reversed(range(len(self.events))):
            other = Adversary(self.system)
            other.apply(*best.events[:index], *best.events[index + 1 :])
            if other.violated and best.violated and other.violated.name == best.violated.name:
                best = other
        return best if len(best.events) == len(self.events) else best.shrink()


def play_each(protocol: type[Node], scripts: Iterable[str]) -> Iterator[Adversary]:
    """Play each script, starting with those for three servers. A script that mentions E has five."""
    three, five = (System(with_history(protocol), n, halt_on_error=True, **FAULTS) for n in (3, 5))
    with three.runner.retain(), five.runner.retain():
        for script in sorted(scripts, key=lambda script: "E" in script):
            yield Adversary(five if "E" in script else three).play(script)


def vary(scripts: Iterable[str], count: int, rng: random.Random) -> list[str]:
    """Return `count` variations of the scripts for three servers, each with a few random calls inserted."""
    variations = []
    for script in islice(cycle(script for script in scripts if "E" not in script), count):
        calls = script.split(";")
        for _ in range(rng.randint(2, 6)):
            a, b = rng.sample("ABC", 2)
            options = [f"{name} {a} {b}" for name in ("elect", "ask", "send", "sync")]
            options += [f"propose {a}", f"reboot {a}", f"resend {a} {b} {rng.randint(-3, 3)}"]
            calls.insert(rng.randint(1, len(calls)), rng.choice(options))
        variations.append(";".join(calls))
    return variations
