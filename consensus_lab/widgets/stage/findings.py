"""Present checker findings on a stage, with their root cause and an alternative run that succeeds."""

from collections.abc import Collection, Iterable
from typing import Any

from consensus_lab.checker.valency.adversary import find_cycle_start, find_round_boundaries
from consensus_lab.checker.verdicts.explanations import format_nodes, is_exact
from consensus_lab.checker.verdicts.result import Finding, Verdict
from consensus_lab.checker.verdicts.root_cause import RootCause, explain_violation, find_terminating_branch
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver
from consensus_lab.model.properties import CONSENSUS, Property, Termination
from consensus_lab.model.run import Run
from consensus_lab.model.text import capitalize, format_count
from consensus_lab.simulation.simulation import simulate
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.scene import build_scene, default_properties
from consensus_lab.widgets.dispatch import Context, handler
from consensus_lab.widgets.parsing import read_manual_steps, read_run

TITLES = {
    "disagrees": "Two nodes disagree",
    "invalid": "A decision that nobody proposed",
    "blocks": "A node waits forever",
    "runs forever": "It runs forever",
}
PROPERTY_BY_TITLE = {TITLES["disagrees"]: "Agreement", TITLES["invalid"]: "Validity", TITLES["blocks"]: "Termination"}

MAX_EXPLAINED_EVENTS, MAX_EXPLAINED_ON_REQUEST = 150, 400  # root-cause analysis is slow on long runs


def build_finding_entries(result: Finding) -> dict[str, tuple[Run, dict[str, Any]]]:
    """Map the title of each finding to its run and stage entry, falling back to a sample run."""
    findings = [finding for finding in getattr(result, "findings", (result,)) if finding.run is not None]
    if not findings:
        run = simulate(result.system, seed=1, max_events=MAX_EXPLAINED_EVENTS)
        return {"One run of many": (run, build_entry("run", "One run of many", [build_scene(run)], result.explanation))}
    is_certain = not isinstance(result, Verdict) or is_exact(result)
    caveat = "" if is_certain else " No safety violation found (search incomplete)."
    return {
        get_title(finding): (
            finding.run,
            build_entry(f"finding-{number}", get_title(finding), build_branches(finding), finding.explanation + caveat),
        )
        for number, finding in enumerate(findings, 1)
        if finding.run is not None
    }


def build_entry(name: str, title: str, scenes: list[dict[str, Any]], about: str = "") -> dict[str, Any]:
    """Build a stage entry from the scenes of a run and its branches."""
    return {"id": name, "title": title, "about": about, "seeds": [scenes]}


def get_title(finding: Finding) -> str:
    """Return the title of a finding in the run selector."""
    return (
        f"{finding.violated_property.name} is violated"
        if finding.kind == "violates" and finding.violated_property
        else TITLES[finding.kind]
    )


def build_branches(finding: Finding) -> list[dict[str, Any]]:
    """Build the scene of a finding's run and, if there is one, of a similar run that succeeds."""
    run = finding.run
    assert run is not None, f"{finding.kind} has no run"
    if finding.kind == "runs forever":
        return add_branch(
            build_scene(run, get_title(finding)) | {"annotation": _annotate_infinite_run(finding, run)},
            run,
            find_terminating_branch(run),
        )
    custom = (
        (finding.violated_property,)
        if finding.violated_property and finding.violated_property.name not in {prop.name for prop in CONSENSUS}
        else ()
    )
    return explain_run(run, get_title(finding), (*CONSENSUS, *custom))


@handler("why")
def handle_why(request: JsonObject, context: Context) -> JsonObject:
    """Explain why a run violates a property, including an alternative branch if there is one."""
    run, limit = read_run(request, context), MAX_EXPLAINED_ON_REQUEST
    if len(run) > limit:
        raise ProtocolError(f"only runs of up to {limit} events can be explained, got {len(run):,}")
    scene, *branches = explain_run(run, "", default_properties(run.system), read_manual_steps(request, len(run)), limit)
    if "annotation" not in scene:
        raise ProtocolError("this run has no violation to explain")
    return {"scene": scene | {"annotation": scene["annotation"] | ({"branch": branches[0]} if branches else {})}}


