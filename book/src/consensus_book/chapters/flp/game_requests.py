"""Handle the adversary game, in which the player schedules events to keep a run bivalent.

`consensus_book.chapters.flp.adversary` does the analysis. This module describes its results and keeps score in moves
and fair rounds. A round ends once every event that was pending at its start has happened.
"""

from consensus_book.chapters.flp.adversary import Outlook, find_round_boundaries, pending_events, suggest_move
from consensus_book.games.positions import Ending, Status, build_position
from consensus_lab import Crash, Deliver, Propose, Run, System
from consensus_lab.model.events import describe, without_choices
from consensus_lab.model.ordering import Value
from consensus_lab.model.text import format_count, join_words, show
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.enabled_events import event_to_request
from consensus_lab.widgets.dispatch import Context, handler
from consensus_lab.widgets.parsing import read_event, read_prefix
from consensus_lab.widgets.stage_requests import apply_with_random_choices

LONG_WAIT = 6  # the number of events after which the player is reminded of the oldest one


@handler("adversary")
def handle_adversary(request: JsonObject, context: Context) -> JsonObject:
    """Apply one event chosen by the player."""
    prefix = read_prefix(request, context)
    return build_position(apply_with_random_choices(prefix, read_event(request.get("event"), prefix)), judge)


@handler("hint")
def handle_hint(request: JsonObject, context: Context) -> JsonObject:
    """Suggest the next event, if one is enabled."""
    return {"hint": build_hint(read_prefix(request, context))}


def build_hint(run: Run) -> JsonObject | None:
    """Return the adversary's next move and its reason, or None if it has no move."""
    hint = suggest_move(run)
    return hint and {"move": event_to_request(run, hint.event), "text": hint.reason}


def build_opening(system: System) -> Run:
    """Return the start of a game: every proposal is made, and the messages that do nothing are delivered."""
    run = Run(system)
    for node, value in system.proposals.items():
        run = apply_with_random_choices(run, Propose(node, value))
    for event in system.enabled_events(run.last):
        if isinstance(event, Deliver) and not run.last.decisions and event == without_choices(event):
            reaction, after = system.react(run.last, event)
            if after.has_same_state(run.last) and not reaction.sent:
                run = run.then(event)
    return run


def judge(run: Run) -> Status:
    """Return the score and the enabled events. The game ends as soon as the run isn't known to be bivalent."""
    config = run.last
    outlook = Outlook(config, max_states=0)  # sampling is enough to prove bivalence
    if not outlook.is_bivalent(config):
        outlook = Outlook(config)
    order = list(run.system.proposals.values())
    values = sorted(outlook.values(config)[0], key=lambda v: (order.index(v) if v in order else len(order), show(v)))
    ending = _find_ending(run, outlook, values)

    start = len(build_opening(run.system))
    rounds = sum(start < step <= len(run) - bool(ending) for step in find_round_boundaries(run))
    score = [format_count(len(run) - start, "move"), format_count(rounds, "fair round")]
    chips = [{"word": "Can still end in" if len(values) > 1 else "Ends in"}, *map(show, values)] if values else []
    if ending:
        return Status(chips, score, ending=ending)
    oldest, since = next(iter(pending_events(run).items()), (None, len(run)))
    wait = len(run) - max(since, start)
    remark = f"Waiting for {wait} moves: {describe(oldest, run.system.names)}." if oldest and wait >= LONG_WAIT else ""
    return Status(chips, score, list(dict.fromkeys(map(without_choices, run.system.enabled_events(config)))), remark)


def _find_ending(run: Run, outlook: Outlook, values: list[Value]) -> Ending | None:
    config, names = run.last, run.system.names
    if config.decisions:
        node, value = next(iter(config.decisions.items()))
        others = join_words([show(other) for other in values if other != value]) if len(values) > 1 else ""
        warning = f" But {others} can be decided as well: this protocol can disagree." if others else ""
        return Ending(f"Game over: {show(value)} wins", f"{names[node]} has decided {show(value)}.{warning}", value)
    if len(values) > 1:
        return None
    last = run.events[-1] if run.events else None
    cause = f"That step ({describe(without_choices(last), names)})" if last else "The start"
    if values:
        proof = "No other value can win now." if outlook.exact else "Our search finds no way for another value to win."
        return Ending(f"Game over: {show(values[0])} wins", f"{cause} settled it. {proof}", values[0])
    if not outlook.exact:
        return Ending("Game over: stuck", "Our search finds no way for any value to win.")
    live = join_words([names[i] for i in run.system.nodes if i not in config.crashed])
    reason = f"The protocol depends on {names[last.node]}." if isinstance(last, Crash) else f"{cause} was a dead end."
    return Ending("Game over: stuck", f"{reason} Now {live} can never decide, so no value can win.")
