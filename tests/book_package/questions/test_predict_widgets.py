"""Tests for the payloads and static output of the question widgets."""

import re

import pytest

from consensus_book.question_catalog import QUESTIONS
from consensus_book.widgets import Predict, Quiz
from consensus_lab import Run
from consensus_lab.widgets.compression import unpack
from consensus_lab.widgets.payloads import get_main_scene


def render_html(widget):
    data, _ = widget._repr_mimebundle_()
    assert set(data) >= {"text/plain", "text/html"} and "image/svg+xml" not in data
    return data["text/html"]


@pytest.mark.ci
@pytest.mark.parametrize("name", QUESTIONS)
def test_each_misconception_has_a_narrated_figure_that_opens_on_its_last_moment(name):
    payload = Predict(name).payload
    figures = unpack(payload["packed"])
    assert set(payload["beliefs"]) == set(figures) - {""}
    for figure in map(figures.get, payload["beliefs"]):
        [[moments]], [entry] = figure["moments"], figure["entries"]
        assert figure["open"]["step"] == moments[-1]["k"] > 0
        assert all(moment["text"] and len(moment["focus"]["messages"]) <= 3 for moment in moments)
        Run.from_object(get_main_scene(entry)["run"])


def test_majority_is_drawn_in_the_refutation_but_not_in_the_question():
    figures = unpack(Predict("when-is-it-settled").payload["packed"])
    drawn = {name for name, figure in figures.items() if "majorities" in get_main_scene(figure["entries"][0])}
    assert drawn == {"settled-when-decided"}


def test_static_question_collapses_answer():
    page = render_html(Predict("two-clicks"))
    box, _, details = page.partition("<details>")
    assert 'class="admonition tip"' in box and "What do the two people see?" in box
    assert box.count("<li>") == 3 and "the same answer" not in re.sub("<script.*?</script>", "", box)
    assert "the same answer" in details and details.endswith("</details></div>")


def test_rejects_unknown_question():
    with pytest.raises(ValueError, match="unknown question 'why'; choose from two-clicks"):
        Predict("why")


def test_static_quiz_collapses_answers():
    questions, _, answers = render_html(Quiz()).partition("<details>")
    assert questions.count("<ul>") == answers.count("<li>") == 10
