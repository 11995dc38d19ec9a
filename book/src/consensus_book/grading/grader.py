"""Check a protocol against a list of requirements. Exercises, listings and the playground all do."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from consensus_book.grading.outcome import Check, Outcome, Requirement
from consensus_lab import Assertion, Node

BRIEF_SECONDS = 1  # for each search that follows a failure or a search that ran out of time
PROOF = "A complete search is a proof, but only for the small system that it covers."
SAMPLE = "try a sample of schedules, so they are evidence and not a proof."


class Grader:
    """A check of requirements, in order, up to the first unexpected failure. Its unfinished searches can resume.

    `annotate` receives the outcome to show and those of all the requirements checked, and returns the final outcome.
    `evidence` replaces the sentences on what a pass is evidence of. With `is_sequential`, a check without an answer
    holds up the later ones.
    """

    def __init__(
        self,
        requirements: Sequence[Requirement],
        protocol: type[Node],
        namespace: Mapping[str, Any],
        annotate: Callable[[Outcome, Sequence[Outcome]], Outcome] = lambda shown, outcomes: shown,
        evidence: str = "",
        is_sequential: bool = False,
    ) -> None:
        self._requirements, self._protocol, self._namespace = requirements, protocol, namespace
        self._annotate, self._evidence, self._is_sequential = annotate, evidence, is_sequential
        self._outcomes: dict[int, Outcome] = {}
        self._unfinished: dict[int, Check] = {}

    def grade(self, seconds: float | None = None, fuzz_only: bool = False) -> Outcome:
        """Start or continue each check for about `seconds`. Without a time limit, the outcome is deterministic."""
        for _ in self.check_each(seconds, fuzz_only):
            pass
        return self.conclude()

    def check_each(self, seconds: float | None = None, fuzz_only: bool = False) -> Iterator[str]:
        """Do the work of `grade`, pausing before each check to say what it is."""
        has_failed = False
        for i, requirement in enumerate(self._requirements):
            failure = getattr(requirement, "failure", "")
            if has_failed and not failure:  # The known failures are still checked, to see what became of them.
                continue
            if i not in self._outcomes or i in self._unfinished:
                yield f"Check {i + 1} of {len(self._requirements)}: {requirement.about}"
                check = self._unfinished.pop(i, None) or requirement.start(self._protocol, self._namespace)
                outcome = check(seconds, fuzz_only)
                has_raised = Assertion.name in outcome.results.counterexamples  # which is never the known failure
                self._outcomes[i] = replace(outcome, failure="" if has_raised else failure)
                if outcome.can_resume:
                    self._unfinished[i] = check
            outcome = self._outcomes[i]
            if outcome.kind == "error" or (self._is_sequential and not outcome):
                return
            has_failed |= outcome.is_new_failure
            if seconds and (has_failed or outcome.can_resume):
                seconds = min(seconds, BRIEF_SECONDS)

    def conclude(self) -> Outcome:
        """Return the most serious outcome so far, with a line for each requirement that was checked."""
        outcomes = list(self._outcomes.values())
        shown = max(outcomes, key=_rank)
        if shown.passed:
            shown = replace(shown, why=f"{shown.why} {self._evidence or _describe_evidence(outcomes)}".lstrip())
        lines = [] if shown.kind == "error" else [line for outcome in outcomes for line in outcome.lines]
        can_resume = bool(self._unfinished) and not any(outcome.is_new_failure for outcome in outcomes)
        return self._annotate(
            replace(shown, lines=lines, resume=self.grade if can_resume else None, can_resume=can_resume), outcomes
        )


def _rank(outcome: Outcome) -> tuple[bool, ...]:
    """Return a key that is highest for the outcome that the reader should see first."""
    is_unsafe = any(prop.name in outcome.results.counterexamples and not prop.eventual for prop in outcome.properties)
    return (
        outcome.kind == "error",
        outcome.is_new_failure and outcome.kind == "violated",
        is_unsafe,  # even if it is known, and a stall is new
        outcome.is_new_failure,
        outcome.has_failed,
        not outcome.passed,
        bool(outcome.note),
    )


def _describe_evidence(outcomes: Sequence[Outcome]) -> str:
    is_complete = [bool(outcome.results) for outcome in outcomes]  # In a report, only a complete search holds.
    if not any(is_complete):
        return f"The checks below {SAMPLE}"
    return PROOF if all(is_complete) else f"{PROOF} The other checks {SAMPLE}"
