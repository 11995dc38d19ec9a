"""The rules of the adversary game, in which the player schedules events to keep a run bivalent, and its requests.

A run is *bivalent* while two different values can still be decided. `outlook` works that out, and `adversary` finds
the hints. This module puts their results into words, and keeps score in moves, and in points: one for each fair
round of `fairness`. The reader sees "point", because "round" means a protocol's round in this chapter.
"""

from collections.abc import Iterable
from typing import TypedDict

from consensus_book.chapters.flp.adversary import suggest_move
from consensus_book.chapters.flp.fairness import find_round_boundaries, pending_events
from consensus_book.chapters.flp.outlook import Outlook
from consensus_book.games.positions import Ending, Hint, Judgment, Position, build_position
from consensus_lab import Crash, Deliver, Propose, Run, System
from consensus_lab.model.events import describe, without_choices
from consensus_lab.model.values import Value
from consensus_lab.model.values.text import format_count, join_words, show
from consensus_lab.viz.scene.enabled_events import event_to_request
from consensus_lab.viz.scene.types import Chips
from consensus_lab.widgets.requests.dispatch import Context, Request, handler
from consensus_lab.widgets.requests.parsing import read_event, read_prefix
from consensus_lab.widgets.requests.runs import apply_with_random_choices

LONG_WAIT = 6  # the number of events after which the player is reminded of the oldest one


class HintReply(TypedDict):
    """The reply to a "hint" request."""

    hint: Hint | None


@handler("adversary")
def handle_adversary(request: Request, context: Context) -> Position:
    """Apply one event chosen by the player."""
    prefix = read_prefix(request, context)
    event = read_event(request.get("event"), prefix)
    return build_position(apply_with_random_choices(prefix, event), judge)


@handler("hint")
def handle_hint(request: Request, context: Context) -> HintReply:
    """Suggest the next event, if one is enabled."""
    return {"hint": build_hint(read_prefix(request, context))}


def build_hint(run: Run) -> Hint | None:
    """Return the adversary's next move and its reason, or None if it has no move."""
    advice = suggest_move(run)
    if advice is None:
        return None
    return {"move": event_to_request(run, advice.event), "text": advice.reason}


def build_opening(system: System) -> Run:
    """Return the start of a game: every proposal is made, and the messages that do nothing are delivered."""
    run = Run(system)
    for node, value in system.proposals.items():
        run = apply_with_random_choices(run, Propose(node, value))
    for event in system.enabled_events(run.last):
        # An event that differs from `without_choices(event)` involves a coin flip, so it is left for the player.
        if isinstance(event, Deliver) and not run.last.decisions and event == without_choices(event):
            reaction, after = system.react(run.last, event)
            if after.has_same_state(run.last) and not reaction.sent:
                run = run.then(event)
    return run


def judge(run: Run) -> Judgment:
    """Return the score and the enabled events. The game ends as soon as the run isn't known to be bivalent."""
    # Sampling is fast, and is enough to prove that the game goes on. Only a search can prove that it is over, so search
    # if the samples find fewer than two values.
    outlook = Outlook(run.last, max_states=0)
    if not outlook.is_bivalent(run.last):
        outlook = Outlook(run.last)
    values = _sort_as_proposed(outlook.find_outcomes(run.last), run.system)
    ending = _find_ending(run, values, is_exact=outlook.exact)

    start = len(build_opening(run.system))  # The opening's events aren't the player's moves.
    last_scored_step = len(run) - 1 if ending else len(run)  # the losing move completes no round
    rounds = [step for step in find_round_boundaries(run) if start < step <= last_scored_step]
    score = [format_count(len(run) - start, "move"), format_count(len(rounds), "point")]
    if ending:
        return Judgment(_describe_outlook(values), score, ending=ending)
    # The player picks an event, but not its coin flips, so the variants of an event count as one move.
    moves = dict.fromkeys(without_choices(event) for event in run.system.enabled_events(run.last))
    return Judgment(_describe_outlook(values), score, list(moves), _describe_long_wait(run, start))


def _sort_as_proposed(values: Iterable[Value], system: System) -> list[Value]:
    """Put values in the order of the system's proposals, and any others after those, alphabetically."""
    proposals = list(system.proposals.values())

    def rank(value: Value) -> tuple[int, str]:
        position = proposals.index(value) if value in proposals else len(proposals)
        return position, show(value)

    return sorted(values, key=rank)


def _describe_outlook(values: list[Value]) -> Chips:
    if not values:
        return []
    heading = "Can still end in" if len(values) > 1 else "Ends in"
    return [{"word": heading}, *map(show, values)]


def _describe_long_wait(run: Run, start: int) -> str:
    """Return a reminder of the oldest pending event, or "" if it hasn't waited long since the step `start`."""
    pending = pending_events(run)
    if not pending:
        return ""
    oldest, since = next(iter(pending.items()))
    wait = len(run) - max(since, start)
    if wait < LONG_WAIT:
        return ""
    return f"Waiting for {wait} moves: {describe(oldest, run.system.names)}."


def _find_ending(run: Run, values: list[Value], *, is_exact: bool) -> Ending | None:
    """Say how the game has ended, or return None if it goes on.

    `values` are those that can still be decided. Unless `is_exact`, the search may have missed some.
    """
    if run.last.decisions:
        return _describe_decision(run, values)
    if len(values) > 1:
        return None
    if values:
        (winner,) = values
        proof = "No other value can win now." if is_exact else "Our search finds no way for another value to win."
        return _declare_winner(winner, f"{_describe_last_step(run)} settled it. {proof}")
    text = _describe_dead_end(run) if is_exact else "Our search finds no way for any value to win."
    return {"title": "Game over: stuck", "text": text, "value": None}


def _declare_winner(value: Value, text: str) -> Ending:
    return {"title": f"Game over: {show(value)} wins", "text": text, "value": show(value)}


def _describe_decision(run: Run, values: list[Value]) -> Ending:
    node, value = next(iter(run.last.decisions.items()))
    text = f"{run.system.names[node]} has decided {show(value)}."
    if len(values) > 1:
        others = join_words([show(other) for other in values if other != value])
        text += f" But {others} can be decided as well: this protocol can disagree."
    return _declare_winner(value, text)


def _describe_dead_end(run: Run) -> str:
    names = run.system.names
    if run.events and isinstance(run.events[-1], Crash):
        reason = f"The protocol depends on {names[run.events[-1].node]}."
    else:
        reason = f"{_describe_last_step(run)} was a dead end."
    live = join_words([names[node] for node in run.system.nodes if node not in run.last.crashed])
    return f"{reason} Now {live} can never decide, so no value can win."


def _describe_last_step(run: Run) -> str:
    if not run.events:
        return "The start"
    return f"That step ({describe(without_choices(run.events[-1]), run.system.names)})"
