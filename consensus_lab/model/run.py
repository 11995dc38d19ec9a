"""A run: a schedule with the configurations it passes through."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cached_property
from itertools import accumulate
from typing import Any, NamedTuple

from consensus_lab.model.configuration import Configuration, Trace
from consensus_lab.model.errors import REPLAY_HINT, DisabledEventError, ProtocolError, hide_library_frames
from consensus_lab.model.events import (
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Event,
    MessageRecord,
    Timeout,
    get_choices,
    to_handler_call,
)
from consensus_lab.model.faults import Outage
from consensus_lab.model.local_state import Reaction
from consensus_lab.model.properties import CONSENSUS, Property, Violation, add_assertion, require_properties
from consensus_lab.model.serialization.run import DecodedRun, decode_run, dump_run, encode_run, load_run
from consensus_lab.model.serialization.values import Json, Protocols
from consensus_lab.model.support import validation
from consensus_lab.model.support.display import RichDisplayMixin
from consensus_lab.model.support.output import ignore_breakpoints
from consensus_lab.model.support.transcript import Transcript
from consensus_lab.model.system import System
from consensus_lab.model.values import Value

DEFAULT_TIME_STEP = 0.5  # virtual time between events that have no timestamps


class TimerRecord(NamedTuple):
    """A timer's lifetime. `set_at` and `ended_at` are steps, `due` is a time, and `ended_at` is None while armed."""

    node: int
    name: str
    set_at: int
    due: float
    ended_at: int | None


