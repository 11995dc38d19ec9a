"""Present counterexamples on a stage, with their root cause and an alternative run that succeeds."""

from collections.abc import Callable, Collection
from functools import partial
from typing import Any

from consensus_lab.checker.results import Report
from consensus_lab.checker.root_cause import RootCause, explain_violation, find_terminating_branch
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver
from consensus_lab.model.fairness import describe_fair_cycle, is_repeat
from consensus_lab.model.properties import Property, Termination
from consensus_lab.model.run import Run
from consensus_lab.model.text import capitalize, format_count, join_words
from consensus_lab.simulation import simulate
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.scene import build_scene, default_properties
from consensus_lab.widgets.dispatch import Context, handler
from consensus_lab.widgets.parsing import MAX_SCENE_SIZE, read_manual_steps, read_run

MAX_EXPLAINED_EVENTS, MAX_EXPLAINED_ON_REQUEST = 150, 400  # root-cause analysis is slow on long runs


def build_report_entries(report: Report) -> dict[str, tuple[Run, dict[str, Any]]]:
    """Map a title for each of a report's counterexamples to its run and stage entry, falling back to a sample run."""
    entries = {}
    for number, (name, run) in enumerate(report.counterexamples.items(), 1):
        title = f"{name} is violated"
        properties = {prop.name: prop for prop in (*default_properties(run), *run.properties)}
        scenes = explain_run(run, title, tuple(properties.values()))
        entries[title] = run, build_entry(f"finding-{number}", title, scenes, f"{capitalize(report[name].reason)}.")
    if entries:
        return entries
    run, title = simulate(report.system, seed=1, max_events=MAX_EXPLAINED_EVENTS), "One run of many"
    return {title: (run, build_entry("run", title, [build_scene(run)], f"{report.headline}."))}


def build_entry(name: str, title: str, scenes: list[dict[str, Any]], about: str = "") -> dict[str, Any]:
    """Build a stage entry from the scenes of a run and its branches."""
    return {"id": name, "title": title, "about": about, "seeds": [scenes]}


@handler("why")
def handle_why(request: JsonObject, context: Context) -> JsonObject:
    """Explain why a run violates a property, including an alternative branch if there is one."""
    run, limit = read_run(request, context), MAX_EXPLAINED_ON_REQUEST
    if len(run) > limit:
        raise ProtocolError(f"only runs of up to {limit} events can be explained, got {len(run):,}")
    manual_steps = read_manual_steps(request, len(run))
    properties = default_properties(run)
    valencies = request.get("valencies") is True
    scene, *branches = explain_run(run, "", properties, manual_steps, limit, MAX_SCENE_SIZE, valencies)
    if "annotation" not in scene:
        raise ProtocolError("this run has no violation to explain")
    return {"scene": scene | {"annotation": scene["annotation"] | ({"branch": branches[0]} if branches else {})}}


def explain_run(
    run: Run,
    title: str,
    properties: tuple[Property, ...],
    manual_steps: Collection[int] = (),
    max_events: int = MAX_EXPLAINED_EVENTS,
    max_size: int | None = None,
    valencies: bool = False,
) -> list[dict[str, Any]]:
    """Build a run's scene, annotated with the cause of its first violation, and any alternative branch."""
    build = partial(build_scene, title=title, properties=properties, valencies=valencies, max_size=max_size)
    data = build(run, manual_steps=manual_steps)
    if run.system.halt_on_error:  # the exception already says what went wrong
        return [data]
    explainable = {
        prop.name: prop
        for prop in properties
        if (prop.check(run.last) if isinstance(prop, Termination) else type(prop).violation is Property.violation)
    }
    earliest = min(run.check(explainable.values()).items(), key=lambda item: item[1].step, default=None)
    if len(run) > max_events:
        return [data]
    if earliest is None:
        if Termination.name not in run.check(properties) or not describe_fair_cycle(run):
            return [data]
        return add_branch(data | {"annotation": _annotate_cycle(run)}, run, find_terminating_branch(run), build)
    prop = explainable[earliest[0]]
    cause = explain_violation(run, prop)
    annotation = {
        "caption": _describe_cause(cause, prop),
        "needed": cause.needed and list(cause.needed),
        "marks": [[cause.inevitable, "too late"]] if cause.inevitable else [],
    }
    return add_branch(data | {"annotation": annotation}, run, cause.alternative, build)


def add_branch(
    data: JsonObject, run: Run, alternative: Run | None, build: Callable[[Run], JsonObject]
) -> list[JsonObject]:
    """Return a list with the scene `data` and, if `alternative` is given, the scene that `build` makes of it."""
    if alternative is None or alternative.events == run.events[: len(alternative)]:
        return [data]
    fork_step = next(
        k for k, (event, other) in enumerate(zip([*run.events, None], alternative.events)) if event != other
    )
    branch = build(alternative) | {"fork": {"branch": 0, "step": fork_step}}
    return [data | {"annotation": data["annotation"] | {"alternative": 1}}, branch]


def _describe_cause(cause: RootCause, prop: Property) -> str:
    """Describe which events caused a violation and when it became inevitable."""
    text = ""
    if cause.needed:
        summary = f"{len(cause.needed)} of {format_count(cause.step, 'event')} caused this (bold under Events)"
        summary = "All of these events were needed" if len(cause.needed) == cause.step else summary
        text = f"{summary}: without any one of them, {prop.name} is not violated. "
    if cause.inevitable == 0:
        return text + "It was inevitable from the start: every schedule ends like this."
    if cause.inevitable == cause.step:
        text += "It was avoidable until the last step."
    elif cause.inevitable:
        text += f"After step {cause.inevitable} the violation is inevitable."
    return text.strip() or f"{prop.name} is violated; the cause is unknown."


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
