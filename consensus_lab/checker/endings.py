"""Finish a run in which nothing more is sure to happen, so that it visibly violates a property such as Termination.

Such a property is judged only once a run is *quiescent*, with no message left to arrive. A search or the fuzzer may
stop before that, while messages that are ignored or can be lost are still in flight. These functions append the
deliveries or the losses that dispose of them.
"""

from collections.abc import Container

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Deliver, Drop
from consensus_lab.model.fairness import omit_delivered
from consensus_lab.model.messages import Envelope
from consensus_lab.model.run import Run
from consensus_lab.model.system import System


def drain(run: Run, kept: Container[Envelope] = ()) -> Run:
    """Return `run` followed by every delivery that has no effect, other than those of the `kept` messages.

    A search discards such messages, but a run isn't quiescent until they have arrived. On a lossy network, they don't
    count, and the messages that would have an effect are lost instead.
    """
    system = run.system
    if system.network.faulty:
        return run.then(*list_losses(run))
    trace = list(run.trace)
    last = run.last
    while delivery := _find_ignored_delivery(system, last, kept):
        first_variant = system.expand_choices(last, delivery)[0]  # it is ignored whatever the handler chooses
        trace.append(system.react(last, first_variant))
        _, last = trace[-1]
    return run.derive(trace)


def _find_ignored_delivery(system: System, configuration: Configuration, kept: Container[Envelope]) -> Deliver | None:
    for event in system.non_fault_events(configuration):
        if isinstance(event, Deliver) and event.envelope not in kept:
            receiver = configuration.vector[event.node].local
            if configuration.space.runner.ignores(receiver, event):
                return event
    return None


def stall(run: Run) -> Run:
    """Return `run` followed by the losses that leave it quiescent, or `run` itself if losses are not enough."""
    can_stall = run.system.network.faulty and run.last.with_messages(()).is_quiescent()
    return run.then(*list_losses(run)) if can_stall else run


def list_losses(run: Run) -> list[Drop]:
    """Return a drop for each message that a lossy network has yet to deliver, unless its receiver would ignore it."""
    events = run.system.non_fault_events(omit_delivered(run))
    deliveries = [event for event in events if isinstance(event, Deliver)]
    return [Drop(event.envelope) for event in deliveries if event.envelope.sender != event.node]