def explain_run(
    run: Run,
    title: str,
    properties: tuple[Property, ...],
    manual_steps: Collection[int] = (),
    max_events: int = MAX_EXPLAINED_EVENTS,
) -> list[dict[str, Any]]:
    """Build a run's scene, annotated with the cause of its first violation, and any alternative branch."""
    data = build_scene(run, title, properties=properties, manual_steps=manual_steps)
    if run.system.halt_on_error:  # the exception already says what went wrong
        return [data]
    explainable = {
        prop.name: prop
        for prop in properties
        if (prop.check(run.last) if isinstance(prop, Termination) else type(prop).violation is Property.violation)
    }
    earliest = min(run.check(explainable.values()).items(), key=lambda item: item[1].step, default=None)
    if earliest is None or len(run) > max_events:
        return [data]
    prop = explainable[earliest[0]]
    cause = explain_violation(run, prop)
    settled = _find_deciding_step(data["valency"])
    annotation = {
        "lines": 2,
        "caption": _describe_cause(cause, prop),
        "needed": cause.needed and list(cause.needed),
        "marks": [[k, text] for k, text in ((settled, "settled"), (cause.inevitable, "too late")) if k],
    }
    return add_branch(data | {"annotation": annotation}, run, cause.better, properties)


def add_branch(
    data: JsonObject, run: Run, alternative: Run | None, properties: Iterable[Property] = CONSENSUS
) -> list[JsonObject]:
    """Return a list with the scene `data` and, if `alternative` is given, a scene for that branch."""
    if alternative is None or alternative.events == run.events[: len(alternative)]:
        return [data]
    fork_step = next(
        k for k, (event, other) in enumerate(zip([*run.events, None], alternative.events)) if event != other
    )
    branch = build_scene(alternative, data["title"], properties=properties) | {"fork": {"branch": 0, "step": fork_step}}
    return [data | {"annotation": data["annotation"] | {"alternative": 1}}, branch]


def _find_deciding_step(valencies: list[list[Any]] | None) -> int | None:
    """Return the step at which the run goes from bivalent to univalent, if any."""
    rows = valencies or []
    for (_, before), (k, after) in zip(rows, rows[1:]):
        if before and len(before) > 1 and after and len(after) == 1:
            return k
    return None


def _describe_cause(cause: RootCause, prop: Property) -> str:
    """Describe which events caused a violation and when it became inevitable."""
    text = ""
    if cause.needed:
        summary = f"{len(cause.needed)} of {format_count(cause.step, 'event')} caused this (highlighted)"
        summary = "All of these events were needed" if len(cause.needed) == cause.step else summary
        text = f"{summary}: without any one of them, {prop.name} is not violated. "
    if cause.inevitable == 0:
        return text + "It was inevitable from the start: every schedule ends like this."
    if cause.inevitable == cause.step:
        text += "It was avoidable until the last step."
    elif cause.inevitable:
        text += f"After step {cause.inevitable} the violation is inevitable."
    return text.strip() or f"{prop.name} is violated; the cause is unknown."


def _annotate_infinite_run(finding: Finding, run: Run) -> JsonObject:
    """Mark the rounds of a nonterminating run, which either ends in a cycle or was built by the adversary."""
    begin = len(finding.prefix) if finding.cycle and finding.prefix is not None else find_cycle_start(run)
    if begin is not None:
        return {"lines": 1, "caption": _describe_fairness(run, begin), "rounds": [begin, len(run)], "cycle": True}
    rounds = find_round_boundaries(run)
    text = (
        "This run was constructed by the adversary and never repeats a configuration. In each of its "
        f"{len(rounds) - 1} rounds, every event pending at the start happens. It can be extended forever."
    )
    return {"lines": 2, "caption": text, "rounds": rounds, "cycle": False}


def _describe_fairness(run: Run, begin: int) -> str:
    """Explain why the cycle that starts at step `begin` is fair."""
    last, names = run.last, run.system.names
    events = run.events[begin:]
    delivered = {event.envelope for event in events if isinstance(event, Deliver)}
    pending = [envelope for envelope in last.in_flight if envelope.receiver not in last.crashed]
    messages = "every message of this round was delivered"
    if not delivered.issuperset(pending):  # a lossy network retains delivered messages
        messages = "every message that can still change something was delivered"
    idle = [i for i in run.system.nodes if i not in last.crashed | {event.node for event in events}]
    steps = "every live node took a step"
    if idle:
        steps = f"every live node took a step except {format_nodes(idle, names)}, which had nothing to do"
    return f"{capitalize(messages)} and {steps}, so the schedule is fair."
