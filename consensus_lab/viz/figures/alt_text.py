"""Alt text for space-time diagrams."""

from collections.abc import Iterator

from consensus_lab.viz.scene.chips import to_text
from consensus_lab.viz.scene.phrases import end_sentence, join_phrases
from consensus_lab.viz.scene.types import Scene


def summarize_properties(scene: Scene) -> list[tuple[str, str, str]]:
    """Return (symbol, heading, detail) for each violated property, plus one entry for all other properties."""
    violated = [p for p in scene["properties"] if p["violated"] is not None]
    lines = [(p["sign"], f"{p['name']} violated at step {p['violated']}:", end_sentence(p["why"])) for p in violated]
    others = [p for p in scene["properties"] if p["violated"] is None]
    holding = [p["name"] for p in others if not p.get("eventual")]
    sentences = [f"{join_phrases(holding)} hold{'s' * (len(holding) == 1)}."] if holding else []
    sentences += [
        f"{p['name']} is reached at step {p['met']}." for p in others if p.get("eventual") and p["met"] is not None
    ]
    sentences += [f"{p['name']} is still pending." for p in others if p.get("eventual") and p["met"] is None]
    sentences += _describe_chosen_values(scene)
    return [*lines, ("", "", " ".join(sentences))] if sentences else lines


def _describe_chosen_values(scene: Scene) -> Iterator[str]:
    ballots = {}
    for step, row, column, chips, *_ in scene.get("history", {"changes": ()})["changes"]:
        if column == 0:
            ballots[row] = to_text(chips)
        elif {"word": "chosen"} in chips:
            yield f"Ballot {ballots[row]} chooses {to_text(chips[-2:-1])} at step {step}."


def describe_scene(scene: Scene) -> str:
    """Return the alt text for a run's space-time diagram."""
    names, steps = scene["names"], scene["steps"]
    n, events = len(names), f"{len(steps)} event{'s' * (len(steps) != 1)}"
    title = f"{scene['title']}. " if scene["title"] != scene["protocol"] else ""
    network = f"{n} node{'s' * (n > 1)} on a {scene['network']} network"
    sentences = [f"{title}Space-time diagram of {scene['protocol']}, {network}, {events}."]
    proposals = [step["text"] for step in steps if step["kind"] == "propose"]
    if proposals:
        sentences.append(end_sentence(join_phrases(proposals)))
    for k, step in enumerate(steps, 1):
        if step["kind"] in ("crash", "restart"):
            sentences.append(f"{step['text']} at step {k}.")
    lost = sum(step["kind"] == "drop" for step in steps)
    if lost:
        sentences.append(f"{lost} message{'s are' if lost > 1 else ' is'} lost.")
    decisions = [
        f"{names[step['node']]} {step.get('effect')} at step {k}"
        for k, step in enumerate(steps, 1)
        if step.get("mark") == "decide"
    ]
    sentences.append(end_sentence(join_phrases(decisions)) if decisions else "Nobody decides.")
    sentences += [f"{heading} {detail}".strip() for _, heading, detail in summarize_properties(scene)]
    return " ".join(sentences)
