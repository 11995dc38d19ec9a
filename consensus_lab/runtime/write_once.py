"""The write-once variable, through which an application uses a consensus protocol.

A write-once variable is a consensus object. Any other concurrent object can be built from such objects.

A variable is backed either by one node's decision (`NodeWriteOnce`), or by one key of a replicated map, through a
client (`KeyWriteOnce`). Both work with any `WriteOnceProvider`: a `SimulatedCluster`, or a `Cluster` of processes.
"""

from abc import ABC, abstractmethod
from concurrent.futures import Future
from threading import current_thread, main_thread

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.system import System
from consensus_lab.model.values import Value
from consensus_lab.model.values.snapshots import copy_value
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Get, PutIfAbsent


class WriteOnce(ABC):
    """A variable that is initialized once and never changes after that.

    References
    ----------
    Herlihy, Wait-free synchronization (1991), https://doi.org/10.1145/114005.102808.
    """

    @abstractmethod
    def try_initialize(self, value: Value) -> None:
        """Set the variable, unless it already has a value.

        Parameters
        ----------
        value : hashable
            The proposed value.

        Raises
        ------
        ProtocolError
            If the value can't be proposed, or the node's process is down.
        """

    @abstractmethod
    def final_value(self) -> Future[Value]:
        """Return a future that completes with the value once the variable is initialized."""


class ValueFuture(Future):
    """A future that gives each caller a copy of its result, so that changing one doesn't change the variable."""

    def result(self, timeout: float | None = None) -> Value:
        return copy_value(super().result(timeout))


class PolledFuture(ValueFuture):
    """A future that only another call of `final_value` can complete, so the main thread mustn't wait forever."""

    def result(self, timeout: float | None = None) -> Value:
        if timeout is None and not self.done() and current_thread() is main_thread():
            raise TimeoutError(
                "result() would wait forever, because the variable has no value yet; test done() first, and call "
                "final_value() again after a proposal or a restart. To wait for another thread, pass a timeout"
            )
        return super().result(timeout)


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

        Raises
        ------
        ProtocolError
            If a client has no `key`, or another node has one.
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
    def _execute(self, node: int, command: Value) -> list[Value]:
        """Submit a client's command, wait a limited time, and return a list of answers, which may be empty.

        `Cluster` returns at most the answer to this command. `SimulatedCluster` also includes the answers to equal
        commands that the client submitted earlier, oldest first.
        """


class NodeWriteOnce(WriteOnce):
    """A node's decision as a write-once variable. Created by `WriteOnceProvider.write_once`."""

    def __init__(self, provider: WriteOnceProvider, node: int) -> None:
        self._provider = provider
        self._node = node

    def try_initialize(self, value: Value) -> None:
        self._provider._propose(self._node, value)

    def final_value(self) -> Future[Value]:
        return self._provider._await_decision(self._node)


class KeyWriteOnce(WriteOnce):
    """One key of a replicated map as a write-once variable. Created by `WriteOnceProvider.write_once`."""

    def __init__(self, provider: WriteOnceProvider, node: int, key: str) -> None:
        self._provider = provider
        self._node = node
        self._key = key
        self._future = PolledFuture()

    def try_initialize(self, value: Value) -> None:
        self._provider._propose(self._node, PutIfAbsent(self._key, value))

    def final_value(self) -> Future[Value]:
        if not self._future.done():
            answers = self._provider._execute(self._node, Get(self._key))
            if values := [answer for answer in answers if answer is not None]:  # None means that there is no value yet
                self._future.set_result(values[0])
        return self._future
