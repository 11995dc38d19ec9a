"""Handle the dueling proposers game, on an asynchronous or a bounded-delay network."""

from consensus_book.chapters.paxos.bounded_delay import advance_to_next, expedite
from consensus_book.chapters.paxos.proposer_duel import compute_standings
from consensus_book.games.positions import WAIT, Ending, Rules, Status, build_position
from consensus_lab import ProtocolError, Run, Timeout
from consensus_lab.model import Event, without_choices
from consensus_lab.protocols import Synod
from consensus_lab.text import format_count, join_words, show
from consensus_lab.viz import format_label
from consensus_lab.widgets.handlers import (
    Context,
    JsonObject,
    apply_with_random_choices,
    handler,
    read_event,
    read_int,
    read_prefix,
)


@handler("duel")
def handle_duel(request: JsonObject, context: Context) -> JsonObject:
    """Play one move of the duel."""
    prefix = read_prefix(request, context)
    if not issubclass(prefix.system.classes[0], Synod):
        raise ProtocolError(f"a duel requires a Synod protocol, got {prefix.system}")
    event = None if request.get("event") == WAIT else read_event(request.get("event"), prefix)
    rules = create_rules(bool(request.get("clock")), read_int(request, "seed"))
    return build_position(rules.play(prefix, event), rules)


def create_rules(has_clock: bool, seed: int = 0) -> Rules:
    """Return the rules of a duel. With a clock, overdue events happen first, and the player cannot fire timers."""

    def play(run: Run, event: Event | None) -> Run:
        if event is None:
            return advance_to_next(run, seed)
        if not has_clock:
            return apply_with_random_choices(run, event)
        return expedite(run, event, seed)

    def judge(run: Run) -> Status:
        standings = compute_standings(run)
        score = [f"{format_count(standings[-1].outbid, 'ballot')} outbid"]
        if has_clock:
            score.append(f"time {run.times[-1]:.1f}")
        step = next((k for k, standing in enumerate(standings) if standing.chosen is not None), None)
        if step is not None:
            ending = _describe_choice(run, step)
            return Status([{"word": "Chosen"}, show(ending.value)], score, ending=ending)
        moves: list[Event | None] = list(dict.fromkeys(map(without_choices, run.system.enabled_events(run.last))))
        if has_clock:
            moves = [*(move for move in moves if not isinstance(move, Timeout)), None]
        return Status([{"word": "Nothing is chosen yet"}], score, moves)

    return Rules(judge, play)


def _describe_choice(run: Run, step: int) -> Ending:
    """Describe the vote at `step`, which completed a majority."""
    vote = ballot, value = run.configurations[step].state(run.events[step - 1].node)["accepted"]
    voters = [
        name
        for i, name in enumerate(run.system.names)
        if any(config.state(i)["accepted"] == vote for config in run.configurations[: step + 1])
    ]
    note = "" if run.last.decisions else " Nobody knows it yet, and nobody can undo it."
    text = f"{join_words(voters)} accepted it in ballot {format_label(run, ballot)}.{note}"
    return Ending(f"Game over: {show(value)} is chosen", text, value)
