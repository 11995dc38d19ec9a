"""What each step of writing Raft requires."""

import random
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from consensus_book.challenges.raft.adversary import (
    FIGURE_8,
    LATE_FIGURE_8,
    ORDINARY,
    SCRIPTS,
    RaftAdversary,
    generate_scripts,
    play_each,
)
from consensus_book.challenges.raft.contract import DECLARATIONS, Draw, draw_first, with_contract
from consensus_book.challenges.raft.durability import Durability
from consensus_book.challenges.raft.monitor import find_broken_rule
from consensus_book.challenges.raft.timed_adversary import TimedAdversary, draw_any, draw_in_favor_of_a, draw_in_reverse
from consensus_book.grading.adversary import FAULTS, Schedules
from consensus_book.grading.exercise import Case
from consensus_book.grading.outcome import Check, Outcome
from consensus_book.grading.search import CaseSearch
from consensus_lab import Deliver, Message, Node, Property, Propose, Run, System, Timeout
from consensus_lab.model.text import capitalize, format_count, join_words
from consensus_lab.protocols.raft import FIGURE_3, AppendEntries, AppendEntriesReply, with_history
from consensus_lab.protocols.raft.properties import LogMatching

GOALS = {"elect": "a lasting leader", "replicate": "matching logs", "commit": "a committed command"}
DURABILITY = Durability()

