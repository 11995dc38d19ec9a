"""The widget for the pretest and the posttest."""

from html import escape
from typing import Any

from consensus_book.questions.learning_goals import LEARNING_GOALS, QUIZZES, LearningGoal
from consensus_book.questions.question import QuizQuestion
from consensus_lab.widgets.base import BaseWidget

TITLES = {"pretest": "Pretest", "posttest": "Posttest"}


class Quiz(BaseWidget):
    """A ten-question quiz that is graded at the end. Answers are stored only in the reader's browser.

    Parameters
    ----------
    name : {"pretest", "posttest"}
        Which quiz to show. Both cover the same learning goals with different questions.

    Examples
    --------
    >>> Quiz("pretest")
    Quiz('pretest': 10 questions)
    """

    kind = "quiz"
    needs = ("predict",)  # for its stylesheet

    def __init__(self, name: str) -> None:
        if name not in QUIZZES:
            raise ValueError(f"unknown quiz {name!r}; choose from {', '.join(QUIZZES)}")
        self._questions = QUIZZES[name]
        questions = [_encode_question(question, goal) for question, goal in zip(self._questions, LEARNING_GOALS)]
        super().__init__(payload={"version": 1, "name": name, "title": TITLES[name], "questions": questions})

    def __repr__(self) -> str:
        return f"Quiz({self.payload['name']!r}: {len(self._questions)} questions)"

    @property
    def fallback_html(self) -> str:
        """The questions as HTML, with the answers in a collapsed section."""
        questions = "".join(
            f"<li>{escape(question.prompt)}<ul>{_format_choices(question)}</ul></li>" for question in self._questions
        )
        answers = "".join(
            f"<li><b>{escape(question.answer)}</b> {escape(question.why)}</li>" for question in self._questions
        )
        return f"<ol>{questions}</ol><details><summary>Answers</summary><ol>{answers}</ol></details>"

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}


def _format_choices(question: QuizQuestion) -> str:
    return "".join(f"<li>{escape(choice.text)}</li>" for choice in question.choices)


def _encode_question(question: QuizQuestion, goal: LearningGoal) -> dict[str, Any]:
    choices = [
        {"text": c.text, "why": "", "correct": c.correct, "wrong": c.misconception and c.misconception.name}
        for c in question.choices
    ]
    return {
        "name": question.name, "idea": goal.text, "where": f"{goal.page}.html", "ask": question.prompt,
        "why": question.why,
        "choices": choices,
    }  # fmt: skip
