"""Widgets for spaced review and the progress overview."""

from html import escape
from typing import Any

from consensus_book.questions.catalog import CHAPTERS
from consensus_book.questions.predict.progress_index import build_progress_index
from consensus_book.questions.question import (
    Question,
)
from consensus_lab.widgets.base import BaseWidget


class Review(BaseWidget):
    """A spaced review of earlier questions, prioritizing those that the reader got wrong.

    Parameters
    ----------
    chapter : str
        The name of the page that shows the review.
    closing : bool
        If true, ask five questions and include this chapter's. Otherwise, ask three from earlier chapters.

    Examples
    --------
    >>> Review("paxos")
    Review('paxos': 3 of 9)
    """

    kind = "review"
    needs = ("predict",)  # for its stylesheet

    def __init__(self, chapter: str, closing: bool = False) -> None:
        pages = list(CHAPTERS)
        if chapter not in pages:
            raise ValueError(f"unknown chapter {chapter!r}; choose from {', '.join(pages)}")
        covered_pages = pages[: pages.index(chapter) + closing]
        questions = [question for page in covered_pages for question in CHAPTERS[page]]
        self._questions = [question for question in questions if isinstance(question, Question)]
        count = min(5 if closing else 3, len(self._questions))
        title = "Before you go on:" if closing else "Before you begin:"
        payload = {"version": 1, "title": title, "chapter": chapter, "many": count, "closing": closing}
        super().__init__(payload=payload | {"questions": [_encode_question(question) for question in self._questions]})

    def __repr__(self) -> str:
        return f"Review({self.payload['chapter']!r}: {self.payload['many']} of {len(self._questions)})"

    @property
    def fallback_html(self) -> str:
        """The most recent questions as HTML, with the answers in a collapsed section."""
        recent = self._questions[-self.payload["many"] :]
        questions = "".join(f"<li>{escape(question.prompt)}</li>" for question in recent)
        answers = "".join(f"<li><b>{escape(question.answer)}</b> {escape(question.why)}</li>" for question in recent)
        title = f'<p class="admonition-title">{self.payload["title"]}</p>'
        return (
            f'<div class="admonition tip">{title}<ol>{questions}</ol></div>'
            f"<details><summary>Answers</summary><ol>{answers}</ol></details>"
        )

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}


class Overview(BaseWidget):
    """The reader's progress on each page, with buttons to export, import and delete it.

    Examples
    --------
    >>> Overview()
    Overview(11 pages)
    """

    kind = "overview"

    def __init__(self) -> None:
        super().__init__(payload={"version": 1, "chapters": build_progress_index()})

    def __repr__(self) -> str:
        return f"Overview({len(self.payload['chapters'])} pages)"

    @property
    def fallback_html(self) -> str:
        """An HTML list of the tasks on each page."""
        rows = "".join(
            f"<li>{escape(page['title'])}: {_summarize_tasks(page)}</li>" for page in self.payload["chapters"]
        )
        return f"<ul>{rows}</ul><details><summary>Your progress</summary>Progress is stored in your browser.</details>"

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}


def _encode_question(question: Question) -> dict[str, Any]:
    return {
        "name": question.name, "ask": question.prompt, "why": question.why,
        "choices": [
            {"text": choice.text, "why": "", "wrong": choice.wrong.name if choice.wrong else None}
            for choice in question.choices
        ],
        "beliefs": {belief.name: belief.belief for belief in question.misconceptions},
    }  # fmt: skip


def _summarize_tasks(page: dict[str, Any]) -> str:
    """Describe how many tasks of each type a page has."""
    nouns = {"questions": "prediction", "exercises": "exercise", "challenges": "challenge", "test": "question"}
    counts = {noun: len(page[key]) for key, noun in nouns.items()}
    return ", ".join(f"{count} {noun}{'' if count == 1 else 's'}" for noun, count in counts.items() if count)
