"""Choose the few steps at which a run without narration pauses.

A step is a candidate if it is the first of its kind: the first vote for red, the first Accept that is ignored. Those
that matter most are kept, and the steps between them play without a pause.
"""

from collections.abc import Iterator, Sequence
from typing import Any

from consensus_lab.model.text import capitalize, humanize_class_name
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.phrases import count_words, join_phrases

MAX_SHORT_RUN = 8  # steps; such a run pauses at every one
MAX_MOMENTS = 5  # besides the start
MAX_WORDS = 17  # A caption mentions earlier steps only within this length.
ESSENTIAL, MAJOR, NOTABLE, MINOR, TRIVIAL = range(5)


def choose_key_moments(scene: JsonObject) -> list[list[Any]]:
    """Return [step, caption] for each moment."""
    chosen = list(range(len(scene["steps"]) + 1))
    if len(scene["steps"]) > MAX_SHORT_RUN:
        ranked = dict.fromkeys(k for _, k in sorted(_iter_candidates(scene)))
        chosen = [0, *sorted([*ranked][:MAX_MOMENTS])]
    return [[k, narrate_moment(scene, since, k)] for since, k in zip([0, *chosen], chosen)]


def narrate_moment(scene: JsonObject, since: int, k: int) -> str:
    """Return the automatic caption of a moment at step `k`, which follows one at step `since`."""
    if k == 0:
        return "The run starts here."
    steps = scene["steps"]
    story = steps[k - 1].get("story", steps[k - 1]["caption"])
    if k == len(steps):
        has_failed = steps[-1].get("effect") == "fails"  # Then the ending gives the error.
        return f"{story} {scene['ending']}" if k == since + 1 and not has_failed else scene["ending"]
    for verdict in scene["properties"]:
        if verdict["violated"] == k:
            return f"{story} {humanize_class_name(verdict['name'])} is violated."
    if k > since + 1 and all(step["kind"] == "propose" for step in steps[since:k]):
        return " ".join(_summarize(scene, steps[since:k]))
    for sentence in reversed(_summarize(scene, steps[since : k - 1])):
        if count_words(sentence) + count_words(story) > MAX_WORDS:
            break
        story = f"{sentence} {story}"
    return story


def _iter_candidates(scene: JsonObject) -> Iterator[tuple[int, int]]:
    """Yield the rank and the number of each step that could be a key moment."""
    steps, messages = scene["steps"], scene["messages"]
    yield ESSENTIAL - 1, len(steps)
    yield from ((ESSENTIAL, verdict["violated"]) for verdict in scene["properties"] if verdict["violated"])
    first_majorities = {(m.get("value"), "index" in m): m["step"] for m in reversed(scene.get("majorities", ()))}
    yield from ((MAJOR, k) for k in first_majorities.values() if k)
    # The opening is one moment, however many nodes start or propose in it.
    starts = (step["kind"] == "propose" or "msg" in step and len(set(messages[step["msg"]][:2])) == 1 for step in steps)
    opening = next((k for k, is_start in enumerate(starts) if not is_start), len(steps))
    if opening:
        yield ESSENTIAL, opening
    seen = set()
    for k, step in enumerate(steps[opening:], opening + 1):
        label = messages[step["msg"]][2] if "msg" in step else step.get("name")
        is_major = step.get("mark") in ("decide", "crash", "restart")
        changed = [name for view in step.get("set", {}).values() for name, _ in view["fields"]]
        kind = (step["mark"], step.get("effect")) if is_major else (step["kind"], label, step.get("effect"), *changed)
        if kind not in seen:
            seen.add(kind)
            yield _rank(step, is_major, changed), k


def _rank(step: JsonObject, is_major: bool, changed: Sequence[str]) -> int:
    if is_major:
        return MAJOR
    if step.get("effect") not in (None, "ignored"):
        return NOTABLE
    return MINOR if changed else TRIVIAL


def _summarize(scene: JsonObject, steps: Sequence[JsonObject]) -> list[str]:
    """Return sentences that say who proposes, votes, decides, crashes or restarts in some steps."""
    groups: dict[tuple[str, str], dict[str, None]] = {}
    for step in steps:
        if action := _describe_action(step):
            groups.setdefault(action, {})[scene["names"][step["node"]]] = None
    sentences = []
    for (verb, value), nodes in groups.items():
        plural = verb.removesuffix("es" if verb == "crashes" else "s")
        sentences.append(
            capitalize(f"{join_phrases(nodes)} {plural if len(nodes) > 1 else verb} {value}".strip()) + "."
        )
    return sentences


def _describe_action(step: JsonObject) -> tuple[str, str] | None:
    """Return a verb and its object for what a step does, if a few words can say that."""
    if step["kind"] == "propose":
        return "proposes", step.get("printed", step["value"])
    if step["kind"] in ("crash", "restart"):
        return "crashes" if step["kind"] == "crash" else "restarts", ""
    if step.get("mark") in ("vote", "decide") and "effect" in step:
        return step["effect"].partition(" ")[::2]
    return None
