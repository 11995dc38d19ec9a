"""Tests for the payloads and static output of the question widgets."""

import json
import re

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.questions.catalog import MISCONCEPTIONS_BY_CHAPTER, QUESTIONS
from consensus_book.widgets import Misconceptions, Overview, Predict, Review
from consensus_lab import Run
from consensus_lab.viz.scene.compression import unpack


def render_html(widget):
    data, _ = widget._repr_mimebundle_()
    assert set(data) >= {"text/plain", "text/html"} and "image/svg+xml" not in data
    return data["text/html"]


@pytest.mark.parametrize("name", QUESTIONS)
def test_question_includes_run_for_each_misconception(name):
    payload = Predict(name).payload
    assert len(json.dumps(payload)) < 15_000
    runs = unpack(payload["packed"])
    assert set(payload["beliefs"]) == set(runs) - {""}
    for name, belief in payload["beliefs"].items():
        assert belief["step"] <= len(runs[name]["steps"])
        Run.from_object(runs[name]["run"])


def test_static_question_collapses_answer():
    page = render_html(Predict("three-and-a-crash"))
    box, _, details = page.partition("<details>")
    assert 'class="admonition tip"' in box and "What do the other two need in order to decide?" in box
    assert box.count("<li>") == 3 and "exactly two left" not in re.sub("<script.*?</script>", "", box)
    assert "exactly two left" in details and details.endswith("</details></div>")


def test_rejects_unknown_question():
    with pytest.raises(ValueError, match="unknown question 'why'; choose from a-winner"):
        Predict("why")


@pytest.mark.parametrize("chapter", MISCONCEPTIONS_BY_CHAPTER)
def test_catalog_includes_run_for_each_misconception(chapter):
    widget = Misconceptions(chapter)
    assert len(json.dumps(widget.payload)) < 40_000
    assert set(unpack(widget.payload["packed"])) == {belief["name"] for belief in widget.payload["beliefs"]}
    page = render_html(widget)
    assert page.count("<li>") == len(MISCONCEPTIONS_BY_CHAPTER[chapter]) and page.endswith("</details></div>")


def test_rejects_chapter_without_misconceptions():
    with pytest.raises(ValueError, match="unknown chapter 'museum'"):
        Misconceptions("museum")


def test_only_closing_review_includes_current_chapter():
    def names(review):
        return {question["name"] for question in review.payload["questions"]}

    opening, closing = Review("paxos"), Review("paxos", closing=True)
    assert opening.payload["many"] == 3 and closing.payload["many"] == 5
    assert names(closing) - names(opening) == {"which-vote", "what-to-forget", "five-proposers", "keep-them-apart"}
    assert "<li>" in render_html(opening) and len(json.dumps(Review("model").payload)) < 20_000


def test_overview_lists_all_questions_and_exercises():
    chapters = Overview().payload["chapters"]
    assert [name for chapter in chapters for name in chapter["questions"]] == list(QUESTIONS)
    assert {name for chapter in chapters for name in chapter["exercises"]} == set(CATALOG)