_UNOPPOSED = "elect A B C"
ELECTIONS = (
    _UNOPPOSED,
    *SCRIPTS["a split election"],
    "campaign A; campaign B; campaign C",
    "campaign A; campaign B; ask A C; ask B C C",
    "campaign A; campaign B; ask A B; ask B A",
    "campaign A; campaign B; ask A C; sync A B; repeat B C; repeat C B",
    "campaign A; campaign B; campaign C; ask A B; ask B C; ask C A",
    "crash C; campaign A; campaign B; flush",  # nobody can win until the next timeout
    "crash E; campaign A; campaign B; ask A C; ask B D; flush",
    "elect A B; crash A",
    "elect A B C; sync A B C; elect B C; sync A C; elect C A; crash B",
    "elect A C; elect B C; campaign C; send A C; send B C; crash C",  # only deposed leaders are left
    "elect A C; fire A election; elect B C; fire B election; campaign C; send A C; send B C; crash C",  # a long reign
    # With CheckQuorum, A resigns in the term in which it was elected. Then come a rival's request, and an old vote.
    "campaign A; campaign B; ask A C; neglect A; ask B A",
    "campaign A; campaign B; ask A C; send A C; neglect A; ask B A C; repeat C A",
    "campaign A; campaign E; ask A B C; ask E D; neglect A; ask E A",
    # A vote from term 1 arrives in term 2.
    "campaign A; repeat A C; campaign A; campaign B; elect B C; repeat C A",
    "elect A B; campaign C; campaign C; repeat C A; repeat B A; ask C B",
    "campaign A; campaign B; ask A C; campaign C; campaign C; ask C A; ask B C; repeat C B",
    "elect A B; elect B C; repeat A B; repeat A C; campaign A; ask A C; ask A B",
    "elect A B C D E; crash A; crash B",
    "campaign A; campaign E; ask A B; ask E D",
    "campaign A; campaign E; ask A B B B; ask E C D",
    "campaign A; campaign E; ask A B; ask E C D; ask A C D E",
    "elect A B; campaign A; campaign E; elect E B D; ask A C; repeat B A",
    # B and D follow a leader, and still must not vote for its rival.
    "campaign A; campaign E; campaign D; ask A B C; send A B D; ask E B D",
)
_REPLACED = "elect A C; propose A; propose A; elect B C; propose B; copy B C"
_MANY = "; propose A" * 12  # more than one batch
_OVERWRITTEN = "elect A B C; propose A; propose A; propose A; copy A B; elect E C D; propose E; copy E A; elect A C D"
_REELECTED = "elect A B; propose A; sync A B; sync A B; elect B A; elect A B"
_DIVERGED = "elect A B C; propose A; fill A 3; copy A B C; elect C B; propose C; fill C 5; elect A B; propose A"
REPLICATION = (
    ORDINARY,
    # Heartbeats arrive after one, two or many later entries, both before and after B learns that those are committed.
    "elect A B; propose A; copy A B; beat A; propose A; copy A B; repeat A B",
    "elect A B; propose A; copy A B; beat A; propose A; propose A; copy A B; repeat A B",
    "elect A B; propose A; copy A B; beat A; fill A 3; beat A; copy A B; beat A; fill A 9; beat A; copy A B; "
    "repeat A B; sync A B; repeat A B",
    "elect A B; propose A; copy A B; send A B; resend A B 1; propose A",
    # B's rejection of a request from term 1 reaches A in term 3.
    f"{_REELECTED}; resend A B 0; send A B",
    f"{_REELECTED}; send A B; resend A B 0; send A B",
    f"{_REELECTED}; resend A B 0; resend A B -2; send A B",
    f"{_REELECTED}; resend A B 0; repeat A B",
    f"{_OVERWRITTEN}; propose A; copy A C; repeat B A; elect E B D",
    f"{_OVERWRITTEN}; repeat B A; beat A",
    "elect A B C; propose B; propose A; sync A C",
    "campaign A; campaign B; propose B; ask A C; propose A; propose A",
    "elect A B; propose A; propose A; propose A; copy A B; repeat A B; elect B A",
    "elect A B; propose A; copy A B; propose A; copy A B; resend A B 1; resend A B 0; elect C B",
    "elect A B; propose A; copy A B; propose A; copy A B; resend A B 1; crash C",
    "elect A B; propose A; copy A B; elect B A; propose B; send B C; propose B; crash A",
    f"{_REPLACED}; propose B; send B A; repeat A C; crash C",
    f"{_REPLACED}; elect C B; send C A; propose C; send C A; copy C A; elect A B",
    f"{_REPLACED}; propose A; repeat B A 0; propose A; beat A; send A C",
    f"{_REPLACED}; send A C; beat A; send A C",  # a heartbeat is due just after its leader has been deposed
    "elect A B; propose A; copy A B; elect B A; copy B C; propose B; copy B C; repeat B C",  # an old entry comes again
    # B rejects an entry, and then gets a different one at the index before it.
    "elect A C; propose A; campaign B; campaign B; elect A C; propose A; send A B; elect C B; propose C; send C B",
    # Equal commands are still different entries.
    "elect A B; propose A; repropose A; copy A B; elect B C",
    "elect A B; propose A; elect B C; repropose B; propose B; copy B A",
    "elect A B E; propose A; copy A B; fill A 4; copy A B; repeat A B",  # while B's entries are uncommitted
    # A request to C and a reply from B are lost, and no command follows.
    "elect A B C; propose A; copy A B C; propose A; store A B; recover replicate 0",
    # B rejects a request from term 1 that is about an index beyond A's new log.
    "elect A B E; propose A; fill A 6; copy A B; beat A; elect C D E; propose C; copy C A; elect A D E; ask A B; "
    "repeat A B; repeat B A; beat A",
    # Rejections arrive again, before and after the follower has caught up.
    "elect A B; propose A; propose A; copy A B; elect B A; rewind B C; propose B; copy B C; rewind B C",
    "elect A B; propose A; copy A B; elect B A; propose B; elect A C; propose A; copy A C; rewind A C; rewind A B",
    f"{_DIVERGED}; ask A C; rewind A C",  # a request starts before C's stale entries
    # C rejects its leader's first request, and still must not vote for a rival.
    "elect A B; propose A; copy A B; campaign B; campaign A; campaign B; ask A C; send A C; ask B C",
    "elect A B; propose A; copy A B; neglect A; propose A; repeat B A; beat A; send A B; elect C B",  # A may resign
    "elect A B; propose A; neglect A; crash C",  # and then be the only one that can win
    "elect A B" + "; propose A" * 17,  # more than one batch
    *SCRIPTS["a long stale log"],
    *SCRIPTS["a replaced leader"],
    *SCRIPTS["log repair"],
    "elect A B C; propose A; copy A B; elect E C D; propose E; propose E; copy E D; elect C B D; crash A; crash B",
)
_STORED = "elect A C; propose A; copy A C"
_OLD_ENTRY = "elect A B C; propose A; copy A B; elect E C D; propose E; elect A B C"
COMMITMENT = (
    f"{_STORED}; elect B A",
    f"{_STORED}; fire A election; crash C; elect B A",  # only the deposed leader can win
    f"{_STORED}; crash A",
    "elect A C; propose A; send A B; propose A; repeat B A; elect C B; propose C; copy C B",
    "elect A C; propose A; resend A B 0; elect B C; propose B; copy B C",
    f"{_STORED}; propose A; repeat C A; elect C B; propose C; copy C B",
    f"{_STORED}; propose A; copy A C; resend A C 1; elect B C",
    "elect A C; propose A; propose A; copy A C; resend A C 1; elect C B",  # before C learns of any commit
    # A leader's heartbeat reaches a follower that has a stale entry beyond what the two are known to share.
    "elect A C; propose A; elect B C; propose B; copy B C; beat B; send B A",
    "elect A C; propose A; elect B C; resend B A 0; propose B; repeat A B; elect A C; propose A; copy A C",
    f"{_STORED}; propose A; elect C B; propose C; copy C B; beat C; send C A; sync C A",
    f"{_STORED}; propose A; elect C B; propose C; resend C A 0; elect A B; propose A; copy A B",
    # A repeated rejection makes the leader back up too far, so its commit index is ahead of what it sends.
    f"{_STORED}; propose A; elect C B; propose C; copy C B; elect B C; propose B; copy B C; beat B; send B A; "
    "repeat A B -1; repeat A B -1; beat B; send B A",
    # A leader that is far ahead reaches a follower whose stale entries end before, or beyond, the leader's log.
    *(
        f"elect A B{stale}; elect B C; propose B; propose B; sync B C; sync B C; elect C B; copy C A"
        for stale in ("; propose A", "; propose A" * 3, f"{_MANY}; copy A B C; propose A")
    ),
    # The leader backs up too far, so a request ends before C's stale entries begin.
    f"{_DIVERGED}; copy A B; ask A C; rewind A C",
    # A follower rejects a request while it holds an entry that it doesn't know to be committed.
    "elect A B; propose A; copy A B; propose A; campaign C; campaign C; elect A C; send A B",
    "elect A B C; propose A; store A C; propose A; copy A B; repeat C A; elect C D E; propose C; campaign D; ask D C; "
    "elect C D E; copy C B",
    # An acknowledgment from term 1 has the index of a new entry.
    "elect A B C; propose A; propose A; copy A B; elect C D E; propose C; copy C A; elect A D E; propose A; copy A D; "
    "repeat B A; ask A B; repeat A B; repeat B A",
    # So does a rejection.
    "elect A B E; propose A; propose A; elect C D E; propose C; propose C; beat C; send C A; resend C D 1",
    "elect A B E; propose A; propose A; elect C D E; propose C; fill C 4; beat C; beat C; send C A; copy C D",
    f"elect A B{_MANY}; elect C B; propose C; elect A B; copy A B",  # Figure 8, one batch at a time
    f"{ORDINARY}; fill A 6; elect C B; propose C; elect A B; copy A B",
    "elect A B; propose A; elect C B; elect A B; copy A B C; crash A",  # every log ends in an entry of an earlier term
    "elect A B C; propose A; copy A B; propose A; copy A B; elect C D E; propose C; copy C D E",  # B's are uncommitted
    # C misses a commit, and no command follows.
    "elect A B C; propose A; store A C; copy A B; repeat C A; sync A B; recover commit 0",
    "elect A B E; propose A; copy A B; propose A; copy A C; propose A; copy A D",  # each follower has a different log
    # Two candidates of the same term have different logs.
    *(
        f"elect B A; propose B; campaign C; campaign C; ask C A B; campaign A; campaign B; {votes}"
        for votes in ("ask A C; ask B C", "ask B A; ask A C")
    ),
    # A lagging candidate asks a server that it once led, or that once voted for it.
    "elect A B; send A B; elect B C; propose B; copy B C; elect A B",
    "campaign A; ask A B; elect C D E; propose C; copy C B D; elect A B E",
    # A server may cache what its log ends with. A's log shrinks, a heartbeat matches before A's stale entries, and an
    # old request reaches A again.
    "elect A C; propose A; fill A 6; elect B C; propose B; copy B C A; propose B; copy B C",
    "elect A C; propose A; fill A 3; elect B C; resend B A 0; propose B; copy B C",
    "elect C B; propose C; copy C B; propose C; fill C 4; elect B A; copy B A; propose B; copy B A; repeat B A",
    # A leader that resigns must keep its term, and the entries that it doesn't know to be committed.
    "elect B C; propose B; elect A C; propose A; copy A C; neglect A; beat B; copy B A",
    "elect B A; propose B; copy B A; elect A B; neglect A",
    *SCRIPTS["a lagging candidate"],
    *SCRIPTS["a delayed AppendEntries"],
    *FIGURE_8,
    LATE_FIGURE_8[0],
    "elect A B; propose A; elect C B; propose C; elect A B; copy A B; elect C B",
    "elect A B; propose A; elect C B; propose C; elect A B; send A B; propose A; resend A B -2; elect C B",
    f"{_OLD_ENTRY}; copy A B C; elect E B D",
    f"elect A B C; propose A; copy A B C D E; {_OLD_ENTRY}; copy A B C; elect E B D",
    f"{_OLD_ENTRY}; resend A B 0; repeat A B; repeat B A; copy A C D; elect E B D",
    "elect A B C; propose A; copy A B; send A B; repeat B A; elect E C D",
    "elect A B C; propose A; copy A B C; sync A B C; crash A; elect E D B; crash B",
)
RESTARTS = (
    "reboot A; reboot B; reboot C",
    *SCRIPTS["a restarted voter"],
    "campaign A; campaign B; ask A C; reboot A; ask B A",
    "elect A C; elect B C; reboot C; ask A C; elect A C",
    "elect A C; elect B C; propose B; copy B C; reboot C; propose A; send A C",
    "elect A B; reboot A; repeat B A; propose A",
    "elect C B; propose C; elect A B; propose A; copy A B; reboot A; copy C A",  # A learned its term from nobody
    "elect A B C; propose A; fill A 4; copy A B; elect C D E; propose C; copy C A; reboot A",  # A's log has shrunk
    f"{_STORED}; reboot A; elect B A",
    f"{_STORED}; reboot C; resend A C 0",
    f"{_STORED}; reboot A; propose A; reboot C; crash B",
    f"{_STORED}; sync A B C; sync A B C; reboot A; reboot B; reboot C",
    "elect A B; propose A; elect C B; propose C; reboot A; elect A B; copy A B; reboot C; elect C B",
)
ELECTION_CALLS = (
    "campaign {a}", "campaign {leader}", "ask {a} {b}", "ask {leader} {a}", "send {leader} {a}",
    "repeat {a} {leader}", "repeat {a} {b}", "repeat {leader} {a} {position}", "neglect {leader}",
)  # fmt: skip
LOG_CALLS = (
    *["propose {leader}", "copy {leader} {a}"] * 3, "propose {a}", "sync {leader} {a}", "send {leader} {a}",
    "resend {leader} {a} {position}", "send {a} {b}", "repeat {a} {leader}", "repeat {leader} {a} {position}",
)  # fmt: skip
RESTART_CALLS = (
    *LOG_CALLS, "reboot {a}", "reboot {a}", "reboot {leader}", "campaign {a}", "ask {a} {b}", "neglect {leader}",
)  # fmt: skip


