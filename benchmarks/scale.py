"""Measure how model checking scales with system size, and the overhead of parallel sweeps.

``python -m benchmarks.scale book/recorded/scale.json`` writes the data for the book's page on scaling. Times are CPU
seconds summed over all processes, which limits the effect of other load on the machine.
"""

import json
import os
import subprocess
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from resource import RUSAGE_SELF, getrusage

from consensus_book.deeper.sweeps import split_vote
from consensus_lab import System, explore, sweep
from consensus_lab.protocols import MajorityVote, Synod

SEARCHES = {
    "MajorityVote, 3 nodes": (MajorityVote, 3, 0),
    "MajorityVote, 4 nodes": (MajorityVote, 4, 0),
    "MajorityVote, 4 nodes, a crash": (MajorityVote, 4, 1),
    "Synod, 3 nodes": (Synod, 3, 0),
    "Synod, 3 nodes, a crash": (Synod, 3, 1),
}
WORKERS = 1, 2, 4, 8
SEEDS = 2_000


def search(name, engine):
    """Explore a system and return the state count, CPU seconds and memory growth in megabytes."""
    protocol, n, crashes = SEARCHES[name]
    system = System(protocol, n, {0: "red", 1: "blue"}, crashes=crashes)
    before, start = getrusage(RUSAGE_SELF).ru_maxrss, time.process_time()
    graph = explore(system, engine=engine)
    assert graph.complete, name
    return len(graph), time.process_time() - start, (getrusage(RUSAGE_SELF).ru_maxrss - before) / 1024


def search_in_subprocess(*arguments):
    """Run `search` in a fresh process, so that its peak memory is measured in isolation."""
    call = f"from benchmarks.scale import search; print(search{arguments})"
    output = subprocess.run([sys.executable, "-c", call], capture_output=True, text=True, check=True).stdout
    state_count, seconds, megabytes = output.strip("()\n").split(",")
    return int(state_count), round(float(seconds), 2), round(float(megabytes))


def time_sweep(workers):
    """Return the CPU seconds of a sweep on `workers` processes, including their startup."""
    start = sum(os.times()[:4])
    with ProcessPoolExecutor(workers) as executor:
        sweep(split_vote, {"n": [5], "spread": [0.5]}, seeds=SEEDS, executor=executor)
    return sum(os.times()[:4]) - start


def main(path):
    """Run all measurements and write them to `path` as JSON."""
    searches = [
        [name, engine, *search_in_subprocess(name, engine)] for name in SEARCHES for engine in ("python", "compiled")
    ]
    rounds = [[time_sweep(workers) for workers in WORKERS] for _ in range(3)]
    shares = [[workers, round(min(times), 2)] for workers, times in zip(WORKERS, zip(*rounds))]
    Path(path).write_text(json.dumps({"searches": searches, "shares": shares}, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
