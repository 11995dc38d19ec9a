"""The JSON that describes each draft to the widget `Derive`, and the request that checks a draft again.

``web/book/derive/payload.ts`` declares the same types. The widget's payload has every result, so the page needs Python
only when the reader presses "Rerun the search".
"""

from dataclasses import replace
from typing import Literal, TypedDict

from consensus_book.chapters.paxos.derivation import DETOURS, DRAFTS, Draft, find_fixes
from consensus_book.grading.exercise import Case
from consensus_lab import ProtocolError
from consensus_lab.model.values.text import format_count
from consensus_lab.widgets.requests.dispatch import Context, Request, handler

DRAFTS_BY_NAME = {draft.protocol.__name__: draft for draft in (*DRAFTS, *DETOURS)}
SAFETY = ("Agreement", "Validity")


class SearchResult(TypedDict):
    """The result of model checking a draft."""

    kind: Literal["holds", "disagrees", "stuck"]
    configurations: int
    holds: list[str]  # only safety properties, because a search with bounded ballots can't establish liveness
    breaks: str | None  # the property that is violated
    events: int  # in the shortest counterexample
    why: str


class DraftSummary(TypedDict):
    """What the widget says about a draft."""

    name: str  # of its class
    title: str
    idea: str
    checked: str  # the system, in words
    found: SearchResult
    fixes: list[str]  # the names of the drafts that try to fix it


class DraftReply(TypedDict):
    """The reply to a "draft" request."""

    draft: SearchResult


def summarize_search(draft: Draft) -> SearchResult:
    """Summarize the result of model checking a draft."""
    graph = draft.graph
    result: SearchResult = {
        "kind": "holds",
        "configurations": len(graph),
        "holds": [name for name in SAFETY if name in graph.results and graph.results[name]],
        "breaks": draft.violates,
        "events": 0,
        "why": "",
    }
    if draft.violates:
        run = draft.counterexample
        assert run is not None
        result["kind"] = "disagrees" if draft.violates == "Agreement" else "stuck"
        result["events"] = len(run)
        result["why"] = run.check(draft.properties)[draft.violates].reason
    return result


def summarize_draft(draft: Draft) -> DraftSummary:
    """Return a draft's description, check result and candidate fixes."""
    fixes = sorted(find_fixes(draft.protocol), key=lambda fix: fix.title)  # so that the order gives nothing away
    return {
        "name": draft.protocol.__name__,
        "title": draft.title,
        "idea": draft.idea,
        "checked": describe_bounds(draft),
        "found": summarize_search(draft),
        "fixes": [fix.protocol.__name__ for fix in fixes],
    }


def describe_bounds(draft: Draft) -> str:
    """Describe the system in which a draft is checked."""
    system = str(Case(n=draft.n, **draft.options))
    if not draft.rounds:
        return system
    return f"{system}, {format_count(draft.rounds, 'ballot')} per node"


@handler("draft")
def handle_draft(request: Request, _context: Context) -> DraftReply:
    """Check the named draft again."""
    name = request.get("name")
    if not isinstance(name, str) or name not in DRAFTS_BY_NAME:
        raise ProtocolError(f"unknown draft {name!r}; use one of {', '.join(DRAFTS_BY_NAME)}")
    unchecked = replace(DRAFTS_BY_NAME[name])  # a copy, which has no cached result
    return {"draft": summarize_search(unchecked)}
