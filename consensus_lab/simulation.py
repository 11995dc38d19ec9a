"""The discrete-event simulator, which picks one schedule using virtual time and a seed.

It only decides which event comes next and how choices turn out. The `System` computes the effect of each event.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from math import inf
from random import Random
from typing import Any

from consensus_lab._event_queue import EventQueue
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import HandlerError, ProtocolError, as_tuple, hide_library_frames, require, require_seed
from consensus_lab.model.events import (
    Crash,
    Deliver,
    Event,
    Propose,
    Restart,
    Timeout,
    is_start_signal,
    without_choices,
)
from consensus_lab.model.network import Cut, Delay, Partition, constant, exponential, to_outage, uniform
from consensus_lab.model.node import Options
from consensus_lab.model.ordering import Value
from consensus_lab.model.run import Run
from consensus_lab.model.runner import pick_indices
from consensus_lab.model.system import System

__all__ = ["Cut", "Partition", "Simulation", "SimulationError", "constant", "exponential", "simulate", "uniform"]

MAX_NOTE_LINES = 20
FAULT_EXAMPLES = "write (5.0, Crash(2)), Partition(3.0, 9.0, [{0, 1}, {2}]), or Cut(3.0, 9.0, [(0, 1)])"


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
    if len(run) < max_events:
        run.until = until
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
        _validate_arguments(system, seed, delay, after, {"loss": loss, "duplication": duplication})
        faults = [
            _validate_fault(system, f) for f in as_tuple(faults, "faults must be a list such as [(5.0, Crash(2))]")
        ]
        start = Run(system) if after is None else after
        timed = [fault for fault in faults if not isinstance(fault, (Partition, Cut))]
        partitions = [Cut(*outage) for outage in start.outages] + [f for f in faults if isinstance(f, (Partition, Cut))]
        self.system, self.seed = system, seed
        self._queue = EventQueue(system, Random(seed), _validate_samples(delay), loss, duplication, partitions)
        self._events, self._times, self._trace = [*start.events], [*start.times], [*start.trace]
        timed_proposers = {event.node for _, event in timed if isinstance(event, Propose)}
        self._schedule_pending(start, is_new=after is None, timed_proposers=timed_proposers)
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
        require(time == time, "time must be a number", time)  # nan would block the queue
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
        self._queue.arm_at(max(due, self.time), Timeout(node, name))

    def decided(self, node: int) -> Value:
        """Return the decision of `node`, or None."""
        return self._last.state(node)["decided"]

    def state(self, node: int) -> dict[str, Value]:
        """Return the current fields of `node` by name; for a crashed node, the fields it would restart with."""
        return self._last.fields(node)

    @hide_library_frames
    def run(self, until: float | None = None, max_events: int = 10_000) -> None:
        """Run until the queue is empty, time `until` is reached, or `max_events` more events have happened."""
        is_time = until is None or (isinstance(until, (int, float)) and until == until)  # nan is not equal to itself
        require(is_time, "'until' must be a number or None for no limit", until)
        require(
            isinstance(max_events, int) and max_events >= 0, "max_events must be a non-negative integer", max_events
        )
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
        has_halted = self.system.halt_on_error and any(local.snapshot.failure for local in config.local_states)
        if has_halted or not (entry := queue.pop(until, config)):
            return False
        time, event = entry
        node, picks = event.node, list[int]()
        if isinstance(event, Crash) and node in config.crashed:
            raise ProtocolError(f"{self.system}: node {node} cannot crash at {time} because it is already down")
        if isinstance(event, Restart) and node not in config.crashed:
            raise ProtocolError(f"{self.system}: node {node} cannot restart at {time} while it is up; crash it first")
        self.system.require_enabled(config, event, within_budget=False)

        def pick(options: Options) -> int:
            picks.append(int(queue.rng.random() * len(options)))
            return picks[-1]

        try:
            reaction, config = self.system.sample(config, without_choices(event), pick)
        except HandlerError as error:
            raise self._explain_failure(error, time, event, picks) from error.__cause__
        self._events.append(reaction.event)
        self._times.append(time)
        self._trace.append((reaction, config))
        queue.update_timers(time, node, reaction.timer_updates)
        queue.send(time, reaction.envelopes)
        if isinstance(event, Restart):
            queue.redeliver(time, node)
        return True

    def _explain_failure(self, cause: HandlerError, time: float, event: Event, picks: list[int]) -> SimulationError:
        """Build the error for a failed `event`, with a replayable run and a note that lists its last events."""
        error, system = SimulationError(*cause.args), self.system.replace(halt_on_error=True)
        with suppress(ProtocolError):  # the original error is more useful than a failed replay
            event = system.sample(self._last, event, pick_indices(picks))[0].event
        events, times = [*self._events, event], [*self._times, time]
        error.run = Run(system, events, times, seed=self.seed, properties=(), outages=self.to_run().outages)
        with suppress(ProtocolError):
            ending = error.run.transcript().splitlines()[-MAX_NOTE_LINES:]
            error.add_note("\n".join(["The end of the run (the exception's .run attribute has all of it):", *ending]))
        return error

    def _schedule_pending(self, start: Run, is_new: bool, timed_proposers: set[int]) -> None:
        """Schedule the proposals, messages and timers that are pending at the end of the run `start`."""
        queue, now = self._queue, self.time
        for signal in filter(is_start_signal, map(Deliver, start.last.in_flight)):
            queue.schedule(now, signal)
        for proposal in start.last.pending_events:
            if proposal.node not in timed_proposers:
                queue.schedule(now, proposal)
        for envelope, sent, end, _ in start.message_records:
            if end is not None or is_start_signal(Deliver(envelope)):
                continue
            if is_new:
                queue.send(now, [envelope])
            else:
                queue.resume(now, start.times[sent - 1] if sent else 0.0, envelope)
        for node, name, _, due, ended_at in start.timer_records:
            if ended_at is None:
                queue.arm_at(max(due, now), Timeout(node, name))


# -- Arguments --


def _validate_arguments(system: Any, seed: object, delay: object, after: Any, probabilities: dict[str, Any]) -> None:
    require(isinstance(system, System), "expected a System", system, "pass System(Protocol, n=3, proposals={...})")
    require_seed(seed)
    require(callable(delay), "delay must be a function such as constant(1.0) or uniform(0.5, 1.5)", delay)
    if after is not None:
        require(isinstance(after, Run), "'after' must be a Run", after)
        is_same = after.system.is_equivalent(system)
        require(is_same, f"'after' must be a run of the same system ({system})", after, "simulate after.system")
    for name, value in probabilities.items():
        require(isinstance(value, (int, float)) and 0 <= value <= 1, f"{name} must be a probability from 0 to 1", value)
        if value and not system.network.faulty:
            fix = 'use System(..., network="lossy")'
            raise ProtocolError(f"{name}={value!r} is invalid on a {system.network} network; {fix}")


def _validate_fault(system: System, fault: Any) -> Any:
    """Return a partition, a cut or a (time, event) pair if it is valid."""
    requirement = "each fault must be a timed Propose, Crash or Restart, a Partition or a Cut"
    nodes, is_valid = [], False
    with suppress(TypeError, ValueError, AttributeError):  # a malformed fault leaves `is_valid` false
        if isinstance(fault, (Partition, Cut)):
            requirement = "a network fault needs start < end and a list of node groups or pairs"
            groups = fault.groups if isinstance(fault, Partition) else [(a, b) for a, b in fault.pairs]
            nodes, is_valid = [node for group in groups for node in group], fault.start < fault.end
        else:
            time, event = fault
            nodes, is_valid = [event.node], 0 <= time < inf and isinstance(event, (Propose, Crash, Restart))
    require(is_valid, requirement, fault, FAULT_EXAMPLES)
    for node in nodes:
        system.validate_node_id(node)
    return fault


def _validate_samples(delay: Delay) -> Delay:
    """Wrap a delay function so that every sample is validated."""

    def sample(rng: Random) -> float:
        try:
            time: Any = delay(rng)
        except Exception as error:
            raise ProtocolError(
                f"delay must be a function of a random.Random, but calling it raised {error!r:.200}; "
                "try constant(1.0) or uniform(0.5, 1.5)"
            ) from error
        if not isinstance(time, (int, float)) or not 0 <= time < inf:
            raise ProtocolError(f"delay must return a finite, non-negative number, got {time!r}")
        return time

    return sample
