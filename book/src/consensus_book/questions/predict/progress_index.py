"""An index of the questions and exercises on each page, used to track the reader's progress."""

from collections.abc import Iterable
from typing import Any

from consensus_book.exercises.challenges import LADDER
from consensus_book.exercises.challenges.challenge import Challenge
from consensus_book.questions.catalog import CHAPTERS, EXERCISES, MISCONCEPTIONS_BY_CHAPTER, TITLES
from consensus_book.questions.learning_goals import QUIZZES
from consensus_book.questions.question import (
    NumericQuestion,
    PointAndClickQuestion,
    Question,
    QuizQuestion,
)


def build_progress_index() -> list[dict[str, Any]]:
    """List the tasks on each page as JSON, in reading order.

    The ``ends`` key is true if the page ends with a review, which marks the page as read.
    """
    chapters = [
        _encode_page(
            page,
            TITLES[page],
            questions=questions,
            exercises=EXERCISES.get(page, ()),
            ends=page in MISCONCEPTIONS_BY_CHAPTER,
        )
        for page, questions in CHAPTERS.items()
    ]
    return [
        _encode_page("pretest", "Pretest", test=QUIZZES["pretest"]),
        *chapters,
        _encode_page("exercises", "More exercises", exercises=EXERCISES["exercises"]),
        _encode_page("ladder", "Challenges", challenges=LADDER),
        _encode_page("posttest", "Posttest", test=QUIZZES["posttest"]),
    ]


def _encode_page(
    page: str,
    title: str,
    questions: Iterable[Question | NumericQuestion | PointAndClickQuestion] = (),
    exercises: Iterable[str] = (),
    challenges: Iterable[Challenge] = (),
    test: Iterable[QuizQuestion] = (),
    ends: bool = False,
) -> dict[str, Any]:
    return {
        "page": page, "title": title, "questions": [task.name for task in questions], "exercises": list(exercises),
        "challenges": [task.name for task in challenges], "test": [task.name for task in test], "ends": ends,
    }  # fmt: skip
