"""Grade a challenge: check for cheating, model check the cases, then score the submission."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, fields
from typing import TYPE_CHECKING, Any

from consensus_book.exercises.challenges import scaffolding
from consensus_book.exercises.challenges.anti_cheat import find_cheat
from consensus_book.exercises.challenges.hints import build_hint
from consensus_book.exercises.challenges.scores import Score
from consensus_book.exercises.grader import Grader
from consensus_book.exercises.outcome import Outcome
from consensus_lab.model.node import Node

if TYPE_CHECKING:
    from consensus_book.exercises.challenges.challenge import Challenge


@dataclass
class ChallengeOutcome(Outcome):
    """An outcome with a hint if the submission failed, or scores if it passed.

    The additional kind "refused" means that the anti-cheat checks rejected the submission.
    """

    hint: str = ""
    scores: tuple[Score, ...] = ()

    def __repr__(self) -> str:
        details = [self.hint] if self.hint else [f"{score.name}: {score}" for score in self.scores]
        return "\n".join([super().__repr__(), *details])

    __str__ = __repr__


class ChallengeGrader(Grader):
    """A resumable grader for challenges."""

    # These systems are so small that dead-message analysis would cost more time than it saves.
    explore_options = {"stop_on_violation": True, "reduce": "nodes"}

    def __init__(
        self,
        challenge: Challenge,
        protocol: type[Node],
        namespace: Mapping[str, Any] | None = None,
        code: str | None = None,
    ) -> None:
        namespace = {**(namespace or {}), **vars(scaffolding), challenge.class_name: protocol}  # scaffolding wins
        self._challenge, self._cheat = challenge, find_cheat(challenge, protocol, code)
        super().__init__(() if self._cheat else challenge.cases, protocol, namespace)

    def resume(self, seconds: float | None = None) -> ChallengeOutcome:
        """Start or continue grading for about `seconds`, then add a hint or scores."""
        if self._cheat is not None:
            return ChallengeOutcome("refused", "That's against the rules", self._cheat)
        outcome = super().resume(seconds)
        if outcome.passed:
            outcome = self._run_extra_checks(outcome)
        attributes = {field.name: getattr(outcome, field.name) for field in fields(Outcome)}
        if not outcome.passed:
            return ChallengeOutcome(**attributes, hint=build_hint(outcome, self._challenge.hints))
        return ChallengeOutcome(**attributes, scores=self._compute_scores())

    def _run_extra_checks(self, outcome: Outcome) -> Outcome:
        """Return the first failure among the extra checks, or `outcome` with their results appended."""
        for extra in (self._challenge.fault_free, *self._challenge.extra_checks):
            failure = extra.check(self._protocol, self._namespace)
            if failure is not None:
                failure.lines = [*outcome.lines, ("broken", extra.description)]
                return failure
            outcome.lines = [*outcome.lines, ("holds", extra.description)]
        return outcome

    def _compute_scores(self) -> tuple[Score, ...]:
        challenge = self._challenge
        costs = challenge.fault_free.measure(self._protocol, self._namespace)
        reasons = {bound.name: bound.why for bound in challenge.lower_bounds}
        return tuple(Score(name, amount, challenge.best[name], reasons.get(name, "")) for name, amount in costs.items())
