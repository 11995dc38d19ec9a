"""The answers in readers' browsers still belong to a question, and still get the grade that they got.

``saved_answers.json`` is the localStorage of a browser that answered every question in the book of commit 23cab2dd.
"""

import json
from pathlib import Path

import pytest

from consensus_book.widgets import Predict, Quiz

STORAGE = json.loads(Path(__file__).with_name("saved_answers.json").read_text(encoding="utf-8"))
QUIZ = json.loads(STORAGE["consensus-lab quiz"])
PREDICTIONS = json.loads(STORAGE["consensus-lab predictions"])
FIX = "readers' answers are stored by name and position, so restore the question's name and the order of its choices"


@pytest.mark.parametrize("name", QUIZ)
def test_saved_quiz_answer_keeps_its_grade(name: str) -> None:
    questions = {question["name"]: question for question in Quiz().payload["questions"]}
    assert name in questions, FIX
    grades = [choice["correct"] for choice in questions[name]["choices"]] + [False]  # The last is "I don't know".
    assert grades[QUIZ[name]["answer"]] == QUIZ[name]["correct"], FIX


@pytest.mark.ci
@pytest.mark.parametrize("name", PREDICTIONS)
def test_saved_prediction_keeps_its_grade(name: str) -> None:
    question, answer = Predict(name).payload, PREDICTIONS[name]["answer"]
    if "selection" in question:
        is_correct = answer in question["selection"]["correct"]
    else:
        is_correct = question["choices"][answer]["correct"]
    assert is_correct == PREDICTIONS[name]["correct"], FIX
