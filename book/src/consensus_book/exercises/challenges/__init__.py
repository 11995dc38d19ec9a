"""A ladder of twelve challenges, from a single broadcast to a replicated log with a leader.

Each challenge asks for one class, which is model checked against hidden cases and then scored.

>>> first = LADDER[0]
>>> first.title, first.check(first.solution_namespace["OneVoice"]).passed
('One voice', True)
"""

from consensus_book.exercises.challenges.ballots import a_promise, the_synod, who_won, whose_value
from consensus_book.exercises.challenges.logs import one_log, the_leader
from consensus_book.exercises.challenges.variable import one_voice, short_memory, two_voices
from consensus_book.exercises.challenges.voting import no_boss, out_of_patience, two_against_two

LADDER = (
    one_voice, two_voices, short_memory, no_boss, two_against_two, out_of_patience, a_promise, whose_value, who_won,
    the_synod, one_log, the_leader,
)  # fmt: skip
CHALLENGES = {challenge.name: challenge for challenge in LADDER}

__all__ = ["CHALLENGES", "LADDER"]
