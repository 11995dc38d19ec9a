"""Run one node outside any configuration, as a real process does."""

import random
from collections.abc import Mapping

from consensus_lab.model.events import Deliver, Propose, Timeout, to_handler_call
from consensus_lab.model.local_state import LocalState, Reaction
from consensus_lab.model.system import System
from consensus_lab.model.values import Value


class StandaloneNode:
    """One node of a system, whose caller delivers its messages and fires its timers.

    Its handlers behave as they do in a run, except that `Node.choose` picks at random. It keeps no earlier states.

    Parameters
    ----------
    system : System
        The system that gives the node its class and its peers.
    node : int
        The node's ID.

    Examples
    --------
    >>> from consensus_lab.protocols import MajorityVote
    >>> node = StandaloneNode(System(MajorityVote, 1), 0)
    >>> node.start().sent, node.handle(Propose(0, "red")).sent, node.decisions
    ((), (), ('red',))
    """

    def __init__(self, system: System, node: int) -> None:
        self._system, self._node = system, system.validate_node_id(node)
        self._local = system.runner.default_state(node)

    @property
    def fields(self) -> dict[str, Value]:
        """The node's fields by name. They are read-only."""
        return dict(zip(self._system.classes[self._node].state_defaults, self._local.fields))

    @property
    def decisions(self) -> tuple[Value, ...]:
        """Every value that the node has decided, in order."""
        return self._local.decisions

    def start(self) -> Reaction:
        """Start the node. If its `start` makes choices, it sends itself a `StartSignal`, which you must deliver."""
        return self._keep(self._system.runner.start(self._node))

    def restart(self, fields: Mapping[str, Value], decisions: tuple[Value, ...]) -> Reaction:
        """Restart the node with its saved `fields` and `decisions`. Any other field gets its default."""
        defaults = self._system.default_fields(self._node)
        self._local = LocalState.create(tuple(map(fields.get, defaults, defaults.values())), decisions, ())
        return self._keep(self._system.runner.run_uncached(self._node, self._local, ("restart",), random.choice))

    def handle(self, event: Propose | Deliver | Timeout) -> Reaction:
        """Handle `event`, whose values must be frozen. Raise ProtocolError if the handler fails."""
        call = to_handler_call(event)
        return self._keep(self._system.runner.run_uncached(self._node, self._local, call, random.choice))

    def _keep(self, reaction: Reaction) -> Reaction:
        self._local = reaction.local
        return reaction
