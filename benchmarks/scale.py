"""Measure how model checking scales with system size.

``python -m benchmarks.scale book/recorded/scale.json`` writes the data for the book's guide to rare bugs. Times are CPU
seconds, which limits the effect of other load on the machine.
"""

import json
import subprocess
import sys
import time
from pathlib import Path
from resource import RUSAGE_SELF, getrusage

from consensus_lab import System, explore
from consensus_lab.protocols import MajorityVote, Synod

SEARCHES = {
    "MajorityVote, 3 nodes": (MajorityVote, 3, 0),
    "MajorityVote, 4 nodes": (MajorityVote, 4, 0),
    "MajorityVote, 4 nodes, a crash": (MajorityVote, 4, 1),
    "Synod, 3 nodes": (Synod, 3, 0),
    "Synod, 3 nodes, a crash": (Synod, 3, 1),
}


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


def main(path):
    """Run all measurements and write them to `path` as JSON."""
    searches = [
        [name, engine, *search_in_subprocess(name, engine)] for name in SEARCHES for engine in ("python", "compiled")
    ]
    Path(path).write_text(json.dumps({"searches": searches}, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
