"""Write the sentences that follow a step's caption if the step violates a property or completes Termination."""

from collections.abc import Iterator, Sequence

from consensus_lab.model.properties.definitions import Termination
from consensus_lab.model.properties.fairness import omit_delivered
from consensus_lab.viz.scene.logs import list_servers
from consensus_lab.viz.scene.printing.phrases import join_phrases
from consensus_lab.viz.scene.types import PropertyStatus
from consensus_lab.viz.scene.verdicts import tell_violation
from consensus_lab.viz.scene.view_model import RunViewModel


def tell_verdicts(view_model: RunViewModel, verdicts: Sequence[PropertyStatus]) -> Iterator[tuple[int, str]]:
    """Yield a step and a sentence for each of the scene's `verdicts` that a step reaches."""
    violated = {verdict["violated"] for verdict in verdicts}
    for verdict in verdicts:
        step, is_termination = verdict["violated"], verdict["name"] == "Termination"
        if step and is_termination and omit_delivered(view_model.run.rewind(step)).is_quiescent():
            yield step, _tell_deadlock(view_model, step)
        elif step and verdict["name"] != "Assertion":  # The step's caption has the error.
            yield step, f"{tell_violation(verdict)}."
        if is_termination and verdict["met"] and verdict["met"] not in violated and not list_servers(view_model):
            yield from _tell_termination(view_model, verdict["met"])


def _tell_deadlock(view_model: RunViewModel, step: int) -> str:
    waiting = Termination().undecided(view_model.run.configurations[step])
    names = join_phrases(view_model.names[node] for node in waiting)
    outcome = f"{names} {'has' if len(waiting) == 1 else 'have'} not decided"
    cause = "No value has a majority, nothing" if _is_split_vote(view_model, step) else "Nothing"
    return f"{cause} more can happen, and {'nobody has decided' if len(waiting) == view_model.system.n else outcome}."


def _is_split_vote(view_model: RunViewModel, step: int) -> bool:
    """Return whether nodes have voted, nobody has decided, and no value has had a majority of the votes."""
    counts = view_model.count_votes(step)
    has_decision = bool(view_model.run.configurations[step].decisions)
    return bool(counts) and max(counts) <= view_model.system.n // 2 and not has_decision


def _tell_termination(view_model: RunViewModel, step: int) -> Iterator[tuple[int, str]]:
    deciders = [node for node, cls in enumerate(view_model.system.classes) if cls.decides]
    live = [view_model.names[node] for node in deciders if view_model.is_up(step, node)]
    if live and len(deciders) < view_model.system.n:
        yield step, f"Now {join_phrases(live)} {'have' if len(live) > 1 else 'has'} decided."
    elif live:
        yield step, "Now every node has decided." if len(live) == len(deciders) else "Now every live node has decided."
