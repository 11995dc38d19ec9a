"""What can still happen from a configuration: which values can be decided, and whether a node must wait forever.

A configuration is *bivalent* if two different values can still be decided, and *blocked* if some live node can never
decide. The FLP adversary steers by these, and the game is scored by them. The answers are exact if the reachable
configurations are few enough to search. Otherwise they come from sampled schedules, each of which is a *witness* that
the value it decides is still possible.

The base class `BoundedValency` does the search and the sampling. It defines `exact`, which says whether the search
finished, and `events_left`, which is what remains of the budget for sampling. It calls `find_witness` and
`record_sample`, which `Outlook` extends.
"""

from collections.abc import Sequence
from itertools import permutations

from consensus_lab import Configuration, Deliver, Envelope, Termination, Timeout
from consensus_lab.checker.valency.bounded import BoundedValency
from consensus_lab.model.events import Event
from consensus_lab.model.values import Value

MAX_STATES = 6_000  # the largest graph that is explored exhaustively
MAX_NEARBY_STATES = 600  # the same, when only asking whether one configuration is blocked
EVENT_BUDGET = 40_000  # events across all sampled schedules, per round
MAX_RETRY_EVENTS = 24  # events in each schedule that leaves out a node


class Outlook(BoundedValency):
    """The valency of the configurations reachable from `start`, and whether they leave a node waiting forever."""

    def __init__(self, start: Configuration, max_states: int = MAX_STATES) -> None:
        super().__init__(start, max_states, EVENT_BUDGET)
        self._terminating = set()  # configurations from which a sampled schedule let every live node decide

    def find_outcomes(self, config: Configuration) -> frozenset[Value]:
        """Return the decisions that are known to be reachable."""
        values, _is_complete = self.values(config)
        return values

    def is_bivalent(self, config: Configuration) -> bool:
        """Return whether at least two different decisions are known to be reachable."""
        return len(self.find_outcomes(config)) > 1

    def is_blocked(self, config: Configuration) -> bool | None:
        """Return whether some live node cannot decide in any fault-free schedule, or None if unknown.

        A configuration in which nothing has been or can be proposed does not count as blocked.
        """
        can_propose = any(node not in config.crashed for node, _ in config.pending)
        if self.system.proposals and not config.proposed and not can_propose:
            return False
        if self.exact:
            return not all(self.can_decide(config, node) for node in Termination().undecided(config))
        self.find_outcomes(config)  # This samples schedules, which `record_sample` adds to `_terminating`.
        if config in self._terminating:
            return False
        # No sample let every node decide, but that proves nothing. There may be few enough configurations to search
        # from here, even though there were too many from `start`.
        nearby = Outlook(config, MAX_NEARBY_STATES)
        return nearby.is_blocked(config) if nearby.exact else None

    def record_sample(self, path: Sequence[Configuration]) -> None:
        super().record_sample(path)
        if not Termination().undecided(path[-1]):
            self._terminating.update(path)

    def find_witness(self, config: Configuration, target: Value) -> bool:
        """Return whether some schedule is found that decides `target`, trying retries if random schedules fail.

        A value can often still win only if one node goes unheard while another times out and starts over. Random
        schedules rarely do that, so try it for each such pair of nodes.
        """
        if super().find_witness(config, target):
            return True
        for absent, starter in permutations(self.system.nodes, 2):
            # First hold back the messages that are already in flight, and then allow them too.
            for held in (set(config.in_flight), set()):
                self.record_sample(self._retry_without(config, absent, starter, held))
                if self.has_witness(config, target):
                    return True
        return False

    def _retry_without(
        self, config: Configuration, absent: int, starter: int, held: set[Envelope]
    ) -> list[Configuration]:
        """Return the configurations of a schedule in which `starter` retries and `absent` is cut off.

        Deliver every message that isn't in `held`, and is neither from nor to `absent`. Whenever there is none, fire a
        timer of `starter`.
        """

        def is_allowed_delivery(event: Event) -> bool:
            if not isinstance(event, Deliver) or event.envelope in held:
                return False
            return absent not in (event.envelope.sender, event.envelope.receiver)

        path = [config]
        while len(path) <= MAX_RETRY_EVENTS and self.events_left and not config.decisions:
            self.events_left -= 1
            events = list(self.system.non_fault_events(config))
            allowed = [event for event in events if is_allowed_delivery(event)]
            allowed += [event for event in events if isinstance(event, Timeout) and event.node == starter]
            if not allowed:
                break
            first_variant, *_ = self.system.expand_choices(config, allowed[0])
            config = self.system.step(config, first_variant)
            path.append(config)
        return path
