"""Choose the few steps at which a run without narration pauses.

A step is a candidate if it is the first of its kind: the first vote for red, the first Accept that is ignored. Those
that matter most are kept, and the steps between them play without a pause.
"""

from collections.abc import Iterator, Sequence
from typing import Any

from consensus_lab.text import capitalize
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.text import join_phrases

MAX_SHORT_RUN = 8  # steps; such a run pauses at every one
MAX_MOMENTS = 5  # besides the start
MAX_SUMMARY_SENTENCES = 2
ESSENTIAL, MAJOR, MINOR = range(3)


def choose_key_moments(scene: JsonObject) -> list[list[Any]] | None:
    """Return [step, summary of the steps since the previous moment] for each moment, or None for a short run."""
    steps = scene["steps"]
    if len(steps) <= MAX_SHORT_RUN:
        return None
    ranked = dict.fromkeys(k for _, k in sorted(_iter_candidates(scene)))
    chosen = [0, *sorted([*ranked][:MAX_MOMENTS])]
    return [[k, _summarize(scene, steps[since : max(k - 1, 0)])] for since, k in zip([0, *chosen], chosen)]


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
            yield (MAJOR if is_major else MINOR if changed else MINOR + 1), k


def _summarize(scene: JsonObject, steps: Sequence[JsonObject]) -> str:
    """Say who does what in some steps, keeping only the end if that is long. Failing that, count the messages."""
    groups: dict[tuple[str, str], dict[str, None]] = {}
    for step in steps:
        if action := _describe_action(scene, step):
            groups.setdefault(action, {})[scene["names"][step["node"]]] = None
    sentences = []
    for (verb, value), nodes in [*groups.items()][-MAX_SUMMARY_SENTENCES:]:
        plural = verb.removesuffix("es" if verb == "crashes" else "s")
        sentences.append(
            capitalize(f"{join_phrases(nodes)} {plural if len(nodes) > 1 else verb} {value}".strip()) + "."
        )
    count = sum(step["kind"] == "deliver" for step in steps)
    return " ".join(sentences) or (f"{count} other messages arrive first." if count > 1 else "")


def _describe_action(scene: JsonObject, step: JsonObject) -> tuple[str, str] | None:
    """Return a verb and its object for what a step does, if a few words can say that."""
    if step["kind"] == "propose":
        return "proposes", step.get("printed", step["value"])
    if step["kind"] in ("crash", "restart"):
        return "crashes" if step["kind"] == "crash" else "restarts", ""
    if step.get("mark") in ("vote", "decide") and "effect" in step:
        return step["effect"].partition(" ")[::2]
    for view in step.get("set", {}).values():
        for name, chips in view["fields"]:
            if name in scene["shown"][step["node"]] and len(chips) == 1 and isinstance(chips[0], str):
                return "sets", f"{name} to {chips[0]}"
    return None
