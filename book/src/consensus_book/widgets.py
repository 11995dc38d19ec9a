"""The book's questions, exercises and games, as widgets. Notebooks import them from here.

The widgets in `grading` and `questions` take their content as an argument. `Exercise`, `Predict` and `Quiz` are those
widgets with the book's content, found by name.
"""

from pathlib import Path

import consensus_book.worker  # noqa: F401  registers the requests that the widgets send
from consensus_book.catalog import BUILTIN_NAMES, CATALOG
from consensus_book.chapters.flp.game_widget import AdversaryGame
from consensus_book.chapters.paxos.derive_widget import Derive
from consensus_book.chapters.posttest import POSTTEST
from consensus_book.chapters.replication.linearization_points import LinearizationPoints
from consensus_book.chapters.replication.raft_lab.widget import RaftLab
from consensus_book.chapters.voting.majorities import Majorities
from consensus_book.grading.editor.editor_widgets import ExerciseEditor, YourProtocol
from consensus_book.grading.editor.outcome_view import OutcomeView
from consensus_book.grading.exercise import Exercise as ExerciseDefinition
from consensus_book.printed.narration import ChapterFigure
from consensus_book.question_catalog import QUESTIONS
from consensus_book.questions.question_widgets import PredictionWidget, QuizWidget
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

# Tell the library where to find the JavaScript of widgets that have ``bundle = "book"``.
BUNDLE_FOLDERS.append(Path(__file__).parent / "bundles")


class Exercise(ExerciseEditor):
    """An editor and checker for a built-in or custom exercise.

    The editor saves its code in the browser and, in JupyterLab, Notebook and JupyterLite, in the notebook's metadata.
    To keep an answer in a notebook elsewhere, check it in a cell with `consensus_book.exercises.Exercise.check`.

    Parameters
    ----------
    exercise : str or consensus_book.exercises.Exercise
        The name of a built-in exercise, or a custom exercise to register in this kernel.

    Raises
    ------
    ValueError
        If the name is unknown, or a custom exercise has the name of a built-in one or follows an unknown one.

    Examples
    --------
    >>> Exercise("off_by_one")
    Exercise('Off by one')
    """

    def __init__(self, exercise: str | ExerciseDefinition) -> None:
        if isinstance(exercise, str):
            exercise = _find_exercise(exercise)
        else:
            _register_exercise(exercise)
        super().__init__(exercise, exercise.list_earlier_steps())


class Predict(PredictionWidget):
    """A question whose answer is revealed after the reader guesses. A run refutes each wrong answer.

    Parameters
    ----------
    name : str
        A key of `consensus_book.question_catalog.QUESTIONS`.

    Raises
    ------
    ValueError
        If there is no question with that name.

    Examples
    --------
    >>> Predict("any-rule")
    Predict('any-rule')
    """

    def __init__(self, name: str) -> None:
        if name not in QUESTIONS:
            raise ValueError(f"unknown question {name!r}; choose from {', '.join(QUESTIONS)}")
        super().__init__(QUESTIONS[name])


class Quiz(QuizWidget):
    """The final quiz, which is graded at the end. Answers are stored only in the reader's browser.

    Examples
    --------
    >>> Quiz()
    Quiz(10 questions)
    """

    def __init__(self) -> None:
        super().__init__(POSTTEST)


def _find_exercise(name: str) -> ExerciseDefinition:
    if name not in CATALOG:
        raise ValueError(f"unknown exercise {name!r}; choose from {', '.join(CATALOG)}")
    return CATALOG[name]


def _register_exercise(exercise: ExerciseDefinition) -> None:
    """Add a custom exercise to the catalog, where the editor's requests will find it."""
    if exercise.name in BUILTIN_NAMES and exercise is not CATALOG[exercise.name]:
        raise ValueError(f"{exercise.name!r} is a built-in exercise; give yours another name")
    if exercise.follows and exercise.follows not in CATALOG:
        raise ValueError(f"follows must name an exercise, got {exercise.follows!r}; show that exercise first")
    CATALOG[exercise.name] = exercise
