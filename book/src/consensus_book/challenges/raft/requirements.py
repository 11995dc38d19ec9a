"""The checks that grade each of the four tasks, which are listed at the end of this module.

Every task has the same four kinds of check:

1. Scripts that aim at known mistakes. After each, the servers must recover and reach the task's *goal*.
2. Scripts in simulated time, which test the timers.
3. Random scripts, from a fixed seed.
4. A complete search of a few steps.

See `scripts` for how to read a script, and `timed_adversary` for the calls in those that run in simulated time. A
script runs on five servers if it mentions E, so some start with ``ask(E)``, which does nothing else.
"""

import random
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from consensus_book.challenges.raft.adversary import Goal, RaftAdversary, play_each
from consensus_book.challenges.raft.calls import (
    ask,
    campaign,
    copy,
    crash,
    deafen,
    elect,
    expect,
    fill,
    heal,
    isolate,
    kill,
    open_with,
    propose,
    recover,
    restart_all,
    stream,
    sync,
    tempt,
    tie,
)
from consensus_book.challenges.raft.contract import Draw, draw_any, draw_first, with_contract
from consensus_book.challenges.raft.durability import DURABILITY
from consensus_book.challenges.raft.hints import find_broken_rule
from consensus_book.challenges.raft.opportunist import Opportunist, RestartingOpportunist
from consensus_book.challenges.raft.scripts import ORDINARY, Template, generate_script
from consensus_book.challenges.raft.search import Search
from consensus_book.challenges.raft.task_scripts import (
    COMMITMENT,
    ELECTION_CALLS,
    ELECTIONS,
    LOG_CALLS,
    REPLICATION,
    RESTART_CALLS,
    RESTARTS,
    UNOPPOSED,
)
from consensus_book.challenges.raft.timed_adversary import TimedAdversary, draw_in_favor_of_a, draw_in_reverse
from consensus_book.grading.adversary import Schedules
from consensus_book.grading.calls import A, B, C, Calls, E
from consensus_lab import Node, Property
from consensus_lab.protocols.raft import FIGURE_3, AppendEntries, AppendEntriesReply

GOALS: dict[Goal, str] = {"elect": "a lasting leader", "replicate": "matching logs", "commit": "a committed command"}
SAFETY = (*FIGURE_3, DURABILITY)

Player = Callable[[Iterable[Calls], type[Node]], Iterable[RaftAdversary]]  # plays scripts against a reader's server


def _play(scripts: Iterable[Calls], protocol: type[Node]) -> Iterable[RaftAdversary]:
    return play_each(Opportunist, with_contract(protocol, draw_first), scripts)


def _play_with_restarts(scripts: Iterable[Calls], protocol: type[Node]) -> Iterable[RaftAdversary]:
    return play_each(RestartingOpportunist, with_contract(protocol, draw_first), scripts)


def _play_in_time(scripts_by_draw: Mapping[Draw, Iterable[Calls]], protocol: type[Node]) -> Iterable[RaftAdversary]:
    for draw, scripts in scripts_by_draw.items():
        yield from play_each(TimedAdversary, with_contract(protocol, draw), scripts)


def _create_schedules(
    about: str, goal: Goal, play: Callable[[type[Node]], Iterable[RaftAdversary]], properties: tuple[Property, ...]
) -> Schedules:
    """Return a requirement whose pass has a note if the monitor finds a broken rule."""
    return Schedules(about, play, properties, review=partial(find_broken_rule, commits=goal == "commit"))


def _estimate_length(script: Calls) -> int:
    """Estimate how hard a script's run is to follow: count its calls, and the entries that `fill` adds."""
    return len(script) + sum(call.keywords.get("length", 0) for call in script)


def _require_scripts(topics: str, goal: Goal, scripts: Iterable[Calls], play: Player = _play) -> Schedules:
    """Require some scripts to pass. The first run is shown for a pass, and the simplest that fails for a failure."""
    first = UNOPPOSED if goal == "elect" else ORDINARY
    others = sorted((script for script in scripts if script != first), key=_estimate_length)
    scripts = [[*script, recover(goal)] for script in (first, *others)]
    about = f"Safety, and then {GOALS[goal]}, in {len(scripts)} scripted schedules on 3 and 5 servers: {topics}"
    return _create_schedules(about, goal, partial(play, scripts), SAFETY)


