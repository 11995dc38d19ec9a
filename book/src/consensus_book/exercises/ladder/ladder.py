"""A widget that lists the challenges and opens one at a time."""

import re
from html import escape
from typing import Any

from consensus_book.exercises.challenges import LADDER
from consensus_book.exercises.challenges.challenge import Challenge
from consensus_lab.widgets.base import BaseWidget


class Ladder(BaseWidget):
    """The list of challenges, each with a checker and an editor or a Parsons puzzle.

    Examples
    --------
    >>> Ladder()
    Ladder()
    """

    kind = "ladder"
    needs = ("exercise", "puzzle", "stage", "figure")

    def __init__(self) -> None:
        super().__init__(payload={"version": 1, "challenges": [_encode_challenge(challenge) for challenge in LADDER]})

    def __repr__(self) -> str:
        return "Ladder()"

    @property
    def fallback_html(self) -> str:
        """The tasks as HTML, with the starter code in a collapsed section."""
        challenges = [(escape(challenge["title"]), challenge) for challenge in self.payload["challenges"]]
        tasks = "".join(
            f"<li><p><b>{title}.</b></p>{_render_task(challenge['task'])}</li>" for title, challenge in challenges
        )
        starters = "".join(
            f"<p>{title}</p><pre>{escape(challenge['starter'])}</pre>" for title, challenge in challenges
        )
        return f"<ol>{tasks}</ol><details><summary>Starter code</summary>{starters}</details>"

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}


def _encode_challenge(challenge: Challenge) -> dict[str, Any]:
    """Convert a challenge to JSON, repeating puzzle pieces that the solution uses more than once."""
    data = challenge.to_object() | {"best": challenge.best}
    puzzle = challenge.puzzle
    if puzzle:
        used = [piece for piece, _ in puzzle.solution]
        pieces = [text for i, text in enumerate(puzzle.pieces) for _ in range(max(used.count(i), 1))]
        data["puzzle"] = {"given": puzzle.given, "pieces": pieces}
    return data


def _render_task(task: str) -> str:
    """Convert a task's inline Markdown to HTML, matching exercise/prose.js."""
    html = re.sub("`([^`]+)`", r"<code>\1</code>", escape(task))
    html = re.sub(r"\*([^*]+)\*", r"<em>\1</em>", html)
    return "".join(f"<p>{part}</p>" for part in html.split("\n\n"))
