"""The book's questions, exercises and games, as widgets."""

from pathlib import Path

import consensus_book.worker  # noqa: F401  registers the requests that the widgets send
from consensus_book.chapters.flp.game_widget import AdversaryGame
from consensus_book.chapters.paxos.derive_widget import Derive
from consensus_book.chapters.replication.linearization_points import LinearizationPoints
from consensus_book.chapters.replication.raft_lab.widget import RaftLab
from consensus_book.chapters.voting.majorities import Majorities
from consensus_book.grading.editor.editor_widgets import Exercise, YourProtocol
from consensus_book.grading.editor.outcome_view import OutcomeView
from consensus_book.printed.narration import ChapterFigure
from consensus_book.questions.question_widgets import Predict, Quiz
from consensus_lab.widgets.base import BUNDLE_FOLDERS

__all__ = [
    "AdversaryGame",
    "ChapterFigure",
    "Derive",
    "Exercise",
    "LinearizationPoints",
    "Majorities",
    "OutcomeView",
    "Predict",
    "Quiz",
    "RaftLab",
    "YourProtocol",
]

BUNDLE_FOLDERS.append(Path(__file__).parent / "bundles")
