"""Run the experiments of the sweep widget in batches."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TypeGuard

from consensus_book.deeper.sweeps import split_vote
from consensus_lab.model.errors import ProtocolError
from consensus_lab.simulation.sweeps import Tally, run_batch
from consensus_lab.viz._types import JsonObject
from consensus_lab.widgets.dispatch import Context, handler

MAX_RUNS, MAX_BATCH_SIZE = 100_000, 500
SPREADS = {s: str(s) if s else "none" for s in (0, 0.1, 0.2, 0.3, 0.5, 0.7, 1, 1.5, 2, 3)}


@dataclass(frozen=True)
class Experiment:
    """An experiment together with its sliders, bars and captions.

    Attributes
    ----------
    run : callable
        Maps a seed and the settings to an outcome; see `consensus_lab.simulation.sweeps`.
    title : str
    settings : dict
        {name: (label, {value: text}, initial index)}. Results are prerecorded for the first setting.
    outcomes : dict
        {outcome: (label, bar style)}.
    format_point : callable
        Formats the current settings, given as text.
    summarize : callable
        Describes a `Tally`.
    """

    run: Callable[..., str]
    title: str
    settings: dict[str, tuple[str, dict[Any, str], int]]
    outcomes: dict[str, tuple[str, str]]
    format_point: Callable[..., str]
    summarize: Callable[[Tally], str]


@handler("sweep")
def handle_sweep(request: JsonObject, _context: Context) -> JsonObject:
    """Run a batch of trials and add their outcomes to the request's "counts".

    The "seeds" field is the number of trials, and "point" holds the experiment's settings.
    """
    name, point, counts, seeds = (request.get(name) for name in ("experiment", "point", "counts", "seeds"))
    experiment = EXPERIMENTS.get(name) if isinstance(name, str) else None
    if experiment is None:
        raise ProtocolError(f"no such experiment: {name!r:.80}; use one of {', '.join(EXPERIMENTS)}")
    settings, outcomes = experiment.settings, experiment.outcomes
    if not isinstance(point, dict) or point.keys() != settings.keys():
        raise ProtocolError(f"'point' must have the keys {', '.join(settings)}, got {point!r:.80}")
    for name, (_, texts, _) in settings.items():
        if type(point[name]) not in (int, float) or point[name] not in texts:
            raise ProtocolError(f"{name} must be one of {', '.join(map(str, texts))}, got {point[name]!r:.80}")
    if not isinstance(counts, dict) or not all(_is_int_between(runs, 0, MAX_RUNS) for runs in counts.values()):
        raise ProtocolError(f"'counts' must map outcomes to nonnegative integers, got {counts!r:.80}")
    if counts.keys() - outcomes.keys():
        raise ProtocolError(f"no such outcome: {min(counts.keys() - outcomes.keys())!r:.80}")
    first_seed = sum(counts.values())
    if not _is_int_between(seeds, 0, MAX_BATCH_SIZE) or first_seed + seeds > MAX_RUNS:
        raise ProtocolError(
            f"'seeds' must be from 0 to {MAX_BATCH_SIZE} (at most {MAX_RUNS:,} in total), got {seeds!r:.80}"
        )
    batch = run_batch(experiment.run, point, range(first_seed, first_seed + seeds))
    counts = {outcome: counts.get(outcome, 0) + batch.get(outcome, 0) for outcome in outcomes}
    return {"sweep": tally_to_json(experiment, Tally(point, counts))}


def tally_to_json(experiment: Experiment, tally: Tally) -> JsonObject:
    """Convert a tally to the bars and captions that the widget displays."""
    rows = []
    for outcome, (label, kind) in experiment.outcomes.items():
        share, low, high = tally.share(outcome) if tally.runs else (0.0, 0.0, 1.0)
        labels = {"label": label, "kind": kind, "text": f"{share:.1%}", "between": f"{low:.1%} to {high:.1%}"}
        rows.append(labels | {"share": share, "low": low, "high": high})
    texts = {name: texts[tally.point[name]] for name, (_, texts, _) in experiment.settings.items()}
    return {
        "point": tally.point,
        "counts": tally.counts,
        "runs": tally.runs,
        "rows": rows,
        "name": experiment.format_point(**texts),
        "caption": experiment.summarize(tally) if tally.runs else "No vote has been held yet.",
    }


def _describe_frequency(tally: Tally, outcome: str, verb: str) -> str:
    """Describe an outcome's frequency and its confidence interval."""
    count, runs, (share, low, high) = tally.counts.get(outcome, 0), tally.runs, tally.share(outcome)
    if not count:
        return f"None of {runs:,} votes {verb}. With 95% confidence, the true share is at most {high:.1%}."
    interval = f"With 95% confidence, the true share is between {low:.1%} and {high:.1%}."
    return f"{count:,} of {runs:,} votes {verb}, or {share:.1%}. {interval}"


def _is_int_between(value: object, low: int, high: int) -> TypeGuard[int]:
    return type(value) is int and low <= value <= high


def _format_split_point(n: str, spread: str, loss: str) -> str:
    spread = "no spread" if spread == "none" else f"spread {spread}"
    return f"{n} nodes, {spread}, {'no' if loss == 'none' else loss} loss"


def _summarize_split(tally: Tally) -> str:
    text, waits = _describe_frequency(tally, "splits", "split"), tally.counts.get("waits", 0)
    if tally.point["n"] % 2 and not tally.counts.get("splits"):
        reason = "none ever will: with an odd number of votes, one color has more than half."
        text = f"None of {tally.runs:,} votes split, and {reason}"
    if waits:
        text += f" In {waits:,} more, too many messages were lost for anyone to decide."
    return text


SPLIT = Experiment(
    split_vote,
    "How often do votes split?",
    settings={
        "n": ("Nodes", {n: str(n) for n in range(2, 10)}, 2),
        "spread": ("Spread of delays", SPREADS, 6),
        "loss": ("Messages lost", {p / 100: f"{p}%" if p else "none" for p in (0, 1, 2, 5, 10, 15, 20, 30, 50)}, 0),
    },
    outcomes={
        "decides red": ("Red wins", "0"),
        "decides blue": ("Blue wins", "1"),
        "splits": ("Split vote", "split"),
        "waits": ("Still waiting", "wait"),
    },
    format_point=_format_split_point,
    summarize=_summarize_split,
)


EXPERIMENTS = {"split": SPLIT}
