"""Scripts for a `RaftAdversary` that the tasks and the chapter's listings share, and two ways to make random ones.

A script is a list of `calls`, such as ``[elect(A, C), propose(A)]``. It runs on five servers if it mentions E, and
otherwise on three. Each one sets up a situation in which some plausible mistake does harm. Correct Raft survives them
all.

A message arrives only if a call delivers it, and a call that isn't possible is skipped. These are the calls used here:

- ``campaign(A)``: A starts an election.
- ``ask(A, B, C)``: A's latest RequestVote reaches B and then C, and their replies reach A.
- ``elect(A, B, C)``: A campaigns in a term that is new to B and C, and asks them. It may lose.
- ``propose(A)``: A gets a new command.
- ``send(A, B)``: A's latest AppendEntries reaches B, and the reply reaches A. ``send(A, B, B)`` does that twice, so if
  B rejects the first request, it also gets A's retry.
- ``resend(A, B, position=0)``: like ``send``, for any AppendEntries that A has ever sent to B, whether or not it
  arrived before. The position indexes the list of them: 0 is the oldest, and -2 is the one before the latest. If A is
  the first leader, 0 is usually its first heartbeat, and 1 carries its first entry.
- ``copy(A, B)``: A and B exchange messages until B has A's last command, and A knows it.
- ``sync(A, B, C)``: A sends heartbeats, and every message that follows among A, B and C arrives.
- ``crash(A)``, ``reboot(A)``: A crashes. With ``reboot``, it restarts at once.

Many scripts end with an election that the candidate should lose. If an earlier mistake lets it win without a committed
entry, it violates Leader Completeness.
"""

import random
from collections.abc import Callable, Iterable, Sequence
from itertools import cycle, islice
from typing import NamedTuple

from consensus_book.challenges.raft.adversary import needs_five_servers
from consensus_book.challenges.raft.calls import ask, campaign, copy, crash, elect, propose, reboot, resend, send, sync
from consensus_book.grading.calls import A, B, C, Call, Calls, D, E

# fmt: off
ORDINARY = [elect(A, B, C), propose(A), send(A, B, C), sync(A, B, C)]

# Openings. A script below that starts with one continues from the state described here.
# A leads term 1, and has committed one entry on A and C. B has heard nothing.
_COMMITTED = [elect(A, C), propose(A), copy(A, C)]
# A has two entries of term 1 that nobody else has, and still acts as the leader. B leads term 2, and has committed one
# entry on B and C.
_TWO_LEADERS = [elect(A, C), propose(A), propose(A), elect(B, C), propose(B), copy(B, C)]

# The keys are shown to the reader, in the description of what a listing's check covers.
SCRIPTS = {
    "a split election": (
        # A and B both campaign in term 1. Both win if C votes twice, or if a candidate also votes for its rival.
        [campaign(A), campaign(B), ask(A, C), ask(B, C), ask(A, B), ask(B, A)],
        [campaign(A), campaign(B), ask(B, C), ask(A, C)],
        # C hears from the winner between the two requests, which must not clear its vote.
        [campaign(A), campaign(B), ask(A, C), send(A, C), ask(B, C)],
    ),
    # If C forgets its vote, A and B both win term 1. If it forgets its log, B wins without the committed entry.
    "a restarted voter": (
        [campaign(A), campaign(B), ask(A, C), reboot(C), ask(B, C)],
        [*_COMMITTED, reboot(C), elect(B, C)],
    ),
    "a lagging candidate": (
        # B's log is empty, so C must refuse it, however high B's term gets.
        [*_COMMITTED, elect(B, C), elect(B, C)],
        # B has only the first of two committed entries. The last terms are equal, so C must compare the lengths.
        [*_COMMITTED, copy(A, B), propose(A), copy(A, C), elect(B, C)],
        # E rightly wins without the entry, so A must not have committed it with two copies out of five.
        [elect(A, B, C), propose(A), sync(A, B), elect(E, C, D)],
    ),
    "a long stale log": (
        # A's log is longer than C's, but ends in an earlier term. A wins if C compares only the lengths.
        [*_TWO_LEADERS, elect(A, C)],
        # Only A and C are left. When a caller adds `recover`, C must win although its log is shorter.
        [*_TWO_LEADERS, crash(B)],
        # A accepts B's first heartbeat while it has a different entry at index 1. B must not count that as a copy.
        [elect(A, C), propose(A), elect(B, C), propose(B), resend(B, A, position=0), elect(A, C)],
        # B has to replace two entries of term 1 with E's one entry, which is then on only two servers out of five.
        [elect(A, B, C), propose(A), propose(A), sync(A, B), elect(E, C, D), propose(E), sync(E, B)],
    ),
    # C must reject A's request from term 1. In the first script, it would overwrite the entry that B has committed. In
    # the second, it would let A commit an entry that B, the leader of term 2, doesn't have.
    "a replaced leader": (
        [*_TWO_LEADERS, resend(A, C, position=1), elect(A, C)],
        [elect(A, C), elect(B, C), propose(A), send(A, C)],
    ),
    "a delayed AppendEntries": (
        # An old request reaches C after a later entry. It is a heartbeat in the first script, and has an entry in the
        # second. If C truncates its log without a conflict, it loses a committed entry and votes for B.
        [*_COMMITTED, resend(A, C, position=0), elect(B, C)],
        [*_COMMITTED, copy(A, B), propose(A), copy(A, C), resend(A, C, position=1), elect(B, C)],
        # All three share two entries. C adds a third in term 2, and A commits a different third one in term 3. Then C
        # rejects a request from term 1, which makes A start again from index 1. If A's next request holds only two
        # entries, its commit index is beyond them, and C must not take that to cover its own third entry.
        [
            *_COMMITTED, propose(A), sync(A, B, C), elect(C, B), propose(C), elect(A, B), propose(A), sync(A, B),
            ask(A, C), resend(A, C, position=0), send(A, C),
        ],
    ),
    "log repair": (
        # A has to replace both of its entries with B's, before it campaigns again.
        [*_TWO_LEADERS, propose(B), sync(B, C), sync(B, A), elect(A, C)],
        # C's request names index 1 as the previous entry. A has that index, but from another term, so it must reject.
        [*_TWO_LEADERS, elect(C, B), send(C, A), sync(C, B, A)],
        # B lacks all four entries, so the new leader C has to back up to the start of its log.
        [*_COMMITTED, propose(A), propose(A), propose(A), sync(A, C), elect(C, A), sync(C, A, B), elect(B, A)],
    ),
}

