"""Simulate Raft continuously while the user injects faults and submits commands.

A seed and a list of timed actions determine the run, so adding an action never changes the steps before it. An action
is ``{"time", "kind", "node"}``, plus ``"to"`` if it concerns a link. Runs get long, so a reply contains only an excerpt
around the requested time.
"""

from bisect import bisect_left
from itertools import permutations
from math import inf
from typing import NamedTuple

from consensus_book.chapters.replication.raft_lab.missions import narrate
from consensus_book.chapters.replication.raft_lab.variants import read_system
from consensus_lab import (
    Crash,
    Cut,
    Message,
    Propose,
    ProtocolError,
    Restart,
    Run,
    Simulation,
    System,
    Timeout,
    uniform,
)
from consensus_lab.model import Envelope
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import (
    FIGURE_3,
    AppendEntries,
    AppendEntriesReply,
    RequestVote,
    RequestVoteReply,
    with_history,
)
from consensus_lab.text import humanize_class_name
from consensus_lab.widgets.handlers import Context, JsonObject, build_scene, handler, read_int

NODE_ACTIONS = ("command", "crash", "restart", "timeout", "isolate", "reconnect")
LINK_ACTIONS = ("block", "unblock", "drop")
DELAY = uniform(1.0, 1.4)  # a round trip is shorter than the heartbeat interval
LOOKBEHIND, LOOKAHEAD = 10, 40  # the extent of an excerpt, in virtual time
LEAD_IN = 21  # an excerpt's scene starts this much earlier, to include the start of every timer
MAX_RUN_EVENTS = 12_000  # about an hour at normal speed
MAX_EXCERPT_EVENTS = 2_000
SHOWN_FIELDS = {"role", "current_term", "voted_for", "commit_index", "next_index", "match_index"}


class NetworkState(NamedTuple):
    """The faults in effect from `time` on."""

    time: float
    crashed: frozenset[int] = frozenset()
    isolated: frozenset[int] = frozenset()  # these servers can reach only each other
    blocked: frozenset[tuple[int, int]] = frozenset()  # (sender, receiver)

    def apply(self, action: JsonObject) -> "NetworkState":
        """Return the state after an action."""
        _, crashed, isolated, blocked = self
        match action:
            case {"kind": "crash", "node": node}:
                crashed |= {node}
            case {"kind": "restart", "node": node}:
                crashed -= {node}
            case {"kind": "isolate", "node": node}:
                isolated |= {node}
            case {"kind": "reconnect", "node": node}:
                isolated -= {node}
            case {"kind": "block", "node": node, "to": to}:
                blocked |= {(node, to)}
            case {"kind": "unblock", "node": node, "to": to}:
                blocked -= {(node, to)}
        return NetworkState(action["time"], crashed, isolated, blocked)

    def cut_links(self, n: int) -> set[tuple[int, int]]:
        """Return the links among `n` servers that are blocked or cross the partition."""
        links = permutations(range(n), 2)
        return {(a, b) for a, b in links if (a in self.isolated) != (b in self.isolated)} | self.blocked

    def dead_links(self, n: int) -> set[tuple[int, int]]:
        """Return the links that lose messages: those that are cut or lead to a crashed server."""
        return self.cut_links(n) | {(a, b) for a in range(n) for b in self.crashed}


@handler("raft_live")
def handle_live(request: JsonObject, _context: Context) -> JsonObject:
    """Return the part of the simulated run around the requested time."""
    time = _read_time(request)
    return {"excerpt": build_excerpt(request, max(0, time - LOOKBEHIND), time + LOOKAHEAD)}


def build_excerpt(spec: JsonObject, start: float, end: float) -> JsonObject:
    """Return everything the playground displays between two times."""
    run, networks = simulate_actions(spec, end, history=True)
    first = bisect_left(run.times, start - LEAD_IN)
    if len(run) >= MAX_RUN_EVENTS or len(run) - first > MAX_EXCERPT_EVENTS:
        raise ProtocolError("This run has too many messages to continue. Rewind it or start over.")
    return {
        "spec": {name: spec.get(name) for name in ("rule", "servers", "randomized", "seed", "actions")},
        "start": start,
        "end": end,
        "scene": _build_compact_scene(_skip_steps(run, first)),
        "timeout": max(Raft.timeouts),
        "networks": [
            {
                "time": s.time,
                "isolated": sorted(s.isolated),
                "blocked": sorted(s.blocked),
                "cut": sorted(s.cut_links(run.system.n)),
            }
            for s in networks
        ],
        "notes": [note._asdict() for note in narrate(run)],
    }


