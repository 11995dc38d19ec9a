"""A widget that asks for a prediction and refutes each wrong answer with a run."""

from html import escape
from typing import Any

from consensus_book.questions.catalog import QUESTIONS
from consensus_book.questions.question import (
    Choice,
    Misconception,
    NumericQuestion,
    PointAndClickQuestion,
    Question,
)
from consensus_lab.model.run import Run
from consensus_lab.viz.scene.compression import pack
from consensus_lab.viz.scene.enabled_events import tabulate_enabled_events
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.base import BaseWidget


class Predict(BaseWidget):
    """A question whose answer is revealed after the reader guesses and rates their confidence.

    Parameters
    ----------
    name : str
        A key of `consensus_book.questions.catalog.QUESTIONS`.

    Examples
    --------
    >>> Predict("any-rule")
    Predict('any-rule')
    """

    kind = "predict"
    needs = ("decompress", "figure")

    def __init__(self, name: str) -> None:
        if name not in QUESTIONS:
            raise ValueError(f"unknown question {name!r}; choose from {', '.join(QUESTIONS)}")
        self._question = QUESTIONS[name]
        super().__init__(payload=_encode_question(self._question))

    def __repr__(self) -> str:
        return f"Predict({self._question.name!r})"

    @property
    def fallback_html(self) -> str:
        """The question as HTML, with its answer in a collapsed section."""
        question = self._question
        choices = question.choices if isinstance(question, Question) else ()
        items = "".join(f"<li>{escape(choice.text)}</li>" for choice in choices)
        answer = f"<b>{escape(question.answer)}</b> {escape(question.why)}"
        return (
            f'<div class="admonition tip"><p class="admonition-title">Predict</p><p>{escape(question.prompt)}</p>'
            f"{items and f'<ul>{items}</ul>'}</div>"
            f"<details><summary>Answer</summary><p>{answer}</p></details>"
        )

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}


def _encode_question(question: Question | NumericQuestion | PointAndClickQuestion) -> dict[str, Any]:
    """Return the JSON payload for a question."""
    beliefs = {belief.name: belief for belief in question.misconceptions}
    runs = {name: build_refutation_scene(belief.run, belief) for name, belief in beliefs.items()}
    data = {
        "version": 1,
        "name": question.name,
        "ask": question.prompt,
        "why": question.why,
        "opens": question.has_spoiler,
    }
    match question:
        case Question():
            data["choices"] = [encode_choice(choice) for choice in question.choices]
        case NumericQuestion():
            data["amount"] = {
                "exact": question.exact, "most": question.maximum, "near": question.tolerance, "unit": question.unit,
                "wrong": question.wrong.name,
            }  # fmt: skip
        case PointAndClickQuestion():
            run = question.make_run()
            runs[""] = build_scene(run, "Where is it?", valencies=False) | {"next": tabulate_enabled_events(run)}
            data["place"] = {
                "kind": question.kind, "right": question.right, "answer": question.answer,
                "step": question.step % (len(run) + 1),
                "wrong": [[number, encode_choice(choice)] for number, choice in question.wrong.items()],
            }  # fmt: skip
    data["beliefs"] = {
        name: {"belief": b.belief, "why": b.why, "step": get_initial_step(b)} for name, b in beliefs.items()
    }
    return data | {"packed": pack(runs)}


def build_refutation_scene(run: Run, misconception: Misconception) -> dict[str, Any]:
    """Build the scene for a run that refutes a misconception."""
    return build_scene(run, "A counterexample", properties=misconception.properties or None) | {
        "next": tabulate_enabled_events(run)
    }


def get_initial_step(misconception: Misconception) -> int:
    """Return the step at which a misconception's run opens, resolving negative indices."""
    return misconception.step % (len(misconception.run) + 1)


def encode_choice(choice: Choice) -> dict[str, str | None]:
    """Convert an answer choice to JSON."""
    return {"text": choice.text, "why": choice.why, "wrong": choice.wrong.name if choice.wrong else None}
