"""Turn a figure's captions into the key moments of its payload.

An author writes a *narration*, which is a list of `Moment`. Each becomes a `KeyMoment`, with the step that matches its
condition (see `find_step`) and the things that its caption is about (see `focus`). A figure can play two runs, which
are its *sides*. They share one narration, so the functions here take a run or scene for each side, and the key moments
are a list for each side.
"""

from collections.abc import Callable, Iterable, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties.definitions import Property
from consensus_lab.model.run import Run
from consensus_lab.viz.scene.captions.moments import narrate_moment
from consensus_lab.viz.scene.types import Scene
from consensus_lab.widgets.figure.find_step import Condition, find_steps
from consensus_lab.widgets.figure.focus import NOTHING, Passage, build_focus, keep_awaited_messages, read_tags
from consensus_lab.widgets.payloads import KeyMoment


class Moment(NamedTuple):
    """A key moment of a `Figure`. A plain tuple of the same items also works.

    Attributes
    ----------
    condition : str, int, callable or tuple
        The moment is the first step after the previous moment that matches one of:

        - words from the run's transcript, such as ``"C crashes"``, ``"A -> B Accept"``, ``"D decides"``,
          ``"A -> B RequestVote term=2"`` or ``"Agreement is violated"``
        - a function that takes a configuration and returns whether it matches
        - ``"start"`` (just after the opening proposals), ``"end"`` or a step number
        - a tuple with one condition per run, in which None keeps that run where it is
    caption : str
        The text of the numbered step. If it is empty, the step gets an automatic caption.
    focus : list of str or None, optional
        What the caption is about: nodes (``"C"``), fields (``"C.promised"``), log entries (``"C.log[2]"``) and
        messages (``"Accept"`` or ``"A -> C Accept"``) that are in flight, or have arrived since the previous moment
        or, for the first, since the start. Of several with the same type and link, only the latest counts.
        ``"C: tosses a coin"`` also tags the node with some words, and ``"C: crashed | asleep"`` has different words for
        each of two runs. A space-time diagram then has only these labels and these nodes' notes, and without a focus it
        has them all. A timeline labels no other messages, and the other views draw no others. There, it defaults to the
        node that takes the step, and the message that it receives or else those it sends. If it is None for all the
        moments, they draw every message, as in a figure without captions.
    line : str, optional
        Part of a line of code that ran in this step, for the code strip to show.
    observed : bool, default False
        Whether to show only what the figure's `observer` sees.

    Examples
    --------
    >>> Moment("A -> C Accept", "C ignores the late request.", focus=["C.promised", "A -> C Accept"]).caption
    'C ignores the late request.'
    """

    condition: Condition | tuple[Condition, ...]
    caption: str
    focus: Sequence[str] | None = ()
    line: str = ""
    observed: bool = False


Moments = Sequence[Moment | tuple[Any, ...]]  # a narration, as an author writes it


def parse_moments(moments: Iterable[Any] | None, side_count: int) -> list[Moment]:
    """Validate a narration, and convert its plain tuples."""
    narration = []
    for items in moments or ():
        is_tuple = isinstance(items, (tuple, list)) and 2 <= len(items) <= len(Moment._fields)
        moment = Moment(*items) if is_tuple else None
        if moment is None or not isinstance(moment.caption, str):
            raise ProtocolError(f"a moment must be a Moment or a (condition, caption) pair, got {items!r:.80}")
        if isinstance(moment.condition, tuple) and len(moment.condition) != side_count:
            raise ProtocolError(f"expected one condition per run ({side_count}), got {moment.condition!r}")
        narration.append(moment)
    return narration


def locate_moments(
    runs: Sequence[Run], narration: Sequence[Moment], list_properties: Callable[[Run], Iterable[Property]]
) -> list[list[KeyMoment]]:
    """Return the key moments of a narration, for each side."""
    passages = [_find_passages(run, side, narration, list_properties(run)) for side, run in enumerate(runs)]
    for moment, sides in zip(narration, zip(*passages)):  # `sides` has this moment's passage on each side
        _check_focus(moment, sides)
    return [_build_key_moments(run, side, narration, passages[side]) for side, run in enumerate(runs)]


def _find_passages(run: Run, side: int, narration: Sequence[Moment], properties: Iterable[Property]) -> list[Passage]:
    """Return the part of the run that each moment's caption covers."""
    conditions = [_get_condition(moment, side) for moment in narration]
    steps = find_steps(run, conditions, properties)
    # A passage begins where the previous one ends. The first covers only its own step or, if its condition is "start",
    # all of the opening proposals.
    start = 0 if conditions[0] == "start" else max(steps[0] - 1, 0)
    return [Passage(run, *ends, is_first=index == 0) for index, ends in enumerate(pairwise([start, *steps]))]