# Figure 8 of Ongaro and Ousterhout, "In search of an understandable consensus algorithm (extended version)" (2014),
# section 5.4.2, https://raft.github.io/raft.pdf. An entry from an earlier term can be on a majority and still be
# overwritten, so these scripts catch a leader that commits such an entry by counting its copies.
#
# In `_OLD_ENTRY`, A stores an entry of term 1 on A and B. E wins term 2, and stores a different one at the same index.
# A wins term 3, and in the library's Raft sends a heartbeat and then a no-op. Position -2 selects that heartbeat, so B
# confirms the old entry without getting the no-op. C rejects A's first request, and gets the old entry with the retry.
# If a message holds only one entry, A now knows of three copies, and no follower has an entry of term 3.
_OLD_ENTRY = [
    elect(A, B, C), propose(A), send(A, B), elect(E, C, D), propose(E), elect(A, B, C), resend(A, B, position=-2),
    send(A, C, C),
]
FIGURE_8 = (
    # The same on three servers: A copies its entry of term 1 to B in term 3, and C then wins with its entry of term 2.
    [elect(A, B), propose(A), elect(C, B), propose(C), elect(A, B), send(A, B, B), elect(C, B)],
    [*_OLD_ENTRY, elect(E, B, D)],  # E's log ends in term 2, so it wins without A's entry
    [*_OLD_ENTRY, send(A, D, D), elect(E, B, D)],  # Even four copies out of five aren't enough.
)
# fmt: on


def _commit_entries_before(script: Calls) -> Calls:
    """Return a script that first commits two entries and stores them on every server."""
    others = (B, C, D, E) if needs_five_servers(script) else (B, C)
    return [elect(A, *others), propose(A), propose(A), sync(A, *others), *script]


# Figure 8 again, with the contested entry later in the log and a commit index that is already above 0.
LATE_FIGURE_8 = tuple(map(_commit_entries_before, FIGURE_8))


def vary(scripts: Iterable[Calls], count: int, rng: random.Random) -> list[Calls]:
    """Return `count` variations of the scripts for three servers, each with a few random calls inserted."""
    originals = [script for script in scripts if not needs_five_servers(script)]
    variations = []
    for script in islice(cycle(originals), count):
        calls = list(script)
        for _ in range(rng.randint(2, 6)):
            a, b = rng.sample((A, B, C), 2)
            options = [elect(a, b), ask(a, b), send(a, b), sync(a, b)]
            options += [propose(a), reboot(a), resend(a, b, position=rng.randint(-3, 3))]
            calls.insert(rng.randint(1, len(calls)), rng.choice(options))
        variations.append(calls)
    return variations


class Pick(NamedTuple):
    """The arguments that `generate_script` has picked for one call."""

    leader: int  # the latest candidate
    a: int  # another server
    b: int  # a third
    position: int  # from -3 to 2, for `resend` or `repeat`


Template = Callable[[Pick], Call]


def generate_script(n: int, templates: Sequence[Template], rng: random.Random) -> list[Call]:
    """Return a script for `n` servers: three to five elections by a bare majority, each with a few calls after it."""
    # Without voters, `ask` does nothing. It only mentions the last server, which `needs_five_servers` looks for.
    script = [ask(n - 1)]
    for _ in range(rng.randint(3, 5)):
        leader, *others = rng.sample(range(n), n)
        script.append(elect(leader, *others[: n // 2]))
        for template in rng.choices(templates, k=rng.randint(1, 5)):
            a, b = rng.sample(others, 2)
            script.append(template(Pick(leader, a, b, position=rng.randint(-3, 2))))
    return script
