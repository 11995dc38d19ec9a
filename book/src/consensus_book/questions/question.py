"""Question types, and the misconceptions that explain wrong answers."""

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property
from itertools import count
from typing import Any

from consensus_lab import Property, Run, System, explore, simulate

RED_AND_BLUE = {0: "red", 1: "blue"}


@dataclass(frozen=True)
class Misconception:
    """A false belief about consensus, with a run that refutes it.

    Attributes
    ----------
    name : str
        A kebab-case ID, used in links.
    belief : str
        The belief, phrased as someone who holds it would.
    why : str
        A short explanation of what the run shows.
    make_run : callable
        Builds the run.
    step : int
        The step to show first; -1 is the last.
    properties : tuple of Property
        The properties to display. Defaults to those of the protocol.
    """

    name: str
    belief: str
    why: str
    make_run: Callable[[], Run]
    step: int = 0
    properties: tuple[Property, ...] = ()

    @cached_property
    def run(self) -> Run:
        """The run that refutes the belief."""
        return self.make_run()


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
    has_spoiler : bool
        Whether the content that follows gives the answer away, and is folded until the reader answers or skips.
    """

    name: str
    prompt: str
    choices: tuple[Choice, ...]
    why: str
    has_spoiler: bool = True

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
    name, prompt, why, has_spoiler
        See `Question`.
    kind : {"msg", "step"}
        The type of item to select.
    make_run : callable
        Builds the run to display.
    correct : tuple of int
        Indexes of the correct items.
    answer : str
        The correct answer as text.
    wrong : mapping of int to Choice
        Feedback for each wrong selection. The key None is the fallback.
    step : int
        The step to show first; -1 is the last.
    """

    name: str
    prompt: str
    kind: str
    make_run: Callable[[], Run]
    correct: tuple[int, ...]
    answer: str
    why: str
    wrong: dict[int | None, Choice] = field(hash=False)
    step: int = -1
    has_spoiler: bool = True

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
        The chapter that teaches it, such as "voting".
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


def find_counterexample(system: System, prop: Property) -> Run:
    """Return the shortest run that violates a property."""
    return explore(system, properties=[prop], stop_on_violation=True).violations[prop.name]


def find_run(system: System, predicate: Callable[[Run], bool], **options: Any) -> Run:
    """Simulate with increasing seeds and return the first run that satisfies `predicate`."""
    return next(run for seed in count() if predicate(run := simulate(system, seed, **options)))