class Run(RichDisplayMixin):
    """An immutable schedule with the configurations it passes through.

    `then` and `rewind` return new runs.

    Parameters
    ----------
    system : System
        The system being run.
    events : iterable of Event
        The schedule.
    times : iterable of float, optional
        The virtual time of each event. By default, events are 0.5 units apart.
    seed : int or str, optional
        The seed of the simulation that produced the run.
    properties : tuple of Property
        The properties that `violations` and the transcript report on. Defaults to Agreement, Validity and Termination.
    outages : tuple of Outage
        The simulation's partitions and cuts. Figures draw them, and they still apply if the simulation is resumed.
    """

    is_simulated = False  # set by `simulate`, so that ``assert simulate(...)`` can't pass

    def __init__(
        self,
        system: System,
        events: Iterable[Event] = (),
        times: Iterable[float] | None = None,
        *,
        seed: int | str | None = None,
        properties: tuple[Property, ...] = CONSENSUS,
        outages: tuple[Outage, ...] = (),
    ) -> None:
        validation.require_type(system, System, "pass the system as the first argument")
        self.system, self.events = system.origin, validation.as_tuple(events, "events must be a list of events")
        self.seed, self.properties, self.outages = seed, properties, outages
        if times is None:
            times = accumulate([DEFAULT_TIME_STEP] * len(self.events))
        self.times = validation.as_tuple(times, "times must be a list with one time per event")
        if len(self.times) != len(self.events):
            raise ProtocolError(f"times must have one entry per event ({len(self.events)}), got {len(self.times)}")

    def __len__(self) -> int:
        return len(self.events)

    def __bool__(self) -> bool:
        if self.is_simulated:
            raise ProtocolError(
                "the result of simulate() is neither true nor false; to require that it has no violation, write "
                "assert not simulate(...).violations, or assert not simulate(...).check(properties)"
            )
        return True  # even if the run is empty, so that ``if result.run`` tests for a counterexample

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Run)
            and self.system.is_equivalent(other.system)
            and self.events == other.events
            and self.times == other.times
        )

    def __hash__(self) -> int:
        return hash((self.events, self.times))

    def __repr__(self) -> str:
        seed = "" if self.seed is None else f", seed {self.seed}"
        return f"<run: {self.system}{seed}, {len(self)} events>"

    def __str__(self) -> str:
        return self.transcript()

    @cached_property
    def configurations(self) -> tuple[Configuration, ...]:
        """The initial configuration, followed by the configuration after each event."""
        return tuple(configuration for _, configuration in self.trace)

    @cached_property
    def trace(self) -> Trace:
        """The (handler result, configuration) pair at each step; the handler result at step 0 is None."""
        trace: Trace = [(None, self.system.initial())]
        try:
            for event in self.events:
                trace.append(self.system.react(trace[-1][1], event, within_budget=False))
        except DisabledEventError as error:
            raise DisabledEventError(f"{error}. {REPLAY_HINT}") from None
        return trace

    def reaction(self, step: int) -> Reaction:
        """Return the handler result for event number `step`, counting from 1."""
        reaction = self.trace[step][0]
        if reaction is None:
            raise ProtocolError("step must be at least 1, got 0; events are numbered from 1")
        return reaction

    def repeat_step(self, step: int, invoke: Callable[..., object]) -> bool:
        """Call the handlers of a step again, so that a tool can watch them. ``breakpoint()`` is ignored.

        Parameters
        ----------
        step : int
            The number of a proposal, delivery, timeout or restart, counting from 1.
        invoke : callable
            Called with each handler and its arguments in place of the handler, which it must call.

        Returns
        -------
        bool
            Whether the handlers did the same as in this run. It is False if they, or `invoke`, raised anything new.
        """
        event: Event = self.events[step - 1]
        expected = self.reaction(step)
        local = self.configurations[step - 1].local_states[event.node]
        choices = iter(get_choices(event))
        try:
            with ignore_breakpoints():
                runner = self.system.runner.copy_with_invoke(invoke)
                actual = runner.run_uncached(event.node, local, to_handler_call(event), lambda _: next(choices))
        except ProtocolError:
            return False
        if (new := actual.local.failure) and (old := expected.local.failure):  # pytest rewords a failed assertion
            return new.description == old.description or new.line == old.line
        return actual[:3] == expected[:3]

    @property
    def last(self) -> Configuration:
        """The configuration in which the run ends."""
        return self.trace[-1][1]

    @property
    def decisions(self) -> dict[int, Value]:
        """The first decision of each node that has decided, by node ID."""
        return self.last.decisions

    @cached_property
    def violations(self) -> dict[str, Violation]:
        """The first violation of each violated property, by name."""
        return self.check(add_assertion(self.system, self.properties))

    @hide_library_frames
    def check(self, properties: Iterable[Property]) -> dict[str, Violation]:
        """Check `properties` and return the first violation of each violated one, by name."""
        results = {prop.name: prop.violation(self) for prop in require_properties(properties)}
        return {name: violation for name, violation in results.items() if violation}

    @hide_library_frames
    def then(self, *events: Event) -> Run:
        """Return this run extended by `events`; raise ProtocolError if one is not enabled."""
        run = self
        for event in events:
            reaction_and_next = self.system.react(run.last, event)
            time = run.times[-1] + DEFAULT_TIME_STEP if run.times else DEFAULT_TIME_STEP
            longer = Run(
                self.system, (*run.events, event), (*run.times, time), properties=self.properties, outages=self.outages
            )
            longer.trace = [*run.trace, reaction_and_next]
            run = longer
        return run

    def rewind(self, k: int) -> Run:
        """Return the run consisting of the first `k` events."""
        if not (validation.is_int(k) and 0 <= k <= len(self)):
            raise ProtocolError(f"rewind() requires an integer from 0 to {len(self)}, got {k!r:.50}")
        shorter = Run(
            self.system,
            self.events[:k],
            self.times[:k],
            seed=self.seed,
            properties=self.properties,
            outages=self.outages,
        )
        if "trace" in self.__dict__:
            shorter.trace = self.trace[: k + 1]
        return shorter

    def skip(self, k: int) -> Run:
        """Return the run without its first `k` events. The result can be drawn, but not replayed or saved."""
        rest = Run(self.system, self.events[k:], self.times[k:], seed=self.seed)
        rest.trace = self.trace[k:]
        rest.message_records = tuple(
            record._replace(sent=max(0, record.sent - k), end=record.end and record.end - k)
            for record in self.message_records
            if (record.end or record.sent) > k
        )
        rest.timer_records = tuple(
            timer._replace(set_at=max(0, timer.set_at - k), ended_at=timer.ended_at and timer.ended_at - k)
            for timer in self.timer_records
            if timer.ended_at is None or timer.ended_at > k
        )
        return rest

    @cached_property
    def message_records(self) -> tuple[MessageRecord, ...]:
        """The lifetime of every message, in the order sent."""
        return _track_messages(self)

    @cached_property
    def timer_records(self) -> tuple[TimerRecord, ...]:
        """The lifetime of every timer, in the order set."""
        return _track_timers(self)

    def transcript(self) -> str:
        """Format the run with one line per event: its number, time, description and effects.

        An effect shows only the part of a field that changed. A node ID prints as a name if the field's name or the
        run shows that it is one, and otherwise as a number. A run that is stuck or loops forever also shows the final
        state of each node. Violations come last.
        """
        is_stuck = any(prop.eventual and prop.name in self.violations for prop in self.properties)
        lines = self._transcript.list_lines(self.times, [*map(self.output, range(len(self) + 1))], is_stuck)
        for name, violation in self.violations.items():
            lines.append(f"{name} is violated at step {violation.step}: {violation.reason}")
        return "\n".join(lines)

    @cached_property
    def _transcript(self) -> Transcript:
        return Transcript(self.events, self.configurations)

    def output(self, step: int) -> str:
        """Return what handlers printed during event number `step`. Step 0 covers every node's ``start``."""
        reactions = [self.reaction(step)] if step else map(self.system.runner.start, self.system.nodes)
        return "".join(reaction.output for reaction in reactions)

    def effects(self, step: int) -> list[str]:
        """Describe each change that event number `step` made to its node, such as ``members[B] = SUSPECT``."""
        return self._transcript.list_effects(step)

    def to_json(self) -> str:
        """Serialize the run; `consensus_lab.model.serialization.run` documents the format."""
        return dump_run(self)

    def to_object(self) -> dict[str, Any]:
        """Return the data that `to_json` writes, as dicts and lists."""
        return encode_run(self)

    @classmethod
    def from_json(cls, text: str, protocol: Protocols | None = None) -> Run:
        """Load a run from the `text` that `to_json` returned.

        Class names are looked up first in `protocol`, a Node class or a sequence of them, and then among all defined
        protocols. Loading never imports a module or executes code from the text.
        """
        return cls._from_parts(load_run(text, protocol))

    @classmethod
    def from_object(cls, data: Json, protocol: Protocols | None = None) -> Run:
        """Load a run from parsed JSON `data`, looking up classes in `protocol` as `from_json` does."""
        return cls._from_parts(decode_run(data, protocol))

    @staticmethod
    def _from_parts(parts: DecodedRun) -> Run:
        system, events, times, seed, trace, outages = parts
        run = Run(system, events, times, seed=seed, outages=outages)
        if trace:
            run.trace = trace
        return run


