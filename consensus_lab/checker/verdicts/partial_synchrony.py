"""Check termination under partial synchrony, where messages eventually arrive before timers fire.

Fischer, Lynch and Paterson proved that no fault-tolerant protocol decides in every schedule. Practical protocols decide
once the network behaves; see Dwork, Lynch and Stockmeyer, "Consensus in the presence of partial synchrony" (1988),
https://doi.org/10.1145/42282.42283. Here a run is *timely* if every deliverable message arrives before the next timer
fires. Long, randomized election timeouts exist to make this likely.

A finite state graph is searched for a fair cycle without a decision. If terms or ballots grow without bound there are
no cycles, so an undecided run is built round by round instead, with every timer firing or being reset in each round.

>>> from consensus_lab import verdict
>>> from consensus_lab.protocols import TieBreakVote
>>> [verdict(TieBreakVote, 2, crashes=0, timely=timely).kind for timely in (False, True)]
['disagrees', 'decides']
"""

from collections.abc import Callable, Iterator, Sequence

from consensus_lab.checker.exploration.analyses.fair_cycles import (
    find_cyclic_components,
    find_fair_cycle,
    rank_undecided,
)
from consensus_lab.checker.exploration.analyses.labeled_graph import LabeledGraph, LabeledSpace
from consensus_lab.checker.exploration.reductions.drain import drain
from consensus_lab.checker.exploration.reductions.local_reachability import TIMEOUT, compute_closure
from consensus_lab.checker.verdicts import explanations
from consensus_lab.checker.verdicts.result import Finding, verify_finding
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import FAULTS, Deliver, Event, Propose, Timeout
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.properties import Agreement
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values import sort_canonically

LIVELOCK_MAX_STATES = 5_000  # total budget for constructing an undecided run
INITIAL_STATES = 2_000  # visited per proposal assignment before that construction
Timers = frozenset[tuple[int, str]]  # (node, timer name)
IdleState = tuple[Configuration, Timers, tuple[Event, ...]]  # with the timers still due and the events leading there


class TimelySuccessors(LabeledSpace):
    """Successor generator in which timers normally wait for all pending messages and proposals.

    With a timeout budget of k, up to k - 1 timers may fire early; all other timeouts are free. Decided states have no
    successors.
    """

    def steps(self, key: int) -> list[tuple[Event, int]]:
        if is_settled(self.system, [self.local(i, key) for i in self.system.nodes]):
            return []
        steps, unit, mask = super().steps(key), self.budget_units[TIMEOUT], self.budget_masks[TIMEOUT]
        if any(isinstance(event, (Deliver, Propose)) for event, _ in steps):
            return steps if key & mask > unit else [step for step in steps if not isinstance(step[0], Timeout)]
        return [(event, successor + unit * isinstance(event, Timeout)) for event, successor in steps]


def is_settled(system: System, local_states: Sequence[LocalState]) -> bool:
    """Return whether every live node has decided. In a partially connected network, one decision is enough."""
    if system.links.pairs is not None:
        return any(local.decisions for local in local_states)
    return all(local.decisions or not (local.up and cls.decides) for cls, local in zip(system.classes, local_states))


