"""The book's ten learning goals, and the pretest and posttest that assess them."""

import json
from dataclasses import dataclass

from consensus_book.questions.posttest import POSTTEST
from consensus_book.questions.pretest import PRETEST


@dataclass(frozen=True)
class LearningGoal:
    """A concept that is assessed by one question in each quiz.

    Attributes
    ----------
    name : str
        The ID shared by both questions.
    text : str
        A short statement of the concept.
    page : str
        The chapter that teaches it, such as "voting".
    """

    name: str
    text: str
    page: str


LEARNING_GOALS = (
    LearningGoal("check-then-act", "A check and the action that depends on it must be atomic", "consensus"),
    LearningGoal("timeouts", "A slow node looks the same as a crashed one", "consensus"),
    LearningGoal("partitions", "A majority counts all nodes, not just those that reply", "voting"),
    LearningGoal("split-vote", "A vote can end without a winner", "voting"),
    LearningGoal("durability", "Majorities only work if nodes remember their votes", "paxos"),
    LearningGoal("flp", "Safety can be guaranteed, but progress depends on timing", "flp"),
    LearningGoal("chosen", "A value can be chosen before anyone knows it", "paxos"),
    LearningGoal("latest-vote", "A majority’s latest votes show what may have been chosen", "paxos"),
    LearningGoal("stale-reads", "A leader may have been replaced without knowing it", "replication"),
    LearningGoal("retries", "A retried request may run twice unless it’s deduplicated", "replication"),
)
QUIZZES = {"pretest": PRETEST, "posttest": POSTTEST}


def grade_quizzes(exported: str) -> dict[str, dict[str, bool]]:
    """Read a student's pretest and posttest results from their exported progress.

    Parameters
    ----------
    exported : str
        The contents of the file saved by *Export my progress*.

    Returns
    -------
    dict of str to dict of str to bool
        For each completed quiz, whether each learning goal's question was answered correctly.

    Raises
    ------
    ValueError
        If the text is not a progress export.

    Examples
    --------
    >>> answers = {goal.name: {"said": 0, "right": goal.name == "timeouts"} for goal in LEARNING_GOALS}
    >>> results = grade_quizzes(json.dumps({"consensus-lab pretest": json.dumps({"answers": answers})}))
    >>> [name for name, right in results["pretest"].items() if right]
    ['timeouts']
    """
    results = {}
    try:
        records = json.loads(exported)
        for name in QUIZZES:
            answers = json.loads(records.get(f"consensus-lab {name}", "{}")).get("answers", {})
            if all(goal.name in answers for goal in LEARNING_GOALS):
                results[name] = {goal.name: answers[goal.name]["right"] is True for goal in LEARNING_GOALS}
    except (ValueError, AttributeError, TypeError, KeyError) as error:
        raise ValueError(f"expected a file saved by 'Export my progress': {error}") from None
    return results
