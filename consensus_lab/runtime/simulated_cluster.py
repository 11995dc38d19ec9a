"""Provide write-once variables from a simulation, which advances only while the application waits for a value."""

import threading
from concurrent.futures import Future
from typing import Any

from consensus_lab.model.events import Crash, Restart
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values import Value
from consensus_lab.runtime.write_once import WriteOnceProvider, require_service
from consensus_lab.simulation import Simulation

MAX_WAIT_EVENTS = 10_000  # events to simulate while waiting for a decision
MAX_WAIT_TIME = 500.0  # virtual time to wait for the response to a client


class SimulatedCluster(WriteOnceProvider):
    """A simulated system whose nodes can be used as write-once variables.

    Virtual time advances only during ``final_value()``, until the node decides, the system is quiescent, or an event
    limit is reached. Proposals made between such calls are therefore concurrent.

    Parameters
    ----------
    system : System
        The system to simulate.
    seed : int
        The random seed.
    **options
        Delays, losses and faults, as for `Simulation`.

    Raises
    ------
    ProtocolError
        If an option is invalid, a method gets an unknown node, or there is a `Client` but no server has a `machine`.

    Examples
    --------
    >>> from consensus_lab import System
    >>> from consensus_lab.protocols import Coordinator
    >>> cluster = SimulatedCluster(System(Coordinator, n=3), seed=1)
    >>> ship, cancel = cluster.write_once(0), cluster.write_once(1)
    >>> ship.try_initialize("shipped"); cancel.try_initialize("canceled")
    >>> ship.final_value().result() == cancel.final_value().result()
    True
    """

    def __init__(self, system: System, seed: int = 0, **options: Any) -> None:
        self.system = require_service(system)
        self._simulation = Simulation(system, seed, **options)
        self._lock = threading.Lock()
        self._futures = [Future() for _ in system.nodes]

    def crash(self, node: int) -> None:
        """Crash a node now.

        Parameters
        ----------
        node : int
            The node's ID.
        """
        with self._lock:
            self._simulation.at(self._simulation.time, Crash(node))

    def restart(self, node: int) -> None:
        """Restart a node now.

        Parameters
        ----------
        node : int
            The node's ID.
        """
        with self._lock:
            self._simulation.at(self._simulation.time, Restart(node))

    def to_run(self) -> Run:
        """Return the run simulated so far."""
        with self._lock:
            return self._simulation.to_run()

    def _propose(self, node: int, value: Value) -> None:
        with self._lock:
            self._simulation.system.validate_proposal(node, value)
            self._simulation.propose(node, value)

    def _await_decision(self, node: int) -> Future[Value]:
        with self._lock:
            for _ in range(MAX_WAIT_EVENTS):
                if self._simulation.decided(node) is not None:
                    break
                if not self._simulation.advance():
                    break
            for future, node_id in zip(self._futures, self._simulation.system.nodes):
                value = self._simulation.decided(node_id)
                if value is not None and not future.done():
                    future.set_result(value)
            return self._futures[node]

    def _execute(self, node: int, command: Value) -> list[Value]:
        with self._lock:
            simulation = self._simulation
            simulation.propose(node, command)
            deadline = simulation.time + MAX_WAIT_TIME
            # `propose` only schedules the proposal. Apply it now, so that the command is in the client's `queue`, which
            # holds its unanswered commands. Then wait for that queue to empty.
            simulation.run(until=simulation.time)
            while simulation.state(node)["queue"] and simulation.time < deadline:
                if not simulation.advance():
                    break
            return [answer for _, asked, answer in simulation.state(node)["answers"] if asked == command]
