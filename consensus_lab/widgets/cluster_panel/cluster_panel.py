"""A widget for killing, pausing and partitioning real processes, and replaying their run."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from itertools import accumulate, pairwise
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.node import Node
from consensus_lab.model.run import Run
from consensus_lab.model.values import show
from consensus_lab.runtime.cluster import Cluster
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.widgets.base import BaseWidget
from consensus_lab.widgets.stage.stage import Stage

MAX_EVENTS = 600  # longer runs are truncated for playback
GAP_RANGE = 0.25, 2.0  # minimum and maximum displayed time between two events
TIMING_NOTE = "Timing is not to scale: messages really took under a millisecond, and the pauses were longer."
STATUS_FIELDS = ("role", "current_term", "answers", "decided")


class ClusterPanel(BaseWidget):
    """A control panel that starts a cluster of processes, injects faults and replays the run.

    Without a kernel, it shows a recorded run instead.

    Parameters
    ----------
    protocol : Node subclass or sequence of Node subclasses
        The protocol, or one class per node.
    n : int, optional
        The number of nodes.
    run : Run
        A recorded run to show initially. It also supplies the node names.
    values : iterable or mapping
        The values that can be proposed, or a mapping from labels to values.
    at : sequence of int
        The nodes that accept proposals.
    title : str
        The heading of the panel.
    tick : float
        Seconds per unit of protocol time.

    Examples
    --------
    >>> from consensus_lab import System, simulate
    >>> from consensus_lab.protocols import Synod
    >>> ClusterPanel(Synod, n=3, run=simulate(System(Synod, n=3, proposals={0: "red"})))
    ClusterPanel(Synod, 3 processes)
    """

    kind, heading = "cluster_panel", "Transcript of the recorded run"
    needs = ("stage",)
    _running = None  # only one panel per kernel may have running processes

    def __init__(
        self,
        protocol: type[Node] | Sequence[type[Node]],
        n: int | None = None,
        *,
        run: Run,
        values: Mapping[str, object] | Iterable[object] = ("red", "blue"),
        at: Sequence[int] = (0, 1),
        title: str = "Real processes",
        tick: float = 0.3,
    ) -> None:
        self._cluster: Cluster | None = None
        self._isolated, self._summaries = frozenset(), {}
        self._create_cluster = lambda: Cluster(protocol, n, tick=tick, names=run.system.names)
        self._system, self._run = self._create_cluster().system, run
        self._values: dict[Any, object] = (
            dict(values) if isinstance(values, Mapping) else {show(value): value for value in values}
        )
        self._stage = Stage(_clamp_event_gaps(run), title="What really happened in one run", about=TIMING_NOTE)
        nodes = [self._system.validate_node_id(i) for i in at]
        for i in nodes:
            for value in self._values.values():
                self._system.validate_proposal(i, value)
        super().__init__(payload={
            "version": 1, "title": title, "live": True, "names": list(self._system.names),
            "values": list(self._values), "at": nodes, "stage": self._stage.payload,
        })  # fmt: skip

    def __repr__(self) -> str:
        names = " and ".join(cls.__name__ for cls in dict.fromkeys(self._system.classes))
        return f"ClusterPanel({names}, {self._system.n} processes)"

    @property
    def static_payload(self) -> dict[str, Any]:
        return self.payload | {"live": False}

    @property
    def picture(self) -> Picture:
        """A space-time diagram of the recorded run."""
        return self._stage.picture

    @property
    def transcript(self) -> str:
        """The recorded run, with one line per event."""
        return str(self._run)

    @property
    def protocols(self) -> list[type[Node]]:
        return list(dict.fromkeys(self._system.classes))

    def close(self) -> None:
        """Stop the processes and close the widget."""
        self._stop()
        super().close()

    # -- requests -------------------------------------------------------------------------------------------

    def handle_request(self, message: Any) -> Mapping[str, Any]:
        """Handle a request from the front end.

        Parameters
        ----------
        message : dict
            A cluster command, ``{"type": "cluster", "act": ...}``, or a stage request.

        Returns
        -------
        dict
            The reply. For a cluster command, it includes the status of every process.
        """
        if not (isinstance(message, dict) and message.get("type") == "cluster"):
            return super().handle_request(message)
        try:
            reply = self._execute(message)
            return reply | {"nodes": self._poll()}
        except ProtocolError as error:
            return {"error": " ".join(str(error).split()), "nodes": self._poll()}

    def _execute(self, message: dict[str, Any]) -> dict[str, Any]:
        """Run a cluster command and return any extra fields for the reply."""
        command, cluster = message.get("act"), self._cluster
        node: Any = message.get("node")  # validated by the cluster
        if command == "look":
            return {}
        if command == "start":
            self._start()
        elif cluster is None:
            raise ProtocolError("the processes have not been started")
        elif command == "play":
            return {"stage": _build_replay(cluster.run())}
        elif command == "end":
            self._stop()
        elif command == "propose":
            cluster.propose(node, self._get_value(message.get("value")))
        elif command == "cut":
            self._toggle_isolation(cluster, node)
        elif command in ("kill", "restart", "pause", "resume"):
            getattr(cluster, command)(node)
        else:
            raise ProtocolError(f"unknown cluster command {command!r}")
        return {}

    def _start(self) -> None:
        if ClusterPanel._running:
            ClusterPanel._running._stop()
        self._isolated, self._summaries, cluster = frozenset(), {}, self._create_cluster()
        self._cluster = cluster.__enter__()
        ClusterPanel._running = self

    def _stop(self) -> None:
        cluster, self._cluster = self._cluster, None
        if cluster:
            ClusterPanel._running = None
            cluster.close()

    def _get_value(self, label: object) -> object:
        if not isinstance(label, str) or label not in self._values:
            raise ProtocolError(f"value must be one of {', '.join(self._values)}, got {label!r}")
        return self._values[label]

    def _toggle_isolation(self, cluster: Cluster, node: int) -> None:
        """Partition a node from the others, or reconnect it."""
        self._isolated ^= {self._system.validate_node_id(node)}
        connected = [i for i in self._system.nodes if i not in self._isolated]
        if self._isolated:
            cluster.partition(connected, sorted(self._isolated))
        else:
            cluster.heal()

    def _poll(self) -> list[dict[str, Any]]:
        """Return the status of every process."""
        return [self._poll_node(self._cluster, i) for i in self._system.nodes] if self._cluster else []

    def _poll_node(self, cluster: Cluster, node: int) -> dict[str, Any]:
        state = "down" if node not in cluster.alive else "paused" if node in cluster.paused else "up"
        if state == "up":
            with suppress(ProtocolError):  # the process may have just exited
                self._summaries[node] = _describe_state(cluster.state(node, *STATUS_FIELDS))
        summary = {"down": "no process", "paused": "not responding"}.get(state, self._summaries.get(node, ""))
        return {"state": state, "status": summary, "cut": node in self._isolated, "pid": cluster.processes.get(node)}


def _build_replay(run: Run) -> dict[str, Any]:
    """Return the stage payload for a run recorded by the cluster."""
    prefix = Run(run.system, run.events[:MAX_EVENTS], run.times[:MAX_EVENTS])
    note = f" These are the first {MAX_EVENTS} of {len(run):,} events." if len(run) > MAX_EVENTS else ""
    return Stage(_clamp_event_gaps(prefix), title="What really happened", about=TIMING_NOTE + note).payload


def _clamp_event_gaps(run: Run) -> Run:
    """Clamp the gaps between events so that playback is easy to follow."""
    min_gap, max_gap = GAP_RANGE
    gaps = [min(max(after - before, min_gap), max_gap) for before, after in pairwise((0.0, *run.times))]
    return Run(run.system, run.events, [round(time, 6) for time in accumulate(gaps)])


def _describe_state(state: Mapping[str, Any]) -> str:
    parts = [f"{state['role']}, term {state['current_term']}"] if "role" in state and "current_term" in state else []
    if state["decided"] is not None:
        parts.append(f"decided {show(state['decided'])}")
    if "answers" in state:
        parts.append(f"received {show(state['answers'][-1][-1])}" if state["answers"] else "no reply yet")
    return "; ".join(parts) or "undecided"
