"""Test the graders with mutants of the exercises' solutions: ``python -m tests.mutation.exercises NAME...``.

Each mutant is graded as a submission. One that passes gets a long offline search of the systems that
`tests.mutation.targets` lists. The columns of the summary are:

- unsafe: caught + missed.
- caught: the grader found a violation of a safety property.
- missed: the grader didn't, and the offline search found a violation. This must be 0.
- failed: the grader rejected the mutant for lack of progress, for an error, or because its search didn't finish.
- survivors: the mutant passed, and the offline search found nothing. Each needs a reason in its `Target`.
- found (with ``--calibrate``): the caught mutants that the offline search also rejects, which measures its strength.
"""

import argparse
import ast
import hashlib
import json
import sys
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from consensus_book.exercises import CATALOG
from consensus_book.grading.submission import SubmissionError, find_last_protocol, load_submission
from consensus_lab import Node, Property, ProtocolError, explore
from consensus_lab.checker.fuzzing.fuzz import search_randomly
from tests.book_package.grading.answers import read_solution
from tests.mutation.mutants import REMOVED
from tests.mutation.operators import mutate
from tests.mutation.targets import Target, load_targets

RESULTS = Path(__file__).parents[2] / "_build" / "mutants"
COLUMNS = "mutants", "unsafe", "caught", "missed", "failed", "survivors"
FUZZ_FRACTION = 0.7  # of each case's time; the rest is for `explore`
MAX_STATES = 2_000_000


def generate_mutants(solution: str) -> dict[str, str]:
    """Return the source of each distinct mutant of a module, by a description of the change."""
    module, mutants, counts = ast.parse(solution), {}, Counter()
    seen = {ast.unparse(module)}
    for body, index, location in _find_definitions(module.body):
        original = body[index]
        for before, after, mutated in mutate(original):
            body[index] = mutated
            source = ast.unparse(module)
            label = f"{location}: {before}  →  {after or REMOVED}"
            counts[label] += 1
            if source not in seen:
                seen.add(source)
                mutants[label if counts[label] == 1 else f"{label} #{counts[label]}"] = source
        body[index] = original
    return mutants


def _find_definitions(body: list[ast.stmt]) -> Iterator[tuple[list[ast.stmt], int, str]]:
    """Yield (enclosing block, index, name) for each function, method, field and constant."""
    for index, statement in enumerate(body):
        match statement:
            case ast.ClassDef():
                yield from _find_definitions(statement.body)
            case ast.FunctionDef(name=name) | ast.Assign(targets=[ast.Name(name)]) | ast.AnnAssign(ast.Name(name)):
                yield body, index, name


def load(name: str, solution: str) -> tuple[type[Node], dict[str, Any]]:
    """Load a solution after its starter, and return the protocol and the namespace."""
    namespace = load_submission(f"{CATALOG[name].starter}\n\n{solution}")
    protocol = find_last_protocol(namespace)
    return protocol, namespace | {CATALOG[name].class_name: protocol}


def grade(name: str, solution: str) -> tuple[str, str]:
    """Return "passed", "caught" or "failed", and the grader's headline."""
    try:
        outcome = CATALOG[name].check(*load(name, solution))
    except (ProtocolError, SubmissionError) as error:
        return "failed", str(error)
    if outcome.passed:
        return "passed", outcome.headline
    violated = outcome.results.counterexamples if outcome.kind == "violated" else {}
    is_unsafe = any(prop.name in violated and _is_safety_property(prop) for prop in outcome.properties)
    return "caught" if is_unsafe else "failed", outcome.headline


def _is_safety_property(prop: Property) -> bool:
    return not (prop.sometimes or prop.eventual)


