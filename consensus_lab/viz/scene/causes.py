"""Find the steps that lead to a violation of a safety property.

One step *happens before* another if they are at the same node and it is earlier, if it sends the message that the other
delivers, or if a chain of those links them (Lamport, 1978, https://doi.org/10.1145/359545.359563). Only such a step can
have affected the node at which a violation occurs. A property can also read other nodes without naming them, so a step
that isn't among the *causes* may still matter. This module reads only the finished scene.
"""

from consensus_lab.viz.scene.types import Scene
from consensus_lab.viz.scene.verdicts import list_told_verdicts


def find_violating_step(scene: Scene) -> int:
    """Return the first step that violates a safety property, or 0 if none does."""
    steps = [verdict["violated"] for verdict in list_told_verdicts(scene) if not verdict.get("eventual")]
    return min(filter(None, steps), default=0)


def find_sending_step(scene: Scene, number: int) -> int | None:
    """Return the step that sent the message that step `number` delivers, or None if it isn't a delivery."""
    step = scene["steps"][number - 1]
    if step["kind"] != "deliver" or "msg" not in step:
        return None
    return scene["messages"][step["msg"]].sent


def find_causes(scene: Scene) -> set[int]:
    """Return the steps that happen before the first violation, or before the states of the nodes that it names."""
    violation = find_violating_step(scene)
    causes = {violation}
    affected = set()  # Every earlier step of these nodes is a cause.
    for verdict in list_told_verdicts(scene):
        if verdict["violated"] == violation:
            affected.update(verdict["between"])
    for number in range(violation, 0, -1):
        step = scene["steps"][number - 1]
        if step["kind"] in ("drop", "duplicate"):  # It happens in the network, and no node sees it.
            continue
        if number in causes or step["node"] in affected:
            causes.add(number)
            affected.add(step["node"])
            if sent := find_sending_step(scene, number):
                causes.add(sent)
    return causes


def find_late_delivery(scene: Scene) -> int | None:
    """Return the step, up to the first violation, at which a node acts on the message that is most out of date.

    A message is out of date if its receiver has already heard a newer one, or has restarted since it was sent. Return
    None if there is no violation, or if every such message is ignored or rejected.
    """
    newest: dict[int, int] = {}  # by node, the latest step that it has news of
    lags: dict[int, int] = {}  # by step, how much older its message is than that
    for number, step in enumerate(scene["steps"][: find_violating_step(scene)], 1):
        node = step["node"]
        if step["kind"] == "restart":
            newest[node] = number
        sent = find_sending_step(scene, number)
        if sent is None:
            continue
        if sent >= newest.get(node, 0):
            newest[node] = sent
        elif "stopped" not in step:
            lags[number] = newest[node] - sent
    return max(lags, key=lambda number: (lags[number], number), default=None)
