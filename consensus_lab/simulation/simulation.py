"""The discrete-event simulator, which picks one schedule using virtual time and a seed.

It only decides which event comes next and how choices turn out. The `System` computes the effect of each event.
"""

from __future__ import annotations

import random
from collections.abc import Iterable
from contextlib import suppress
from math import inf

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import HandlerError, ProtocolError, hide_library_frames
from consensus_lab.model.events import Crash, Deliver, Event, Propose, Restart, with_choices
from consensus_lab.model.message import StartSignal
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, thaw
from consensus_lab.simulation import validation
from consensus_lab.simulation.delays import Delay, uniform
from consensus_lab.simulation.event_queue import EventQueue
from consensus_lab.simulation.faults import Cut, Partition, to_outage

MAX_NOTE_LINES = 20


class SimulationError(HandlerError):
    """Raised when a handler fails during a simulation.

    Attributes
    ----------
    run : Run
        The run that ends with the failing step.
    """

    run: Run


@hide_library_frames
def simulate(
    system: System,
    seed: int | str = 0,
    *,
    delay: Delay = uniform(0.5, 1.5),
    loss: float = 0.0,
    duplication: float = 0.0,
    faults: Iterable[tuple[float, Event] | Partition | Cut] = (),
    until: float | None = None,
    max_events: int = 10_000,
    after: Run | None = None,
) -> Run:
    """Simulate a system in virtual time.

    The same seed gives the same run on every machine.

    Parameters
    ----------
    system : System
        The system to simulate.
    seed : int or str
        The seed for all delays, losses and choices.
    delay : callable
        The message delay: `constant`, `uniform`, `exponential`, or any function of a `random.Random`.
    loss, duplication : float
        The probability that a message is lost or duplicated. Requires a lossy network.
    faults : iterable of (time, event), Partition or Cut
        For example ``(5.0, Crash(2))``, ``(7.0, Restart(2))``, ``Partition(3.0, 9.0, [{0, 1}, {2}])`` or
        ``Cut(3.0, 9.0, [(0, 1)])``. A timed ``Propose`` replaces that node's proposal at time 0.
    until : float, optional
        Stop before the first event later than this time.
    max_events : int
        Stop after this many events.
    after : Run, optional
        A run of the same system to resume from. Its in-flight messages get new delays, and its partitions and cuts
        stay in effect.

    Returns
    -------
    Run
        The simulated run, with `times` in units of virtual time.

    Raises
    ------
    ProtocolError
        If an argument is invalid.
    SimulationError
        If a handler fails an ``assert`` or raises. It is a `HandlerError` with the run up to that step.
    """
    simulation = Simulation(system, seed, delay=delay, loss=loss, duplication=duplication, faults=faults, after=after)
    simulation.run(until, max_events)
    run = simulation.to_run()
    run.is_simulated = True
    return run


