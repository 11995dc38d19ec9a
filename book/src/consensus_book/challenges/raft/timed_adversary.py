"""Schedules in simulated time, which test what the others can't: when a server sets its timers."""

from dataclasses import replace
from math import inf
from typing import Any, Self

from consensus_book.challenges.raft.adversary import COMMANDS, RaftAdversary
from consensus_book.grading.outcome import Outcome
from consensus_lab import Assertion, Crash, Cut, Drop, Node, Propose, Restart, Run, Simulation, System
from consensus_lab.model.events import Event

TICK = 5  # time between observations
STABLE = 45  # over two election timeouts
LOAD = 24  # over one election timeout
PATIENCE = 300  # for each goal
MAX_EVENTS_PER_TICK = 1_000
MAX_SHOWN = 100  # events of a stall


def draw_any(node: int, options: list[Any]) -> list[Any]:
    """Allow every option."""
    return options


def draw_in_favor_of_a(node: int, options: list[Any]) -> list[Any]:
    """Give A the shortest timeout every time, and the others a long one, if that still leaves them a choice."""
    return options[:1] if node == 0 else options[len(options) // 2 :] if len(options) > 3 else options


def draw_in_reverse(node: int, options: list[Any]) -> list[Any]:
    """Favor C in the same way, for code in which a later option or a higher ID means a shorter timeout."""
    return draw_in_favor_of_a(2 - node, options[::-1])


class TimedAdversary(RaftAdversary):
    """A schedule in which timers fire when they are due, and messages take from 0.5 to 1.5 units of time.

    A script names a server by its letter, or as "leader" or "follower". It may open with calls of `RaftAdversary` and
    a "|", at which the messages in flight are lost and the clock starts.
    """

    def __init__(self, system: System) -> None:
        super().__init__(system)
        self.simulation = Simulation(system)
        self.isolated: set[int] = set()
        self.deaf_leaders: set[int] = set()

    @property
    def run(self) -> Run:
        """The run so far, with the time of each event."""
        return self.simulation.to_run()

    @property
    def group(self) -> list[int]:
        """The servers that must make progress."""
        return [i for i in self.system.nodes if i not in self.last.crashed | self.isolated]

    def play(self, script: str) -> RaftAdversary:
        """Make the calls in a script, up to the first failure."""
        opening, _, calls = script.rpartition("|")
        if opening:
            if (untimed := RaftAdversary(self.system).play(opening)).violated:
                return untimed
            self.simulation = Simulation(self.system, after=untimed.drop().run)
            self._advance(self.simulation.time)
        for call in calls.split(";"):
            if not (self.violated or self.stall):
                super().play(call)
        return self

    def start(self) -> None:
        """Leave it to the simulation to start the servers."""

    def tie(self) -> None:
        """Start the servers so that all of them make the same first choices."""
        if events := RaftAdversary(self.system).play("start").events:
            self.simulation = Simulation(self.system, after=Run(self.system, events, [0] * len(events)))

    def expect(self, goal: str) -> None:
        """Wait until one leader has lasted for a while, and then for any further goal; see `find_problem`."""
        self._wait("elect")
        if goal != "elect" and not (self.violated or self.stall):
            self.command = COMMANDS[len(self.last.proposed)]
            self._inject(Propose(self._find("leader"), self.command))
            self._wait(goal)

    def stream(self) -> None:
        """Give the leader a command every 2 units of time, and expect it to last."""
        start, begin, leader = len(self.events), self.simulation.time, self._find("leader")
        term = self.last[leader].current_term
        for delay in range(0, LOAD, 2):
            self.simulation.at(begin + delay, Propose(leader, self.command))
        self._advance(begin + LOAD)
        if any(self.last[i].current_term > term for i in self.group):
            self.stall = start, f"From step {start} on, the leader gets many commands, and an election interrupts it."

    def _wait(self, goal: str) -> None:
        begin, start = self.simulation.time, len(self.events)
        elapsed, since, term, problem = 0, 0, None, ""
        for elapsed in range(TICK, PATIENCE + 1, TICK):
            if any(self.last[i].role != "leader" for i in self.deaf_leaders):
                self.isolate(*self.isolated)
            count = len(self.events)
            self._advance(begin + elapsed)
            if self.violated:
                return
            if len(self.events) - count == MAX_EVENTS_PER_TICK:
                problem = f"the servers flood the network with {MAX_EVENTS_PER_TICK:,} messages in {TICK} time units"
                break
            problem, latest = self.find_problem(goal, self.group), self.last[self.group[0]].current_term
            if problem or latest != term:
                since, term = elapsed, None if problem else latest
            if not problem and (goal != "elect" or elapsed - since >= STABLE):
                return
        if goal == "elect" and any(node.role == "leader" for node in self._list_recent(start)):
            problem = "no leader lasts"
        names = ", ".join(self.system.names[i] for i in self.group)
        when = f"{f'From step {start} on' if start else 'From the start'}, {names} are up and connected"
        self.stall = start, f"{when} for {elapsed} time units, and yet {problem}. The run shows how this begins."

    def _list_recent(self, start: int) -> list[Any]:
        return [c[i] for c in self.run.configurations[start + 1 :: 5] for i in self.group]

    def crash(self, node: int | str) -> None:
        """Crash a server."""
        self._inject(Crash(self._find(node)))

    def restart(self) -> None:
        """Restart every server that is down."""
        for node in sorted(self.last.crashed):
            self._inject(Restart(node))

    def isolate(self, *nodes: int | str) -> None:
        """Put some servers on the minority side of a partition."""
        self.isolated, self.deaf_leaders = {*map(self._find, nodes)}, set()
        pairs = [(a, b) for a in self.isolated for b in self.system.nodes if b not in self.isolated]
        self._cut([*pairs, *((b, a) for a, b in pairs)])

    def deafen(self) -> None:
        """Let an isolated leader send, but still not receive, for as long as it is a leader.

        With CheckQuorum it resigns and campaigns forever, and only PreVote would keep that from disrupting the others.
        """
        self._cut([(a, b) for a in self.system.nodes for b in self.isolated if a not in self.isolated])
        self.deaf_leaders = {*self.isolated}

    def heal(self) -> Self:
        """End the partition."""
        self.isolated = set()
        self._cut([])
        return self

    def tempt(self) -> None:
        """Give a command to each isolated server, which can't commit it."""
        for node in sorted(self.isolated):
            self._inject(Propose(node, COMMANDS[len(self.last.proposed)]))

    def _find(self, node: int | str) -> int:
        if isinstance(node, int):
            return node
        leader = self.find_leader(self.group)
        return next(i for i in self.group if (i == leader) == (node == "leader"))

    def _cut(self, pairs: list[tuple[int, int]]) -> None:
        """Replace the links that are down from now on."""
        run, now = self.run, self.simulation.time
        run.outages = tuple(outage._replace(end=min(outage.end, now)) for outage in run.outages)
        faults = [Cut(now, inf, pairs)] if pairs else []
        self.simulation = Simulation(self.system, len(run), faults=faults, after=run if run.events else None)

    def _inject(self, event: Event) -> None:
        self.simulation.at(self.simulation.time, event)
        self._advance(self.simulation.time)

    def _advance(self, until: float) -> None:
        self.simulation.run(until, MAX_EVENTS_PER_TICK)
        run = self.run
        self.events, self.last = [*run.events], run.last
        self.violated = next((prop for prop in (Assertion(), *self.properties) if prop.check(self.last)), None)

    def explain(self, protocol: type[Node]) -> Outcome:
        """Return the outcome. A violation doesn't depend on time, so it is shrunk like any other."""
        if self.violated:
            untimed = RaftAdversary(self.system)
            untimed.apply(*(event for event in self.run.events if not isinstance(event, Drop)))
            if untimed.violated:
                return untimed.explain(protocol)
        outcome, timed = super().explain(protocol), self.run
        end = self.stall[0] + MAX_SHOWN if self.stall else None
        runs = {
            title: Run(
                run.system, run.events[:end], timed.times[:end], properties=run.properties, outages=timed.outages
            )
            for title, run in outcome.runs.items()
        }
        return outcome if self.violated else replace(outcome, runs=runs)
