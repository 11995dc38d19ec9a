"""Finish a run in which nothing more is sure to happen, so that it visibly violates a property such as Termination.

Such a property is judged only once a run is *quiescent*, with no message left to arrive. A search or the fuzzer may
stop before that, while messages that are ignored or can be lost are still in flight. These functions append the
deliveries or the losses that dispose of them.
"""

from collections.abc import Container

from consensus_lab.model.events import Deliver, Drop
from consensus_lab.model.fairness import omit_delivered
from consensus_lab.model.messages import Envelope
from consensus_lab.model.run import Run


def drain(run: Run, kept: Container[Envelope] = ()) -> Run:
    """Return `run` followed by every delivery that has no effect, other than those of the `kept` messages.

    A search discards such messages, but a run isn't quiescent until they have arrived. On a lossy network, they don't
    count, and the messages that would have an effect are lost instead.
    """
    system, trace = run.system, [*run.trace]
    if system.network.faulty:
        return run.then(*_list_losses(run))
    while True:
        last = trace[-1][1]
        deliveries = (e for e in system.non_fault_events(last) if isinstance(e, Deliver) and e.envelope not in kept)
        ignored = (e for e in deliveries if last.space.runner.ignores(last.vector[e.node].local, e))
        if (delivery := next(ignored, None)) is None:
            return run.derive(trace)
        trace.append(system.react(last, system.expand_choices(last, delivery)[0]))


def stall(run: Run) -> Run:
    """Return `run` followed by the losses that leave it quiescent, or `run` itself if losses are not enough."""
    can_stall = run.system.network.faulty and run.last.with_messages(()).is_quiescent()
    return run.then(*_list_losses(run)) if can_stall else run


def _list_losses(run: Run) -> list[Drop]:
    """Return a drop for each message that a lossy network has yet to deliver, unless its receiver would ignore it."""
    events = run.system.non_fault_events(omit_delivered(run))
    return [Drop(e.envelope) for e in events if isinstance(e, Deliver) and e.envelope.sender != e.node]
