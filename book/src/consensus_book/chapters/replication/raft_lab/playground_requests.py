"""Answer the Raft playground's two requests. ``web/book/requests.md`` lists their fields."""

from typing import TypedDict

from consensus_book.chapters.replication.raft_lab.excerpt import LOOKAHEAD, LOOKBEHIND, Excerpt, build_excerpt
from consensus_book.chapters.replication.raft_lab.servers import BookServers, ReaderServers, Servers
from consensus_book.chapters.replication.raft_lab.spec import read_spec, read_time
from consensus_book.chapters.replication.raft_lab.variants import Variant, get_variant
from consensus_book.chapters.replication.raft_scenarios import SCENARIOS
from consensus_lab import ProtocolError
from consensus_lab.protocols import Raft
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.types import Scene
from consensus_lab.widgets.payloads import Entry, KeyMoment, build_entry
from consensus_lab.widgets.requests.dispatch import Context, Request, handler


class LiveReply(TypedDict):
    """The reply to "raft_live"."""

    excerpt: Excerpt


class ExampleStage(TypedDict):
    """The part of a figure's payload that differs from the defaults."""

    version: int
    entries: list[Entry]
    moments: list[list[list[KeyMoment]]]  # by run, then by branch


class ExampleReply(TypedDict):
    """The reply to "raft_example"."""

    stage: ExampleStage


@handler("raft_live")
def handle_live(request: Request, context: Context) -> LiveReply:
    """Return the part of the simulated run around the requested time."""
    time = read_time(request)
    servers = _choose_servers(request, context)
    start = max(0, time - LOOKBEHIND)
    return {"excerpt": build_excerpt(servers, read_spec(request), start, time + LOOKAHEAD)}


def _choose_servers(request: Request, context: Context) -> Servers:
    """Return the servers that a request asks for.

    A request for the reader's own comes inside a "with" request, which loads their code into the context.
    """
    if not request.get("yours"):
        return BookServers()
    if not isinstance(context.protocols, list) or not context.protocols:
        raise ProtocolError("Your draft defines no server. Add one in the challenge: class MyRaft(Node): ...")
    return ReaderServers(context.protocols[-1])


@handler("raft_example")
def handle_example(request: Request, _context: Context) -> ExampleReply:
    """Return the scripted counterexample for the rule that is turned off."""
    variant = get_variant(request.get("rule"))
    if variant.protocol is Raft:
        raise ProtocolError("Turn off a rule first. Correct Raft has no known failure.")
    scenario = SCENARIOS[variant.protocol]
    run = scenario(variant.protocol)
    title = "A known failure"
    scene = build_scene(run, title, detailed=variant.faulty_steps)
    entry = build_entry("raft", title, [scene], variant.failure)
    return {"stage": {"version": 1, "entries": [entry], "moments": [[_narrate_failure(scene, variant)]]}}


def _narrate_failure(scene: Scene, variant: Variant) -> list[KeyMoment]:
    """Return the scene's key moments, with the variant's own caption where it has one."""
    written = dict.fromkeys(variant.faulty_steps, variant.caption)
    return [{"k": step, "text": written.get(step) or text} for step, text in scene.get("moments") or ()]
