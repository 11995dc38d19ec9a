"""Simulate Raft continuously while the user injects faults and submits commands.

A seed and a list of timed actions determine the run, so adding an action never changes the steps before it. An action
is ``{"time", "kind", "node"}``, plus ``"to"`` if it concerns a link. Runs get long, so a reply contains only an excerpt
around the requested time.

With ``"yours"``, the servers are the reader's own, and the request comes inside one that loads their code. Such a run
ends at its first error or violation.
"""

import linecache
from bisect import bisect_left
from itertools import permutations
from math import inf
from typing import NamedTuple

from consensus_book.chapters.replication.raft_lab.narration import MISSIONS, State, narrate, read_state
from consensus_book.chapters.replication.raft_lab.variants import CLUSTER_SIZES, VARIANTS, read_system
from consensus_book.chapters.replication.raft_lab.votes import Votes, get_candidate
from consensus_book.grading.handler_errors import find_error
from consensus_book.grading.loop_guard import InfiniteLoopError
from consensus_book.grading.submission import SUBMISSION_FILE, to_submission_error
from consensus_lab import (
    Assertion,
    Crash,
    Cut,
    Message,
    Node,
    Propose,
    ProtocolError,
    Restart,
    Run,
    Simulation,
    System,
    Timeout,
    uniform,
)
from consensus_lab.model.text import humanize_class_name
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft import (
    FIGURE_3,
    AppendEntries,
    AppendEntriesReply,
    RequestVote,
    RequestVoteReply,
    with_history,
)
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.dispatch import Context, handler
from consensus_lab.widgets.parsing import read_int

NODE_ACTIONS = ("command", "crash", "restart", "timeout", "isolate", "reconnect")
LINK_ACTIONS = ("block", "unblock", "drop")
DELAY = uniform(1.0, 1.4)  # a round trip is shorter than the heartbeat interval
LOOKBEHIND, LOOKAHEAD = 10, 40  # the extent of an excerpt, in virtual time
LEAD_IN = 21  # an excerpt's scene starts this much earlier, to include the start of every timer
LAST_MOMENT = 0.001  # how long a run that has stopped lasts after its last step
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


class Simulated(NamedTuple):
    """A run, and the state of the network at its start and after each action."""

    run: Run
    networks: list[NetworkState]
    loop: ProtocolError | None  # what ended the run early, if its next handler never returns


@handler("raft_live")
def handle_live(request: JsonObject, context: Context) -> JsonObject:
    """Return the part of the simulated run around the requested time."""
    time, own = _read_time(request), None
    if request.get("yours"):
        if not isinstance(context.protocols, list) or not context.protocols:
            raise ProtocolError("Your draft defines no server. Add one in the challenge: class MyRaft(Node): ...")
        own = context.protocols[-1]
    return {"excerpt": build_excerpt(request, max(0, time - LOOKBEHIND), time + LOOKAHEAD, own)}


def build_excerpt(spec: JsonObject, start: float, end: float, own: type[Node] | None = None) -> JsonObject:
    """Return everything the playground displays between two times, for the book's Raft or a reader's `own`."""
    run, networks, loop = simulate_actions(spec, end, own, history=True)
    run, stop = _stop_at_failure(run, loop) if own else (run, None)
    if stop:
        acted = networks[-1].time
        end = max([*run.times[-1:], acted * bool(loop)]) + LAST_MOMENT  # An action may have started the loop.
        start = max(0, min(start, end - LOOKBEHIND))
        if acted > end:
            raise ProtocolError("This run has stopped. Rewind it or start over.")
    first = bisect_left(run.times, start - LEAD_IN)
    if len(run) >= MAX_RUN_EVENTS or len(run) - first > MAX_EXCERPT_EVENTS:
        fix = "Rewind it or start over." + " Check that your servers don't answer each other forever." * bool(own)
        raise ProtocolError(f"This run has too many messages to continue. {fix}")
    notes = [note._asdict() for note in narrate(run)]
    if own:  # Show the reader's class, without the fields and methods that the checks add to it.
        system = run.system.replace(protocol=own, n=run.system.n)
        run = Run(system, run.events, run.times, seed=run.seed, outages=run.outages)
    outages = _list_outages(networks, run.system.n)
    return {
        "spec": {name: spec.get(name) for name in ("rule", "servers", "randomized", "seed", "actions")},
        "start": start,
        "end": end,
        "stop": stop,
        "scene": _build_compact_scene(run, first, is_own=bool(own)) | {"run": {"outages": outages}},
        "timeout": max(Raft.timeouts),
        "networks": [{"time": s.time, "isolated": sorted(s.isolated), "blocked": sorted(s.blocked)} for s in networks],
        "notes": notes,
        "sizes": CLUSTER_SIZES,
        "rules": [{"name": name, "group": variant.group} for name, variant in VARIANTS.items()],
        "missions": [mission for mission in MISSIONS if not (own and mission["id"] == "lost")],  # It turns off a rule.
    }


def _list_outages(networks: list[NetworkState], n: int) -> list[list[object]]:
    """Return [start, end or None, links] for each period in which some links are cut, as in a serialized run."""
    ends = [*(network.time for network in networks[1:]), None]
    outages = []
    for network, end in zip(networks, ends):
        if links := network.cut_links(n):
            outages.append([network.time, end, sorted(links)])
    return outages


