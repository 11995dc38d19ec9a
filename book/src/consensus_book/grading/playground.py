"""The playground: check any protocol in a system that the reader configures."""

import ast
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from importlib.resources import files
from itertools import permutations
from typing import Any, TypedDict

from consensus_book.grading.exercise import SYSTEM_OPTIONS, Case
from consensus_book.grading.grader import Grader
from consensus_book.grading.handler_errors import explain_handler_error
from consensus_book.grading.outcome import Check, Outcome, Requirement
from consensus_book.grading.search import CaseSearch, select_runs, sort_counterexamples
from consensus_book.printed import read_printed
from consensus_lab import Configuration, Node, Property, ProtocolError, Report, StateGraph, Termination, verdict
from consensus_lab.checker.results import Status
from consensus_lab.model.network import NETWORKS
from consensus_lab.model.properties import CONSENSUS
from consensus_lab.model.text import join_words, show

MAX_VERDICT_STATES = 20_000  # keeps the verdict from dominating the running time
VERDICT_TIME_FRACTION = 0.3  # of the time limit, on top of it
EVIDENCE = "This pass is a proof for this small system, but not for more nodes, other proposals or other faults."
TOPOLOGIES = {  # name -> (label, predicate for whether node i can send to node j)
    "all": ("fully connected", None),
    "apart": ("no link between A and B", lambda i, j: {i, j} != {0, 1}),
    "one way": ("B can reach A, but A can't reach B", lambda i, j: (i, j) != (0, 1)),
    "line": ("line: neighbors only", lambda i, j: abs(i - j) == 1),
    "star": ("star with A at the center", lambda i, j: 0 in (i, j)),
}
PROPOSALS = {"two": ("red", "blue"), "one": ("red",), "all": ("red", "blue", "red", "blue", "red")}


class Setting(TypedDict):
    """A menu of the playground's form, as the editor receives it."""

    name: str
    label: str
    choices: list[int | str]
    labels: list[str]  # one for each choice
    default: int | str


def _define_setting(name: str, label: str, choices: Mapping[str, str] | range, default: int | str) -> Setting:
    """Describe a setting. `choices` maps values to labels, or is a range of numbers."""
    labels = map(str, choices) if isinstance(choices, range) else choices.values()
    return {"name": name, "label": label, "choices": list(choices), "labels": list(labels), "default": default}


SETTINGS = (
    _define_setting("n", "Nodes", range(1, 6), 3),
    _define_setting("proposals", "Who proposes", {"one": "only A", "two": "A and B", "all": "everybody"}, "two"),
    _define_setting("network", "Network", {name: name for name in NETWORKS}, "reliable"),
    _define_setting("links", "Topology", {name: text for name, (text, _) in TOPOLOGIES.items()}, "all"),
    _define_setting("crashes", "Crashes", range(3), 0),
    _define_setting("restarts", "Restarts", range(3), 0),
    _define_setting("timeouts", "Timeouts", range(4), 0),
    _define_setting("losses", "Lost messages", range(3), 0),
)
TEMPLATES = (
    "empty", "first_heard", "constant", "unanimous", "coordinator", "two_phase_commit", "majority", "tie_break",
    "gossip_min", "ring", "echo", "paxos",
)  # fmt: skip
RETIRED_TEMPLATES = ("raft",)  # readers may still have drafts of these
TEMPLATE_SETTINGS = {"paxos": {"timeouts": 1}}  # where the defaults don't suit a template


def read_template(name: str) -> str:
    """Return the source code of a template protocol, with a chapter's listing in place of ``# include: Name``."""
    code = files("consensus_book.grading").joinpath("templates", f"{name}.py").read_text(encoding="utf-8")
    return re.sub(r"# include: (\w+)\n", lambda match: read_printed(match[1]), code)


def describe_template(name: str) -> str | None:
    """Return a template's one-line description."""
    return ast.get_docstring(ast.parse(read_template(name)))


def case_from_settings(overrides: object) -> Case:
    """Build a case from the reader's settings, raising ProtocolError if any is invalid."""
    settings: dict[str, Any] = {setting["name"]: setting["default"] for setting in SETTINGS}
    settings |= overrides if isinstance(overrides, dict) else {}
    for setting in SETTINGS:
        name, choices = setting["name"], setting["choices"]
        if isinstance(settings[name], bool) or settings[name] not in choices:
            raise ProtocolError(f"{name} must be one of {', '.join(map(str, choices))}, got {settings[name]!r}")
    if len(settings) > len(SETTINGS):
        raise ProtocolError(f"unknown setting; valid settings are {', '.join(setting['name'] for setting in SETTINGS)}")
    values = PROPOSALS[settings.pop("proposals")][: settings["n"]]
    _, is_linked = TOPOLOGIES[settings.pop("links")]
    links = is_linked and frozenset(pair for pair in permutations(range(settings["n"]), 2) if is_linked(*pair))
    return Case(proposals=tuple(enumerate(values)), sometimes=(), links=links, **settings)


