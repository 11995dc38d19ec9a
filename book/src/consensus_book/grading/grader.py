"""Check a protocol against a list of requirements. Exercises, listings and the playground all do.

The grader takes the requirements in order, and stops at the first *new* failure. A *known* failure is one that a
listing's printed code has on purpose, such as the split vote; those requirements are checked even after a new failure,
to see what became of them. An error stops everything, and so does any result but a pass if the grader is sequential.
A search that runs out of time is kept, and the next call of `Grader.grade` continues it.

Each requirement has its own `Outcome`. The *shown* outcome is the most serious of them, whose headline and run the
reader sees. The others contribute only their lines to the list below it.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from consensus_book.grading.outcome import Check, Outcome, Requirement
from consensus_lab import Assertion, Node

BRIEF_SECONDS = 1  # for each search that follows a failure or a search that ran out of time
PROOF = "A complete search is a proof, but only for the small system that it covers."
# The end of a sentence that `_describe_evidence` begins.
SAMPLE = "try a sample of schedules, so they are evidence and not a proof."


class Grader:
    """A resumable check of one protocol.

    Parameters
    ----------
    requirements : sequence of Requirement
        What to check, in order.
    protocol : type[Node]
        The submitted protocol.
    namespace : mapping
        The globals of its code.
    annotate : callable, optional
        Given the outcome to show and those of all the requirements checked, returns the final outcome.
    evidence : str, optional
        Replaces the sentences on what a pass is evidence of.
    is_sequential : bool, optional
        Whether to stop at the first requirement that hasn't passed, even if its search only ran out of time. Exercises
        do. Otherwise, the requirements after an unfinished search get `BRIEF_SECONDS` each.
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
        self._requirements = requirements
        self._protocol = protocol
        self._namespace = namespace
        self._annotate = annotate
        self._evidence = evidence
        self._is_sequential = is_sequential
        # Both are by the index of the requirement.
        self._outcomes: dict[int, Outcome] = {}
        self._unfinished: dict[int, Check] = {}

    def grade(self, seconds: float | None = None, fuzz_only: bool = False) -> Outcome:
        """Start or continue each check for about `seconds`. Without a time limit, the outcome is deterministic."""
        for _ in self.check_each(seconds, fuzz_only):
            pass
        return self.conclude()

    def check_each(self, seconds: float | None = None, fuzz_only: bool = False) -> Iterator[str]:
        """Do the work of `grade`, yielding a progress message before each check. Call `conclude` for the outcome.

        A requirement that an earlier call finished isn't checked again.
        """
        has_failed = False
        for index, requirement in enumerate(self._requirements):
            if has_failed and not _get_known_failure(requirement):
                continue
            if index not in self._outcomes or index in self._unfinished:
                yield f"Check {index + 1} of {len(self._requirements)}: {requirement.about}"
                self._check(index, seconds, fuzz_only)
            outcome = self._outcomes[index]
            if outcome.kind == "error" or (self._is_sequential and not outcome.passed):
                return
            if outcome.is_new_failure:
                has_failed = True
            if seconds and (has_failed or outcome.can_resume):
                seconds = min(seconds, BRIEF_SECONDS)

    def _check(self, index: int, seconds: float | None, fuzz_only: bool) -> None:
        """Start or continue the check of one requirement, and record its outcome."""
        requirement = self._requirements[index]
        check = self._unfinished.pop(index, None)
        if check is None:
            check = requirement.start(self._protocol, self._namespace)
        outcome = check(seconds, fuzz_only)
        # Label the outcome with the requirement's known failure, so that failing it doesn't count as new. An exception
        # in a handler, which violates `Assertion`, is always new.
        has_raised = Assertion.name in outcome.results.counterexamples
        self._outcomes[index] = replace(outcome, failure="" if has_raised else _get_known_failure(requirement))
        if outcome.can_resume:
            self._unfinished[index] = check

    def conclude(self) -> Outcome:
        """Return the most serious outcome so far, with a line for each requirement that was checked."""
        outcomes = list(self._outcomes.values())
        shown = max(outcomes, key=_rank_seriousness)
        if shown.passed:
            evidence = self._evidence or _describe_evidence(outcomes)
            shown = replace(shown, why=f"{shown.why} {evidence}".lstrip())
        lines = []
        if shown.kind != "error":
            for outcome in outcomes:
                lines += outcome.lines
        can_resume = bool(self._unfinished) and not any(outcome.is_new_failure for outcome in outcomes)
        shown = replace(shown, lines=lines, can_resume=can_resume, resume=self.grade if can_resume else None)
        return self._annotate(shown, outcomes)


def _get_known_failure(requirement: Requirement) -> str:
    """Return the name of the way in which the printed code fails a requirement, or "" if it doesn't."""
    return getattr(requirement, "failure", "")


def _rank_seriousness(outcome: Outcome) -> tuple[bool, ...]:
    """Return a key that is highest for the outcome that the reader should see first. Earlier items count for more."""
    is_unsafe = any(prop.name in outcome.results.counterexamples and not prop.eventual for prop in outcome.properties)
    return (
        outcome.kind == "error",
        outcome.is_new_failure and outcome.kind == "violated",
        is_unsafe,  # A safety violation, even a known one, outranks a new stall.
        outcome.is_new_failure,
        outcome.has_failed,
        not outcome.passed,
        bool(outcome.note),
    )


def _describe_evidence(outcomes: Sequence[Outcome]) -> str:
    """Say whether a pass is a proof, only evidence, or some of each."""
    # A `Report` is true only if every property holds, which takes a complete search. The report of a sample of
    # schedules is inconclusive, and so false, even if the outcome is a pass.
    is_complete = [bool(outcome.results) for outcome in outcomes]
    if not any(is_complete):
        return f"The checks below {SAMPLE}"
    if all(is_complete):
        return PROOF
    return f"{PROOF} The other checks {SAMPLE}"
