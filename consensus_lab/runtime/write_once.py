"""The write-once variable, and a simulated cluster that provides it.

A write-once variable is a consensus object. Herlihy, "Wait-Free Synchronization" (1991),
https://doi.org/10.1145/114005.102808, shows that any other concurrent object can be built from such objects.
"""

import threading
from abc import ABC, abstractmethod
from collections.abc import Sequence
from concurrent.futures import Future
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Crash, Restart
from consensus_lab.model.ordering import Value
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Get, PutIfAbsent
from consensus_lab.simulation import Simulation

MAX_WAIT_EVENTS = 10_000  # events to simulate while waiting for a decision
MAX_WAIT_TIME = 500.0  # virtual time to wait for the response to a client


class WriteOnce(ABC):
    """A variable that is initialized once and never changes after that."""

    @abstractmethod
    def try_initialize(self, value: Value) -> None:
        """Set the variable, unless it already has a value.

        Parameters
        ----------
        value : hashable
            The proposed value.
        """

    @abstractmethod
    def final_value(self) -> Future[Value]:
        """Return a future that completes with the value once the variable is initialized."""


def require_service(system: System) -> System:
    """Return `system`, or raise `ProtocolError` if it has a `Client` but no server that could answer one."""
    servers = [cls for cls in dict.fromkeys(system.classes) if not cls.client]
    if any(issubclass(cls, Client) for cls in system.classes) and not any(hasattr(cls, "machine") for cls in servers):
        names = " and ".join(cls.__name__ for cls in servers) or "no servers"
        raise ProtocolError(
            "a Client needs servers that apply its requests to a state machine, named by their attribute `machine`, "
            f"got {names}; leave out the clients, and propose commands to a server instead"
        )
    return system


class WriteOnceProvider(ABC):
    """Base class for running systems that expose their nodes as write-once variables."""

    system: System

    def write_once(self, node: int, key: str | None = None) -> WriteOnce:
        """Return a write-once variable backed by one node.

        Parameters
        ----------
        node : int
            The node's ID.
        key : str, optional
            A key in the servers' `KeyValue` store. Required for a client, and not allowed for any other node.

        Returns
        -------
        WriteOnce
            The node's decision, or the key's value as the client sees it.
        """
        system = self.system
        node = system.validate_node_id(node)
        if system.classes[node].client != (key is not None):
            raise ProtocolError(
                f"{system}: write_once({node}, key={key!r}): a client requires key=...; a server takes no key"
            )
        return NodeWriteOnce(self, node) if key is None else KeyWriteOnce(self, node, key)

    @abstractmethod
    def _propose(self, node: int, value: Value) -> object:
        """Propose `value` at `node`."""

    @abstractmethod
    def _await_decision(self, node: int) -> Future[Value]:
        """Wait a limited time for the node to decide, and return the future of its decision."""

    @abstractmethod
    def _execute(self, node: int, command: Value) -> Sequence[tuple[int | None, Value, Value]]:
        """Submit a client's command, wait a limited time, and return its (serial, command, answer) responses."""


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
        self.system, self._simulation = require_service(system), Simulation(system, seed, **options)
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
                if self._simulation.decided(node) is not None or not self._simulation.advance():
                    break
            for future, node_id in zip(self._futures, self._simulation.system.nodes):
                value = self._simulation.decided(node_id)
                if value is not None and not future.done():
                    future.set_result(value)
            return self._futures[node]

    def _execute(self, node: int, command: Value) -> Sequence[tuple[int | None, Value, Value]]:
        with self._lock:
            simulation = self._simulation
            simulation.propose(node, command)
            deadline = simulation.time + MAX_WAIT_TIME
            simulation.run(until=simulation.time)
            while simulation.state(node)["queue"] and simulation.time < deadline and simulation.advance():
                pass
            return simulation.state(node)["answers"]


class NodeWriteOnce(WriteOnce):
    """A node's decision as a write-once variable. Created by `WriteOnceProvider.write_once`."""

    def __init__(self, provider: WriteOnceProvider, node: int) -> None:
        self._provider, self._node = provider, node

    def try_initialize(self, value: Value) -> None:
        self._provider._propose(self._node, value)

    def final_value(self) -> Future[Value]:
        return self._provider._await_decision(self._node)


class KeyWriteOnce(WriteOnce):
    """One key of a replicated map as a write-once variable. Created by `WriteOnceProvider.write_once`."""

    def __init__(self, provider: WriteOnceProvider, node: int, key: str) -> None:
        self._provider, self._node, self._key = provider, node, key
        self._future = Future()

    def try_initialize(self, value: Value) -> None:
        self._provider._propose(self._node, PutIfAbsent(self._key, value))

    def final_value(self) -> Future[Value]:
        if not self._future.done():
            query = Get(self._key)
            answers = self._provider._execute(self._node, query)
            values = [answer for _, command, answer in answers if command == query and answer is not None]
            if values:
                self._future.set_result(values[0])
        return self._future
