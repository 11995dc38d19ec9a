"""Find out whether a violation is due to the order of a set that a handler has built.

Nodes with odd IDs see such a set in reverse; see `consensus_lab.model.values.new_sets`. A node has *broken a tie* if it
would have done something else in the other order. Even then, the bug may be elsewhere. So the schedule is played twice
more, with every node in one order and then in the other. The ties are to blame if the violation is gone in either.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.handlers import Handlers
from consensus_lab.model.engine.memo import describe_difference, pick_values
from consensus_lab.model.engine.states import LocalState, Reaction
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver, Drop, Duplicate, Event, get_choices, without_choices
from consensus_lab.model.formats.json_runs import Trace
from consensus_lab.model.introspection.debugging import ignore_breakpoints
from consensus_lab.model.system import System
from consensus_lab.model.values.snapshots import freeze

TIE_HINT = (
    "broke a tie by the order of a set, which can differ from node to node; sort the set first, as in "
    "max(sorted(set(votes)), key=votes.count)"
)


def blame_ties(
    system: System, starts: Sequence[Reaction], trace: Trace, is_violated: Callable[[Trace], bool]
) -> set[int]:
    """Return the nodes that broke a tie in a `trace`, or none if it `is_violated` in either order."""
    if not any(reaction and reaction.has_ordered_set for reaction in (*starts, *(step for step, _ in trace))):
        return set()
    with ignore_breakpoints():
        nodes = set(_iter_tie_breakers(system, starts, trace))
        events = [reaction.event for reaction, _ in trace if reaction]
        try:
            orders = (system.with_reversing_nodes(reversing) for reversing in ((), system.nodes))
            is_innocent = not nodes or all(is_violated(_follow(uniform, events)) for uniform in orders)
        except ProtocolError:  # The code fails in that order only.
            is_innocent = False
    return set() if is_innocent else nodes


def _iter_tie_breakers(system: System, starts: Sequence[Reaction], trace: Trace) -> Iterator[int]:
    others = [node for node in system.nodes if node not in system.reversing_nodes]
    handlers = Handlers(system.with_reversing_nodes(others), halts_on_bugs=True)

    def differs(reaction: Reaction, local: LocalState | None) -> bool:
        try:
            if local is None or not local.snapshot.started:  # The tie may be in ``__init__``.
                local = handlers.get_blank(reaction.event.node)
            pick = pick_values(options[index] for options, index in reaction.picks)
            again = handlers.call(local, without_choices(reaction.event), pick)
        except ProtocolError:
            return True
        return bool(describe_difference(reaction, again, system.network.is_fifo))

    for start in starts:
        if start.has_ordered_set and differs(start, None):
            yield start.event.node
    for (_, before), (reaction, _) in zip(trace, trace[1:]):
        if reaction and reaction.has_ordered_set and differs(reaction, before.local_states[reaction.event.node]):
            yield reaction.event.node


def _follow(system: System, events: Sequence[Event]) -> Trace:
    """Take the same steps in a system whose nodes may send other messages, apart from any that have no match."""
    last = system.initial()
    trace: Trace = [(None, last)]
    for event in events:
        matches = _iter_matches(last, without_choices(event))
        match = next((each for each in matches if not system.explain_disabled(last, each, within_budget=False)), None)
        if match:
            reaction, last = system.sample(last, match, pick_values(map(freeze, get_choices(event))))
            trace.append((reaction, last))
    return trace


def _iter_matches(configuration: Configuration, event: Event) -> Iterator[Event]:
    """Yield an event, and then the same with each message of that class on the same channel."""
    yield event
    if isinstance(event, (Deliver, Drop, Duplicate)):
        wanted = event.envelope
        for envelope in configuration.in_flight:
            is_same_channel = (envelope.sender, envelope.receiver) == (wanted.sender, wanted.receiver)
            if is_same_channel and type(envelope.message) is type(wanted.message):
                yield replace(event, envelope=envelope)
