"""The playground checks the system and the properties in the reader's code, and explains the mistakes in them."""

import pytest

from consensus_book.grading.playground import read_template
from consensus_lab.widgets.payloads import get_main_scene
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book.variables import read_cells
from tests.book_package.grading.answers import check_code

IMPORTS = "from consensus_lab import *\n"
COORDINATOR = IMPORTS + read_template("coordinator")


def read_example(*more):
    """Return the page's two-phase commit, followed by the cells that start with some words."""
    cells = ["".join(cell["source"]) for cell in read_cells("your_protocol")]
    starts = "class Prepare(", "def outcomes(", *more
    return IMPORTS + "\n".join(next(cell for cell in cells if cell.startswith(start)) for start in starts) + "\n"


def check(code, **options):
    return check_code(code, "playground", **options)


@pytest.mark.parametrize("form", [{}, {"n": 5, "crashes": 1}, {"network": "lossy", "losses": 1}])
def test_two_phase_commit_passes_whatever_the_form_says(form):
    result = check(read_example(), system=form)
    assert result["kind"] == "passed" and result["has_own_system"] and "class_name" not in result
    assert result["why"].startswith("Coordinator and Database, 3 nodes, reliable network, no crashes")


def test_fork_has_the_system_and_the_properties_of_the_code():
    code = read_example() + "system = system.replace(crashes=1, names=['Boss', 'Orders', 'Stock'])"
    result = check(code)
    assert "Finishes" in result["headline"]
    run = get_main_scene(result["stage"]["entries"][0])["run"]
    fork = {"type": "extend", "run": run, "at": 0, "event": {"kind": "crash", "node": 2}}
    scene = handle_request({"type": "with", "exercise": "playground", "code": code, "request": fork})["scene"]
    assert scene["names"] == ["Boss", "Orders", "Stock"]
    assert {"Atomic", "Finishes"} <= {prop["name"] for prop in scene["properties"]}


def test_fork_checks_the_custom_property():
    editor = {"exercise": "playground", "code": COORDINATOR}
    editor["property"] = "never(lambda c: c[0].decided == 'red', name='mine'), sometimes(lambda c: c.decisions)"
    run = get_main_scene(check_code(**editor)["stage"]["entries"][0])["run"]
    fork = {"type": "extend", "run": run, "at": 0, "event": {"kind": "propose", "node": 0, "value": "red"}}
    scene = handle_request({"type": "with", **editor, "request": fork})["scene"]
    assert [prop["name"] for prop in scene["properties"]] == ["Agreement", "Validity", "Termination", "mine"]


@pytest.mark.parametrize(
    "text",
    [
        "never(lambda c: c.value)",
        "sometimes(lambda c: c.decisions and c.value)",
        "never(lambda c: c[9].decided)",
        "never(lambda c: exit())",
        "never(lambda a, b: a == b)",
        "always(abs)",
        "always(lambda c: (node for node in c))",
        "never(lambda c: c.crashed), never(lambda c: c.crashed)",
        "never(",
        "never(3)",
        "3",
    ],
)
def test_mistake_in_the_custom_property_is_reported_there(text):
    result = check(COORDINATOR, property=text)
    assert (result["headline"], result["line"], result["is_in_property"]) == ("Error in Custom property", None, True)


@pytest.mark.parametrize(
    ("ending", "text"),
    [
        ("def is_bad(c): return c.value", "never(lambda c: is_bad(c))"),
        ("properties = [never(lambda c: c.value)]", "never(lambda c: c.crashed)"),
    ],
)
def test_mistake_in_the_code_keeps_its_line_beside_a_custom_property(ending, text):
    result = check(COORDINATOR + ending, property=text)
    assert result["line"] == COORDINATOR.count("\n") + 1 and "is_in_property" not in result


def test_property_says_that_the_search_ran_out_of_time():
    result = check(read_template("paxos"), system={"n": 5, "timeouts": 3}, seconds=1e-6)
    assert "search incomplete: out of time; choose fewer nodes or faults" in result["lines"][0][1]


def test_system_may_use_a_protocol_that_the_code_does_not_define():
    result = check(
        IMPORTS + "from consensus_lab import protocols\nsystem = System(protocols.MajorityVote, 2, {0: 1, 1: 2})"
    )
    assert result["headline"] == "Termination is violated" and "A proposes 1, B proposes 2" in result["why"]


def test_advice_names_an_argument_of_the_system():
    result = check(read_example("class Impatient(") + "system = impatient")
    assert result["kind"] == "inconclusive" and "set timeouts=1" in result["lines"][0][1]


@pytest.mark.ci
def test_resumed_search_stays_in_the_system():
    code = read_example("class Insistent(") + "system = insistent"
    for options in {}, {"resume": True}, {"resume": True, "fuzz_only": True}:
        result = check(code, seconds=0.3, **options)
        assert result["can_resume"] and result["why"].startswith("Insistent and Database")


def test_other_value_called_system_leaves_the_choice_to_the_form():
    result = check(COORDINATOR + "system = 'mine'", system={"crashes": 1})
    assert result["headline"] == "Termination is violated" and result["class_name"] == "Coordinator"


def test_custom_property_may_be_about_every_step():
    text = "every_step(lambda before, after: len(after.decisions) >= len(before.decisions))"
    assert check(read_template("coordinator"), property=text)["kind"] == "passed"
    assert check(read_template("coordinator"), property=text.replace(">=", "=="))["kind"] == "violated"


@pytest.mark.parametrize(
    "text",
    [
        "never(lambda a, b: a == b)",
        "sometimes(lambda: True)",
        "at_most_one(lambda a, b: True)",
        "every_step(lambda c: True)",
        "leads_to(lambda c: True, lambda a, b: False)",
        "always(abs)",
    ],
)
def test_condition_that_cannot_be_called_is_the_readers_mistake(text):
    for result in check(COORDINATOR, property=text), check(f"{COORDINATOR}properties = [{text}]"):
        assert result["kind"] == "error" and "The condition of every_step takes two arguments" in result["why"]
        assert "Any other condition takes one" in result["why"]


@pytest.mark.parametrize("text", ["never(lambda c: c.decision)", "leads_to(lambda c: True, lambda c: c.decision)"])
def test_misspelled_attribute_of_a_configuration_gets_a_suggestion(text):
    why = check(COORDINATOR, property=text)["why"]
    assert "'Configuration' object has no attribute 'decision'. Did you mean decisions?" in why


@pytest.mark.parametrize("ending", ["", "system = System(Coordinator, 3)"])
@pytest.mark.parametrize(("name", "fix"), [("propse", "Rename propse"), ("on_propose", "Rename on_"), ("go", "Define")])
def test_missing_propose_is_named(name, fix, ending):
    result = check(COORDINATOR.replace("def propose", f"def {name}") + ending)
    assert result["kind"] == "error" and result["why"].startswith("Coordinator has no propose method")
    assert fix in result["why"]


def test_protocol_that_acts_without_propose_keeps_its_counterexample():
    code = COORDINATOR.replace("def propose(self, value)", "def start(self, value='red')")
    result = check(code)
    assert result["headline"] == "Validity is violated" and "has no propose" in result["why"] and result["stage"]
