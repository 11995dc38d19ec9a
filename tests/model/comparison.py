"""Describe a configuration of the library and a state of `tests.model.reference` in the same terms."""

from collections import Counter
from typing import NamedTuple

from tests.model.reference import START_SIGNAL, identify


class Description(NamedTuple):
    """What the public API shows of a configuration. It ignores the order of dicts."""

    nodes: tuple
    in_flight: object
    proposers: frozenset
    budgets: tuple


def describe_configuration(configuration):
    """Describe one of the library's configurations."""
    system = configuration.system
    nodes = []
    for node in system.nodes:
        fields = configuration.fields(node)
        decisions = list(configuration.decided_values(node))
        nodes.append(_describe_node(fields, decisions, configuration.timers(node), node not in configuration.crashed))
    messages = []
    for envelope in configuration.in_flight:
        is_start_signal = envelope.sender == envelope.receiver
        messages.append(
            (envelope.sender, envelope.receiver, START_SIGNAL.value if is_start_signal else envelope.message)
        )
    proposers = frozenset(node for node, _ in configuration.pending)
    return Description(tuple(nodes), _describe_messages(system, messages), proposers, configuration.remaining_budgets)


def describe_state(system, state):
    """Describe one of the reference's states."""
    nodes = []
    for node in state.nodes:
        decisions = [decision.value for decision in node.decisions]
        timers = [timer.value for timer in node.timers]
        nodes.append(_describe_node(node.fields.value, decisions, timers, node.up))
    messages = [(sender, to, message.value) for sender, to, snapshots in state.channels for message in snapshots]
    return Description(tuple(nodes), _describe_messages(system, messages), state.proposers, state.budgets)


def _describe_node(fields, decisions, timers, is_up):
    return identify((fields, decisions), ordered=False), frozenset(map(identify, timers)), is_up


def _describe_messages(system, messages):
    """Describe some (sender, receiver, message) triples. Only a FIFO channel keeps them in order."""

    def get_channel(triple):
        sender, receiver, _ = triple
        return sender, receiver

    if system.network.name == "fifo":
        return identify(sorted(messages, key=get_channel))
    return frozenset(Counter(map(identify, messages)).items())
