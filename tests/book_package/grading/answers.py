"""Read the exercises' solutions, and grade code as a notebook or the editor does."""

import re
from dataclasses import replace

from consensus_book.catalog import LISTINGS
from consensus_book.editor_requests import find_target
from consensus_book.exercises import CATALOG
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book.variables import read_cells

CODE = re.compile(r"^```python\n(.*?)^```$", re.MULTILINE | re.DOTALL)
# The exercise that is quickest to pass, with a wrong and a right answer, for tests of what surrounds the graders.
EXERCISE = "single_coordinator"
WRONG = CATALOG[EXERCISE].starter
RIGHT = WRONG.replace("broadcast(Final(value))", "send(0, Ask(value))").replace(
    "pass  # nobody sends this yet", "self.value = self.value or value; self.broadcast(Final(self.value))"
)


def read_solution(name):
    """Return the code in an exercise's solution."""
    return "\n".join(CODE.findall(CATALOG[name].solution))


def read_listing(name):
    """Return the code of a listing, as its chapter prints it."""
    sources = (cell.source for cell in read_cells(LISTINGS[name].chapter) if cell.cell_type == "code")
    (code,) = (source for source in sources if re.search(rf"^class {name}\(", source, re.MULTILINE))
    return code


def load_namespace(code, name):
    """Execute `code` as the editor of the named exercise or listing would, and return its globals."""
    return find_target(name).load(code).namespace


def grade_protocol(name, protocol, names, case=None):
    """Grade a protocol against an exercise or one of its cases, stopping at the first violation."""
    exercise = CATALOG[name]
    if case is not None:
        exercise = replace(exercise, cases=(exercise.cases[case],))
    return exercise.check(protocol, names)


def grade(name, code, case=None):
    names = load_submission(code)
    return grade_protocol(name, find_last_protocol(names, ignored=["Customer"]), names, case)


def check_code(code, exercise="hand_over", **options):
    return handle_request({"type": "check", "exercise": exercise, "code": code, **options})["check"]
