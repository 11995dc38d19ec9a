"""A widget that lists common misconceptions about consensus."""

from html import escape
from typing import Any

from consensus_book.questions.catalog import MISCONCEPTIONS_BY_CHAPTER, TITLES
from consensus_book.questions.predict.predict import build_refutation_scene, get_initial_step
from consensus_book.questions.question import (
    Misconception,
    Source,
)
from consensus_lab.viz.scene.compression import pack
from consensus_lab.widgets.base import BaseWidget


class Misconceptions(BaseWidget):
    """A chapter's misconceptions, each with a run that refutes it.

    Parameters
    ----------
    chapter : {"consensus", "voting", "flp", "paxos", "replication"}
        The name of the chapter's page.

    Examples
    --------
    >>> Misconceptions("flp")
    Misconceptions('flp': 6)
    """

    kind = "misconceptions"
    needs = ("decompress", "stage", "figure")

    def __init__(self, chapter: str) -> None:
        if chapter not in MISCONCEPTIONS_BY_CHAPTER:
            raise ValueError(f"unknown chapter {chapter!r}; choose from {', '.join(MISCONCEPTIONS_BY_CHAPTER)}")
        self._chapter, self._misconceptions = chapter, MISCONCEPTIONS_BY_CHAPTER[chapter]
        runs = {entry.name: build_refutation_scene(entry.run, entry) for entry in self._misconceptions}
        super().__init__(
            payload={
                "version": 1,
                "beliefs": [_encode_misconception(entry) for entry in self._misconceptions],
                "packed": pack(runs),
            }
        )

    def __repr__(self) -> str:
        return f"Misconceptions({self._chapter!r}: {len(self._misconceptions)})"

    @property
    def fallback_html(self) -> str:
        """The misconceptions as an HTML list, with their runs in a collapsed section."""
        items = "".join(
            f"<li><b>“{escape(entry.belief)}”</b> {escape(entry.why)}{_format_citation(entry.source)}</li>"
            for entry in self._misconceptions
        )
        runs = "\n".join(f"“{entry.belief}” {entry.run!r}" for entry in self._misconceptions)
        return f"<ul>{items}</ul><details><summary>The runs</summary><pre>{escape(runs)}</pre></details>"

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}


def _encode_misconception(entry: Misconception) -> dict[str, Any]:
    page, anchor = entry.section.split("#")
    return {
        "name": entry.name, "belief": entry.belief, "why": entry.why, "step": get_initial_step(entry),
        "where": {"page": page, "title": TITLES[page], "anchor": anchor},
        "source": entry.source and {"text": entry.source.text, "address": entry.source.url},
    }  # fmt: skip


def _format_citation(source: Source | None) -> str:
    return f' <a href="{escape(source.url)}">{escape(source.text)}</a>.' if source else ""
