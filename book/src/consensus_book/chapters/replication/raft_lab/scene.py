"""Adapt the library's scene of a run to the playground.

A figure colors nodes and messages by the value that they carry. Raft's elections have no values, so here each
candidate has a color instead, which its requests, its votes and its voters share. Messages are drawn as one-character
symbols. A scene is sent with every click, so whatever the playground doesn't show is left out.

A *scene* is the JSON from which the browser draws a run. A *look* is a `NodeState` in it: how one server is drawn, with
its shape, color, status, fields and timers. A scene has a look for each server at its start, and another in each step
that changes the server. A look is only for display, so the server's actual fields come from `read_state`. A scene
gives a color to each *value*, so a candidate gets a color by having its name listed as a value.
"""

from collections.abc import Iterator
from typing import cast

from consensus_book.chapters.replication.raft_lab.narration import State, read_state
from consensus_book.chapters.replication.raft_lab.servers import Servers
from consensus_book.chapters.replication.raft_lab.simulation import NetworkState, get_awaited_timer
from consensus_book.chapters.replication.raft_lab.votes import Votes, get_candidate
from consensus_lab import Message, Run, Timeout
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from consensus_lab.viz.scene.types import MessageRow, NodeState, OutagesJson, Scene, ValueColor

PILL_CONTENT = MessageRow._fields.index("content")  # the last item of a message's row


def build_playground_scene(servers: Servers, run: Run, skipped: int, networks: list[NetworkState]) -> Scene:
    """Build the scene of a run without its first `skipped` steps.

    Below, `run` is the whole run and `shown` is the part that the scene covers. Votes are counted in the whole run,
    because a server may have voted before the scene starts.
    """
    run = servers.prepare_to_show(run)
    shown = _skip_steps(run, skipped)
    scene = servers.build_scene(shown)
    names = scene["names"]

    votes = Votes(run)
    for step, node, look in _iter_looks(scene, skipped):
        # Each look is a dictionary inside `scene`, and is edited in place.
        server = read_state(run, step, node)
        look["fields"] = [field for field in look["fields"] if servers.shows_field(field.name)]
        look["timers"] = [timer for timer in look.get("timers", ()) if timer.name == get_awaited_timer(server)]
        term = server["current_term"]
        candidates = [names[candidate] for candidate in votes.list_candidates(step, node, term)]
        if candidates:
            look["candidates"] = candidates
            if not votes.has_known_leader(step, node, term):
                _color_by_candidate(look, server, candidates[-1])

    # The scene's messages are in the same order as the run's records of them.
    for index, record in enumerate(shown.message_records):
        candidate = get_candidate(record.envelope)
        color = None if candidate is None else names[candidate]
        scene["messages"][index] = scene["messages"][index]._replace(value=color)

    scene["values"] += [ValueColor(name, slot) for slot, name in enumerate(names)]
    scene["ending"] = None
    scene["moments"] = None
    scene["symbols"] = [_get_symbol(record.envelope.message) for record in shown.message_records]
    scene["run"] = _serialize_outages(networks, run.system.n)
    return _drop_unused_text(scene, servers.unused_step_keys)


def _skip_steps(run: Run, count: int) -> Run:
    """Return a run without its first `count` steps, and with each timer that fires due at the time when it does.

    The reader can make a timer fire early, with "Time out now". A scene leaves out the deadline of a timer that fires
    before it is due, and then has no countdown to draw. Moving the deadline keeps the countdown.
    """
    rest = run.skip(count)
    timers = []
    for timer in rest.timer_records:
        # `ended_at` is None while a timer runs. Otherwise it is a step, and step k is the event at index k - 1.
        if timer.ended_at and isinstance(rest.events[timer.ended_at - 1], Timeout):
            timer = timer._replace(due=rest.times[timer.ended_at - 1])
        timers.append(timer)
    rest.timer_records = tuple(timers)
    return rest


def _iter_looks(scene: Scene, skipped: int) -> Iterator[tuple[int, int, NodeState]]:
    """Yield (step, server ID, look) for every look in a scene. Steps are numbered as in the whole run."""
    for node, look in enumerate(scene["nodes"]):
        yield skipped, node, look
    for number, step in enumerate(scene["steps"], skipped + 1):
        # "set" has the new look of each server that the step changed, which can only be the one that took the step.
        for look in step.get("set", {}).values():
            yield number, step["node"], look


def _color_by_candidate(look: NodeState, server: State, candidate: str) -> None:
    """Give a server the color of its candidate, while it waits to hear who has won."""
    role = server["role"]
    if look["state"] == "crashed" or role == "leader":
        return
    look["state"] = "voted"
    look["value"] = candidate
    look["status"] = f"voted for {candidate}" if role == "follower" else role


def _get_symbol(message: Message) -> str:
    """Return the character that stands for a message. ``web/book/raft_lab/cluster.tsx`` has the legend."""
    match message:
        case RequestVote():
            return "?"
        case RequestVoteReply(vote_granted=accepted) | AppendEntriesReply(success=accepted):
            return "✓" if accepted else "−"
        case AppendEntries(entries=[]):
            return "•"
    return "+"  # an AppendEntries with entries, or a command that a follower forwards


def _serialize_outages(networks: list[NetworkState], n: int) -> OutagesJson:
    """Return the only part of a serialized run that the playground draws: when which links are cut."""
    ends = [*(network.time for network in networks[1:]), None]
    outages = []
    for network, end in zip(networks, ends):
        if links := network.cut_links(n):
            outages.append([network.time, end, sorted(links)])
    return {"outages": outages}


def _drop_unused_text(scene: Scene, step_keys: tuple[str, ...]) -> Scene:
    """Return a scene without some keys of each step, and without the text on each message's pill."""
    steps = []
    for step in scene["steps"]:
        steps.append({key: value for key, value in step.items() if key not in step_keys})
    messages = [row[:PILL_CONTENT] for row in scene["messages"]]
    # The type promises that text, but no view in the playground reads it.
    return cast(Scene, {**scene, "steps": steps, "messages": messages})