class Opportunist(RaftAdversary):
    """An adversary that looks back over every step of its script for a chance that it missed.

    In correct Raft there never is one. A script therefore only has to put an entry at risk, and not to predict how or
    at which message.
    """

    properties = ()  # `play` checks them afterward, which is faster
    has_restarts = False
    requires_silence = True

    def play(self, script: str) -> RaftAdversary:
        """Make the calls in a script, and return the schedule up to its first violation or one that leaves it."""
        played = super().play(script)
        if self.violated or any(prop.check(self.last) for prop in FIGURE_3):  # all but Log Matching stay violated
            return self._branch(len(self.events))
        self.properties = FIGURE_3
        run = self.run
        loss = DURABILITY.violation(run)
        states, committed = [run.configurations[0].state(i) for i in self.system.nodes], ()
        for step, event in enumerate(run.events, 1):
            configuration, before = run.configurations[step], states[event.node]
            after = states[event.node] = configuration.state(event.node)
            has_changed = after["log"] != before["log"]
            if has_changed and LogMatching().check(configuration):
                return self._branch(step)
            if loss and loss.step == step:
                other = self._branch(step)
                other.properties = (*FIGURE_3, DURABILITY)
                other.violated = DURABILITY
                return other
            earlier, committed = committed, max((tuple(s["log"][: s["commit_index"]]) for s in states), key=len)
            is_append = isinstance(event, Deliver) and isinstance(event.envelope.message, AppendEntries)
            may_have_cached = is_append and any(before.get(name) != after[name] for name in after.keys() - DECLARATIONS)
            if has_changed or may_have_cached or len(committed) > len(earlier):
                if other := self._tempt_usurpers(run.rewind(step), states, committed):
                    return other
        return played

    def _tempt_usurpers(self, before: Run, states: list[dict[str, Any]], committed: tuple) -> RaftAdversary | None:
        """Let each server that lacks a committed entry campaign, and return a schedule in which that does harm."""
        live = [i for i in self.system.nodes if i not in before.last.crashed]
        for node in (i for i in live if tuple(states[i]["log"][: len(committed)]) != committed):
            voters = [i for i in live if i != node]
            for restarted in ([], voters, [node]) if self.has_restarts else ([],):
                trial = Opportunist(before)
                for i in restarted:
                    trial.reboot(i)
                trial.elect(node, *voters)
                if trial.violated or trial.find_leader(live) == node:
                    other = trial._branch(len(trial.events))
                    other.propose(node)
                    other.copy(node, *voters)
                    if other.violated:
                        return other
        return None

    def _branch(self, step: int) -> RaftAdversary:
        other = RaftAdversary(self.system)
        other.apply(*self.events[:step])
        return other


