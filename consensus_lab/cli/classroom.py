"""The ``grade`` and ``starters`` commands."""

import argparse
import json
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path

from consensus_book.exercises.challenges import CHALLENGES
from consensus_lab.cli.commands import EXIT_FAILED, EXIT_OK, load_stage
from consensus_lab.cli.grading import Grade, grade_file
from consensus_lab.cli.report import format_grade, format_junit, format_summary
from consensus_lab.cli.solutions import (
    Gradable,
    describe_unknown_exercise,
    find_exercises_file,
    find_solutions,
    load_exercises,
    render_starter,
)
from consensus_lab.model.errors import ProtocolError


def run_grade(options: argparse.Namespace) -> int:
    """Grade every solution in the given folders and print a report."""
    if options.pages:
        load_stage()  # fail early if the widget dependencies are missing
    jobs = [job for path in options.solutions for job in _create_jobs(Path(path), options)]
    grades = []
    with ThreadPoolExecutor(options.processes) as executor:  # each thread waits on one grading subprocess
        for grade in executor.map(lambda job: job(), jobs):
            grades.append(grade)
            if not options.json:
                print(format_grade(grade), file=options.output, flush=True)
    if options.json:
        print(json.dumps([asdict(grade) for grade in grades], ensure_ascii=False), file=options.output)
    else:
        print(format_summary(grades), file=options.output)
    if options.junitxml:
        Path(options.junitxml).write_text(format_junit(grades), encoding="utf-8")
    return EXIT_OK if all(grade.passed for grade in grades) else EXIT_FAILED


def run_starters(options: argparse.Namespace) -> int:
    """Write a starter file for each exercise, skipping files that exist."""
    folder = Path(options.folder)
    catalog = load_exercises(options.exercises or find_exercises_file(folder))
    for name in options.names or [name for name in catalog if (name in CHALLENGES) == options.ladder]:
        if name not in catalog:
            raise ProtocolError(describe_unknown_exercise(name, catalog))
        file = folder / f"{name}.py"
        if file.exists():
            print(f"{file} already exists", file=options.output)
            continue
        folder.mkdir(parents=True, exist_ok=True)
        file.write_text(render_starter(catalog[name]), encoding="utf-8")
        print(file, file=options.output)
    return EXIT_OK


def _create_jobs(path: Path, options: argparse.Namespace) -> list[Callable[[], Grade]]:
    """Return a grading job for each solution under `path`."""
    files = find_solutions(path)
    exercises_file = Path(options.exercises) if options.exercises else find_exercises_file(files[0].parent)
    catalog = load_exercises(exercises_file)
    pages = options.pages and Path(options.pages)
    return [
        lambda file=file: _grade_by_filename(file, catalog, exercises_file, options.seconds, pages) for file in files
    ]


def _grade_by_filename(
    file: Path, catalog: Mapping[str, Gradable], exercises_file: Path | None, seconds: float, pages: Path | None
) -> Grade:
    if file.stem in catalog:
        return grade_file(file, catalog[file.stem], exercises_file, seconds, pages)
    message = describe_unknown_exercise(file.stem, catalog)
    return Grade(str(file), file.stem, "not an exercise", "unknown", message, message)
