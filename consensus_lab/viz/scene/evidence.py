"""Explain the violation of a property such as `always` by the values that it read: "Storage has tokens [2, 1]"."""

from collections.abc import Sequence

from consensus_lab.model.properties.definitions import Property
from consensus_lab.model.properties.fairness import omit_delivered
from consensus_lab.model.properties.temporal import EveryStep, LeadsTo
from consensus_lab.viz.scene.printing.phrases import join_phrases
from consensus_lab.viz.scene.types import NodeField
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_FACTS = 6  # Some of the values could mislead without the others, so with more than this, none is given.


def tell_evidence(view_model: RunViewModel, prop: Property, step: int, reads: Sequence[NodeField]) -> str:
    """Return the values of some fields after a step, as a clause. It may be empty."""
    nodes_by_fact: dict[tuple[str, str, str], list[str]] = {}
    for node, name in reads:
        old, new = _format(view_model, max(step - 1, 0), node, name), _format(view_model, step, node, name)
        fact = name, old if isinstance(prop, EveryStep) else new, new
        nodes_by_fact.setdefault(fact, []).append(view_model.names[node])
    if any(old != new for _, old, new in nodes_by_fact):
        nodes_by_fact = {fact: nodes for fact, nodes in nodes_by_fact.items() if fact[1] != fact[2]}
    clauses = [_tell_fact(nodes, *fact) for fact, nodes in nodes_by_fact.items() if len(nodes_by_fact) <= MAX_FACTS]
    if isinstance(prop, LeadsTo):
        is_stuck = omit_delivered(view_model.run).is_quiescent()
        clauses.append("nothing more can happen" if is_stuck else "this can go on forever")
    *leading, last = clauses or [""]
    return f"{'; '.join(leading)}{';' if len(leading) > 1 else ','} and {last}" if leading else last


def _format(view_model: RunViewModel, step: int, node: int, name: str) -> str:
    """Format a field as a property sees it, which for a crashed node isn't what its card shows."""
    value = view_model.run.configurations[step].state(node).get(name)
    return view_model.format_literal(value, name, view_model.system.classes[node])


def _tell_fact(nodes: list[str], name: str, old: str, new: str) -> str:
    subject = join_phrases(nodes)
    verb = "has" if len(nodes) == 1 else "have"
    if name == "up" and new == "none":  # It isn't a field, and is listed only if the node has crashed.
        return f"{subject} {'is' if len(nodes) == 1 else 'are'} down"
    if old != new:
        return f"{name} goes from {old} to {new} at {subject}"
    if name == "decided":
        return f"{subject} {verb} {'not decided' if new == 'none' else f'decided {new}'}"
    return f"{name} is {new} at {subject}" if new in ("True", "False", "none") else f"{subject} {verb} {name} {new}"
