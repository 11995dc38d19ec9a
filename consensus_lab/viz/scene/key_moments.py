"""Choose the few steps at which a run without narration pauses, and caption them.

A step is a candidate if it is the first of its kind: the first vote for red, the first Accept that is ignored. Those
that matter most are kept, and the steps between them play without a pause. This module reads only the finished scene.
"""

from collections.abc import Hashable, Iterator, Sequence
from enum import IntEnum
from typing import NamedTuple

from consensus_lab.model.text import capitalize, humanize_class_name
from consensus_lab.viz.scene.phrases import count_words, join_phrases
from consensus_lab.viz.scene.types import MomentRow, Scene, Step

MAX_SHORT_RUN = 8  # steps; such a run pauses at every one
MAX_MOMENTS = 5  # besides the start
MAX_WORDS = 17  # A caption mentions earlier steps only within this length.
MAJOR_MARKS = ("decide", "crash", "restart")


class Rank(IntEnum):
    """How much a step matters. The lowest ranks are kept."""

    FINAL = 0
    ESSENTIAL = 1  # a violation, or the last of the opening steps, in which nodes only start or propose
    MAJOR = 2  # a decision, a fault or a majority
    NOTABLE = 3  # it has an effect, such as a vote
    MINOR = 4  # it changes a field
    TRIVIAL = 5


class _Candidate(NamedTuple):
    rank: Rank
    step: int


class _Action(NamedTuple):
    """What a node does, as in "votes red"."""

    verb: str
    value: str = ""


def choose_key_moments(scene: Scene) -> list[MomentRow]:
    """Return the steps at which to pause, from step 0 on, with their captions."""
    if len(scene["steps"]) <= MAX_SHORT_RUN:
        chosen = range(1, len(scene["steps"]) + 1)
    else:
        # Sort by rank and then by step. A step can be a candidate for several reasons, and keeps its best rank.
        ranked = list(dict.fromkeys(candidate.step for candidate in sorted(_iter_candidates(scene))))
        chosen = sorted(ranked[:MAX_MOMENTS])
    moments = []
    previous = 0
    for step in [0, *chosen]:
        moments.append(MomentRow(step, narrate_moment(scene, previous, step)))
        previous = step
    return moments


def narrate_moment(scene: Scene, since: int, number: int) -> str:
    """Return the automatic caption of a moment at step `number`, which follows one at step `since`.

    The caption is the step's story (see `stories`), preceded by a summary of as many of the latest skipped steps as fit
    in `MAX_WORDS`. At the last step it is the run's ending, preceded by the story only if no step was skipped.
    """
    if number == 0:
        return "The run starts here."
    steps = scene["steps"]
    step = steps[number - 1]
    skipped = steps[since : number - 1]
    story = step.get("story", step["caption"])
    if number == len(steps):
        ending = scene.get("ending") or ""
        has_failed = step.get("effect") == "fails"  # Then the ending gives the error.
        return f"{story} {ending}" if number == since + 1 and not has_failed else ending
    for verdict in scene["properties"]:
        if verdict["violated"] == number:
            return f"{story} {humanize_class_name(verdict['name'])} is violated."
    if skipped and all(each["kind"] == "propose" for each in [*skipped, step]):
        return " ".join(_summarize(scene, [*skipped, step]))
    for sentence in reversed(_summarize(scene, skipped)):
        if count_words(sentence) + count_words(story) > MAX_WORDS:
            break
        story = f"{sentence} {story}"
    return story


def _iter_candidates(scene: Scene) -> Iterator[_Candidate]:
    """Yield each step that could be a key moment."""
    steps = scene["steps"]
    yield _Candidate(Rank.FINAL, len(steps))
    for verdict in scene["properties"]:
        if verdict["violated"]:
            yield _Candidate(Rank.ESSENTIAL, verdict["violated"])
    for number in _list_first_majorities(scene):
        if number:
            yield _Candidate(Rank.MAJOR, number)
    opening = _count_opening_steps(scene)
    if opening:
        yield _Candidate(Rank.ESSENTIAL, opening)
    seen = set()
    for number, step in enumerate(steps[opening:], opening + 1):
        kind = _classify(scene, step)
        if kind not in seen:
            seen.add(kind)
            yield _Candidate(_rank(step), number)


def _list_first_majorities(scene: Scene) -> list[int]:
    """Return the steps of the first majority for each value, of the first commit, and of the first election."""
    first_steps = {}
    for majority in scene.get("majorities", ()):
        # The key is (value, False) for a vote or a choice, (None, True) for a commit, and (None, False) for an
        # election; see `types.Majority`.
        subject = majority.get("value"), "index" in majority
        first_steps.setdefault(subject, majority["step"])
    return list(first_steps.values())


def _count_opening_steps(scene: Scene) -> int:
    """Count the steps at the beginning in which nodes only start or propose. Together they are one moment."""
    for count, step in enumerate(scene["steps"]):
        if step["kind"] != "propose" and not _is_start(scene, step):
            return count
    return len(scene["steps"])


def _is_start(scene: Scene, step: Step) -> bool:
    """Return whether a step starts a node, which the model does with a message from the node to itself."""
    if "msg" not in step:
        return False
    message = scene["messages"][step["msg"]]
    return message.sender == message.receiver


def _classify(scene: Scene, step: Step) -> Hashable:
    """Return a key that is equal for steps of the same kind."""
    if step.get("mark") in MAJOR_MARKS:
        return step.get("mark"), step.get("effect")
    subject = scene["messages"][step["msg"]].label if "msg" in step else step.get("name")
    return step["kind"], subject, step.get("effect"), tuple(_list_changed_fields(step))


def _rank(step: Step) -> Rank:
    if step.get("mark") in MAJOR_MARKS:
        return Rank.MAJOR
    if step.get("effect") not in (None, "ignored"):
        return Rank.NOTABLE
    return Rank.MINOR if _list_changed_fields(step) else Rank.TRIVIAL


def _list_changed_fields(step: Step) -> list[str]:
    return [field.name for state in step.get("set", {}).values() for field in state["fields"]]


def _summarize(scene: Scene, steps: Sequence[Step]) -> list[str]:
    """Return sentences that say who proposes, votes, decides, crashes or restarts in some steps."""
    actors: dict[_Action, list[str]] = {}
    for step in steps:
        if action := _describe_action(step):
            names = actors.setdefault(action, [])
            name = scene["names"][step["node"]]
            if name not in names:
                names.append(name)
    sentences = []
    for action, names in actors.items():
        verb = action.verb if len(names) == 1 else _make_plural(action.verb)
        sentence = f"{join_phrases(names)} {verb} {action.value}".strip()
        sentences.append(f"{capitalize(sentence)}.")
    return sentences


def _make_plural(verb: str) -> str:
    return "crash" if verb == "crashes" else verb.removesuffix("s")


def _describe_action(step: Step) -> _Action | None:
    """Return what a step does, if a few words can say that."""
    if step["kind"] == "propose" and "value" in step:
        return _Action("proposes", step.get("printed", step["value"]))
    if step["kind"] == "crash":
        return _Action("crashes")
    if step["kind"] == "restart":
        return _Action("restarts")
    if step.get("mark") in ("vote", "decide") and "effect" in step:
        verb, _, value = step["effect"].partition(" ")
        return _Action(verb, value)
    return None
