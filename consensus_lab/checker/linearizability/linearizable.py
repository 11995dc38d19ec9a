"""Linearizability as a property, which `explore` checks on every history that a system's clients can observe."""

from collections.abc import Iterable

from consensus_lab.checker.exploration.engine.history import TimedRecord
from consensus_lab.checker.linearizability.linearization import (
    FrozenSpecification,
    Specification,
    extract_history,
    linearize,
    pair_operations,
)
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import Property, Violation
from consensus_lab.model.run import Run
from consensus_lab.model.system import System


class Linearizable(Property):
    """The property that a run's client history is linearizable.

    The history consists of the operations of every `RecordingNode` and `Client`. Pass the property to `explore`,
    `fuzz`, `verdict` or `Run.check`. If no operation ever returns, a search is inconclusive.

    If `explore` has no other kind of property to check, its graph has a configuration once for each history that leads
    to it. Unless ``reduce=False``, it never delivers a request whose only effect is a reply that the client ignores.

    Parameters
    ----------
    machine : Specification
        The sequential behavior that the clients expect; see `linearize`.
    """

    needs_history = True
    vacuous_reason = "no operation ever returned; check the proposals and the calls to record_return()"

    def __init__(self, machine: Specification) -> None:
        if isinstance(machine, type) or not (hasattr(machine, "initial") and hasattr(machine, "apply")):
            raise ProtocolError(
                f"machine must be an object with `initial` and `apply`, such as RegisterMachine(), got {machine!r:.80}"
            )
        self.machine = machine

    def check(self, configuration: Configuration) -> None:
        raise ProtocolError("a single configuration has no history; use explore(), fuzz() or run.check()")

    def allows_history(self, records: Iterable[TimedRecord], system: System) -> bool | None:
        """Return whether the calls and returns in `records` are linearizable, or None if there are too many to tell."""
        result = linearize(pair_operations(records, system.names), FrozenSpecification(self.machine))
        return None if result.gave_up else result.order is not None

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
        result = linearize(extract_history(run), FrozenSpecification(self.machine))
        if result.gave_up:
            raise ProtocolError(
                f"cannot determine linearizability of {run!r} ({result}); check a prefix with run.rewind(k)"
            )
        if not result.conflict:
            return None
        clients = {run.system.names.index(op.client) for op in result.conflict}
        answers = "; ".join(map(str, result.conflict))
        return Violation(
            int(max(op.returned for op in result.conflict)), tuple(sorted(clients)), f"no order explains {answers}"
        )
