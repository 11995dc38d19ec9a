"""Measure how the cost of printing a Raft run grows with its log.

A client sends its commands to three servers, whose first leader crashes. Printing the run checks its default
properties. The commands are messages, and then frozen dataclasses, which should cost at most 1.5 times as much.

Times are CPU seconds. The growth is the exponent since the previous row: 1 is linear, and 2 is quadratic.

Usage: ``python -m benchmarks.long_logs [number of commands ...]``
"""

import gc
import sys
from dataclasses import dataclass
from math import log
from time import process_time

from consensus_lab import Crash, System, simulate
from consensus_lab.protocols import Add, Client, Machine, Raft

COUNTS = (30, 100, 300)


@dataclass(frozen=True)
class Deposit:
    amount: int


class Total(Machine):
    initial = 0

    def apply(self, total, command):
        return total + command.amount, "ok"


class Server(Raft):
    machine = Total()


def measure(command_class, count):
    """Return the seconds that it takes to print a run of `count` commands."""
    commands = tuple(map(command_class, range(count)))
    system = System([Server] * 3 + [Client], proposals={3: commands})
    run = simulate(system, seed=1, faults=[(26, Crash(0))], until=80 + 5 * count)
    assert len(run.last[3].answers) == count
    gc.collect()
    start = process_time()
    str(run)
    return process_time() - start


def main(counts):
    print(f"{'commands':>8}{'messages':>10}{'dataclasses':>13}{'ratio':>7}{'growth':>8}")
    previous = None
    for count in counts:
        messages = measure(Add, count)
        dataclasses = measure(Deposit, count)
        row = f"{count:8}{messages:10.2f}{dataclasses:13.2f}{dataclasses / messages:7.2f}"
        if previous:
            previous_count, previous_seconds = previous
            row += f"{log(dataclasses / previous_seconds, count / previous_count):8.1f}"
        print(row, flush=True)
        previous = count, dataclasses


if __name__ == "__main__":
    main(sorted(set(map(int, sys.argv[1:]))) or COUNTS)
