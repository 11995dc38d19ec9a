"""Build a schedule one event at a time, with random coin flips."""

import random
from collections.abc import Collection

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Event, HandlerCall, from_handler_call
from consensus_lab.model.handler_runner import Choices
from consensus_lab.model.values import Value


class RandomWalk:
    """A crash-free walk in which the caller picks each step and `rng` flips the coins. `last` is its current state."""

    def __init__(self, config: Configuration, rng: random.Random) -> None:
        self.last, self._rng = config, rng
        self._pending: list[tuple[int, HandlerCall]] = [
            (i, ("propose", value)) for i, value in sorted(config.pending, key=lambda pair: pair[0])
        ]
        self._pending += [
            (envelope.receiver, ("receive", envelope.sender, envelope.message)) for envelope in config.in_flight
        ]

    def list_enabled_calls(self, excluded: Collection[int] = ()) -> list[tuple[int, HandlerCall]]:
        """Return the enabled proposals and deliveries as (node, call) pairs, skipping the `excluded` nodes."""
        config = self.last
        if not (excluded or config.system.network.ordered):
            return self._pending[:]
        return [
            (i, call) for i, call in self._pending
            if i not in excluded and (call[0] == "propose" or (call[1], i, call[2], 0) in config.network)
        ]  # fmt: skip

    def timeouts(self, excluded: Collection[int] = ()) -> list[tuple[int, HandlerCall]]:
        """Return the enabled timeouts as (node, call) pairs, skipping the `excluded` nodes."""
        config = self.last
        nodes = enumerate(config.local_states) if config.remaining_budgets.timeouts != 0 else ()
        return [(i, ("timeout", name)) for i, local in nodes if i not in excluded for name in local.timers]

    def take(self, step: tuple[int, HandlerCall], preferred: Value = None) -> Event:
        """Take a step and return its event. Coin flips land on `preferred` whenever it is an option."""
        (i, call), config, system, rng = step, self.last, self.last.system, self._rng
        if call[0] != "timeout":
            self._pending.remove((i, call))

        def pick(options: Choices) -> Value:
            return rng.choice([option for option in options if option == preferred] or options)

        choices, reaction = system.runner.sample(i, config.local_states[i], call, pick)
        if not choices:
            rng.randrange(1)  # every event draws from rng; removing this would change seeded schedules
        event = from_handler_call(i, call, choices)
        self.last = system.apply(config, event, reaction)
        self._pending += [(to, ("receive", i, message)) for to, message in reaction.sent]
        return event
