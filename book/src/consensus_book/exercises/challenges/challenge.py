"""Challenges: exercises with anti-cheat checks, hints and scores."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from importlib import import_module
from importlib.resources import files
from typing import Any

from consensus_book.exercises.challenges import scaffolding
from consensus_book.exercises.challenges.bounded_checks import BoundedSearchCheck, FuzzCheck
from consensus_book.exercises.challenges.grader import ChallengeGrader, ChallengeOutcome
from consensus_book.exercises.challenges.parsons import Distractor, Puzzle
from consensus_book.exercises.challenges.scores import FaultFreeCheck, LowerBound
from consensus_book.exercises.challenges.timed_checks import LivenessCheck
from consensus_book.exercises.definition import Exercise
from consensus_lab.model.node import Node


@dataclass(frozen=True)
class Challenge(Exercise):
    """An exercise with hidden cases, hints and a reference solution to score against.

    The starter and the reference solution are read from ``starters/<name>.py`` and ``solutions/<name>.py``.

    Attributes
    ----------
    teaches : str
        The topic, in a few words.
    hints : dict of str to str
        A guiding question for each property name or outcome kind. It shouldn't give away the answer.
    allows_timers : bool
        Whether nodes may set timers.
    extra_checks : tuple
        Checks to run after all cases have passed.
    fault_free : FaultFreeCheck
        The runs used for scoring.
    lower_bounds : tuple of LowerBound
        Explanations for the scores that are known to be optimal.
    distractors : tuple of Distractor
        Incorrect variants of solution lines. If there are any, the challenge is also offered as a puzzle.
    """

    teaches: str = ""
    hints: dict[str, str] = field(default_factory=dict)
    allows_timers: bool = False
    extra_checks: tuple[LivenessCheck | FuzzCheck | BoundedSearchCheck, ...] = ()
    fault_free: FaultFreeCheck = FaultFreeCheck()
    lower_bounds: tuple[LowerBound, ...] = ()
    distractors: tuple[Distractor, ...] = ()

    def __post_init__(self) -> None:
        starter = files("consensus_book.exercises.challenges").joinpath("starters", f"{self.name}.py")
        object.__setattr__(self, "starter", starter.read_text(encoding="utf-8"))

    def create_grader(
        self, protocol: type[Node], namespace: Mapping[str, Any] | None = None, code: str | None = None
    ) -> ChallengeGrader:
        """Create a resumable grader. `code` is the submission's source, which is looked up if omitted."""
        return ChallengeGrader(self, protocol, namespace, code)

    def check(self, protocol: type[Node], namespace: Mapping[str, Any] | None = None) -> ChallengeOutcome:
        """Grade and score a submission, without a time limit."""
        return self.create_grader(protocol, namespace).resume()

    @cached_property
    def solution(self) -> str:
        """The source code of the reference solution."""
        return (
            files("consensus_book.exercises.challenges")
            .joinpath("solutions", f"{self.name}.py")
            .read_text(encoding="utf-8")
        )

    @cached_property
    def solution_namespace(self) -> dict[str, Any]:
        """The globals of the reference solution and the scaffolding."""
        return vars(scaffolding) | vars(import_module(f"consensus_book.exercises.challenges.solutions.{self.name}"))

    @cached_property
    def best(self) -> dict[str, float]:
        """The best score for each metric among the reference solution and its optimized subclasses."""
        reference = self.solution_namespace[self.class_name]
        variants = [
            cls for cls in self.solution_namespace.values() if isinstance(cls, type) and issubclass(cls, reference)
        ]
        measurements = [self.fault_free.measure(cls, self.solution_namespace) for cls in variants]
        return {name: min(costs[name] for costs in measurements) for name in measurements[0]}

    @cached_property
    def puzzle(self) -> Puzzle | None:
        """The reference solution as a Parsons problem, or None if there are no distractors."""
        return (
            Puzzle.from_solution(self.name, self.solution, self.class_name, self.distractors)
            if self.distractors
            else None
        )

    def to_object(self) -> dict[str, Any]:
        """Return the JSON data that the widget needs to present the challenge."""
        return {
            "name": self.name,
            "title": self.title,
            "teaches": self.teaches,
            "task": self.task,
            "starter": self.starter,
            "puzzle": self.puzzle and self.puzzle.to_object(),
        }
