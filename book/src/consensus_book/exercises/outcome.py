"""The result of grading a submission."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from consensus_lab.checker.exploration.state_graph import StateGraph
from consensus_lab.checker.results import Report
from consensus_lab.model.assertions import add_assertion
from consensus_lab.model.properties import CONSENSUS, Property
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import capitalize
from consensus_lab.simulation.simulation import simulate

VIOLATED = " is violated"  # follows the property name in headlines and run titles
INCOMPLETE = "Search incomplete: too many configurations"
SAMPLE_RUN = "A sample run"
LINE_STATUSES = {"holds": "holds", "violated": "broken", "inconclusive": "open"}


@dataclass
class Outcome:
    """The result of grading a submission; truthy if it passed.

    Attributes
    ----------
    kind : {"passed", "broken", "never", "bound"}
        "broken" means a property is violated, "never" means a required state is unreachable, and "bound" means the
        check is inconclusive.
    headline, why : str
        A one-line summary and a longer explanation.
    lines : list of (str, str)
        The status ("holds", "broken" or "open") and description of each check.
    runs : mapping of str to Run
        Counterexamples by title, or a sample run if there are none.
    properties : tuple of Property
        The properties that were checked.
    verdict : Report or None
        The verdict over all proposal assignments, if one was computed.
    step : int or None
        The step of the first run that shows the problem, if it isn't the last.
    can_resume : bool
        Whether the grader can continue the search.
    """

    kind: str
    headline: str
    why: str
    lines: list[tuple[str, str]] = field(default_factory=list)
    runs: Mapping[str, Run] = field(default_factory=dict)
    properties: tuple[Property, ...] = CONSENSUS
    verdict: Report | None = None
    step: int | None = None
    can_resume: bool = False

    @staticmethod
    def from_violations(runs: Mapping[str, Run], properties: tuple[Property, ...], note: str) -> "Outcome":
        """Build a failed outcome that explains the first of the counterexamples.

        Parameters
        ----------
        runs : mapping of str to Run
            Counterexamples by property name.
        properties : tuple of Property
            The properties that were checked.
        note : str
            A sentence on how the counterexample was found.

        Returns
        -------
        Outcome
            An outcome of kind "broken".
        """
        name, run = next(iter(runs.items()))
        why = f"{capitalize(run.check(add_assertion(run.system, properties))[name].reason)}. {note}"
        return Outcome("broken", name + VIOLATED, why, runs=index_counterexamples_by_title(runs), properties=properties)

    @property
    def passed(self) -> bool:
        """Whether the submission meets every requirement."""
        return self.kind == "passed"

    def __bool__(self) -> bool:
        return self.passed

    def __repr__(self) -> str:
        symbols = {"holds": "✓", "broken": "✗", "open": "?"}
        text = "\n".join([self.headline, self.why, *(f"{symbols[status]} {line}" for status, line in self.lines)])
        transcripts = "" if self.passed else "".join(f"\n\n{title}:\n{run}" for title, run in self.runs.items())
        return text + transcripts

    __str__ = __repr__


def format_results(report: Report) -> list[tuple[str, str]]:
    """Convert a report's results and notes to the lines of an outcome."""
    lines = [(LINE_STATUSES[result.status], f"{result.name}: {result.summary}") for result in report]
    return [*lines, *(("open", note) for note in report.notes)]


def index_counterexamples_by_title(runs: Mapping[str, Run]) -> dict[str, Run]:
    """Return the counterexamples keyed by display title instead of property name."""
    return {name + VIOLATED: run for name, run in runs.items()}


def simulate_sample(system: System) -> Run:
    """Simulate a sample run, which is displayed if no counterexample is found."""
    return simulate(system, seed=1, max_events=500)


def describe_size(graph: StateGraph) -> str:
    """Describe the number of configurations in a graph."""
    return f"{len(graph):,} configuration{'s' * (len(graph) != 1)}{'' if graph.complete else ' (search incomplete)'}"