def search_offline(name: str, solution: str, target: Target, seconds: float) -> str:
    """Fuzz and explore the target's systems for `seconds` in total, and describe the first violation, if any."""
    if target.search:
        return target.search(solution, seconds)
    protocol, namespace = load(name, solution)
    seconds /= len(target.cases)
    for case in target.cases:
        system, safety = case.system(protocol, namespace), list(filter(_is_safety_property, case.properties))
        try:
            limits = {"seconds": FUZZ_FRACTION * seconds, "schedules": None}
            found = search_randomly(system, safety, seed=0, **limits).results if safety else None
            if found is None or not found.counterexamples:
                found = explore(
                    system, properties=case.properties, seconds=(1 - FUZZ_FRACTION) * seconds, max_states=MAX_STATES,
                    bound=target.bound, stop_on_violation=True,
                ).results  # fmt: skip
        except ProtocolError as error:
            return f"{error} ({case})"
        for prop, run in found.counterexamples.items():
            return f"{prop} is violated after {len(run)} events ({case})\n{run}"
    return ""


def run(name: str, target: Target, options: argparse.Namespace) -> Counter:
    """Classify the mutants of one exercise, print those that need attention, and return the counts."""
    solution, path = read_solution(name), RESULTS / f"{name}.json"
    saved = json.loads(path.read_text(encoding="utf-8")) if options.survivors and path.exists() else {}

    def find_violation(source: str) -> str:
        key = _hash(source, options.seconds, *(f"{case} {[p.name for p in case.properties]}" for case in target.cases))
        if key not in saved:
            saved[key] = search_offline(name, source, target, options.seconds) if options.seconds else ""
        return saved[key]

    start = time.process_time()
    status, why = grade(name, solution)
    print(f"{name}: the solution is graded in {time.process_time() - start:.1f} s of CPU", flush=True)
    if status != "passed" or (why := find_violation(solution)):
        sys.exit(f"{name}: the solution itself must pass, got: {why}")
    counts = Counter()
    RESULTS.mkdir(parents=True, exist_ok=True)
    for label, source in generate_mutants(solution).items():
        if options.match not in label:
            continue
        if saved.get(key := _hash(source), ["passed"])[0] == "passed":
            saved[key] = grade(name, source)
        status, why = saved[key]
        if status == "passed":
            violation = find_violation(source)
            status = "missed" if violation else "survivors"
            why = violation or target.survivors.get(label, "NO REASON RECORDED")
        elif status == "caught" and options.calibrate:
            counts["found"] += bool(violation := find_violation(source))
            print(f"  {'found' if violation else 'not found':<9} {label}", flush=True)
        if options.verbose or status in ("missed", "survivors"):
            print(f"  {status:<9} {label}\n{'':12}{why if options.verbose else why.splitlines()[0]}", flush=True)
        counts.update(["mutants", status, *["unsafe"] * (status in ("caught", "missed"))])
        path.write_text(json.dumps(saved), encoding="utf-8")
    return counts


def _hash(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()


def main(arguments: list[str] | None = None) -> int:
    """Run the command, and return 1 if a grader missed an unsafe mutant."""
    targets = load_targets()
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="+", choices=targets, metavar="NAME")
    parser.add_argument("--seconds", type=float, default=20, help="offline search per mutant; 0 skips it (default: 20)")
    parser.add_argument("--survivors", action="store_true", help="reuse earlier rejections and offline searches")
    parser.add_argument("--match", default="", metavar="TEXT", help="only the mutants whose description has this text")
    parser.add_argument("--calibrate", action="store_true", help="also search the caught mutants offline")
    parser.add_argument("--verbose", action="store_true", help="print every mutant, and the offline counterexamples")
    options = parser.parse_args(arguments)
    rows = {name: run(name, targets[name], options) for name in options.names}
    columns = (*COLUMNS, "found") if options.calibrate else COLUMNS
    print(f"\n{'':20}" + "".join(f"{column:>10}" for column in columns))
    for name, counts in rows.items():
        print(f"{name:20}" + "".join(f"{counts[column]:>10}" for column in columns))
    print(f"Offline search: {options.seconds:g} s for each mutant that passed.")
    return int(any(counts["missed"] for counts in rows.values()))


if __name__ == "__main__":
    sys.exit(main())