def _check_focus(moment: Moment, sides: Sequence[Passage]) -> None:
    """Check that each item of a moment's focus names something on at least one side."""
    for item in _list_focus_items(moment):
        if any(passage.find(item) != NOTHING for passage in sides):
            continue
        messages = "".join(f"\n  {name}" for passage in sides for name in passage.messages)
        advice = f"the messages at that moment are:{messages}" if messages else "there are no messages at that moment"
        raise ProtocolError(f"the focus of {moment.caption!r} must be a node, field or message, got {item!r}; {advice}")


def _build_key_moments(
    run: Run, side: int, narration: Sequence[Moment], passages: Sequence[Passage]
) -> list[KeyMoment]:
    """Return the key moments of one side. A moment that lists no items gets a default focus."""
    # A `focus` of None on every moment turns focusing off. That differs from the default, which is an empty tuple.
    if all(moment.focus is None for moment in narration):
        return [{"k": passage.step, "text": moment.caption} for moment, passage in zip(narration, passages)]
    key_moments: list[KeyMoment] = []
    focuses = []
    for moment, passage in zip(narration, passages):
        items = _list_focus_items(moment)
        if items:
            subjects = [passage.find(item) for item in items]
        elif not key_moments or _get_condition(moment, side) is None:
            # Use the whole passage. For the first moment, that may be several opening proposals. For a side that
            # waits (its condition is None), it has no steps, so nothing is in focus.
            subjects = [passage.find_default(after=passage.since)]
        else:  # Use only the moment's own step, which is the last of the passage.
            subjects = [passage.find_default(after=max(passage.step - 1, 0))]
        focus = build_focus(subjects, read_tags(items, run.system.names, side), passage.since, moment.line)
        if not items:
            focus["isImplied"] = True
        focuses.append(focus)
        key_moments.append({"k": passage.step, "text": moment.caption, "focus": focus, "observed": moment.observed})
    keep_awaited_messages(run, [passage.step for passage in passages], focuses)
    return key_moments


def _get_condition(moment: Moment, side: int) -> Condition:
    return moment.condition[side] if isinstance(moment.condition, tuple) else moment.condition


def _list_focus_items(moment: Moment) -> Sequence[str]:
    if not moment.focus:
        return []
    return [moment.focus] if isinstance(moment.focus, str) else moment.focus


def list_default_moments(scenes: Sequence[Scene]) -> list[list[KeyMoment]]:
    """Return the scenes' own key moments, without captions. A side that has fewer waits at its last one."""
    steps_by_side = [[step for step, _ in scene.get("moments") or ()] for scene in scenes]
    count = max(len(steps) for steps in steps_by_side)
    sides = []
    for steps in steps_by_side:
        waiting = [steps[-1]] * (count - len(steps))
        key_moments: list[KeyMoment] = [{"k": step, "text": "", "isAutomatic": True} for step in steps + waiting]
        if len(scenes) > 1 and not any("opening" in scene for scene in scenes):
            key_moments[0]["text"] = "Both runs start here."
        sides.append(key_moments)
    return sides


def fill_captions(key_moments: Sequence[Sequence[KeyMoment]], scenes: Sequence[Scene]) -> None:
    """Give an automatic caption to each moment that has none."""
    previous_steps = [0] * len(scenes)
    for sides in zip(*key_moments):
        steps = [moment["k"] for moment in sides]
        if not sides[0]["text"]:  # `sides` has the same moment on each side, and they share one caption
            captions = list(map(_find_caption, scenes, previous_steps, sides))
            for moment in sides:
                moment["text"] = join_captions(scenes, captions)
        previous_steps = steps


def _find_caption(scene: Scene, since: int, moment: KeyMoment) -> str:
    """Return the caption of one of the scene's own moments, or write one for an author's, or for a side that waits."""
    own = dict(scene.get("moments") or ()) if moment.get("isAutomatic") and moment["k"] > since else {}
    return own.get(moment["k"]) or narrate_moment(scene, since, moment["k"])


def join_captions(scenes: Sequence[Scene], captions: Sequence[str]) -> str:
    """Join a caption for each side. If there are several, each follows the title of its run."""
    if len(scenes) == 1:
        return captions[0]
    return " ".join(f"{scene['title']}: {caption}" for scene, caption in zip(scenes, captions))


def check_lines(key_moments: Sequence[Sequence[KeyMoment]], scenes: Sequence[Scene]) -> None:
    """Check that each moment's `line` ran on one of the sides, unless their source is unavailable."""
    if not all("code" in scene for scene in scenes):
        return
    for sides in zip(*key_moments):
        focus = sides[0].get("focus")
        if focus is None or "line" not in focus:
            continue
        line = focus["line"]
        ran = []
        for moment, scene in zip(sides, scenes):
            ran += _list_lines_that_ran(scene, moment["k"])
        if not any(line in text for text in ran):
            choices = "".join(f"\n  {text}" for text in ran) or " none"
            raise ProtocolError(f"line must be part of a line that ran, got {line!r}; that moment shows:{choices}")


def _list_lines_that_ran(scene: Scene, step: int) -> list[str]:
    if step == 0:
        return []
    texts = [text.strip() for _, text in scene.get("code", ())]
    return [texts[row] for row, *_ in scene["steps"][step - 1].get("lines", ())]
