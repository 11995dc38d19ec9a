"""List the answers that the book and its graders give: ``python -m tests.answers.record [SECTION ...]``.

This updates the named sections of ``answers.txt``, such as ``page:03_flp``, or by default all of them. It also removes
those that no longer exist. A section is a page, an exercise, a listing or a template of the playground, and it has one
line for each of these:

- a search, with each property's verdict, the length of its counterexample and, if it is complete, its size;
- a widget that shows runs, with a digest of their events;
- an outcome of a grader.

Only public names are used, so that the same record can be made before and after a change to the model or the checker.
"""

import argparse
import hashlib
import json
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import redirect_stdout
from functools import wraps
from pathlib import Path
from unittest.mock import patch

import consensus_lab
from consensus_book.catalog import CATALOG, LISTINGS
from consensus_book.grading.playground import TEMPLATE_SETTINGS, TEMPLATES, read_template
from consensus_book.worker import handle_request_json
from consensus_lab import FuzzResult, StateGraph, explore, fuzz, verdict
from consensus_lab.checker.fuzzing.fuzz import search_randomly
from consensus_lab.model.values.text import format_count, show
from tests.book.variables import PAGES, read_cells
from tests.book_package.grading.answers import read_listing, read_solution
from tools.cells import run_cell
from tools.notebooks import BOOK
from tools.payloads import decompress_payloads, iter_widgets

FILE = Path(__file__).with_name("answers.txt")
COMMAND = "python -m tests.answers.record"
RUN_START = re.compile(r'\{"format": ?"consensus-lab run"')
SECTIONS = [
    *(f"page:{page}" for page in PAGES),
    *(f"exercise:{name}" for name in CATALOG),
    *(f"listing:{name}" for name in LISTINGS),
    *(f"template:{name}" for name in TEMPLATES),
]


def describe_search(name, found):
    """Describe what `explore`, `verdict` or `fuzz` returned."""
    report = found.results
    proposals = " ".join(f"{node}:{show(value)}" for node, value in report.system.proposals.items())
    rows = [f"{row.name} {row.status}" + (f" in {len(row.run)}" if row.run else "") for row in report]
    if isinstance(found, StateGraph):
        size = f"{len(found):,} configurations" if found.complete else "incomplete"
    else:
        size = "sampled" if isinstance(found, FuzzResult) or "random" in report.coverage else report.coverage
    return " | ".join([name, report.scope.removesuffix(f"; {report.coverage}"), proposals, ", ".join(rows), size])


def log_searches(lines):
    """Make each search of the book add its description to `lines`. This can't be undone."""

    def log(name, search):
        @wraps(search)
        def logged(*arguments, **options):
            found = search(*arguments, **options)
            lines.append(describe_search(name, found))
            return found

        return logged

    modules = [consensus_lab, *(module for name, module in sys.modules.items() if name.startswith("consensus_book."))]
    searches = [(search.__name__, search) for search in (explore, verdict, fuzz)]
    for name, search in *searches, ("fuzz", search_randomly):  # The graders call the latter.
        for module in modules:
            if vars(module).get(search.__name__) is search:
                setattr(module, search.__name__, log(name, search))


def describe_widgets(cell):
    """Describe the runs of each widget in a cell's stored output, which nbval checks against the code."""
    for output in cell.get("outputs", ()):
        for widget, payload in iter_widgets(output.get("data", {}).get("text/html", "")):
            text = decompress_payloads(json.dumps(payload))
            if runs := [json.JSONDecoder().raw_decode(text, match.start())[0] for match in RUN_START.finditer(text)]:
                schedules = [run["events"] for run in runs]
                size = f"{format_count(len(runs), 'run')}, {sum(map(len, schedules))} events"
                digest = hashlib.sha256(json.dumps(schedules).encode()).hexdigest()[:8]
                yield f"{widget} | {runs[0]['system']['protocol']} | {size} | {digest}"


@patch("consensus_book.claims.CHECK_CLAIMS", True)
def run_page(page, lines):
    namespace = {"__name__": "__main__", "display": lambda *objects: None}
    for cell in read_cells(page):
        if cell.cell_type == "code":
            run_cell(cell.source, cell.id, namespace)
    lines += [line for cell in read_cells(page) for line in describe_widgets(cell)]


def grade(label, lines, **request):
    """Check code as the editor does, but without a time limit, so that the outcome is the same on every machine."""
    result = json.loads(handle_request_json(json.dumps({"type": "check", **request})))["check"]
    lines.append(f"{label} | {result['kind']} | {result['headline']}")


def run_exercise(name, lines):
    starter = CATALOG[name].starter
    grade("starter", lines, exercise=name, code=starter)
    grade("solution", lines, exercise=name, code=f"{starter}\n\n{read_solution(name)}")


def run_listing(name, lines):
    listing, original = LISTINGS[name], read_listing(name)
    edits = {"as printed": original} | {edit.name: edit.apply(original) for edit in listing.suggestions}
    for label, code in edits.items():
        grade(label, lines, exercise=name, code=code, original=original)


def run_template(name, lines):
    grade("template", lines, exercise="playground", code=read_template(name), system=TEMPLATE_SETTINGS.get(name))


def print_section(section):
    kind, name = section.split(":")
    run = {"page": run_page, "exercise": run_exercise, "listing": run_listing, "template": run_template}[kind]
    lines = []
    log_searches(lines)
    with redirect_stdout(sys.stderr):
        run(name, lines)
    print(*dict.fromkeys(lines), sep="\n")


def compute_answers(section):
    """Return the lines of a section. It gets a new interpreter, because the book caches some searches."""
    command = [sys.executable, "-X", "utf8", "-m", "tests.answers.record", "--print", section]
    process = subprocess.run(command, cwd=BOOK.parent, capture_output=True, encoding="utf-8")
    if process.returncode:
        raise RuntimeError(f"{section} must run without errors, got:\n{process.stderr[-2_000:]}")
    return process.stdout.strip().splitlines()


def read_answers():
    """Return the recorded lines of each section."""
    blocks = (block.splitlines() for block in FILE.read_text(encoding="utf-8").split("\n\n"))
    return {heading.strip("[]"): lines for heading, *lines in blocks}


def update_answers(sections):
    """Record some sections again, and keep the others that still exist."""
    answers = read_answers()
    with ThreadPoolExecutor(2) as pool:
        answers.update(zip(sections, pool.map(compute_answers, sections)))
    blocks = ["\n".join([f"[{section}]", *answers[section]]) for section in SECTIONS if section in answers]
    FILE.write_text("\n\n".join(blocks) + "\n", encoding="utf-8")


def main():
    parser = argparse.ArgumentParser(COMMAND, description="Record the answers that the book and its graders give.")
    parser.add_argument(
        "sections", nargs="*", metavar="SECTION", help="such as page:02_voting; by default, all of them"
    )
    parser.add_argument("--print", choices=SECTIONS, metavar="SECTION", help="print a section instead of recording it")
    options = parser.parse_args()
    if options.print:
        print_section(options.print)
        return
    known = {*SECTIONS, *read_answers()}
    for section in options.sections:
        if section not in known:
            parser.error(f"SECTION must be one of {', '.join(SECTIONS)}, got {section!r}")
    update_answers([section for section in SECTIONS if section in options.sections or not options.sections])


if __name__ == "__main__":
    main()
