"""Scripts for a `RaftAdversary` that the tasks and the chapter's listings share, and two ways to make random ones.

A script is a list of the adversary's methods with their arguments, so "elect A C; propose A" means ``elect(0, 2)``
and then ``propose(0)``. It runs on five servers if it mentions E, and otherwise on three. Each one sets up a situation
in which some plausible mistake does harm. Correct Raft survives them all.
"""

import random
from collections.abc import Iterable, Sequence
from itertools import cycle, islice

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


def needs_five_servers(script: str) -> bool:
    """Return whether a script is for five servers, as opposed to three."""
    return "E" in script


def _commit_entries_before(script: str) -> str:
    others = "B C D E" if needs_five_servers(script) else "B C"
    return f"elect A {others}; propose A; propose A; sync A {others}; {script}"


LATE_FIGURE_8 = tuple(map(_commit_entries_before, FIGURE_8))


def vary(scripts: Iterable[str], count: int, rng: random.Random) -> list[str]:
    """Return `count` variations of the scripts for three servers, each with a few random calls inserted."""
    originals = [script for script in scripts if not needs_five_servers(script)]
    variations = []
    for script in islice(cycle(originals), count):
        calls = script.split(";")
        for _ in range(rng.randint(2, 6)):
            a, b = rng.sample("ABC", 2)
            options = [f"{name} {a} {b}" for name in ("elect", "ask", "send", "sync")]
            options += [f"propose {a}", f"reboot {a}", f"resend {a} {b} {rng.randint(-3, 3)}"]
            position = rng.randint(1, len(calls))
            calls.insert(position, rng.choice(options))
        variations.append(";".join(calls))
    return variations


def generate_script(names: str, calls: Sequence[str], rng: random.Random) -> str:
    """Return a script of three to five elections by a bare majority, each followed by a few random `calls`.

    In a call, {leader} is the latest candidate, {a} and {b} are two other servers, and {position} selects a message.
    """
    script = [f"ask {names[-1]}"]  # does nothing but set the number of servers
    for _ in range(rng.randint(3, 5)):
        leader, *others = rng.sample(names, len(names))
        voters = others[: len(names) // 2]
        script.append(f"elect {leader} {' '.join(voters)}")
        for call in rng.choices(calls, k=rng.randint(1, 5)):
            a, b = rng.sample(others, 2)
            script.append(call.format(leader=leader, a=a, b=b, position=rng.randint(-3, 2)))
    return ";".join(script)
