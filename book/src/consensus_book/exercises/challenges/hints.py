"""Build hints from a submission's counterexample."""

from collections.abc import Mapping

from consensus_book.exercises.outcome import VIOLATED, Outcome
from consensus_lab.model.events import Deliver, Restart, Timeout
from consensus_lab.model.run import Run
from consensus_lab.model.text import join_words
from consensus_lab.model.values import show


def build_hint(outcome: Outcome, questions: Mapping[str, str]) -> str:
    """Summarize the counterexample and add the guiding question for its property or outcome kind, if any."""
    name, run = next(((title.removesuffix(VIOLATED), run) for title, run in outcome.runs.items()), ("", None))
    summary = DESCRIBERS[name](run) if run is not None and name in DESCRIBERS and outcome.kind == "broken" else ""
    return " ".join(filter(None, (summary, questions.get(name) or questions.get(outcome.kind, ""))))


def _describe_disagreement(run: Run) -> str:
    """Describe two conflicting decisions and what led to each."""
    parts, seen = [], {}
    for step, configuration in enumerate(run.configurations):
        for node, value in configuration.decisions.items():
            if node not in seen and value not in seen.values():
                parts.append(f"{run.system.names[node]} decides {show(value)} {_describe_inputs(run, node, step)}")
                seen[node] = value
    summary = f"{'; '.join(parts[:2])}." if len(parts) > 1 else ""
    restarted = sorted({event.node for event in run.events if isinstance(event, Restart)})
    return (
        f"{summary} {join_words([run.system.names[i] for i in restarted])} had crashed and restarted.".strip()
        if restarted
        else summary
    )


def _describe_inputs(run: Run, node: int, step: int) -> str:
    """Describe whose messages a node has received by `step`, or the timeout that caused that step."""
    names = run.system.names
    if step and isinstance(run.events[step - 1], Timeout):
        return "because a timer fired"
    senders = {
        event.envelope.sender for event in run.events[:step] if isinstance(event, Deliver) and event.node == node
    }
    return f"after hearing from {join_words([names[i] for i in sorted(senders)]) if senders else 'nobody'}"


def _describe_undecided(run: Run) -> str:
    """Describe the undecided and crashed nodes at the end of a run."""
    last, names = run.last, run.system.names
    undecided = [i for i in run.system.nodes if i not in last.crashed and i not in last.decisions]
    parts = [f"{names[i]} is still waiting {_describe_inputs(run, i, len(run))}" for i in undecided[:2]]
    crashes = [f"{names[i]} has crashed" for i in sorted(last.crashed)]
    return f"{'; '.join([*parts, *crashes])}."


DESCRIBERS = {"Agreement": _describe_disagreement, "Termination": _describe_undecided}
