"""The playground: check any protocol in a system that the reader configures."""

import ast
from collections.abc import Mapping, Sequence
from dataclasses import replace
from importlib.resources import files
from itertools import permutations
from typing import Any

from consensus_book.exercises.definition import SYSTEM_OPTIONS, Case
from consensus_book.exercises.grader import CaseSearch, describe_discovery
from consensus_book.exercises.outcome import (
    SAMPLE_RUN,
    Outcome,
    format_results,
    index_counterexamples_by_title,
    simulate_sample,
)
from consensus_lab.checker.exploration.engine.bounds import Deadline
from consensus_lab.checker.exploration.state_graph import StateGraph
from consensus_lab.checker.results import Report, Result
from consensus_lab.checker.verdict import verdict
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.network import NETWORKS
from consensus_lab.model.node import Node
from consensus_lab.model.properties import CONSENSUS, Property
from consensus_lab.model.text import join_words
from consensus_lab.model.values import show

MAX_VERDICT_STATES = 20_000  # keeps the verdict from dominating the running time
MIN_TIME_FRACTION = 0.2  # reserved for each of the verdict and the fuzzer
TOPOLOGIES = {  # name -> (label, predicate for whether node i can send to node j)
    "all": ("fully connected", None),
    "apart": ("no link between A and B", lambda i, j: {i, j} != {0, 1}),
    "one way": ("B can reach A, but A can't reach B", lambda i, j: (i, j) != (0, 1)),
    "line": ("line: neighbors only", lambda i, j: abs(i - j) == 1),
    "star": ("star with A at the center", lambda i, j: 0 in (i, j)),
}
PROPOSALS = {"two": ("red", "blue"), "one": ("red",), "all": ("red", "blue", "red", "blue", "red")}


def _define_setting(name: str, label: str, choices: Mapping[Any, str], default: int | str) -> dict[str, Any]:
    """Build the JSON description of a setting; `choices` maps values to labels."""
    return {"name": name, "label": label, "choices": list(choices), "texts": list(choices.values()), "first": default}


def _make_integer_choices(maximum: int, minimum: int = 0) -> dict[int, str]:
    """Return labeled choices for an inclusive range of integers."""
    return {number: str(number) for number in range(minimum, maximum + 1)}


SETTINGS = (
    _define_setting("n", "Nodes", _make_integer_choices(5, 1), 3),
    _define_setting("proposals", "Who proposes", {"one": "only A", "two": "A and B", "all": "everybody"}, "two"),
    _define_setting("network", "Network", {name: name for name in NETWORKS}, "reliable"),
    _define_setting("links", "Topology", {name: text for name, (text, _) in TOPOLOGIES.items()}, "all"),
    _define_setting("crashes", "Crashes", _make_integer_choices(2), 0),
    _define_setting("restarts", "Restarts", _make_integer_choices(2), 0),
    _define_setting("timeouts", "Timeouts", _make_integer_choices(3), 0),
    _define_setting("losses", "Lost messages", _make_integer_choices(2), 0),
)
TEMPLATES = (
    "empty", "first_heard", "constant", "unanimous", "coordinator", "two_phase_commit", "majority", "tie_break",
    "gossip_min", "ring", "echo",
)  # fmt: skip


def read_template(name: str) -> str:
    """Return the source code of a template protocol."""
    return files("consensus_book.exercises").joinpath("templates", f"{name}.py").read_text(encoding="utf-8")


def describe_template(name: str) -> str | None:
    """Return a template's one-line description."""
    return ast.get_docstring(ast.parse(read_template(name)))


def case_from_settings(overrides: object) -> Case:
    """Build a case from the reader's settings, raising ProtocolError if any is invalid."""
    settings = {setting["name"]: setting["first"] for setting in SETTINGS}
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


class PlaygroundGrader:
    """A resumable check of the consensus properties, plus any user-defined ones, in a single system.

    The consensus properties are also tried with other proposals, or skipped if the protocol doesn't decide.
    """

    def __init__(self, protocol: type[Node], case: Case, user_properties: Sequence[Property] = ()) -> None:
        self._protocol, self._case = protocol, case if protocol.handles_proposals else replace(case, proposals=())
        self._verdict: Report | None = None
        self._user_names = names = {prop.name for prop in user_properties}
        properties = (*(prop for prop in CONSENSUS if protocol.decides and prop.name not in names), *user_properties)

        system = self._case.system(protocol).replace(timeouts=case.timeouts or ...)  # 0 is just the form's default
        self._search = CaseSearch(
            system,
            tuple(prop for prop in properties if not prop.sometimes),
            tuple(prop for prop in properties if prop.sometimes),
        )

    def resume(self, seconds: float | None = None, fuzz_only: bool = False) -> Outcome:
        """Start or continue the search, compute the verdict, and fuzz if the search is incomplete.

        If `fuzz_only` is true, every call after the first spends all its time fuzzing.
        """
        search, deadline = self._search, Deadline(seconds)
        if not (fuzz_only and search.seconds):
            search.explore(seconds)
        if self._verdict is None and self._protocol.decides:
            options = {name: getattr(self._case, name) for name in SYSTEM_OPTIONS if name != "names"}
            time_limit = None if seconds is None else max((deadline.remaining or 0) / 2, MIN_TIME_FRACTION * seconds)
            self._verdict = verdict(
                self._protocol, self._case.n, seconds=time_limit, max_states=MAX_VERDICT_STATES, **options
            )
        if seconds is not None:
            search.fuzz(max(deadline.remaining or 0, MIN_TIME_FRACTION * seconds))
        return self._build_outcome()

    def _build_outcome(self) -> Outcome:
        search, graph, report = self._search, self._search.graph, self._search.results
        if self._verdict is not None:
            report = report.with_violations(
                _mention_proposals(result) for result in self._verdict.results if result.name not in self._user_names
            )
        why = f"{self._case}. {search.describe_coverage()}"
        if graph.complete:
            why = f"{self._case}; {report.coverage}.{_describe_decisions(graph) if self._protocol.decides else ''}"
        why += f" {describe_discovery(search)}" if search.fuzz_failure else ""
        if "Assertion" in report.counterexamples:  # The editor shows this next to the failing line.
            why = f"{report['Assertion'].reason}."
        runs = index_counterexamples_by_title(search.counterexamples)  # the verdict brings its own runs
        failure = "broken" if report.counterexamples else "never"
        kind = {"holds": "passed", "inconclusive": "bound", "violated": failure}[report.status]
        return Outcome(
            kind,
            report.headline,
            why,
            format_results(report),
            runs if report.counterexamples else {SAMPLE_RUN: simulate_sample(search.system)},
            tuple(prop for prop in graph.properties if not prop.sometimes),
            self._verdict,
            can_resume=kind == "bound" and not graph.complete,
        )


def _mention_proposals(result: Result) -> Result:
    """Mention the proposals in a result, because they may differ from those that the reader chose."""
    proposals = [f"{result.system.names[i]} proposes {show(value)}" for i, value in result.system.proposals.items()]
    return replace(result, reason=f"{result.reason} (if {join_words(proposals)})") if proposals else result


def _describe_decisions(graph: StateGraph) -> str:
    """Describe which values can be decided from the initial configuration."""
    values = [show(value) for value in graph.system.proposals.values()]
    possible = {show(value) for value in graph.valency(graph.system.initial())}
    ordered = [value for value in dict.fromkeys([*values, *sorted(possible)]) if value in possible]
    return f" It can decide {' or '.join(ordered)}." if ordered else " No schedule decides anything."