class RestartingOpportunist(Opportunist):
    """An opportunist that also restarts a candidate or its voters, which may have cached what their logs end with."""

    has_restarts = True


def _play(scripts: Iterable[str], protocol: type[Node]) -> Iterable[RaftAdversary]:
    return play_each(Opportunist, with_contract(protocol, draw_first), scripts)


def _play_with_restarts(scripts: Iterable[str], protocol: type[Node]) -> Iterable[RaftAdversary]:
    return play_each(RestartingOpportunist, with_contract(protocol, draw_first), scripts)


def _simulate(scripts: Mapping[Draw, Iterable[str]], protocol: type[Node]) -> Iterable[RaftAdversary]:
    for draw in scripts:
        yield from play_each(TimedAdversary, with_contract(protocol, draw), scripts[draw])


@dataclass(frozen=True)
class Search:
    """A complete search of what can follow a script on three servers.

    Messages are delayed and reordered but not duplicated, and rejections and the `lost` classes never arrive. That
    keeps the search small however eagerly a server sends, and whatever it counts.
    """

    scope: str
    opening: str
    timeouts: int = 0  # after the opening
    restarts: int = 0
    lost: tuple[type[Message], ...] = ()
    properties: tuple[Property, ...] = FIGURE_3

    @property
    def about(self) -> str:
        """The properties and the system, in plain words."""
        lost = join_words(["rejections", *(f"{cls.__name__} messages" for cls in self.lost)])
        return f"Safety on 3 servers {self.scope}, on a network that loses all {lost} and duplicates nothing"

    def start(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Check:
        """Prepare to search."""
        limited = with_history(_with_losses(with_contract(protocol, draw_first), self.lost))
        events = RaftAdversary(System(limited, 3, halt_on_error=True, **FAULTS)).play(f"start; {self.opening}").events
        case = Case(
            proposals=tuple((event.node, event.value) for event in events if isinstance(event, Propose)),
            crashes=self.restarts,
            restarts=self.restarts,
            timeouts=self.timeouts + sum(isinstance(event, Timeout) for event in events),
            properties=self.properties,
            sometimes=(),
        )
        system, opening = case.system(limited), []
        configuration = system.initial()
        for event in events:  # a script may deliver a message twice
            if configuration.is_deliverable(event):
                configuration = system.step(configuration, event)
                opening.append(event)
        search = CaseSearch(case, system, stop_on_violation=True, after=Run(system, opening))

        def check(seconds: float | None, fuzz_only: bool) -> Outcome:
            search.resume(seconds, fuzz_only)
            report, size = search.results, format_count(len(search.graph), "configuration")
            for run in report.counterexamples.values():
                for adversary in play_each(RaftAdversary, with_contract(protocol, draw_first), [""]):
                    adversary.apply(*run.events)
                    if adversary.violated:
                        return replace(adversary.explain(protocol), lines=[("violated", self.about)])
            outcome = Outcome("passed", "Passed", "", report, self.properties)
            if search.graph.complete and report:
                return replace(outcome, lines=[("holds", f"{self.about} (complete search of {size})")])
            why = f"{search.describe_coverage()} {capitalize(next(r.summary for r in report if not r))}."
            lines = [("inconclusive", f"{self.about} (no answer after {size})")]
            can_resume = not search.graph.complete
            return replace(
                outcome, kind="inconclusive", headline="Search incomplete", why=why, lines=lines, can_resume=can_resume
            )

        return check


def _with_losses(protocol: Any, lost: tuple[type[Message], ...]) -> type[Node]:
    class WithLosses(protocol):
        def send(self, to: int, message: Message) -> None:
            is_rejection = not getattr(message, "success", getattr(message, "vote_granted", True))
            if to == self.id or not (is_rejection or isinstance(message, lost)):
                super().send(to, message)

    return WithLosses


def _review(goal: str) -> Callable[[Run], tuple[int, int, str] | None]:
    return partial(find_broken_rule, commits=goal == "commit")


def _measure(script: str) -> int:
    """Estimate how hard a script's run is to follow: count its calls, and the entries that `fill` adds."""
    return script.count(";") + sum(int(length) for length in re.findall(r"fill \w (\d+)", script))


def _script(topics: str, goal: str, scripts: Iterable[str], play: Callable[..., Any] = _play) -> Schedules:
    """Require some scripts to pass. The first run is shown for a pass, and the simplest that fails for a failure."""
    first = _UNOPPOSED if goal == "elect" else ORDINARY
    others = sorted((script for script in scripts if script != first), key=_measure)
    scripts = [f"{script}; recover {goal}" for script in (first, *others)]
    about = f"Safety, and then {GOALS[goal]}, in {len(scripts)} scripted schedules on 3 and 5 servers: {topics}"
    return Schedules(about, partial(play, scripts), (*FIGURE_3, DURABILITY), _review(goal))


def _sample(count: int, calls: Iterable[str], goal: str) -> Schedules:
    rng = random.Random(0)
    scripts = [script for names in ("ABC", "ABCDE") for script in generate_scripts(count // 2, names, calls, rng)]
    scripts[::4] = [f"{script}; recover {goal}" for script in scripts[::4]]
    about = f"Safety in {count} random schedules on 3 and 5 servers, and {GOALS[goal]} at the end of a quarter of them"
    return Schedules(about, partial(_play, scripts), (*FIGURE_3, DURABILITY), _review(goal))


def _time(about: str, goal: str, scripts: Mapping[Draw, Iterable[str]]) -> Schedules:
    return Schedules(
        f"Progress in simulated time: {about}",
        partial(_simulate, scripts),
        FIGURE_3,
        _review(goal),
    )


def _time_failover(goal: str) -> Schedules:
    script = f"expect {goal}; crash leader; expect {goal}"
    about = f"{GOALS[goal]} on 3 and 5 servers, also after the leader crashes"
    return _time(about, goal, {draw_any: [f"tie; {script}", f"crash E; {script}"]})


# Only A and C stay up. A can't win, and its log has so many terms that even fast backtracking outlasts its timeout.
_FAR_BEHIND = "campaign B; elect A B; propose A; " * 8 + "elect B C; propose B; fill B 22; copy B C; crash B"
_PROPOSED = "elect A B; sync A B C; propose A"
_RIVALS = Search("after A gets a command and B campaigns", f"{_PROPOSED}; campaign B")

ELECTION = (
    _script("split votes, late and repeated replies, and crashes", "elect", ELECTIONS),
    _time_failover("elect"),
    _sample(20, ELECTION_CALLS, "elect"),
    Search("in two elections", "", timeouts=2, lost=(AppendEntries,)),
)
LOG_REPLICATION = (
    _script("elections, replaced leaders, old requests and log repair", "replicate", (*REPLICATION, *ELECTIONS)),
    _time_failover("replicate"),
    _sample(20, LOG_CALLS, "replicate"),
    Search("after A gets a command and any timer fires", _PROPOSED, timeouts=1, lost=(AppendEntriesReply,)),
)
COMMIT_RULE = (
    _script(
        "elections, log repair, lagging candidates and Figure 8", "commit", (*COMMITMENT, *REPLICATION, *ELECTIONS)
    ),
    _time_failover("commit"),
    _sample(16, LOG_CALLS, "commit"),
    _RIVALS,
)
WHOLE_PROTOCOL = (
    _script(
        "restarts, and all of the earlier steps",
        "commit",
        (*RESTARTS, *COMMITMENT, *REPLICATION, *ELECTIONS),
        _play_with_restarts,
    ),
    _time(
        "a committed command after restarts, during and after a partition, under load, and with a server far behind",
        "commit",
        {
            draw_any: [
                "tie; expect commit; crash A; crash B; crash C; restart; expect commit; stream",
                "ask E; expect elect; isolate leader follower; tempt; expect commit; heal; expect commit",
                "ask E; expect elect; isolate leader; expect elect; deafen; crash leader; expect commit",
            ],
            draw_in_favor_of_a: [
                "isolate A; expect commit; crash leader; heal; expect commit",
                f"{_FAR_BEHIND} | expect commit",
            ],
            draw_in_reverse: ["isolate C; expect commit; crash leader; heal; expect commit"],
        },
    ),
    _sample(12, RESTART_CALLS, "commit"),
    Search("after A and B campaign, with one restart", "campaign A; campaign B", restarts=1, lost=(AppendEntries,)),
    _RIVALS,
)