def _require_random_scripts(count: int, calls: Sequence[Template], goal: Goal) -> Schedules:
    rng = random.Random(0)
    scripts = []
    for n in (3, 5):
        scripts += [generate_script(n, calls, rng) for _ in range(count // 2)]
    for index in range(0, len(scripts), 4):
        scripts[index].append(recover(goal))
    about = f"Safety in {count} random schedules on 3 and 5 servers, and {GOALS[goal]} at the end of a quarter of them"
    return _create_schedules(about, goal, partial(_play, scripts), SAFETY)


def _require_timed_scripts(about: str, goal: Goal, scripts_by_draw: Mapping[Draw, Iterable[Calls]]) -> Schedules:
    """Require scripts for a `TimedAdversary` to pass. Each is listed under the election timeouts that it allows."""
    play = partial(_play_in_time, scripts_by_draw)
    return _create_schedules(f"Progress in simulated time: {about}", goal, play, FIGURE_3)


def _require_failover(goal: Goal) -> Schedules:
    script = [expect(goal), kill("leader"), expect(goal)]
    about = f"{GOALS[goal]} on 3 and 5 servers, also after the leader crashes"
    return _require_timed_scripts(about, goal, {draw_any: [[tie(), *script], [kill(E), *script]]})


# A leads eight terms and adds an entry in each, which nobody else gets. B then stores 22 other entries on B and C, and
# crashes. A can't win, so C has to lead and repair A's log. Even if C backs up a whole term with each rejection, that
# takes longer than A's election timeout, so A must reset its timer on the requests that it rejects.
_FAR_BEHIND = [campaign(B), elect(A, B), propose(A)] * 8
_FAR_BEHIND += [elect(B, C), propose(B), fill(B, length=22), copy(B, C), crash(B)]
_PROPOSED = [elect(A, B), sync(A, B, C), propose(A)]
_RIVALS = Search("after A gets a command and B campaigns", [*_PROPOSED, campaign(B)])
# fmt: off
_TIMED = {
    draw_any: [
        [tie(), expect("commit"), kill(A), kill(B), kill(C), restart_all(), expect("commit"), stream()],
        [ask(E), expect("elect"), isolate("leader", "follower"), tempt(), expect("commit"), heal(), expect("commit")],
        [ask(E), expect("elect"), isolate("leader"), expect("elect"), deafen(), kill("leader"), expect("commit")],
        [open_with(elect(A, B, C), campaign(B), campaign(C)), isolate(A), deafen(), expect("elect")],  # a split vote
    ],
    draw_in_favor_of_a: [
        [isolate(A), expect("commit"), kill("leader"), heal(), expect("commit")],
        [open_with(*_FAR_BEHIND), expect("commit")],
    ],
    draw_in_reverse: [[isolate(C), expect("commit"), kill("leader"), heal(), expect("commit")]],
}
# fmt: on

ELECTION = (
    _require_scripts("split votes, late and repeated replies, and crashes", "elect", ELECTIONS),
    _require_failover("elect"),
    _require_random_scripts(20, ELECTION_CALLS, "elect"),
    Search("in two elections", [], timeouts=2, lost=(AppendEntries,)),
)
LOG_REPLICATION = (
    _require_scripts(
        "elections, replaced leaders, old requests and log repair", "replicate", (*REPLICATION, *ELECTIONS)
    ),
    _require_failover("replicate"),
    _require_random_scripts(20, LOG_CALLS, "replicate"),
    Search("after A gets a command and any timer fires", _PROPOSED, timeouts=1, lost=(AppendEntriesReply,)),
)
COMMIT_RULE = (
    _require_scripts(
        "elections, log repair, lagging candidates and Figure 8", "commit", (*COMMITMENT, *REPLICATION, *ELECTIONS)
    ),
    _require_failover("commit"),
    _require_random_scripts(16, LOG_CALLS, "commit"),
    _RIVALS,
)
WHOLE_PROTOCOL = (
    _require_scripts(
        "restarts, and all of the earlier steps",
        "commit",
        (*RESTARTS, *COMMITMENT, *REPLICATION, *ELECTIONS),
        _play_with_restarts,
    ),
    _require_timed_scripts(
        "a committed command after restarts, during and after a partition, under load, and with a server far behind",
        "commit",
        _TIMED,
    ),
    _require_random_scripts(12, RESTART_CALLS, "commit"),
    Search("after A and B campaign, with one restart", [campaign(A), campaign(B)], restarts=1, lost=(AppendEntries,)),
    _RIVALS,
)
