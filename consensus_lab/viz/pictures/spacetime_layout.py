"""Work out where things go in a space-time diagram: which steps are shown, the x of each, and the y of each node.

The lifelines run between the names on the left and each node's final status on the right. All lengths are SVG units.
"""

from collections.abc import Sequence

from consensus_lab.model.values.text import shorten
from consensus_lab.viz.pictures.glyphs import WIDTH, estimate_width
from consensus_lab.viz.scene.types import MessageRow, NodeState, Scene

MARGIN = 10
ROW_HEIGHT = 62  # between lifelines
HEADER_HEIGHT = 64
TITLE_HEIGHT = 18  # added to the header if the run has a title
SIGN_HEIGHT = 20  # added if the run has a violation
UNDELIVERED_WIDTH = 46  # how far to the right a message heads if it doesn't arrive within the diagram
MAX_NAME = 16  # characters
MAX_STATUS = 22

MAX_STEPS = 90  # longer runs are cropped to a window around the violation
STEPS_AFTER_VIOLATION = 12

# In virtual time:
MIN_GAP = 0.1  # between steps
LEAD_IN = 0.35  # before the first step
TAIL = 0.5  # after the last


class Layout:
    """The geometry of one diagram, in which `roles` are written under the names.

    Attributes
    ----------
    first, last : int
        The window: the diagram starts with the state at step `first`, and shows the steps after it up to `last`.
    states : list of list of NodeState
        By step, and then by node. Only those at step 0 have all their fields.
    names, statuses : list of str
        The text to the left and to the right of each lifeline.
    left, right, top, bottom : float
        The bounds of the lifelines.
    """

    def __init__(self, scene: Scene, roles: Sequence[str]) -> None:
        violations = [verdict["violated"] for verdict in scene["properties"] if verdict["violated"] is not None]
        self.last = _choose_last_step(len(scene["steps"]), violations)
        self.first = max(0, self.last - MAX_STEPS)
        self.states = _compute_states(scene)
        self.names = [shorten(name, MAX_NAME) for name in scene["names"]]
        self.statuses = [shorten(state["status"], MAX_STATUS) for state in self.states[self.last]]

        name_ends = [MARGIN + estimate_width(name, size=15) + 10 for name in self.names]
        role_ends = [MARGIN + estimate_width(role, size=11) + 8 for role in roles]
        self.left = max(name_ends + role_ends)
        self.right = WIDTH - MARGIN - max(estimate_width(status, size=13) for status in self.statuses) - 24
        self.top = HEADER_HEIGHT
        if scene["title"] != scene["protocol"]:
            self.top += TITLE_HEIGHT
        if violations:
            self.top += SIGN_HEIGHT
        self.bottom = self.y(len(self.names) - 1)

        self._times = _spread_times([step["t"] for step in scene["steps"]])
        self._start_time = self._times[self.first]
        tail = TAIL if scene["steps"] else 0
        self._end_time = self._times[self.last] + tail + MIN_GAP

    def x(self, step: int) -> float:
        """Return the horizontal position of a step."""
        fraction = (self._times[step] - self._start_time) / (self._end_time - self._start_time)
        return round(self.left + fraction * (self.right - self.left), 1)

    def y(self, node: int) -> int:
        """Return the vertical position of a node's lifeline."""
        return self.top + ROW_HEIGHT * node

    def is_visible(self, step: int) -> bool:
        """Return whether a step is in the window."""
        return self.first <= step <= self.last

    def find_end(self, message: MessageRow) -> int | None:
        """Return the step that delivers or drops a message, or None if it is in flight at the end of the window."""
        return message.end if message.end is not None and message.end <= self.last else None

    def find_end_x(self, message: MessageRow) -> float:
        """Return the horizontal position that a message heads for."""
        end = self.find_end(message)
        return self.x(message.sent) + UNDELIVERED_WIDTH if end is None else self.x(end)


def _choose_last_step(count: int, violations: list[int]) -> int:
    """Return the end of the window: step `MAX_STEPS`, or later if that is needed to show the last violation."""
    wanted = [MAX_STEPS, *(step + STEPS_AFTER_VIOLATION for step in violations)]
    return min(count, max(wanted))


def _compute_states(scene: Scene) -> list[list[NodeState]]:
    states = [scene["nodes"]]
    for step in scene["steps"]:
        changed = step.get("set", {})
        states.append([changed.get(str(node), state) for node, state in enumerate(states[-1])])
    return states


def _spread_times(times: list[float]) -> list[float]:
    """Return a time for step 0 and for each later step, with a minimum gap so that no two coincide."""
    gap = MIN_GAP
    if times and times[-1] > 0:
        # In a run with many steps, shrink the gap so that all the gaps add at most 60% to its real duration.
        gap = min(MIN_GAP, 0.6 * times[-1] / len(times))
    spread = [-LEAD_IN]
    for before, now in zip([0.0, *times], times):
        spread.append(spread[-1] + max(now - before, gap))
    return spread
