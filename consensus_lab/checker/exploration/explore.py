"""Exhaustive breadth-first model checking with shortest counterexamples."""

from collections.abc import Callable, Iterable

from consensus_lab.checker.exploration.engine.bounds import validate_bounds, validate_progress
from consensus_lab.checker.exploration.engine.constraint import parse_constraint
from consensus_lab.checker.exploration.search import Search
from consensus_lab.checker.exploration.state_graph import StateGraph
from consensus_lab.checker.results import build_interrupt
from consensus_lab.model.errors import HandlerError, ProtocolError, hide_library_frames
from consensus_lab.model.node import Node
from consensus_lab.model.properties import CONSENSUS, Condition, Property, check_property, require_properties
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

DEFAULT_MAX_STATES = 1_000_000


@hide_library_frames
def explore(
    system: System,
    *,
    reduce: bool = True,
    seconds: float | None = None,
    max_states: int | None = None,
    progress: bool | Callable[[int, int], object] = False,
    properties: Iterable[Property] = CONSENSUS,
    bound: Condition | None = None,
    capacity: int | None = None,
    stop_on_violation: bool = False,
    after: Run | None = None,
) -> StateGraph:
    """Visit every reachable configuration of `system` and check its properties.

    If the search hits a limit, it returns a partial graph. It also stops soon after every property is violated, unless
    `reduce` is False. Call `StateGraph.resume` to continue. If a handler fails an ``assert`` or raises, the search
    stops and reports a violation of `Assertion`.

    Parameters
    ----------
    system : System
        The system to check.
    reduce : bool
        Discard messages that their receiver will always ignore. The search verifies this, so it changes no answer. It
        keeps every message if the network is FIFO or has a loss budget, or if a property reads the messages in flight.
        With False, every configuration is visited, so the count is comparable with other model checkers.
    seconds : float, optional
        Time limit for the search. Checking the properties may add a quarter of it; whatever is still unchecked then is
        inconclusive.
    max_states : int, optional
        Maximum number of configurations. Defaults to 1,000,000 unless `seconds` is given.
    progress : bool or callable
        If True, periodically print progress to standard error. A callable instead receives the number of
        configurations found and the number still to be expanded.
    properties : iterable of Property
        The properties to check. Defaults to Agreement, Validity and Termination. For `Linearizable`, use `fuzz`.
    bound : function of a Configuration, optional
        Follow only runs in which this stays true, like a ``CONSTRAINT`` in TLC. A configuration in which it is false is
        counted and its invariants are checked, but no event is applied to it. "Holds" then covers the runs within the
        bound. A liveness property is inconclusive if a run has to leave the bound while the property is waiting,
        unless that is only because it let messages pile up. Nothing holds if the bound excludes every first step.
    capacity : int, optional
        A bound on the number of messages in flight from any node to any other. Not for lossy networks. Nothing
        holds if it excludes every message of some class.
    stop_on_violation : bool
        Stop shortly after finding a violation. The counterexample is still a shortest one.
    after : Run, optional
        Start from the end of this run of `system`. It becomes a prefix of every run that the graph returns, so it can
        violate an invariant or trigger a `leads_to`. A `sometimes` must be satisfied at its end or later.

    Returns
    -------
    StateGraph
        The visited configurations. Its `results` say whether each property holds, is violated or is inconclusive.

    Raises
    ------
    ProtocolError
        If an argument or property is invalid, or a handler violates a rule of the model.
    KeyboardInterrupt
        After Ctrl-C. The exception's ``result`` attribute holds the partial graph.

    Examples
    --------
    >>> from consensus_lab.protocols import MajorityVote
    >>> print(explore(System(MajorityVote, n=2, proposals={0: "red", 1: "blue"})))
    Agreement     holds
    Validity      holds
    Termination   VIOLATED in 6 steps: no more progress is possible, and A and B have not decided
    MajorityVote, 2 nodes, reliable network, no crashes; all 25 configurations explored
    """
    properties = require_properties(properties)
    limit = validate_bounds(seconds, max_states, DEFAULT_MAX_STATES)
    _validate_arguments(system, reduce, progress, stop_on_violation, after)
    _reject_history_properties(properties)
    system = system.origin
    try:
        system.initial()
    except HandlerError:
        system = system.replace(halt_on_error=True)
    start = Run(system)
    if after is not None:  # replay it, since the code may have been edited
        start = Run(system, after.events, after.times, properties=after.properties, outages=after.outages)
    constraints = parse_constraint(system, bound, capacity)
    for constraint in constraints:
        if failure := check_property(constraint, start.last):
            raise ProtocolError(f"the search must start within its bound ({constraint}); {failure[1]}")
    search = Search(system.for_search(), start, (*properties, *constraints), reduce, stop_on_violation)
    search.run(limit, seconds, progress)
    graph = StateGraph(search)
    if graph.interrupted:
        raise build_interrupt(graph)
    return graph


def _reject_history_properties(properties: Iterable[Property]) -> None:
    """Raise ProtocolError for a property of whole runs, since a search merges the runs that reach one configuration."""
    for prop in properties:
        if prop.needs_history:
            raise ProtocolError(
                f"an exhaustive search requires properties of configurations, got {prop.name}, which depends on a "
                "run's history; use fuzz(system, properties=...), or simulate(system).check(properties)"
            )


def _validate_arguments(system: object, reduce: bool, progress: object, stop_on_violation: bool, after: object) -> None:
    """Raise ProtocolError if an argument of `explore` is invalid."""
    if isinstance(system, Run):
        raise ProtocolError("system must be a System, got a Run; use explore(run.system), optionally with after=run")
    if isinstance(system, type) and issubclass(system, Node):
        example = f"System({system.__name__}, n=3, proposals={{0: 'red', 1: 'blue'}})"
        raise ProtocolError(f"system must be a System, got the class {system.__name__}; use e.g. {example}")
    if not isinstance(system, System):
        raise ProtocolError(f"system must be a System, got {system!r:.80}")
    if not isinstance(reduce, bool):
        raise ProtocolError(f"reduce must be True or False, got {reduce!r}")
    validate_progress(progress)
    if not isinstance(stop_on_violation, bool):
        raise ProtocolError(f"stop_on_violation must be True or False, got {stop_on_violation!r}")
    if after is None:
        return
    if not isinstance(after, Run) or not after.system.is_equivalent(system):
        raise ProtocolError(f"'after' must be a Run of the same system ({system}), got {after!r:.120}")
    planned = {value for i, value in system.proposals.items() if (i, value) not in after.last.pending}
    if after.last.proposed != planned:
        raise ProtocolError("'after' must contain only planned proposals; declare them with System(..., proposals=...)")
