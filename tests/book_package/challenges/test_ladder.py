"""For every challenge, the starter fails and the reference solution and assembled puzzle pass."""

import pytest

from consensus_book.exercises import CATALOG as EXERCISES
from consensus_book.exercises.challenges import CHALLENGES, LADDER
from consensus_book.exercises.exercise.handlers import load_namespace
from consensus_lab.widgets.dispatch import handle_request

every_challenge = pytest.mark.parametrize("challenge", LADDER, ids=list(CHALLENGES))
every_puzzle = pytest.mark.parametrize(
    "challenge", [challenge for challenge in LADDER if challenge.puzzle], ids=lambda challenge: challenge.name
)


def check(challenge, **message):
    reply = handle_request({"type": "challenge", "challenge": challenge.name} | message)
    assert "check" in reply, reply
    return reply["check"]


def test_challenge_and_exercise_ids_are_distinct():
    assert len(CHALLENGES) == len(LADDER) and not CHALLENGES.keys() & EXERCISES.keys()


@every_challenge
def test_starter_fails_with_counterexample_and_hint(challenge):
    result = check(challenge, code=challenge.starter)
    assert (
        result["kind"] in ("broken", "never") and result["hint"] and result["stage"]["entries"] and not result["scores"]
    )


@every_challenge
def test_solution_passes_with_best_scores(challenge):
    result = check(challenge, code=challenge.solution)
    assert result["kind"] == "passed", result
    assert [score["name"] for score in result["scores"]] == ["messages", "delays", "disk"]
    assert all(score["yours"] == score["best"] for score in result["scores"])


@every_puzzle
def test_assembled_puzzle_matches_solution(challenge):
    code = challenge.puzzle.assemble([list(entry) for entry in challenge.puzzle.solution])
    lines, reference = ([*filter(None, text.splitlines())] for text in (code, challenge.solution))
    assert lines == reference[: len(lines)] and code.count("\nclass ") == challenge.solution.count("\nclass ") - (
        len(lines) < len(reference)
    )


def test_assembled_puzzle_passes():
    puzzle = CHALLENGES["two_voices"].puzzle
    result = check(CHALLENGES["two_voices"], lines=[list(entry) for entry in puzzle.solution])
    assert result["kind"] == "passed" and result["code"].startswith(puzzle.given)


@every_puzzle
def test_every_distractor_fails(challenge):
    puzzle = challenge.puzzle
    for distractor in challenge.distractors:
        swapped = {puzzle.pieces.index(distractor.line): puzzle.pieces.index(distractor.wrong)}
        code = puzzle.assemble([(swapped.get(piece, piece), depth) for piece, depth in puzzle.solution])
        result = challenge.create_grader(load_namespace(code, challenge.name)[challenge.class_name], code=code).resume()
        assert result.kind in ("broken", "never") and result.hint, distractor