def _track_messages(run: Run) -> tuple[MessageRecord, ...]:
    """Return a record for every message, in the order sent.

    A delivery closes the message's oldest open record. A repeated delivery on a lossy network adds a record that starts
    at the original send.
    """
    records: list[MessageRecord] = []
    history: dict[Envelope, tuple[int, list[int]]] = {}  # step of the first send, indexes of open records

    def open_record(envelope: Envelope, step: int) -> None:
        history.setdefault(envelope, (step, []))[1].append(len(records))
        records.append(MessageRecord(envelope, step, None, None))

    for envelope in run.configurations[0].in_flight:
        open_record(envelope, 0)
    for step, event in enumerate(run.events, 1):
        if isinstance(event, (Deliver, Drop, Duplicate)):
            envelope = event.envelope
            if isinstance(event, Duplicate):
                open_record(envelope, step)
            else:
                outcome = "deliver" if isinstance(event, Deliver) else "drop"
                sent, open_indexes = history[envelope]
                if not open_indexes:
                    open_record(envelope, sent)
                ends_all = outcome == "drop" and run.system.network.retains_messages
                ended = open_indexes[:] if ends_all else open_indexes[:1]
                del open_indexes[: len(ended)]
                for index in ended:
                    records[index] = MessageRecord(envelope, records[index].sent, step, outcome)
        for to, message in run.reaction(step).sent:
            open_record(Envelope(event.node, to, message), step)
    return tuple(records)


def _track_timers(run: Run) -> tuple[TimerRecord, ...]:
    """Return a record for each time a timer was set, in order."""
    records: list[TimerRecord] = []
    armed: dict[tuple[int, str], int] = {}

    def disarm(node: int, names: Iterable[str], step: int) -> None:
        for name in names:
            if (node, name) in armed:
                index = armed.pop((node, name))
                records[index] = records[index]._replace(ended_at=step)

    def arm(node: int, updates: Iterable[tuple[str, float | None]], step: int, time: float) -> None:
        for name, after in updates:
            disarm(node, [name], step)
            if after is not None:
                armed[node, name] = len(records)
                records.append(TimerRecord(node, name, step, time + after, None))

    for node in run.system.nodes:
        arm(node, run.system.runner.start(node).timer_updates, 0, 0.0)
    for step, (event, time) in enumerate(zip(run.events, run.times), 1):
        node = event.node
        cleared = {name for owner, name in armed if owner == node} - {*run.configurations[step].timers(node)}
        disarm(node, cleared, step)
        if isinstance(event, Timeout):
            disarm(node, [event.name], step)
        arm(node, run.reaction(step).timer_updates, step, time)
    return tuple(records)
