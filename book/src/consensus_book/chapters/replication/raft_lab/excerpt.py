"""Build an *excerpt*: everything that the playground shows between two times.

Runs get long, so the browser never has a whole one. It plays an excerpt, and asks for another when it nears the end or
the reader does something. Each is simulated again from time 0. ``web/book/raft_lab/types.ts`` declares the same types.
"""

from bisect import bisect_left
from typing import TypedDict

from consensus_book.chapters.replication.raft_lab.failures import Stop
from consensus_book.chapters.replication.raft_lab.missions import Mission
from consensus_book.chapters.replication.raft_lab.narration import Note, narrate, read_state
from consensus_book.chapters.replication.raft_lab.scene import build_playground_scene
from consensus_book.chapters.replication.raft_lab.servers import Servers
from consensus_book.chapters.replication.raft_lab.simulation import MAX_RUN_EVENTS, Link, NetworkState, simulate_actions
from consensus_book.chapters.replication.raft_lab.spec import CLUSTER_SIZES, Spec
from consensus_book.chapters.replication.raft_lab.variants import VARIANTS
from consensus_lab import ProtocolError, Run, System
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import with_history
from consensus_lab.viz.scene.types import Scene

# In virtual time:
LOOKBEHIND = 10  # from the start of an excerpt to the time that was requested
LOOKAHEAD = 40  # from there to its end
LEAD_IN = 21  # an excerpt's scene starts this much earlier, to include the start of every timer
LAST_MOMENT = 0.001  # how long a run that has stopped lasts after its last step

MAX_EXCERPT_EVENTS = 2_000


class Network(TypedDict):
    """The network's faults from `time` on."""

    time: float
    isolated: list[int]
    blocked: list[Link]


class Wait(TypedDict):
    """The time from crashing or cutting off the only leader to the next election. Playback fast-forwards it."""

    start: float
    end: float


class Rule(TypedDict):
    """An item in the menu of rules to turn off."""

    name: str
    group: str


class Excerpt(TypedDict):
    """The part of a run from time `start` to `end`, and the contents of the playground's menus."""

    spec: Spec
    start: float
    end: float
    stop: Stop | None  # why a run of the reader's code goes no further than `end`
    scene: Scene
    timeout: float  # the longest election timeout
    networks: list[Network]  # since time 0
    notes: list[Note]  # since time 0
    waits: list[Wait]  # since time 0
    sizes: tuple[int, ...]
    rules: list[Rule]
    missions: list[Mission]


def build_excerpt(servers: Servers, spec: Spec, start: float, end: float) -> Excerpt:
    """Return the excerpt between two times. If the run stops before `end`, the excerpt leads up to that instead."""
    system = _add_history(servers.create_system(spec))
    run, networks, loop_error = simulate_actions(system, spec, end)
    run, stop = servers.find_stop(run, loop_error)
    if stop:
        last_action_time = networks[-1].time
        stop_time = run.times[-1] if run.times else 0.0
        if loop_error:  # An action may have started the loop, which leaves no step.
            stop_time = max(stop_time, last_action_time)
        end = stop_time + LAST_MOMENT
        start = max(0, min(start, end - LOOKBEHIND))
        if last_action_time > end:
            raise ProtocolError("This run has stopped. Rewind it or start over.")

    # The number of steps that are too early to be in the scene.
    skipped = bisect_left(run.times, start - LEAD_IN)
    if len(run) >= MAX_RUN_EVENTS or len(run) - skipped > MAX_EXCERPT_EVENTS:
        raise ProtocolError(f"This run has too many messages to continue. {servers.flood_advice}")
    notes = list(narrate(run))
    return {
        "spec": spec,
        "start": start,
        "end": end,
        "stop": stop,
        "scene": build_playground_scene(servers, run, skipped, networks),
        "timeout": max(Raft.timeouts),
        "networks": [_describe_network(network) for network in networks],
        "notes": notes,
        "waits": _list_waits(run, spec, notes),
        "sizes": CLUSTER_SIZES,
        "rules": [{"name": name, "group": variant.group} for name, variant in VARIANTS.items()],
        "missions": servers.missions,
    }


def _add_history(system: System) -> System:
    """Make the servers keep the history variables that Raft's properties read."""
    return system.replace(protocol=with_history(system.classes[0]), n=system.n)


def _list_waits(run: Run, spec: Spec, notes: list[Note]) -> list[Wait]:
    ends = [note["time"] for note in notes if note["kind"] == "candidacy"]
    ends += [action["time"] for action in spec["actions"] if action["kind"] == "reconnect"]
    waits: list[Wait] = []
    for action in spec["actions"]:
        if action["kind"] not in ("crash", "isolate"):
            continue
        start = action["time"]
        leaders = _list_leaders(run, bisect_left(run.times, start))
        later_ends = [end for end in ends if end > start]
        if leaders == [action.get("node")] and later_ends:
            waits.append({"start": start, "end": min(later_ends)})
    return waits


def _list_leaders(run: Run, step: int) -> list[int]:
    alive = [node for node in run.system.nodes if node not in run.configurations[step].crashed]
    return [node for node in alive if read_state(run, step, node)["role"] == "leader"]


def _describe_network(network: NetworkState) -> Network:
    return {"time": network.time, "isolated": sorted(network.isolated), "blocked": sorted(network.blocked)}
