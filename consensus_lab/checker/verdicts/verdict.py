"""Determine how a consensus protocol fails.

By Fischer, Lynch and Paterson (1985), https://doi.org/10.1145/3149.214121, an asynchronous protocol has three options.
It can force a decision nowhere, and so run forever; in one place, so that a crash there blocks it; or in several
places, so that two nodes can disagree without any failure. `verdict` looks for all three across proposal assignments
and returns the shortest counterexample it finds. Disagreement is the most severe and gets the most search effort.

Crashes add no states: a crashed node simply takes no more steps, so their effects are derived from the crash-free
schedules. If the state space is unbounded and has no cycle, `consensus_lab.checker.valency.adversary` constructs the
infinite run.
"""

import sys
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Any

from consensus_lab.checker.exploration.engine.bounds import Deadline, validate_bounds
from consensus_lab.checker.exploration.engine.gc_tuning import raise_gc_threshold
from consensus_lab.checker.exploration.reductions.property_reads import retry_on_message_read
from consensus_lab.checker.exploration.report import STOP_REASONS
from consensus_lab.checker.results import Report
from consensus_lab.checker.verdicts.proposals import list_assignments
from consensus_lab.checker.verdicts.report import findings_to_results
from consensus_lab.checker.verdicts.result import Finding, Verdict
from consensus_lab.model.assertions import Assertion
from consensus_lab.model.errors import HandlerError, ProtocolError
from consensus_lab.model.freezing import freeze
from consensus_lab.model.node import Node
from consensus_lab.model.properties import Agreement, Property, Termination, Validity
from consensus_lab.model.serialization.values import short_repr
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count, join_words
from consensus_lab.model.validation import require_properties
from consensus_lab.model.values import Value

OPTIONS = (
    "proposals", "network", "links", "restarts", "timeouts", "losses", "atomic_broadcast", "twins", "names",
    "halt_on_error",
)  # fmt: skip
DEFAULT_MAX_STATES = 30_000
TIMED_MAX_STATES = 1_000_000  # caps memory (about 1 KB per state) when only `seconds` is given


def verdict(
    protocol: type[Node] | Sequence[type[Node]],
    n: int = 3,
    *,
    values: Sequence[Value] = ("red", "blue"),
    crashes: int | None = 1,
    seconds: float | None = None,
    max_states: int | None = None,
    rounds: int = 5,
    properties: Iterable[Property] = (),
    validity: bool | Iterable[Value] = True,
    timely: bool = False,
    progress: bool | Callable[[str], object] = False,
    **options: Any,
) -> Verdict:
    """Check whether a protocol can disagree, block or run forever, and return a counterexample.

    Parameters
    ----------
    protocol : type[Node] or list of type[Node]
        The node class, or one class per node. Nodes without a `propose` handler get no proposals.
    n : int
        The number of nodes. Ignored if `protocol` is a list.
    values : sequence
        The distinct values that can be proposed.
    crashes : int or None
        The maximum number of crashes, or None for no limit. Unlike `explore`, `verdict` does not report nodes that are
        blocked because every proposer has crashed.
    seconds : float, optional
        A time limit. If it is reached, the result may differ between machines.
    max_states : int, optional
        The number of configurations to visit across all proposal assignments; 30,000 if neither limit is given. If
        that is not enough, up to as many again are checked for disagreement only. Above six nodes the limit shrinks
        with the square of the node count, to offset the cost per configuration.
    rounds : int
        How many rounds a run without a cycle must stay undecided to count as infinite. A round executes every event
        that was enabled at its start.
    properties : iterable of Property
        Additional properties to check. If no node class decides, only these are checked.
    validity : bool or iterable
        Whether a decided value must have been proposed. An iterable lists values that may be decided without a
        proposal, such as "abort" in atomic commit.
    timely : bool
        Assume partial synchrony: from some point on, every deliverable message arrives before the next timer fires.
        Checks that every such run decides when all nodes propose. In a partially connected network one decision is
        enough. `timeouts` is then the number of timers that may fire early (default 0).
    progress : bool or callable
        If True, print progress messages to standard error. A callable receives each message instead.
    **options
        Passed to `System`: `proposals` (to check a single assignment), `network`, `links`, `restarts`, `timeouts`
        (unlimited by default), `losses`, `atomic_broadcast`, `twins` and `names`.

    Returns
    -------
    Verdict
        The most severe finding, along with all others.

    Raises
    ------
    ProtocolError
        If an argument is invalid, or if no node class decides and no properties are given.
    """
    limit = validate_bounds(seconds, max_states, DEFAULT_MAX_STATES)
    limit = min(limit, max_states or TIMED_MAX_STATES)
    rounds, report = _validate_rounds(rounds), _make_reporter(progress)
    values, options = _validate_values(values), _validate_options(options)
    validity_properties = _parse_validity(validity)
    properties = require_properties(properties)
    arguments = dict(protocol=protocol, n=n, values=values, crashes=crashes, rounds=rounds, seconds=seconds)
    arguments |= {"options": {"timeouts": None} | options, "report": report}
    try:
        if timely:
            return _check_timely(protocol, n, values, crashes, rounds, options, properties, limit, seconds, report)
        return _check_asynchronous(arguments, properties, validity_properties, limit)
    except HandlerError:  # a safety violation, so it doesn't matter whether the run is timely
        arguments |= {"options": {"timeouts": None} | options | {"halt_on_error": True}}
        result = _check_asynchronous(arguments, properties, validity_properties, limit)
        if not any(isinstance(finding.violated_property, Assertion) for finding in result.findings):
            raise
        return result