def check_timely_runs(
    systems: list[System], early_timeouts: int, rounds: int, max_states: int, report: Callable[[str], object]
) -> tuple[Finding, str, bool]:
    """Search the timely runs of `systems`, one per proposal assignment.

    Return the finding, a description of the coverage, and whether the search was complete.
    """
    graphs = [_build_graph(system.replace(timeouts=early_timeouts + 1), max_states) for system in systems]
    for graph in graphs:
        graph.grow(min(INITIAL_STATES, max(1, max_states // len(graphs))))
    incomplete, finding = [system for system, graph in zip(systems, graphs) if not graph.complete], None
    for system in incomplete:
        report("constructing an infinite run")
        finding = _find_livelock(system, rounds, LIVELOCK_MAX_STATES // len(incomplete)) if finding is None else finding
    for system, graph in zip(systems, graphs):
        if finding is None:
            graph.grow(max(len(graph), max_states - sum(len(other) for other in graphs if other is not graph)))
            report(f"{sum(map(len, graphs)):,} configurations visited")
            finding = _find_disagreement(system, graph)
        if finding is None:
            finding = _find_deadlock(system, graph)
        if finding is None:
            finding = _find_cycle(system, graph)
    complete = all(graph.complete for graph in graphs)
    if finding is None:
        kind = "decides" if complete else "unknown"
        finding = Finding(kind, None, explanations.explain_no_timely_findings(kind, early_timeouts), systems[0])
    return verify_finding(finding), explanations.format_coverage(graphs, len(systems), 0), complete


def _build_graph(system: System, max_states: int) -> LabeledGraph:
    # On a FIFO network even a dead message delays those behind it, so none can be discarded.
    reachable = None if system.network.ordered else compute_closure(system, max_states)
    return LabeledGraph(
        system, live_messages=reachable.compute_live_messages() if reachable else None, space=TimelySuccessors
    )


def _deliver_dead_messages(system: System, graph: LabeledGraph, events: Sequence[Event]) -> list[Event]:
    """Deliver the dead messages that `graph` omits before each timeout and at the end, so that the run is timely."""
    live_messages, schedule = graph.space.live_messages, []
    if live_messages is None:
        return list(events)
    for event in events:
        if isinstance(event, Timeout):
            schedule = drain(system, schedule, keep=live_messages)
        schedule.append(event)
    return drain(system, schedule, keep=live_messages)


def _find_disagreement(system: System, graph: LabeledGraph) -> Finding | None:
    """Find a schedule in which two nodes decide different values."""
    for state_id in range(len(graph)):
        if len(graph.decided(state_id)) > 1:
            events = graph.schedule(state_id)
            run = Run(system, [*_deliver_dead_messages(system, graph, events[:-1]), *events[-1:]])
            text = explanations.explain_safety_violation(Agreement(), run)
            return Finding("disagrees", run, text, system, violated_property=Agreement())
    return None


def _find_deadlock(system: System, graph: LabeledGraph) -> Finding | None:
    """Find a schedule that ends in a quiescent state with an undecided node."""
    for state_id, moves in enumerate(graph.edges):
        is_quiescent = all(isinstance(event, FAULTS) for event, _ in moves)
        if is_quiescent and _rank_waiting(graph, state_id):
            run = Run(system, _deliver_dead_messages(system, graph, graph.schedule(state_id)))
            return Finding("blocks", run, explanations.explain_timely_deadlock(run), system)
    return None


def _find_cycle(system: System, graph: LabeledGraph) -> Finding | None:
    """Find a fair cycle without a decision."""
    lasso = find_fair_cycle(graph, find_cyclic_components(graph), lambda state_id: _rank_waiting(graph, state_id))
    if lasso is None:
        return None
    prefix = Run(system, _deliver_dead_messages(system, graph, graph.schedule(lasso[0])))
    run = Run(system, _deliver_dead_messages(system, graph, [*prefix.events, *lasso[1]]))
    cycle = run.events[len(prefix) :]
    return Finding("runs forever", run, explanations.explain_cycle(run, prefix, cycle), system, prefix, cycle)


def _rank_waiting(graph: LabeledGraph, state_id: int) -> int:
    """Return 0 if no further decision is required, and the result of `rank_undecided` otherwise."""
    local_states, proposals = [graph.local(state_id, i) for i in graph.system.nodes], graph.system.proposals
    has_live_proposer = not proposals or any(local_states[i].up for i in proposals)
    if is_settled(graph.system, local_states) or not has_live_proposer:
        return 0
    return rank_undecided(graph, state_id, frozenset())


# Infinite runs without a cycle


def _find_livelock(system: System, rounds: int, max_states: int) -> Finding | None:
    """Find a run that is still undecided after `rounds` rounds."""
    events = _build_undecided_schedule(system, rounds, max_states)
    if events is None:
        return None
    run = Run(system, events)
    if system.is_quiescent(run.last):
        return Finding("blocks", run, explanations.explain_timely_deadlock(run), system)
    return Finding("runs forever", run, explanations.explain_timely_livelock(run, rounds), system, proven=False)


def _build_undecided_schedule(system: System, rounds: int, max_states: int) -> list[Event] | None:
    """Build a timely, undecided schedule in which every timer fires or is reset in each round.

    This is a depth-first search over the configurations with no deliverable message. It prefers timers that are still
    due in this round, then those that send the fewest messages. The schedule ends early if no timer is armed.
    Return None if there is no such schedule within `max_states`.
    """
    budget, seen = [max_states], set()
    stack: list[tuple[int, tuple[Event, ...], Iterator[IdleState]]] = [
        (0, (), _deliver_all(system, system.initial(), frozenset(), budget))
    ]
    while stack and budget[0] > 0:
        round_number, events, idle_states = stack[-1]
        idle_state = next(idle_states, None)
        if idle_state is None:
            stack.pop()
            continue
        c, due, suffix = idle_state
        if not due:
            round_number, due = round_number + 1, _get_armed_timers(c)
        if round_number > rounds or not due:
            return [*events, *suffix]
        if (c, due) not in seen:
            seen.add((c, due))
            stack.append((round_number, (*events, *suffix), _fire_each_timer(system, c, due, budget)))
    return None


def _get_armed_timers(config: Configuration) -> Timers:
    return frozenset((i, name) for i in config.system.nodes for name in config.timers(i))


def _fire_each_timer(system: System, config: Configuration, due: Timers, budget: list[int]) -> Iterator[IdleState]:
    """Yield the idle states reachable by firing one timer and delivering all messages."""
    candidates = [
        (((i, name) not in due, len(reaction.sent), i, name), timeout)
        for i, name in sort_canonically(_get_armed_timers(config))
        for timeout, (_, reaction) in zip(
            system.expand_choices(config, Timeout(i, name)), system.runner(i, config.local_states[i], ("timeout", name))
        )
    ]
    for _, event in sorted(candidates, key=lambda pair: pair[0]):
        successor, due_after_timeout = _apply_event(system, config, due, event)
        for idle, still_due, suffix in _deliver_all(system, successor, due_after_timeout, budget):
            yield idle, still_due, (event, *suffix)


def _apply_event(system: System, config: Configuration, due: Timers, event: Event) -> tuple[Configuration, Timers]:
    """Return the next configuration and the timers still due, excluding those that fired or were reset."""
    reaction, successor = system.react(config, event)
    handled = {(event.node, name) for name, _ in reaction.timer_updates}
    if isinstance(event, Timeout):
        handled.add((event.node, event.name))
    return successor, due - handled


def _deliver_all(system: System, config: Configuration, due: Timers, budget: list[int]) -> Iterator[IdleState]:
    """Yield the undecided states reached by delivering all messages, in any order.

    ``budget[0]`` is the number of states left to visit, shared with the caller.
    """
    seen = {(config, due)}
    stack: list[IdleState] = [(config, due, ())]
    while stack and budget[0] > 0:
        config, due, events = stack.pop()
        budget[0] -= 1
        if is_settled(system, config.local_states):
            continue
        enabled = [event for event in system.enabled_events(config) if isinstance(event, (Deliver, Propose))]
        if not enabled:
            yield config, due, events
        for event in enabled:
            successor = _apply_event(system, config, due, event)
            if successor not in seen:
                seen.add(successor)
                stack.append((*successor, (*events, event)))
