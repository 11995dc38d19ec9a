"""What every listing must do, checked against the cells of the notebooks."""

import pytest

from consensus_book.catalog import LISTINGS
from consensus_lab.widgets.payloads import get_main_scene
from tests.book_package.chapters.listings.cells import check_listing, edit_listing, read_listing, send

every_listing = pytest.mark.parametrize("name", LISTINGS)


@pytest.mark.ci
@every_listing
def test_the_printed_code_fails_exactly_the_requirements_that_name_a_failure(name):
    result, failures = check_listing(name), [requirement.known_failure for requirement in LISTINGS[name].requirements]
    assert [status == "violated" for status, _ in result["lines"]] == list(map(bool, failures))
    assert (result["kind"] == "violated") == any(failures)
    assert result["comparison"].startswith("This is what the text describes") == any(failures)
    assert all(failure in result["comparison"] for failure in failures)


@pytest.mark.ci
@every_listing
def test_the_run_shows_the_code_and_can_be_forked(name):
    stage = check_listing(name)["stage"]
    assert stage["open"]["step"] == stage["entries"][0]["step"]
    scene = get_main_scene(stage["entries"][0])
    assert scene["code"] and len(stage["entries"][0]["fields"]) == len(stage["roles"]) == len(scene["names"])
    inner = {"type": "continue", "run": scene["run"], "at": len(scene["steps"]) - 1, "seed": 1}
    fork = send({"type": "with", "exercise": name, "code": read_listing(name), "request": inner})["scene"]
    assert fork["run"]["events"][: inner["at"]] == scene["run"]["events"][:-1]
    assert {prop["name"] for prop in fork["properties"]} >= {prop["name"] for prop in scene["properties"]}


@pytest.mark.ci
def test_a_pass_of_raft_says_that_it_is_not_a_proof():
    result = check_listing("Voter")
    text = " ".join([result["why"], *(line for _, line in result["lines"])])
    assert result["kind"] == "passed" and "not a proof" in text and "every schedule" not in text
    assert "This edit is safe" not in text


@every_listing
def test_a_renamed_class_is_an_error_that_names_it(name):
    result = check_listing(name, f"class {name}(", "class Mine(")
    assert result["kind"] == "error" and f"named {name}" in result["why"]


@every_listing
def test_suggestions_are_short_questions_that_change_the_code(name):
    suggestions = LISTINGS[name].suggestions
    advice = f"in its listings.py, give {name} two or three suggestions, each a question of up to 60 characters"
    assert 2 <= len(suggestions) <= 3, advice
    for suggestion in suggestions:
        assert suggestion.question.endswith("?") and len(suggestion.question) <= 60, advice
        assert edit_listing(name, suggestion.old, suggestion.new) != read_listing(name)
