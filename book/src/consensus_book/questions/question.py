"""The kinds of question that the book asks.

A *prediction* (`Question` or `PointAndClickQuestion`) comes before a chapter shows what happens. Each wrong answer
names the `Misconception` behind it, whose narrated run the reader then watches. A `QuizQuestion` is for the final quiz,
and has no runs. The questions themselves are in each chapter's ``questions.py``, and in ``chapters/posttest.py``.
"""

import inspect
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from consensus_lab import Run

RED_AND_BLUE = {0: "red", 1: "blue"}


def _find_caller() -> str:
    """Return the file and the line of the innermost call from outside this module."""
    frame = inspect.currentframe()
    while frame and frame.f_globals is globals():
        frame = frame.f_back
    return f"{frame.f_code.co_filename}:{frame.f_lineno}" if frame else "its chapter's questions.py"


class Illustration:
    """A narrated run, which is built only when a question shows it.

    Parameters
    ----------
    make_run : callable
        Builds the run.
    moments : list of tuple
        The key moments, as for `consensus_lab.widgets.Figure`.
    **options
        Passed to the figure. Unless `still` says otherwise, it rests on its last moment.

    Attributes
    ----------
    location : str
        The file and the line that create it, for error messages.
    """

    def __init__(self, make_run: Callable[[], Run], moments: Sequence[tuple[Any, ...]], **options: Any) -> None:
        self._make_run = make_run
        self.options: dict[str, Any] = {"moments": moments} | options
        self.location = _find_caller()

    @cached_property
    def run(self) -> Run:
        """The run to show."""
        return self._make_run()


class Misconception(Illustration):
    """A false belief about consensus, with a narrated run that refutes it.

    Parameters
    ----------
    name : str
        A kebab-case ID.
    belief : str
        The belief, phrased as someone who holds it would.
    *args, **options
        See `Illustration`. The reader sees the last moment first, so its caption has to refute the belief by itself.
    """

    def __init__(self, name: str, belief: str, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.name = name
        self.belief = belief


@dataclass(frozen=True)
class Choice:
    """A possible answer. `wrong` is the misconception behind it, or None if it is correct."""

    text: str
    why: str = ""
    wrong: Misconception | None = None


@dataclass(frozen=True)
class Question:
    """A multiple-choice question.

    Attributes
    ----------
    name : str
        A stable ID, used as the storage key for the reader's answer.
    prompt : str
        The question, with paragraphs separated by blank lines.
    choices : tuple of Choice
        The choices in display order. Exactly one is correct.
    why : str
        An explanation of the correct answer.
    """

    name: str
    prompt: str
    choices: tuple[Choice, ...]
    why: str

    @property
    def answer(self) -> str:
        """The correct answer as text."""
        return next(choice.text for choice in self.choices if choice.wrong is None)

    @property
    def misconceptions(self) -> tuple[Misconception, ...]:
        """The distinct misconceptions behind the wrong answers."""
        return tuple(dict.fromkeys(choice.wrong for choice in self.choices if choice.wrong))


@dataclass(frozen=True)
class PointAndClickQuestion:
    """A question that is answered by selecting a message or a step of a run.

    Attributes
    ----------
    name, prompt, why
        See `Question`.
    kind : {"msg", "step"}
        The type of item to select.
    illustration : Illustration
        The figure to select in.
    correct : tuple of int
        Indexes of the correct items.
    answer : str
        The correct answer as text.
    wrong : mapping of int to Choice
        Feedback for wrong selections, by the index of the item. The key None covers every wrong item that isn't listed.
        The `wrong` of each `Choice` is the misconception to refute, and its `text` isn't shown.
    """

    name: str
    prompt: str
    kind: str
    illustration: Illustration
    correct: tuple[int, ...]
    answer: str
    why: str
    wrong: dict[int | None, Choice] = field(hash=False)

    @property
    def misconceptions(self) -> tuple[Misconception, ...]:
        """The distinct misconceptions behind the wrong answers."""
        return tuple(dict.fromkeys(choice.wrong for choice in self.wrong.values() if choice.wrong))


@dataclass(frozen=True)
class QuizChoice:
    """A possible answer in a quiz."""

    text: str
    correct: bool = False


@dataclass(frozen=True)
class QuizQuestion:
    """A question in the final quiz.

    Attributes
    ----------
    name, prompt, choices, why
        See `Question`.
    topic : str
        A short statement of the idea that the question tests.
    page : str
        The page that teaches it, such as "02_voting".
    """

    name: str
    topic: str
    page: str
    prompt: str
    choices: tuple[QuizChoice, ...]
    why: str

    @property
    def answer(self) -> str:
        """The correct answer as text."""
        return next(choice.text for choice in self.choices if choice.correct)
