"""Adversarial schedules for Raft, shared by the exercises and the chapter's listings.

They see only the four messages, the two timers, and the fields that the properties read.
"""

import random
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import cycle, islice
from typing import Any, TypeVar

from consensus_book.grading.adversary import FAULTS, NAMES, Adversary
from consensus_book.grading.outcome import Outcome
from consensus_lab import Assertion, Deliver, Envelope, Node, Propose, Run, System, Timeout
from consensus_lab.protocols.raft import FIGURE_3, AppendEntries, AppendEntriesReply, RequestVote, with_history
from consensus_lab.protocols.raft.history import has_history
from consensus_lab.protocols.raft.messages import InTerm

CARD = ("current_term", "log", "commit_index")  # the role is always shown
COMMANDS = "xyzwvutsrqponmlkjihgfedcba"
MAX_CAMPAIGNS, MAX_HEARTBEATS = 8, 40  # the servers may never get anywhere
MAX_SILENCE = 10  # rounds of an election timeout and two heartbeats; 20 heartbeats outlast two election timeouts

ORDINARY = "elect A B C; propose A; send A B C; sync A B C"
_COMMITTED = "elect A C; propose A; copy A C"
_TWO_LEADERS = "elect A C; propose A; propose A; elect B C; propose B; copy B C"
SCRIPTS = {
    "a split election": (
        "campaign A; campaign B; ask A C; ask B C; ask A B; ask B A",
        "campaign A; campaign B; ask B C; ask A C",
        "campaign A; campaign B; ask A C; send A C; ask B C",
    ),
    "a restarted voter": ("campaign A; campaign B; ask A C; reboot C; ask B C", f"{_COMMITTED}; reboot C; elect B C"),
    "a lagging candidate": (
        f"{_COMMITTED}; elect B C; elect B C",
        f"{_COMMITTED}; copy A B; propose A; copy A C; elect B C",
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
        f"{_COMMITTED}; copy A B; propose A; copy A C; resend A C 1; elect B C",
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


class RaftAdversary(Adversary):
    """A schedule for Raft servers with history variables."""

    properties = FIGURE_3
    applied = "commit_index"  # the field that says how many entries a server has applied

    def __init__(self, start: System | Run) -> None:
        super().__init__(start)
        self.command = ""  # the latest one
        self.violated = Assertion() if Assertion().check(self.last) else None

    def start(self) -> None:
        """Start the servers whose `start` handler makes a choice, and deliver nothing else."""
        self.apply(*(Deliver(envelope) for envelope in self.last.in_flight if envelope.sender == envelope.receiver))

    def depose(self, leader: int) -> None:
        """Let a leader hear of a later term, if there is one."""
        term, received = self.last[leader].current_term, [e for e in self.sent if e.receiver == leader]
        later = [e for e in received if isinstance(e.message, InTerm) and e.message.term > term]
        self.apply(*map(Deliver, later[:1]))

    def campaign(self, node: int) -> None:
        """Start an election. A leader has to be deposed first."""
        if self.last[node].role == "leader":
            self.depose(node)
        term = self.last[node].current_term
        for _ in range(2):  # a timer that is never reset may use its first expiry to clear a flag
            if self.last[node].current_term == term:
                self.apply(Timeout(node, "election"))

    def neglect(self, leader: int) -> None:
        """Fire a leader's timers, and deliver nothing, until it resigns. Only one with CheckQuorum does."""
        for name in ("election", "heartbeat", "heartbeat") * MAX_SILENCE:
            if self.last[leader].role == "leader":
                self.apply(Timeout(leader, name))

    def ask(self, node: int, *voters: int) -> None:
        """Deliver a candidate's latest RequestVote to each voter, and the reply."""
        for voter in voters:
            self.exchange(node, voter, RequestVote)

    def elect(self, node: int, *voters: int) -> None:
        """Campaign in a term that is new to the voters, and ask for their votes.

        A voter may ignore candidates for as long as it trusts its leader. It then times out, and is asked again.
        """
        self._canvass(node, voters)
        term, is_candidate = self.last[node].current_term, self.last[node].role == "candidate"
        loyal = [i for i in voters if self.last[i].current_term < term and i not in self.last.crashed]
        if is_candidate and loyal:
            self.apply(*(Timeout(voter, "election") for voter in loyal))
            self._canvass(node, voters)

    def _canvass(self, node: int, voters: tuple[int, ...]) -> None:
        for _ in range(MAX_CAMPAIGNS):
            self.campaign(node)
            if all(self.last[node].current_term > self.last[voter].current_term for voter in voters):
                break
        self.ask(node, *voters)

    def propose(self, node: int) -> list[Envelope]:
        """Give a server a new command, and return what it sends, at once or else with its next heartbeat."""
        self.command = COMMANDS[len(self.last.proposed)]
        return self.repropose(node)

    def repropose(self, node: int) -> list[Envelope]:
        """Give a server the latest command, as a client does when it retries."""
        return self.apply(Propose(node, self.command)) or self.beat(node)

    def beat(self, node: int) -> list[Envelope]:
        """Fire a server's heartbeat timer, and return what it sends."""
        return self.apply(Timeout(node, "heartbeat"))

    def send(self, node: int, *followers: int) -> None:
        """Deliver a leader's latest AppendEntries to each follower, and the reply."""
        for follower in followers:
            self.apply(*self._offer(node, follower))

    def _offer(self, node: int, follower: int) -> list[Deliver]:
        """Deliver a leader's latest AppendEntries, and return the reply's delivery.

        If that is only a heartbeat, any other AppendEntries from the same step is delivered first.
        """
        requests: list[tuple[int, Any]] = [
            (step, e)
            for step, e in zip(self.sent_at, self.sent)
            if (e.sender, e.receiver) == (node, follower) and isinstance(e.message, AppendEntries)
        ]
        if not requests:
            return []
        step, latest = requests[-1]
        chosen = [latest] if latest.message.entries else [e for k, e in requests if k == step]
        return [Deliver(reply) for reply in self.apply(*map(Deliver, chosen)) if reply.receiver == node]

    def resend(self, node: int, to: int, position: int) -> None:
        """Deliver the AppendEntries at this position among all that `node` has sent to a server, and the reply."""
        self.exchange(node, to, AppendEntries, position)

    def store(self, node: int, follower: int) -> list[Deliver]:
        """Replicate until a follower has a leader's last command, and return the reply that would tell the leader."""
        log = self.last[node].log
        end = max((index for index, item in enumerate(log, 1) if _get_command(item) in self.last.proposed), default=0)
        for _ in range(2 * len(log) + 2):
            replies = self._offer(node, follower)
            if self.last[follower].log[:end] == log[:end] or self.last[node].role != "leader":
                return replies
            if not any(envelope.receiver == follower for envelope in self.apply(*replies)):
                self.beat(node)
        return []

    def copy(self, node: int, *followers: int) -> None:
        """Replicate until each follower has a leader's last command, and the leader knows it."""
        for follower in followers:
            self.apply(*self.store(node, follower))

    def repeat(self, sender: int, receiver: int, position: int | None = None) -> None:
        """Deliver the message at this position among all on a link, or else each in turn, and no replies."""
        sent = [e for e in self.sent if (e.sender, e.receiver) == (sender, receiver)]
        self.apply(*map(Deliver, dict.fromkeys(sent) if position is None else sent[position:][:1]))

    def rewind(self, leader: int, follower: int) -> None:
        """Make a leader back up as far as it will, by repeating a rejection. Then deliver its next request.

        If the follower hasn't rejected anything in this term, it gets the leader's oldest request again.
        """
        self.resend(leader, follower, 0)
        replies = [e for e in self.sent if (e.sender, e.receiver) == (follower, leader)]
        rejections = [e for e in replies if isinstance(e.message, AppendEntriesReply) and not e.message.success]
        count = len(self.sent)
        for _ in range(len(self.last[leader].log) + 2):
            before = self.last
            self.apply(*map(Deliver, rejections[-1:]))
            if self.last.has_same_state(before):
                break
        if len(self.sent) == count:
            self.beat(leader)
        self.send(leader, follower)

    def fill(self, leader: int, length: int) -> None:
        """Repeat the latest command until a leader's log has this length."""
        self.apply(*[Propose(leader, self.command)] * (length - len(self.last[leader].log)))

    def sync(self, node: int, *followers: int) -> None:
        """Send heartbeats, and deliver everything that follows among these servers."""
        self.settle(self.beat(node), (node, *followers))

    def flush(self) -> None:
        """Deliver every message that hasn't arrived yet, and everything that follows."""
        self.settle([*self.undelivered], self.system.nodes)

    def recover(self, goal: str = "commit", proposes: bool = True) -> None:
        """Stop interfering, and stall unless the servers that are up can reach a goal; see `find_problem`."""
        if self.stall:
            return
        start, nodes = len(self.events), [i for i in self.system.nodes if i not in self.last.crashed]
        for _ in range(2):
            if not self._restore_order(goal, nodes, proposes):
                break
        if problem := self.find_problem(goal, nodes):
            since = f" after step {start}" if start else ""
            self.stall = start, f"No message is lost and no server crashes{since}, and yet {problem}."

    def _restore_order(self, goal: str, nodes: list[int], proposes: bool) -> bool:
        """Elect a leader and let it work. Return whether it resigned, as it may after a silence with CheckQuorum."""
        for node in islice(cycle(nodes), 3 * len(nodes)):
            if self.find_leader(nodes) is None:
                self.settle(self.apply(Timeout(node, "election")), nodes)
        if (leader := self.find_leader(nodes)) is None:
            return False
        term = self.last[leader].current_term
        self.settle(self.propose(leader) if proposes and goal != "elect" else [], nodes)
        for _ in range(MAX_HEARTBEATS):
            before = self.last
            for node in sorted(nodes, key=lambda node: node != leader):
                self.sync(node, *nodes)
            if not self.find_problem(goal, nodes) or self.last.has_same_state(before):
                break
        return (self.last[leader].role, self.last[leader].current_term) == ("follower", term)

    def find_leader(self, nodes: list[int]) -> int | None:
        """Return the leader of the latest term among some servers, if there is one."""
        term = max(self.last[i].current_term for i in nodes)
        return next((i for i in nodes if (self.last[i].role, self.last[i].current_term) == ("leader", term)), None)

    def find_problem(self, goal: str, nodes: list[int]) -> str:
        """Say how some servers fall short of a goal, or return "" if they don't.

        "elect" is to follow one leader, "replicate" is also to store the latest command, and "commit" to apply it.
        """
        if (leader := self.find_leader(nodes)) is None:
            return "no server ends up as the leader"
        head, others = self.last[leader], [self.last[i] for i in nodes if i != leader]
        problems = [
            f"{NAMES[node.id]} doesn't follow the leader"
            for node in others
            if (node.role, node.current_term) != ("follower", head.current_term)
        ]
        if goal != "elect":
            if self.command not in map(_get_command, head.log):
                problems.append(f"the command {self.command} isn't in the leader's log")
            behind = [node for node in others if [*node.log] != [*head.log]]
            problems += [f"{NAMES[node.id]}'s log doesn't come to match the leader's" for node in behind]
        if goal == "commit":
            behind = [node for node in (head, *others) if getattr(node, self.applied) < len(head.log)]
            problems += [
                f"{NAMES[node.id]} doesn't {'commit' if node is head else 'apply'} the last entry" for node in behind
            ]
        return problems[0] if problems else ""

    def explain(self, protocol: type[Node]) -> Outcome:
        """Return the outcome of this schedule, as a run of `protocol`."""
        if isinstance(
            self.violated, Assertion
        ):  # a subclass may have raised it, about fields that no property can read
            self.properties = ()
            outcome = super().explain(next(cls for cls in self.system.classes[0].__mro__ if not has_history(cls)))
            system = self.system.replace(protocol=[protocol] * self.system.n)
            for title, run in outcome.runs.items():
                events = [e for e in run.events if protocol.handles_proposals or not isinstance(e, Propose)]
                outcome.runs = {title: Run(system, events, properties=())}
        else:
            outcome = super().explain(protocol)
        fields = [name for name in CARD if name in self.system.default_fields(0)]
        return replace(outcome, cards={"fields": [fields] * self.system.n, "roles": [""] * self.system.n})


def _get_command(item: tuple[int, object]) -> object:
    """Return the command in a log item. The library's Raft wraps it in an entry, and a reader's doesn't."""
    return getattr(item[1], "command", item[1])


A = TypeVar("A", bound=RaftAdversary)


def play_each(create: Callable[[System], A], protocol: type[Node], scripts: Iterable[str]) -> Iterator[A]:
    """Play each script, starting with those for three servers. A script that mentions E has five."""
    three, five = (System(with_history(protocol), n, halt_on_error=True, **FAULTS) for n in (3, 5))
    with three.memoize(), five.memoize():
        for script in sorted(scripts, key=lambda script: "E" in script):
            yield create(five if "E" in script else three).play(f"start;{script}")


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


def generate_scripts(count: int, names: str, calls: Iterable[str], rng: random.Random) -> list[str]:
    """Return `count` scripts of three to five elections by a bare majority, each followed by a few random `calls`.

    In a call, {leader} is the latest candidate, {a} and {b} are two other servers, and {position} selects a message.
    """
    scripts, calls = [], [*calls]
    for _ in range(count):
        script = [f"ask {names[-1]}"]  # does nothing but set the number of servers
        for _ in range(rng.randint(3, 5)):
            leader, *others = rng.sample(names, len(names))
            script.append(f"elect {leader} {' '.join(others[: len(names) // 2])}")
            for call in rng.choices(calls, k=rng.randint(1, 5)):
                a, b = rng.sample(others, 2)
                script.append(call.format(leader=leader, a=a, b=b, position=rng.randint(-3, 2)))
        scripts.append(";".join(script))
    return scripts