def _stop_at_failure(run: Run, loop: ProtocolError | None) -> tuple[Run, JsonObject | None]:
    """Return a run up to its first error or violation, and the "text" and "line" of that, if there is one."""
    if not (violations := run.check((Assertion(), *FIGURE_3))):
        return run, loop and _describe_error(loop)
    name, violation = min(violations.items(), key=lambda item: item[1].step)
    run = run.rewind(violation.step)
    if name == Assertion.name and (error := find_error(run)):
        return run, _describe_error(error)
    return run, {"text": f"{humanize_class_name(name)} is violated: {violation.reason}.", "line": None}


def _describe_error(error: ProtocolError) -> JsonObject:
    mistake = to_submission_error(error, "".join(linecache.getlines(SUBMISSION_FILE)))
    return {"text": f"{mistake.headline}: {mistake.why}", "line": mistake.line}


def simulate_actions(
    spec: JsonObject, until: float, own: type[Node] | None = None, *, history: bool = False
) -> Simulated:
    """Simulate the book's Raft, or a reader's `own`, up to time `until`.

    With `history`, the servers also keep the history variables that Raft's properties read.
    """
    system = read_system(spec, own)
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
    simulation = None
    try:
        simulation = Simulation(system, read_int(spec, "seed"), delay=DELAY, faults=cuts)
        _play(simulation, actions, networks, until)
    except ProtocolError as error:
        if not isinstance(error.__cause__, InfiniteLoopError):
            raise
        if simulation is None:
            raise ProtocolError(_describe_error(error)["text"]) from None
        return Simulated(simulation.to_run(), networks, error)
    return Simulated(simulation.to_run(), networks, None)


def _play(simulation: Simulation, actions: list[JsonObject], networks: list[NetworkState], until: float) -> None:
    system, commands = simulation.system, 0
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
                timer = _get_timer(simulation.state(node))
                if timer not in simulation.to_run().last.timers(node):
                    raise ProtocolError(f"{system.names[node]} can't time out, because its {timer} timer isn't set.")
                simulation.reschedule_timer(node, timer, time)
            case {"kind": "drop", "node": node, "to": to}:
                simulation.drop_messages(time, node, to)
    simulation.run(until, MAX_RUN_EVENTS - len(simulation.to_run()))


def _get_timer(server: State) -> str:
    """Return the name of the timer that a server is waiting for. A reader's may keep the other one running too."""
    return "heartbeat" if server.get("role") == "leader" else "election"


def _find_leader(simulation: Simulation, network: NetworkState) -> int:
    """Return the newest leader or, if there is none, some other server that is up."""
    states = {i: simulation.state(i) for i in simulation.system.nodes if i not in network.crashed}
    if not states:
        raise ProtocolError("Every server has crashed. Restart one first.")
    return max(states, key=lambda i: (states[i].get("role") == "leader", states[i].get("current_term", 0)))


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


def _build_compact_scene(run: Run, first: int, is_own: bool) -> JsonObject:
    """Build the scene of the steps after `first`, with a symbol per message, and without captions or pills.

    That of a reader's own servers has their code and all their fields.
    """
    votes, rest = Votes(run), _skip_steps(run, first)
    scene = build_scene(rest, properties=(Assertion(),) if is_own else FIGURE_3, code=is_own)
    views = [(first, node, view) for node, view in enumerate(scene["nodes"])]
    for k, step in enumerate(scene["steps"], first + 1):
        views += [(k, step["node"], view) for view in step.get("set", {}).values()]
    names = scene["names"]
    for k, node, view in views:
        server = read_state(run, k, node)
        role, term = server["role"], server["current_term"]
        view["fields"] = [f for f in view["fields"] if (f[0] != "log" if is_own else f[0] in SHOWN_FIELDS)]
        view["timers"] = [timer for timer in view.get("timers", ()) if timer[0] == _get_timer(server)]
        if chosen := [names[i] for i in votes.list_candidates(k, node, term)]:
            view["candidates"] = chosen
            # Until it knows who has won, a server has the color of its candidate.
            if view["state"] != "crashed" and role != "leader" and not votes.has_heard_from_leader(k, node, term):
                status = f"voted for {chosen[-1]}" if role == "follower" else role
                view |= {"state": "voted", "value": chosen[-1], "status": status}
    messages = [(record.envelope, row) for record, row in zip(rest.message_records, scene["messages"])]
    candidates = [None if (i := get_candidate(envelope)) is None else names[i] for envelope, _ in messages]
    omitted = ("caption", "story") if is_own else ("caption", "story", "text")
    return scene | {
        "ending": None,
        "moments": None,
        "values": [*scene["values"], *([name, slot] for slot, name in enumerate(names))],
        "steps": [{key: step[key] for key in step if key not in omitted} for step in scene["steps"]],
        "messages": [[*row[:3], candidate, *row[4:8]] for (_, row), candidate in zip(messages, candidates)],
        "symbols": [_get_symbol(envelope.message) for envelope, _ in messages],
        "properties": [
            prop | {"name": humanize_class_name(prop["name"])} for prop in scene["properties"] if not is_own
        ],
    }


def _get_symbol(message: Message) -> str:
    match message:
        case RequestVote():
            return "?"
        case RequestVoteReply(vote_granted=accepted) | AppendEntriesReply(success=accepted):
            return "✓" if accepted else "−"
        case AppendEntries(entries=[]):
            return "•"
    return "+"
