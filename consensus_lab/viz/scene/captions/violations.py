"""Write the sentences that end a step's caption if the step violates a property or completes Termination.

For example: "But A decided red", or "Now every node has decided."
"""

from collections.abc import Iterable, Iterator

from consensus_lab.model.properties.fairness import omit_delivered
from consensus_lab.viz.scene.printing.phrases import join_phrases
from consensus_lab.viz.scene.types import PropertyStatus
from consensus_lab.viz.scene.verdicts import tell_violation
from consensus_lab.viz.scene.view_model import RunViewModel


def describe_verdicts(view_model: RunViewModel, verdicts: Iterable[PropertyStatus], step: int) -> Iterator[str]:
    """Yield a sentence for each of the scene's `verdicts` that is reached at `step`."""
    for verdict in verdicts:
        if verdict["violated"] == step:
            yield _describe_violation(view_model, verdict, step)
        elif verdict["met"] == step and verdict["name"] == "Termination":
            yield _describe_termination(view_model, step)


def _describe_violation(view_model: RunViewModel, verdict: PropertyStatus, step: int) -> str:
    run = view_model.run
    node = run.events[step - 1].node
    old_decisions = view_model.get_decisions(step - 1, node)
    new_decisions = view_model.get_decisions(step, node)
    if verdict["name"] == "Agreement" and new_decisions != old_decisions:
        if old_decisions:
            return f"But it had decided {old_decisions[0]}."
        return _describe_conflicts(view_model, step, new_decisions[-1])
    if verdict["name"] == "Validity" and new_decisions != old_decisions:
        return "But nobody has proposed it."
    if verdict["name"] == "Termination" and run.system.is_quiescent(omit_delivered(run.rewind(step))):
        return _describe_deadlock(view_model, step)
    return f"{tell_violation(verdict)}."


def _describe_conflicts(view_model: RunViewModel, step: int, decision: str) -> str:
    """Say who has decided something other than `decision`."""
    deciders_by_value: dict[str, list[str]] = {}
    for node, name in enumerate(view_model.names):
        for value in view_model.get_decisions(step, node):
            if value != decision:
                deciders_by_value.setdefault(value, []).append(name)
    conflicts = [f"{join_phrases(names)} decided {value}" for value, names in deciders_by_value.items()]
    return f"But {join_phrases(conflicts)}."


def _describe_deadlock(view_model: RunViewModel, step: int) -> str:
    waiting = [
        node
        for node, cls in enumerate(view_model.system.classes)
        if cls.decides and view_model.is_up(step, node) and not view_model.get_decisions(step, node)
    ]
    if any(view_model.get_decisions(step, node) for node in view_model.system.nodes):
        names = [view_model.names[node] for node in waiting]
        verb = "has" if len(names) == 1 else "have"
        return f"Nothing more can happen, and {join_phrases(names)} {verb} not decided."
    if all(_sees_split_vote(view_model, step, node) for node in waiting):
        return "No value has a majority, nothing more can happen, and nobody has decided."
    return "Nothing more can happen, and nobody has decided."


def _sees_split_vote(view_model: RunViewModel, step: int, node: int) -> bool:
    """Return whether a node keeps a tally, in which no value has a majority."""
    tally = view_model.get_tally(step, node)
    if not tally:
        return False
    return all(tally.count(label) <= view_model.system.n // 2 for label in view_model.labels.slots)


def _describe_termination(view_model: RunViewModel, step: int) -> str:
    system = view_model.system
    deciders = [name for name, cls in zip(view_model.names, system.classes) if cls.decides]
    if len(deciders) < system.n:
        verb = "have" if len(deciders) > 1 else "has"
        return f"Now {join_phrases(deciders)} {verb} decided."
    if all(view_model.is_up(step, node) for node in system.nodes):
        return "Now every node has decided."
    return "Now every live node has decided."