class Simulation:
    """A simulation that can be paused, inspected, given new events and resumed.

    Parameters
    ----------
    system, seed, delay, loss, duplication, faults, after
        See `simulate`.
    """

    def __init__(
        self,
        system: System,
        seed: int | str = 0,
        *,
        delay: Delay = uniform(0.5, 1.5),
        loss: float = 0.0,
        duplication: float = 0.0,
        faults: Iterable[tuple[float, Event] | Partition | Cut] = (),
        after: Run | None = None,
    ) -> None:
        validation.require_options(system, seed, delay, after)
        validation.require_probabilities(system, loss=loss, duplication=duplication)
        timed, partitions = validation.parse_faults(system, faults)
        if after is not None:
            partitions = [*(Cut(*outage) for outage in after.outages), *partitions]
        self.system = system = system.origin
        self.seed = seed
        self._queue = EventQueue(
            system, random.Random(seed), validation.wrap_delay(delay), loss, duplication, partitions
        )
        start = Run(system) if after is None else after
        self._events, self._times, self._trace = [*start.events], [*start.times], [*start.trace]
        self._schedule_initial(after, {event.node for _, event in timed if isinstance(event, Propose)})
        for time, event in timed:
            self.at(time, event)

    @property
    def time(self) -> float:
        """The virtual time of the latest event."""
        return self._times[-1] if self._times else 0.0

    @property
    def _last(self) -> Configuration:
        return self._trace[-1][1]

    def at(self, time: float, event: Event) -> None:
        """Schedule a Propose, Crash or Restart `event` for `time`, or for now if that time has passed."""
        self.system.validate_node_id(event.node)
        self._queue.schedule(max(time, self.time), event)

    def propose(self, node: int, value: Value) -> None:
        """Propose `value` at `node` at the current time."""
        self.at(self.time, Propose(node, value))

    def drop_messages(self, time: float, sender: int, receiver: int) -> None:
        """Drop the messages now in flight from `sender` to `receiver` at `time`. Requires a lossy network."""
        if not self.system.network.faulty:
            raise ProtocolError(f'{self.system}: dropping messages requires network="lossy"')
        self._queue.drop(max(time, self.time), *map(self.system.validate_node_id, (sender, receiver)))

    def reschedule_timer(self, node: int, name: str, due: float) -> None:
        """Change when an armed timer fires.

        Parameters
        ----------
        node : int
            The node ID.
        name : str
            The timer's name.
        due : float
            The new virtual time. If it has passed, the timer fires now.

        Raises
        ------
        ProtocolError
            If the timer is not armed.
        """
        if name not in self._last.timers(node):
            raise ProtocolError(f"{self.system}: node {node} has no timer {name!r} armed at time {self.time}")
        self._queue.arm_at(max(due, self.time), node, name)

    def decided(self, node: int) -> Value:
        """Return the decision of `node`, or None."""
        return thaw(self._last.state(node)["decided"])

    def state(self, node: int) -> dict[str, Value]:
        """Return the current fields of `node` by name; for a crashed node, the fields it would restart with."""
        return {name: value for name, value in self._last.state(node).items() if name != "decided"}

    @hide_library_frames
    def run(self, until: float | None = None, max_events: int = 10_000) -> None:
        """Run until the queue is empty, time `until` is reached, or `max_events` more events have happened."""
        validation.require_bounds(until, max_events)
        for _ in range(max_events):
            if not self._step(inf if until is None else until):
                break

    @hide_library_frames
    def advance(self) -> bool:
        """Process one event; return False if there was none."""
        return self._step(inf)

    def to_run(self) -> Run:
        """Return the run so far."""
        outages = tuple(to_outage(fault, self.system.n) for fault in self._queue.partitions)
        run = Run(self.system, self._events, self._times, seed=self.seed, outages=outages)
        run.trace = [*self._trace]
        return run

    def _step(self, until: float) -> bool:
        """Apply the next event that is due by time `until` and schedule its effects; return False if there is none."""
        config, queue = self._last, self._queue
        has_halted = self.system.halt_on_error and any(local.failure for local in config.local_states)
        if has_halted or not (entry := queue.pop(until, config)):
            return False
        time, event = entry
        node, choices = event.node, list[Value]()
        if isinstance(event, Crash) and node in config.crashed:
            raise ProtocolError(f"{self.system}: node {node} cannot crash at {time} because it is already down")
        if isinstance(event, Restart) and node not in config.crashed:
            raise ProtocolError(f"{self.system}: node {node} cannot restart at {time} while it is up; crash it first")

        def pick(options: tuple[Value, ...]) -> Value:
            choices.append(options[int(queue.rng.random() * len(options))])
            return choices[-1]

        try:
            reaction, config = self.system.sample(config, event, pick)
        except HandlerError as error:
            raise self._explain_failure(error, time, with_choices(event, choices)) from error.__cause__
        self._events.append(with_choices(event, choices))
        self._times.append(time)
        self._trace.append((reaction, config))
        queue.update_timers(time, node, reaction.timer_updates)
        queue.send(time, node, reaction.sent)
        if isinstance(event, Restart):
            queue.redeliver(time, node)
        return True

    def _explain_failure(self, cause: HandlerError, time: float, event: Event) -> SimulationError:
        """Build the error for a failed `event`, with a replayable run and a note that lists its last events."""
        error, system = SimulationError(*cause.args), self.system.replace(halt_on_error=True)
        events, times = [*self._events, event], [*self._times, time]
        error.run = Run(system, events, times, seed=self.seed, properties=(), outages=self.to_run().outages)
        with suppress(ProtocolError):  # the original error is more useful than a failed replay
            ending = error.run.transcript().splitlines()[-MAX_NOTE_LINES:]
            error.add_note("\n".join(["The end of the run (the exception's .run attribute has all of it):", *ending]))
        return error

    def _schedule_initial(self, after: Run | None, timed_proposers: set[int]) -> None:
        """Schedule the proposals, messages and timers that are pending at the start."""
        initial = self._last
        for envelope in initial.in_flight:
            if isinstance(envelope.message, StartSignal):
                self._queue.schedule(self.time, Deliver(envelope))
        for i, value in sorted(initial.pending, key=lambda pair: pair[0]):
            if i not in timed_proposers:
                self._queue.schedule(self.time, Propose(i, value))
        if after is None:
            for envelope in initial.in_flight:
                if not isinstance(envelope.message, StartSignal):
                    self._queue.send(0.0, envelope.sender, [(envelope.receiver, envelope.message)])
            for i in self.system.nodes:
                self._queue.update_timers(0.0, i, self.system.runner.start(i).timer_updates)
            return
        for record in after.message_records:
            if record.end is None and not isinstance(record.envelope.message, StartSignal):
                self._queue.resume(self.time, after.times[record.sent - 1] if record.sent else 0.0, record.envelope)
        for node, name, _, due, ended_at in after.timer_records:
            if ended_at is None:
                self._queue.arm_at(max(due, self.time), node, name)
