"""Present counterexamples on a stage, with the step at which each went wrong."""

from typing import Any

from consensus_lab.checker.results import Report
from consensus_lab.checker.root_cause import find_inevitable_step
from consensus_lab.model.events import Deliver
from consensus_lab.model.fairness import describe_fair_cycle, is_repeat
from consensus_lab.model.properties import Property, Termination
from consensus_lab.model.run import Run
from consensus_lab.model.text import capitalize, join_words
from consensus_lab.simulation import simulate
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.scene import build_scene, default_properties
from consensus_lab.widgets.payloads import build_entry

MAX_EXPLAINED_EVENTS = 150  # the analysis is slow on long runs


def build_report_entries(report: Report) -> dict[str, tuple[Run, dict[str, Any]]]:
    """Map a title for each of a report's counterexamples to its run and stage entry, falling back to a sample run."""
    entries = {}
    for number, (name, run) in enumerate(report.counterexamples.items(), 1):
        title = f"{name} is violated"
        properties = {prop.name: prop for prop in (*default_properties(run), *run.properties)}
        scene = explain_run(run, title, tuple(properties.values()))
        entries[title] = run, build_entry(f"finding-{number}", title, [scene], f"{capitalize(report[name].reason)}.")
    if entries:
        return entries
    run, title = simulate(report.system, seed=1, max_events=MAX_EXPLAINED_EVENTS), "One run of many"
    return {title: (run, build_entry("run", title, [build_scene(run)], f"{report.headline}."))}


def explain_run(run: Run, title: str, properties: tuple[Property, ...]) -> JsonObject:
    """Build a run's scene, with an annotation that says where it went wrong if that can be found."""
    scene = build_scene(run, title, properties=properties)
    annotation = _annotate(run, properties)
    if annotation is not None:
        scene["annotation"] = annotation
    return scene


def _annotate(run: Run, properties: tuple[Property, ...]) -> JsonObject | None:
    if run.system.halt_on_error:  # the exception already says what went wrong
        return None
    if len(run) > MAX_EXPLAINED_EVENTS:
        return None
    explainable = {prop.name: prop for prop in properties if _is_explainable(prop, run)}
    violations = run.check(explainable.values())
    if violations:
        earliest = min(violations, key=lambda name: violations[name].step)
        return _annotate_violation(run, explainable[earliest], violations[earliest].step)
    if Termination.name in run.check(properties) and describe_fair_cycle(run):
        return _annotate_cycle(run)
    return None


def _is_explainable(prop: Property, run: Run) -> bool:
    """Return whether a single configuration shows a violation of the property, as `find_inevitable_step` requires."""
    if isinstance(prop, Termination):
        return bool(prop.check(run.last))  # The run is stuck, as opposed to going round a cycle.
    return type(prop).violation is Property.violation


def _annotate_violation(run: Run, prop: Property, violated: int) -> JsonObject | None:
    """Mark the step after which the violation at step `violated` is inevitable."""
    inevitable = find_inevitable_step(run, prop)
    if inevitable is None:
        return None
    if inevitable == 0:
        return {"caption": "It was inevitable from the start: every schedule ends like this.", "marks": []}
    if inevitable == violated:
        caption = "It was avoidable until the last step."
    else:
        caption = f"After step {inevitable} the violation is inevitable."
    return {"caption": caption, "marks": [[inevitable, "too late"]]}


def _annotate_cycle(run: Run) -> JsonObject:
    """Mark the shortest fair cycle at the end of a run."""
    repeats = (k for k in reversed(range(len(run))) if is_repeat(run.configurations[k], run.last))
    begin = next(k for k in repeats if describe_fair_cycle(run, k))
    return {"caption": _describe_fairness(run, begin), "cycle": [begin, len(run)]}


def _describe_fairness(run: Run, begin: int) -> str:
    """Explain why the cycle that starts at step `begin` is fair."""
    last, names = run.last, run.system.names
    events = run.events[begin:]
    delivered = {event.envelope for event in events if isinstance(event, Deliver)}
    pending = [envelope for envelope in last.in_flight if envelope.receiver not in last.crashed]
    messages = "every message of this round was delivered"
    if not delivered.issuperset(pending):  # a lossy network retains delivered messages
        messages = "every message that is resent and can still change something was delivered"
    idle = [i for i in run.system.nodes if i not in last.crashed | {event.node for event in events}]
    steps = "every live node took a step"
    if idle:
        steps = f"every live node took a step except {join_words(names[i] for i in idle)}, which had nothing to do"
    return f"{capitalize(messages)} and {steps}, so the schedule is fair."
