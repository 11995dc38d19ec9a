"""Check the histories from Porcupine's tests, compare with the expected results, and measure the CPU time.

The folder holds ``test_data`` from https://github.com/anishathalye/porcupine, and a file ``expected.json`` of the form
``{"files": {"jepsen/etcd_000.log": {"linearizable": false}, ...}}``, transcribed from its ``porcupine_test.go``.

Usage: ``python -m benchmarks.histories FOLDER``
"""

import argparse
import json
import re
import sys
from collections import Counter
from pathlib import Path
from time import process_time

from consensus_lab.checker import Operation, linearize

# INFO  jepsen.util - 2  :invoke  :cas  [3 0]
# {:process 9, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}
EVENT = re.compile(r'(\d+)(?:, :type)?\s+:(\w+)(?:, :f)?\s+:(\w+)(?:, :key "(\w+)", :value)?\s+([^}]*)')
READS = ("read", "get")


class Store:
    """Registers or strings, by key. A command is (function, key, argument), and a value is the text in the file."""

    def __init__(self, initial):
        self.initial = initial

    def key(self, command):
        return command[1]

    def is_read_only(self, command):
        return command[0] in READS

    def apply(self, state, command):
        function, _, argument = command
        if function in READS:
            return state, state
        if function == "cas":
            expected, new = argument.strip("[]").split()
            return (new, True) if state == expected else (state, False)
        return state + argument if function == "append" else argument, True


def read_history(path):
    """Return the operations in a file, timed by line number. Those with an unknown outcome stay pending."""
    operations, open_calls = {}, {}
    for time, line in enumerate(path.read_text().splitlines()):
        client, kind, function, key, value = EVENT.search(line).groups()
        value = value.strip('"')
        if kind == "invoke":
            open_calls[client] = time
            operations[time] = Operation(client, (function, key, value), None, time)
        elif kind == "fail":  # it had no effect
            del operations[open_calls[client]]
        elif kind == "ok":
            call = operations[open_calls[client]]
            answer = value if function in READS else True
            operations[call.invoked] = Operation(client, call.command, answer, call.invoked, time)
    return list(operations.values())


def main():
    parser = argparse.ArgumentParser(description="Check and time the linearizability checker on Porcupine's histories.")
    parser.add_argument("folder", type=Path)
    folder = parser.parse_args().folder
    files = json.loads((folder / "expected.json").read_text())["files"]
    seconds, correct = {"jepsen": Counter(), "kv": Counter()}, 0

    def timed(name, phase, function, *arguments):
        start = process_time()
        value = function(*arguments)
        seconds[name.partition("/")[0]][phase] += process_time() - start
        return value

    for name, expected in files.items():
        history = timed(name, "read", read_history, folder / name)
        result = timed(name, "check", linearize, history, Store("" if name.startswith("kv/") else "nil"))
        explanation = timed(name, "explain", str, result)
        if result.status == ("holds" if expected["linearizable"] else "violated"):
            correct += 1
        else:
            print(f"{name}: expected {expected}, got {explanation}")
    print(f"{correct} of {len(files)} results match")
    for group, phases in seconds.items():
        print(f"{group:8}" + ", ".join(f"{phase} {time:.2f} s" for phase, time in phases.items()))
    return int(correct < len(files))


if __name__ == "__main__":
    sys.exit(main())
