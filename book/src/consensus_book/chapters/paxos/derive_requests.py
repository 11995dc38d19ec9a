"""Serialize the drafts of the Paxos derivation, with their check results, diffs and counterexamples."""

from dataclasses import replace

from consensus_book.chapters.paxos.derivation import DETOURS, DRAFTS, Draft, find_fixes
from consensus_book.grading.exercise import Case
from consensus_lab import ProtocolError
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.dispatch import Context, handler

DRAFTS_BY_NAME = {draft.protocol.__name__: draft for draft in (*DRAFTS, *DETOURS)}
SAFETY = ("Agreement", "Validity")


def summarize_search(draft: Draft) -> JsonObject:
    """Summarize the result of model checking a draft.

    "holds" lists only safety properties, because a search with bounded ballots cannot establish liveness.
    """
    graph, run = draft.graph, draft.counterexample
    if draft.violates:
        assert run is not None
        kind = "disagrees" if draft.violates == "Agreement" else "stuck"
        reason = run.check(draft.properties)[draft.violates].reason
    else:
        kind, reason = "holds", ""
    return {
        "kind": kind,
        "configurations": len(graph),
        "holds": [name for name in SAFETY if name in graph.results and graph.results[name]],
        "breaks": draft.violates,
        "events": len(run) if run else 0,
        "why": reason,
    }


def summarize_draft(draft: Draft) -> JsonObject:
    """Return a draft's description, check result and candidate fixes."""
    fixes = sorted(find_fixes(draft.protocol), key=lambda fix: fix.title)
    return {
        "name": draft.protocol.__name__,
        "title": draft.title,
        "idea": draft.idea,
        "checked": describe_bounds(draft),
        "found": summarize_search(draft),
        "fixes": [fix.protocol.__name__ for fix in fixes],
    }


def build_draft_details(draft: Draft) -> JsonObject:
    """Return a draft's diff, its key lines and the scene of its shortest counterexample, if any."""
    code = draft.diff() if draft.predecessor else "\n".join(f" {line}" for line in draft.source().splitlines())
    run = draft.counterexample
    scene = run and build_scene(run, draft.title, properties=draft.properties, moves=True)
    return {"code": code, "excerpt": draft.excerpt(), "scene": scene}


def describe_bounds(draft: Draft) -> str:
    """Describe the system in which a draft is checked."""
    text = str(Case(n=draft.n, **draft.options))
    return f"{text}, {draft.rounds} ballot{'s' * (draft.rounds > 1)} per node" if draft.rounds else text


@handler("draft")
def handle_draft(request: JsonObject, _context: Context) -> JsonObject:
    """Check the named draft again, bypassing its cached result."""
    name = request.get("name")
    if not isinstance(name, str) or name not in DRAFTS_BY_NAME:
        raise ProtocolError(f"unknown draft {name!r}; use one of {', '.join(DRAFTS_BY_NAME)}")
    return {"draft": summarize_search(replace(DRAFTS_BY_NAME[name]))}
