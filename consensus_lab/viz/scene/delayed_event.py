"""Track how delaying an event changes the valency of the configuration it leads to.

This illustrates Lemma 3 of Fischer, Lynch and Paterson (1985), section 3, https://doi.org/10.1145/3149.214121. Steps at
other nodes commute with the delayed event, so only a step at the same node can flip the value that it determines.
"""

from collections.abc import Sequence
from typing import Any

from consensus_lab.checker.valency.run_valency import compute_valencies
from consensus_lab.model.events import Event, describe
from consensus_lab.model.properties import list_decisions
from consensus_lab.model.run import Run
from consensus_lab.model.values import show
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.graph_map import Category, label_category
from consensus_lab.viz.scene.view_model import assign_color_slots

SEARCH_EFFORT = 20  # these runs are short, and their valencies must be exact


def analyze_delayed_event(run: Run, event: Event, others: Sequence[Event]) -> JsonObject:
    """Describe the result of applying `event` after `run` and each prefix of `others`.

    In the result, "stops" has one entry per prefix: the configurations before ("here") and after ("then") the event,
    and a caption. "steps" describes `others`. Raises `ProtocolError` if an event is not enabled when it is applied.
    """
    names, prefixes = run.system.names, [run]
    for other in others:
        prefixes.append(prefixes[-1].then(other))
    slots = assign_color_slots(list(dict.fromkeys(map(show, run.system.proposals.values()))))
    steps = [
        {"text": describe(other, names), "node": names[other.node], "same": other.node == event.node}
        for other in others
    ]
    description = describe(event, names)
    stops: list[dict[str, Any]] = [
        {"here": _build_marker(stop, slots), "then": _build_marker(stop.then(event), slots)} for stop in prefixes
    ]
    for index, stop in enumerate(stops):
        stop["caption"] = _build_caption(description, names[event.node], steps[:index], stops[: index + 1])
    return {"event": description, "node": names[event.node], "steps": steps, "stops": stops}


def _build_marker(run: Run, slots: dict[str, int]) -> JsonObject:
    """Return the label, shape and color of the run's final configuration."""
    decisions = sorted(
        {show(value) for _, value in list_decisions(run.last)}, key=lambda text: slots.get(text, len(slots))
    )
    values = compute_valencies(run, SEARCH_EFFORT)[-1]
    valency = None if values is None else tuple(text for text in slots if text in set(map(show, values)))
    category = Category(valency, tuple(decisions), valency == ())
    labels = [*(decisions or valency or ())]
    shape = "ne" if len(decisions) > 1 else "decided" if decisions else "voted" if len(labels) == 1 else "open"
    return {
        "label": label_category(category),
        "shape": shape,
        "slot": "none" if shape in ("ne", "open") else slots.get(labels[0], 4),
    }


def _build_caption(event: str, node: str, steps: list[JsonObject], stops: list[JsonObject]) -> str:
    outcome = stops[-1]["then"]["label"]
    if not steps:
        return f"With no delay, “{event}” leads to: {outcome}."
    last = steps[-1]
    if not last["same"]:
        return (
            f"“{last['text']}” happens at {last['node']}, and “{event}” at {node}. In either order, they lead to "
            f"the same configuration. After both: {outcome}."
        )
    before = stops[-2]["then"]["label"]
    effect = f"and it does: {before} without it, {outcome} after it" if outcome != before else "but here it does not"
    return f"“{last['text']}” happens at {node}, too. So the order can matter, {effect}."
