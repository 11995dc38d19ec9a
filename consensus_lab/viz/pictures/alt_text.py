"""Describe a scene in words: the alt text of its space-time diagram, and the verdicts that are printed under it."""

from collections.abc import Iterator
from typing import NamedTuple

from consensus_lab.viz.scene.printing.chips import to_text
from consensus_lab.viz.scene.printing.phrases import end_sentence, join_phrases
from consensus_lab.viz.scene.types import Scene, Sign


class VerdictLine(NamedTuple):
    """A paragraph under the diagram. Only that of a violation has a sign and a heading."""

    sign: Sign | None
    heading: str
    detail: str


def summarize_properties(scene: Scene) -> list[VerdictLine]:
    """Return a paragraph for each violated property, and one for all the others."""
    lines = []
    holding = []
    reached = []
    pending = []
    for verdict in scene["properties"]:
        name = verdict["name"]
        if verdict["violated"] is not None:
            heading = f"{name} violated at step {verdict['violated']}:"
            lines.append(VerdictLine(verdict["sign"], heading, end_sentence(verdict["why"])))
        elif not verdict.get("eventual"):
            holding.append(name)
        elif verdict["met"] is not None:
            reached.append(f"{name} is reached at step {verdict['met']}.")
        else:
            pending.append(f"{name} is still pending.")

    sentences = [*reached, *pending, *_describe_chosen_values(scene)]
    if holding:
        verb = "holds" if len(holding) == 1 else "hold"
        sentences.insert(0, f"{join_phrases(holding)} {verb}.")
    if sentences:
        lines.append(VerdictLine(None, "", " ".join(sentences)))
    return lines


def _describe_chosen_values(scene: Scene) -> Iterator[str]:
    if "history" not in scene:
        return
    ballots = {}  # by row
    for step, row, column, contents in scene["history"]["changes"]:
        if column == 0:
            ballots[row] = to_text(contents)
        elif {"word": "chosen"} in contents:
            # An outcome cell lists each value chosen in its ballot, followed by the word; see `BallotTable`.
            *_, latest_value, _word = contents
            yield f"Ballot {ballots[row]} chooses {to_text([latest_value])} at step {step}."


def describe_scene(scene: Scene) -> str:
    """Return the alt text for a run's space-time diagram."""
    sentences = []
    if scene["title"] != scene["protocol"]:
        sentences.append(f"{scene['title']}.")
    nodes = format_plain_count(len(scene["names"]), "node")
    events = format_plain_count(len(scene["steps"]), "event")
    sentences.append(f"Space-time diagram of {scene['protocol']}, {nodes} on a {scene['network']} network, {events}.")
    proposals = [step["text"] for step in scene["steps"] if step["kind"] == "propose"]
    if proposals:
        sentences.append(end_sentence(join_phrases(proposals)))
    sentences.extend(_describe_faults(scene))
    sentences.append(_describe_decisions(scene))
    sentences.extend(f"{line.heading} {line.detail}".strip() for line in summarize_properties(scene))
    return " ".join(sentences)


def format_plain_count(count: int, noun: str) -> str:
    """Format a count with its noun, without a thousands separator."""
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"


def _describe_faults(scene: Scene) -> Iterator[str]:
    for number, step in enumerate(scene["steps"], 1):
        if step["kind"] in ("crash", "restart"):
            yield f"{step['text']} at step {number}."
    lost = sum(step["kind"] == "drop" for step in scene["steps"])
    if lost == 1:
        yield "1 message is lost."
    elif lost > 1:
        yield f"{lost} messages are lost."


def _describe_decisions(scene: Scene) -> str:
    decisions = []
    for number, step in enumerate(scene["steps"], 1):
        if step.get("mark") == "decide" and "effect" in step:
            decisions.append(f"{scene['names'][step['node']]} {step['effect']} at step {number}")
    return end_sentence(join_phrases(decisions)) if decisions else "Nobody decides."