def simulate_actions(spec: JsonObject, until: float, *, history: bool = False) -> tuple[Run, list[NetworkState]]:
    """Return the run up to time `until`, and the state of the network at the start and after each action.

    With `history`, the servers also keep the history variables that Raft's properties read.
    """
    system = read_system(spec)
    if history:
        system = system.replace(protocol=with_history(system.classes[0]), n=system.n)
    actions = [action for action in _read_actions(spec, system) if action["time"] <= until]
    networks = [NetworkState(0.0)]
    for action in actions:
        networks.append(networks[-1].apply(action))
    if any(len(network.isolated) == system.n for network in networks):
        raise ProtocolError("This server is already alone, because all the others are cut off.")
    spans = zip(networks, [*(action["time"] for action in actions), inf])
    cuts = [Cut(state.time, end, links) for state, end in spans if (links := state.dead_links(system.n))]
    simulation = Simulation(system, read_int(spec, "seed"), delay=DELAY, faults=cuts)
    commands = 0
    for action, before, after in zip(actions, networks, networks[1:]):
        time, node = action["time"], action.get("node")
        simulation.run(time, MAX_RUN_EVENTS - len(simulation.to_run()))
        for link in after.dead_links(system.n) - before.dead_links(system.n):
            simulation.drop_messages(time, *link)
        match action:
            case {"kind": "command" | "timeout", "node": node} if node in before.crashed:
                raise ProtocolError(f"{system.names[node]} has crashed. Restart it first.")
            case {"kind": "command"}:
                commands += 1
                simulation.at(time, Propose(_find_leader(simulation, after) if node is None else node, f"x={commands}"))
            case {"kind": "crash", "node": node} if node not in before.crashed:
                simulation.at(time, Crash(node))
            case {"kind": "restart", "node": node} if node in before.crashed:
                simulation.at(time, Restart(node))
            case {"kind": "timeout", "node": node}:
                is_leader = simulation.state(node)["role"] == "leader"
                simulation.reschedule_timer(node, "heartbeat" if is_leader else "election", time)
            case {"kind": "drop", "node": node, "to": to}:
                simulation.drop_messages(time, node, to)
    simulation.run(until, MAX_RUN_EVENTS - len(simulation.to_run()))
    return simulation.to_run(), networks


def _find_leader(simulation: Simulation, network: NetworkState) -> int:
    """Return the newest leader or, if there is none, a server that can queue a command until one is elected."""
    states = {i: simulation.state(i) for i in simulation.system.nodes if i not in network.crashed}
    if not states:
        raise ProtocolError("Every server has crashed. Restart one first.")
    return max(states, key=lambda i: (states[i]["role"] == "leader", states[i]["current_term"]))


def _read_time(data: JsonObject) -> float:
    time = data.get("time")
    if not isinstance(time, (int, float)) or not 0 <= time < 1e9:
        raise ProtocolError(f"time must be a non-negative number, got {time!r:.80}")
    return time


def _read_actions(spec: JsonObject, system: System) -> list[JsonObject]:
    actions, kinds, previous = spec.get("actions"), NODE_ACTIONS + LINK_ACTIONS, 0.0
    if not isinstance(actions, list):
        raise ProtocolError(f"actions must be a list, got {actions!r:.80}")
    for action in actions:
        if not isinstance(action, dict) or action.get("kind") not in kinds:
            raise ProtocolError(f"invalid action {action!r:.80}; its kind must be one of {', '.join(kinds)}")
        if _read_time(action) <= previous:
            raise ProtocolError(f"action times must increase, got {action['time']} after {previous}")
        previous = action["time"]
        if action["kind"] != "command" or "node" in action:
            system.validate_node_id(read_int(action, "node"))
        if action["kind"] in LINK_ACTIONS:
            system.validate_node_id(read_int(action, "to"))
    return actions


def _skip_steps(run: Run, count: int) -> Run:
    """Return a run without its first `count` steps, in which each timer that fires, even early, is due just then."""
    rest = run.skip(count)
    fired = {
        step: time for step, (event, time) in enumerate(zip(rest.events, rest.times), 1) if isinstance(event, Timeout)
    }
    rest.timer_records = tuple(
        timer._replace(due=fired.get(timer.ended_at or 0, timer.due)) for timer in rest.timer_records
    )
    return rest


def _build_compact_scene(run: Run) -> JsonObject:
    """Build a scene with a symbol per message, and without captions or pills."""
    scene = build_scene(run, properties=FIGURE_3, valencies=False, code=False)
    views = [(0, node, view) for node, view in enumerate(scene["nodes"])]
    for k, step in enumerate(scene["steps"], 1):
        views += [(k, step["node"], view) for view in step.get("set", {}).values()]
    names = scene["names"]
    for k, node, view in views:
        view["fields"] = [field for field in view["fields"] if field[0] in SHOWN_FIELDS]
        server = run.configurations[k].state(node)
        # Until it knows who has won, a server has the color of its candidate.
        if view["state"] != "crashed" and server["voted_for"] is not None and server["leader"] is None:
            vote = names[server["voted_for"]]
            view |= {"state": "voted", "value": vote}
            view["status"] = f"voted for {vote}" if server["role"] == "follower" else server["role"]
    messages = [(record.envelope, row) for record, row in zip(run.message_records, scene["messages"])]
    return scene | {
        "run": None,
        "moments": None,
        "values": [*scene["values"], *([name, slot] for slot, name in enumerate(names))],
        "steps": [{key: step[key] for key in step if key not in ("caption", "text")} for step in scene["steps"]],
        "messages": [[*row[:3], _get_candidate(envelope, names), *row[4:8]] for envelope, row in messages],
        "symbols": [_get_symbol(envelope.message) for envelope, _ in messages],
        "properties": [prop | {"name": humanize_class_name(prop["name"])} for prop in scene["properties"]],
    }


def _get_candidate(envelope: Envelope, names: list[str]) -> str | None:
    """Return the server for which a message asks for a vote or casts one."""
    match envelope.message:
        case RequestVote():
            return names[envelope.sender]
        case RequestVoteReply(vote_granted=True):
            return names[envelope.receiver]
    return None


def _get_symbol(message: Message) -> str:
    match message:
        case RequestVote():
            return "?"
        case RequestVoteReply(vote_granted=accepted) | AppendEntriesReply(success=accepted):
            return "✓" if accepted else "−"
        case AppendEntries(entries=[]):
            return "•"
    return "+"
