"""A game that demonstrates livelock between two Paxos proposers, and ways to avoid it."""

from consensus_book.chapters.paxos.duel.handlers import create_rules
from consensus_book.chapters.paxos.proposer_duel import build_duel, simulate_duel
from consensus_book.games.positions import build_demo, build_start
from consensus_lab import Propose, Run, System
from consensus_lab.protocols import BackoffSynod, EagerSynod, LeaderSynod, Synod
from consensus_lab.viz import Picture, draw_run
from consensus_lab.widgets import BaseWidget

PICTURE_BALLOTS = 4
MODES = {  # name -> (protocol, has a clock, goal, why the demo never ends, demo run factory)
    "No clock": (
        Synod, False,
        "Outbid every ballot before a majority accepts it. You can delay a message for as long as you like.",
        "Every message arrives and no node crashes, yet nothing is chosen. This is the livelock that FLP predicts.",
        lambda: build_duel(4),
    ),
    "Instant retry": (
        EagerSynod, True,
        "Each message arrives within two time units, and an outbid proposer retries at once.",
        "A clock alone doesn't help: two proposers that retry at once can outbid each other forever.",
        lambda: simulate_duel(EagerSynod, max_events=26),
    ),
    "Backoff": (
        BackoffSynod, True,
        "Each message arrives within two time units, and an outbid proposer waits a random one to eight units.",
        "",
        lambda: simulate_duel(BackoffSynod),
    ),
    "Leader": (
        LeaderSynod, True,
        "Each message arrives within two time units. A and B forward their values to C, and bid only after a timeout.",
        "",
        lambda: simulate_duel(LeaderSynod),
    ),
}  # fmt: skip


class Duel(BaseWidget):
    """A game in which the reader keeps two synod proposers from getting a value chosen.

    The first mode is fully asynchronous. The others bound message delays and use different retry strategies.

    Examples
    --------
    >>> Duel()
    Duel('No clock', 'Instant retry', 'Backoff', 'Leader')
    """

    kind, heading = "duel", "Transcript of a duel"
    bundle = "book"

    def __init__(self) -> None:
        levels = []
        for name, (protocol, has_clock, goal, moral, make_demo) in MODES.items():
            rules, run = create_rules(has_clock), Run(System(protocol, 3, {0: "red", 1: "blue"}, timeouts=None))
            for node, value in run.system.proposals.items():
                run = rules.play(run, Propose(node, value))
            levels.append(
                {
                    "name": name,
                    "goal": goal,
                    "fields": [["promised", "accepted"]] * run.system.n,
                    "request": {"type": "duel", "clock": has_clock},
                    "start": build_start(run, rules),
                    "demo": build_demo(make_demo(), rules, 1, moral),
                }
            )
        super().__init__(payload={"version": 1, "title": "The duel", "levels": levels})

    def __repr__(self) -> str:
        return f"Duel({', '.join(map(repr, MODES))})"

    @property
    def picture(self) -> Picture:
        """A space-time diagram of a few ballots that outbid each other."""
        return draw_run(build_duel(PICTURE_BALLOTS), "Two proposers outbid each other")

    @property
    def transcript(self) -> str:
        """The pictured run, with one line per event."""
        return str(build_duel(PICTURE_BALLOTS))
