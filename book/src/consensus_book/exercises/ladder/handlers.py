"""Grade a challenge submission, given as code or as the ordered lines of a Parsons problem."""

from consensus_book.exercises.challenges import CHALLENGES
from consensus_book.exercises.challenges.grader import ChallengeOutcome
from consensus_book.exercises.exercise.handlers import load_namespace, outcome_to_json, run_grader
from consensus_book.exercises.grader import Grader
from consensus_book.exercises.submission import find_last_protocol
from consensus_lab.model.errors import ProtocolError
from consensus_lab.viz._types import JsonObject
from consensus_lab.widgets.dispatch import Context, handler
from consensus_lab.widgets.parsing import read_code


@handler("challenge")
def handle_challenge(request: JsonObject, _context: Context) -> JsonObject:
    """Grade a submission. The reply extends an exercise reply with a hint, scores, the solution and the code."""
    name = request.get("challenge")
    challenge = CHALLENGES.get(name) if isinstance(name, str) else None
    if challenge is None:
        raise ProtocolError(f"unknown challenge {name!r}")
    if "lines" in request:
        if challenge.puzzle is None:
            raise ProtocolError(f"{name} is not a puzzle; send 'code' instead of 'lines'")
        code = challenge.puzzle.assemble(request["lines"])
    else:
        code = read_code(request)

    def create_grader() -> Grader:
        namespace = load_namespace(code, name)
        return challenge.create_grader(find_last_protocol(namespace), namespace, code)

    def to_json(result: ChallengeOutcome) -> JsonObject:
        scores = [
            {"name": score.name, "yours": score.yours, "best": score.best, "why": score.why} for score in result.scores
        ]
        solution = challenge.solution if result.passed else None
        return outcome_to_json(result) | {"hint": result.hint, "scores": scores, "solution": solution}

    reply = run_grader(create_grader, (name, code), code, request, to_json)
    return {"check": reply | {"code": code}}
