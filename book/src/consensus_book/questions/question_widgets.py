"""Widgets that ask questions: predictions and the final quiz."""

from dataclasses import asdict
from html import escape
from typing import Any

from consensus_book.chapters.posttest import POSTTEST
from consensus_book.question_catalog import QUESTIONS
from consensus_book.questions.question import (
    Choice,
    Illustration,
    PointAndClickQuestion,
    Question,
    QuizQuestion,
)
from consensus_lab.viz.scene.compression import pack
from consensus_lab.widgets import Figure
from consensus_lab.widgets.base import BaseWidget


class _TextWidget(BaseWidget):
    """A widget whose static fallback has no image."""

    bundle = "book"

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping."""
        return {}


class Predict(_TextWidget):
    """A question whose answer is revealed after the reader guesses. A run refutes each wrong answer.

    Parameters
    ----------
    name : str
        A key of `consensus_book.catalog.QUESTIONS`.

    Examples
    --------
    >>> Predict("any-rule")
    Predict('any-rule')
    """

    kind = "predict"

    def __init__(self, name: str) -> None:
        if name not in QUESTIONS:
            raise ValueError(f"unknown question {name!r}; choose from {', '.join(QUESTIONS)}")
        self._question = QUESTIONS[name]
        super().__init__(payload=_encode_prediction(self._question))

    def __repr__(self) -> str:
        return f"Predict({self._question.name!r})"

    @property
    def fallback_html(self) -> str:
        """The question as HTML, with its answer in a collapsed section."""
        question = self._question
        choices = _format_choices(question) if isinstance(question, Question) else ""
        return (
            f'<div class="admonition tip"><p class="admonition-title">Predict</p><p>{escape(question.prompt)}</p>'
            f"{choices}</div><details><summary>Answer</summary>"
            f"<p><b>{escape(question.answer)}</b> {escape(question.why)}</p></details>"
        )


class Quiz(_TextWidget):
    """The final quiz, which is graded at the end. Answers are stored only in the reader's browser.

    Examples
    --------
    >>> Quiz()
    Quiz(10 questions)
    """

    kind = "quiz"

    def __init__(self) -> None:
        super().__init__(payload={"version": 1, "questions": list(map(asdict, POSTTEST))})

    def __repr__(self) -> str:
        return f"Quiz({len(POSTTEST)} questions)"

    @property
    def fallback_html(self) -> str:
        """The questions as HTML, with the answers in a collapsed section."""
        questions = "".join(f"<li>{escape(item.prompt)}{_format_choices(item)}</li>" for item in POSTTEST)
        answers = "".join(f"<li><b>{escape(item.answer)}</b> {escape(item.why)}</li>" for item in POSTTEST)
        return f"<ol>{questions}</ol><details><summary>Answers</summary><ol>{answers}</ol></details>"


def _format_choices(question: Question | QuizQuestion) -> str:
    return f"<ul>{''.join(f'<li>{escape(choice.text)}</li>' for choice in question.choices)}</ul>"


def _encode_prediction(question: Question | PointAndClickQuestion) -> dict[str, Any]:
    figures = {belief.name: _encode_figure(belief, "A counterexample") for belief in question.misconceptions}
    data: dict[str, Any] = {
        "version": 1,
        "name": question.name,
        "prompt": question.prompt,
        "why": question.why,
        "beliefs": {belief.name: belief.belief for belief in question.misconceptions},
    }
    match question:
        case Question():
            data["choices"] = [_encode_choice(choice) for choice in question.choices]
        case PointAndClickQuestion():
            figures[""] = _encode_figure(question.illustration, "Where is it?")
            figures[""]["entries"][0]["seeds"][0][0].pop("majorities", None)  # An outline would give the answer away.
            data["selection"] = {
                "kind": question.kind, "correct": question.correct, "answer": question.answer,
                "wrong": [[number, _encode_choice(choice)] for number, choice in question.wrong.items()],
            }  # fmt: skip
    return data | {"packed": pack(figures)}


def _encode_figure(illustration: Illustration, title: str) -> dict[str, Any]:
    figure = Figure(illustration.run, title, **illustration.options)
    figure.close()  # It's never displayed by itself.
    return figure.payload


def _encode_choice(choice: Choice) -> dict[str, Any]:
    wrong = choice.wrong.name if choice.wrong else None
    return {"text": choice.text, "correct": wrong is None, "wrong": wrong, "why": choice.why}
