"""The `Linearizable` property, which extracts the history of a run and passes it to `linearize`.

`linearize` requires hashable states and compares responses with ``==``. A reader's state machine may instead keep a
dict, or answer with an object of its own, so the property wraps it in a `_HashableSpecification`.
"""

from collections.abc import Hashable
from typing import Any

from consensus_lab.checker.linearizability.history import Specification, extract_history, has_response
from consensus_lab.checker.linearizability.linearization import linearize
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties.definitions import Property, Violation
from consensus_lab.model.run import Run
from consensus_lab.model.values.decisions import is_same_decision
from consensus_lab.model.values.snapshots import copy_value, freeze, thaw


class Linearizable(Property):
    """The property that a run's client history is linearizable.

    The history consists of the operations of every `RecordingNode` and `Client`. Pass the property to `fuzz` or
    `Run.check`. `explore` and `verdict` refuse it, because a configuration doesn't say in what order things happened.

    Parameters
    ----------
    machine : Specification
        The sequential behavior that the clients expect; see `linearize`.

    Raises
    ------
    ProtocolError
        If `machine` lacks `initial` or `apply`.

    References
    ----------
    Herlihy and Wing, Linearizability: a correctness condition for concurrent objects (1990),
    https://doi.org/10.1145/78969.78972.
    """

    needs_history = True
    vacuous_reason = "no operation ever returns"

    def __init__(self, machine: Specification) -> None:
        if isinstance(machine, type) or not (hasattr(machine, "initial") and hasattr(machine, "apply")):
            raise ProtocolError(
                f"machine must be an object with `initial` and `apply`, such as RegisterMachine(), got {machine!r:.80}"
            )
        self.machine = machine

    def check(self, configuration: Configuration) -> None:
        raise ProtocolError("a single configuration has no history; use fuzz() or run.check()")

    def is_exercised(self, configuration: Configuration) -> bool:
        """Return whether any operation has returned. Until then, every history is linearizable."""
        return has_response(configuration)

    def violation(self, run: Run) -> Violation | None:
        """Find the first response that no sequential order explains.

        Parameters
        ----------
        run : Run
            The run to check.

        Returns
        -------
        Violation or None
            None if the history is linearizable.

        Raises
        ------
        ProtocolError
            If the search reaches its limit.
        """
        result = linearize(extract_history(run), _HashableSpecification(self.machine))
        if result.gave_up:
            raise ProtocolError(
                f"cannot determine linearizability of {run!r} ({result}); check a prefix with run.rewind(k)"
            )
        if not result.conflict:
            return None
        clients = {run.system.names.index(op.client) for op in result.conflict}
        answers = "; ".join(map(str, result.conflict))
        last_step = int(max(op.returned for op in result.conflict))
        return Violation(last_step, tuple(sorted(clients)), f"no order explains {answers}")


class _HashableSpecification:
    """Adapts a specification whose state may be mutable, by giving the search snapshots of it."""

    def __init__(self, machine: Any) -> None:
        self._machine = machine
        self.initial = freeze(machine.initial)

    def apply(self, state: Any, command: Any) -> tuple[Any, Any]:
        """Return a snapshot of the next state, and the response."""
        state, answer = self._machine.apply(thaw(state), copy_value(command))
        return freeze(state), _Answer(answer)

    def key(self, command: Any) -> Hashable:
        """Return the object that `command` affects, or None for all objects."""
        return freeze(self._machine.key(command)) if hasattr(self._machine, "key") else None

    def is_read_only(self, command: Any) -> bool:
        """Return whether `command` is known to leave the state unchanged."""
        return hasattr(self._machine, "is_read_only") and self._machine.is_read_only(command)


class _Answer:
    """The machine's response. A client has only a copy, so objects without `__eq__` are compared by contents."""

    def __init__(self, value: Any) -> None:
        self._value = value

    def __eq__(self, other: object) -> bool:
        return self._value == other or is_same_decision(self._value, other)
