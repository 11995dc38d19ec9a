"""The book's questions, exercises and games, as widgets. Importing this module requires anywidget."""

from pathlib import Path

import consensus_book.handlers  # noqa: F401  registers the requests that the widgets send
from consensus_book.exercises.exercise.exercise import Exercise, YourProtocol
from consensus_book.flp.adversary_game.adversary_game import AdversaryGame
from consensus_book.listings.figure import ChapterFigure
from consensus_book.paxos.derive.derive import Derive
from consensus_book.paxos.duel.duel import Duel
from consensus_book.questions.predict.predict import Predict, Quiz, Review
from consensus_book.replication.raft_lab.raft_lab import RaftLab
from consensus_book.voting.majorities.majorities import Majorities
from consensus_lab.widgets.base import BUNDLE_FOLDERS

__all__ = [
    "AdversaryGame",
    "ChapterFigure",
    "Derive",
    "Duel",
    "Exercise",
    "Majorities",
    "Predict",
    "Quiz",
    "RaftLab",
    "Review",
    "YourProtocol",
]

BUNDLE_FOLDERS.append(Path(__file__).parent / "bundles")