def create_grader(protocol: type[Node], case: Case, user_properties: Sequence[Property] = ()) -> Grader:
    """Create a grader for the reader's properties in one system, plus the consensus properties if the nodes decide."""
    names = {prop.name for prop in user_properties}
    consensus = tuple(prop for prop in CONSENSUS if protocol.decides and prop.name not in names)
    case = replace(case, proposals=case.proposals if protocol.handles_proposals else ())
    requirements: list[Requirement] = [ChosenSystem(case, (*consensus, *user_properties))]
    if protocol.decides and case.proposals:
        requirements.append(OtherProposals(case, tuple(p for p in (*consensus, *user_properties) if p in CONSENSUS)))
    return Grader(requirements, protocol, {}, _drop_refuted_lines, evidence=EVIDENCE)


def _drop_refuted_lines(shown: Outcome, outcomes: Sequence[Outcome]) -> Outcome:
    """Don't say that a property holds next to a run with other proposals that violates it."""
    refuted = tuple(f"{name}:" for name in shown.results.counterexamples)
    lines = [line for line in shown.lines if line[0] == "violated" or not line[1].startswith(refuted)]
    return replace(shown, lines=lines)


@dataclass(frozen=True)
class ChosenSystem:
    """A requirement that the properties hold in the reader's system. Its search goes on after a violation."""

    case: Case
    properties: tuple[Property, ...]
    about = "The system that you chose"

    def start(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Check:
        system = self.case.system(protocol).replace(timeouts=self.case.timeouts or ...)  # 0 is just the form's default
        search = CaseSearch(replace(self.case, properties=self.properties), system)

        def check(seconds: float | None, fuzz_only: bool) -> Outcome:
            search.resume(seconds, fuzz_only)
            graph, report = search.graph, search.results
            why = f"{self.case}. {search.describe_coverage()}"
            if graph.complete:
                why = f"{self.case}; {report.coverage}.{_describe_decisions(graph) if protocol.decides else ''}"
            if search.fuzz_violations:
                why += search.describe_discovery(min(report.counterexamples.values(), key=len))
            lines: list[tuple[Status, str]] = [(row.status, f"{row.name}: {row.summary}") for row in report]
            lines.extend(("inconclusive", note) for note in report.notes)
            outcome = _explain(report, why, self.properties, lines)
            return replace(outcome, can_resume=outcome.kind == "inconclusive" and not graph.complete)

        return check


@dataclass(frozen=True)
class OtherProposals:
    """A requirement that a brief search of a case with other proposals finds no violation of the properties."""

    case: Case
    properties: tuple[Property, ...]
    about = "The same system with other proposals"

    def start(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Check:
        options = {name: getattr(self.case, name) for name in ("n", *SYSTEM_OPTIONS)}
        options["properties"] = [TerminationGivenProposers(dict(self.case.proposals))]
        names = ["Assertion", *(prop.name for prop in self.properties)]

        def check(seconds: float | None, fuzz_only: bool) -> Outcome:
            seconds = seconds and max(VERDICT_TIME_FRACTION * seconds, 1)
            report = verdict(protocol, seconds=seconds, max_states=MAX_VERDICT_STATES, **options)
            report = replace(report, rows=tuple(result for result in report if result.name in names))
            for name, run in sort_counterexamples(report).items():
                proposals = [f"{run.system.names[i]} proposes {show(v)}" for i, v in run.system.proposals.items()]
                why = f"If {join_words(proposals)}: {report[name].reason}."
                return _explain(report, why, self.properties, [("violated", f"{self.about}: {report.headline}")])
            return Outcome("passed", "Passed", "", report, self.properties)  # no line, since it is rarely complete

        return check


def _explain(report: Report, why: str, properties: Sequence[Property], lines: list[tuple[Status, str]]) -> Outcome:
    """Return the outcome that has the same verdict and headline as a report."""
    kind = "passed" if report else "inconclusive"
    if report.status == "violated":
        kind = "violated" if report.counterexamples else "unreachable"
    if "Assertion" in report.counterexamples:  # The editor shows this next to the failing line.
        why = f"{report['Assertion'].reason}."
    shown = tuple(prop for prop in properties if not prop.sometimes)
    return explain_handler_error(Outcome(kind, report.headline, why, report, shown, select_runs(report), lines))


class TerminationGivenProposers(Termination):
    """Termination, provided that the given nodes propose. A protocol may wait for the proposers the reader chose."""

    name = "Termination"

    def __init__(self, proposers: Iterable[int]) -> None:
        self.proposers = frozenset(proposers)

    def is_waiting(self, configuration: Configuration) -> bool:
        return self.proposers.issubset(configuration.system.proposals) and super().is_waiting(configuration)


def _describe_decisions(graph: StateGraph) -> str:
    """Describe which values can be decided from the initial configuration."""
    values = [show(value) for value in graph.system.proposals.values()]
    possible = {show(value) for value in graph.valency(graph.system.initial())}
    ordered = [value for value in dict.fromkeys([*values, *sorted(possible)]) if value in possible]
    return f" It can decide {' or '.join(ordered)}." if ordered else " No schedule decides anything."
