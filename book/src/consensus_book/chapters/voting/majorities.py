"""A puzzle with no solution: pick two majorities that have no node in common."""

from typing import Any, Literal, NamedTuple

from consensus_lab import System
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz import Picture
from consensus_lab.viz.figures.glyphs import draw_text, render_svg
from consensus_lab.viz.figures.style import FONT, SLOTS
from consensus_lab.widgets.base import BaseWidget

SIZES = range(3, 8)
INITIAL_SIZE = 5
EXAMPLE_STYLES = (
    f"text{{font:650 15px {FONT};text-anchor:middle;fill:var(--ink)}}",
    "rect{fill:var(--value);fill-opacity:.12;stroke:var(--value);stroke-width:2}",
    "circle{fill:var(--surface);stroke:var(--ink-3);stroke-width:2}",
    ".both circle{fill:var(--ink)}",
    ".both text{fill:var(--surface)}",
)


class Side(NamedTuple):
    """The words for one of the two groups."""

    score: str  # follows the number of members
    action: str  # follows a node's name, to label its toggle
    unit: str  # what the group needs more of
    toggles: list[tuple[str, int]]  # the word and color for a node outside the group, in only this one, and in both


def _judge_votes(red: bool, blue: bool) -> dict[str, str]:
    needs = " and ".join(["red needs {0}"] * (not red) + ["blue needs {1}"] * (not blue)).capitalize()
    start = f"{needs}, and" if needs else "Both colors have a majority, but"
    return {
        "shared": f"{start} {{shared}} would have to vote twice.",
        "full": f"{needs}, but every node has already voted.",
        "open": f"{needs}. Click “red” or “blue” to change a node’s vote.",
    }


def _judge_replies(is_chosen: bool, can_propose: bool) -> dict[str, str]:
    if not can_propose:
        waiting = "The proposer needs {1}"
        return {
            "shared": f"{waiting}, and has already heard about red from {{shared}}.",
            "full": f"{waiting}, but everyone who’s left voted for red.",
            "open": f"{waiting}. Click “ask” to hear from a node.",
        }
    adopts = "The proposer hears about red from {shared}" + ("." if is_chosen else ", although red wasn’t chosen.")
    missed = "The proposer misses red, but red wasn’t chosen. It needs {0}."
    return {"shared": f"Red was chosen. {adopts}" if is_chosen else adopts, "full": missed, "open": missed}


# Each has a goal, two sides, the color of a node that is in neither group, the first, the second or both, and a
# function of whether each group is a majority. That returns what to say if the groups share a node, if they cover the
# cluster without doing so, and otherwise. In its text, {0} and {1} are what each group still needs.
STORIES: dict[str, tuple[str, list[Side], list[Any], Any]] = {
    "votes": (
        "Pick two majorities with no node in common",
        [Side(f"for {name}", f"votes {name}", "vote", [(name, slot)] * 3) for slot, name in enumerate(SLOTS[:2])],
        ["none", 0, 1, "both"],
        _judge_votes,
    ),
    "ballots": (
        "Get red chosen, then ask a majority that misses it",
        [
            Side("voted red in ballot 1", "voted red", "vote", [("red", 0)] * 3),
            Side("answered in ballot 2", "answers", "answer", [("ask", 4), ("none", 4), ("red", 0)]),
        ],
        ["none", 0, "none", 0],
        _judge_replies,
    ),
}


class Majorities(BaseWidget):
    """A puzzle in which the reader tries to pick two majorities with no node in common.

    Parameters
    ----------
    story : {"votes", "ballots"}, default "votes"
        Whether the majorities vote for red and for blue, or one chooses red and a later ballot asks the other.

    Examples
    --------
    >>> Majorities()
    Majorities(3 to 7 nodes)
    """

    kind, heading = "majorities", "Two majorities of five nodes"
    bundle = "book"

    def __init__(self, story: Literal["votes", "ballots"] = "votes") -> None:
        goal, self._sides, fills, judge = STORIES[story]
        systems = [System(MajorityVote, n) for n in SIZES]
        clusters = [{"names": list(system.names), "majority": system.initial()[0].majority} for system in systems]
        words = {"goal": goal, "sides": [side._asdict() for side in self._sides], "fills": fills}
        verdicts = [[judge(first, second) for second in (False, True)] for first in (False, True)]
        super().__init__(
            payload={"clusters": clusters, "open": SIZES.index(INITIAL_SIZE), "verdicts": verdicts} | words
        )

    def __repr__(self) -> str:
        return f"Majorities({SIZES[0]} to {SIZES[-1]} nodes)"

    @property
    def picture(self) -> Picture:
        """Five nodes in a row, and two majorities that share the middle one."""
        groups = "".join(
            f'<rect style="--value:var(--{SLOTS[side.toggles[0][1]]})" '
            f'x="{x}" y="{y}" width="260" height="100" rx="30"/>' + draw_text(x + 130, label_y, f"3 {side.score}", "")
            for side, (x, y, label_y) in zip(self._sides, ((10, 6, 30), (190, 38, 124)))
        )
        nodes = "".join(
            f'<g class="{"both" * (name == "C")}"><circle cx="{x}" cy="72" r="22"/>{draw_text(x, 77, name, "")}</g>'
            for name, x in zip("ABCDE", range(50, 460, 90))
        )
        css = "".join(f".cl-overlap {rule}" for rule in EXAMPLE_STYLES)
        svg = render_svg("cl-overlap", 460, 144, css, groups + nodes)
        return Picture(svg, f"Five nodes in a row. {self.transcript}")

    @property
    def transcript(self) -> str:
        """The pictured majorities, in words."""
        first, second = (side.score for side in self._sides)
        return f"Three {first}: A, B and C.\nThree {second}: C, D and E.\nC is in both."