@raise_gc_threshold()
def _check_asynchronous(
    arguments: dict[str, Any], properties: tuple[Property, ...], validity: tuple[Validity, ...], max_states: int
) -> Verdict:
    """Return the verdict over all schedules. `arguments` are passed to `VerdictSearch`."""
    from consensus_lab.checker.verdicts.search import VerdictSearch  # deferred to keep imports fast

    deadline = Deadline(arguments["seconds"])

    def run_search(properties: Sequence[Property]) -> tuple[VerdictSearch, tuple[Finding, ...], str]:
        arguments["seconds"] = deadline.remaining
        search = VerdictSearch(**arguments, properties=properties, validity=validity)
        return search, *search.run(max_states)

    search, findings, coverage = retry_on_message_read(properties, run_search)
    worst, values = findings[0], tuple(dict.fromkeys(search.system.proposals.values())) or arguments["values"]
    return Verdict(
        **vars(worst),
        findings=findings,
        coverage=coverage,
        complete=search.complete,
        results=search.build_report(findings),
        values=values,
        analyze_termination=_analyze_termination,
    )


@raise_gc_threshold()
def _check_timely(
    protocol: type[Node] | Sequence[type[Node]],
    n: int,
    values: tuple[Value, ...],
    crashes: int | None,
    rounds: int,
    options: dict[str, Any],
    properties: Iterable[Property],
    max_states: int,
    seconds: float | None,
    report: Callable[[str], object],
) -> Verdict:
    """Return the verdict under partial synchrony."""
    from consensus_lab.checker.verdicts.partial_synchrony import check_timely_runs

    if seconds is not None:
        raise ProtocolError("'seconds' is not supported with timely=True; limit the search with max_states")
    early = options.pop("timeouts", 0)
    options = options | {"halt_on_error": False}  # `verdict` handles the exception
    system = System(protocol, n, crashes=crashes, timeouts=None, **options)
    if type(early) is not int or early < 0:
        raise ProtocolError(
            f"with timely=True, timeouts must be a non-negative number of early timeouts, got {early!r}"
        )
    if system.network.faulty:
        raise ProtocolError(
            f'timely=True needs guaranteed delivery, got a {system.network} network; use "reliable" with losses=...'
        )
    if properties or not any(cls.decides for cls in system.classes):
        raise ProtocolError("timely=True only checks decisions; omit it to check other properties")
    proposers = [i for i, cls in enumerate(system.classes) if cls.handles_proposals]
    full = [proposals for proposals in list_assignments(proposers, values) if len(proposals) == len(proposers)]
    assignments = [system.proposals] if system.proposals else full
    systems = [system.with_proposals(proposals) for proposals in assignments]
    finding, coverage, complete = check_timely_runs(systems, early, rounds, max_states, report)
    obstacle = {"decides": "", "unknown": STOP_REASONS[None]}.get(finding.kind, "search stopped at the first failure")
    results = findings_to_results(system, dict.fromkeys((Agreement(), Termination()), obstacle), [finding])
    return Verdict(
        **vars(finding),
        results=Report(results, system, f"only timely runs, with up to {format_count(early, 'early timeout')}"),
        findings=(finding,),
        coverage=coverage,
        complete=complete,
        analyze_termination=_analyze_termination,
    )


def _analyze_termination(verdict: Verdict) -> tuple[bool | None, Finding | None]:
    """Run the almost-sure analysis, importing it on demand because few verdicts need it."""
    from consensus_lab.checker.verdicts.almost_sure import check_almost_sure_termination

    return check_almost_sure_termination(verdict)


def _validate_rounds(rounds: int) -> int:
    if type(rounds) is not int or rounds < 1:
        raise ProtocolError(f"rounds must be a positive integer, got {rounds!r}")
    return rounds


def _make_reporter(progress: bool | Callable[[str], object]) -> Callable[[str], object]:
    """Convert the `progress` argument to a callback."""
    if isinstance(progress, bool):
        return partial(print, file=sys.stderr) if progress else str
    if not callable(progress):
        raise ProtocolError(f"progress must be a bool or a function that takes a string, got {progress!r:.80}")
    return progress


def _validate_values(values: Iterable[Value]) -> tuple[Value, ...]:
    message = f"values must be distinct and not None, such as ('red', 'blue'), got {short_repr(values)}"
    if isinstance(values, (str, bytes)):
        raise ProtocolError(message)
    try:
        frozen = freeze(tuple(values), "values")
        if frozen and len(set(frozen)) == len(frozen) and None not in frozen:
            return frozen
    except TypeError:  # not iterable, or not hashable
        pass
    raise ProtocolError(message)


def _validate_options(options: dict[str, Any]) -> dict[str, Any]:
    for name in options:
        if name not in OPTIONS:
            raise ProtocolError(f"verdict() got an unknown argument {name!r}; System options are {join_words(OPTIONS)}")
    return options


def _parse_validity(validity: bool | Iterable[Value]) -> tuple[Validity, ...]:
    if isinstance(validity, bool):
        return (Validity(),) if validity else ()
    try:
        if isinstance(validity, (str, bytes)):
            raise TypeError
        return (Validity(also=validity),)
    except TypeError:
        raise ProtocolError(f"validity must be a bool or values such as ('abort',), got {validity!r:.80}") from None
