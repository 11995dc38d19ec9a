"""Choose which of the `monitor`'s findings to show the reader.

A run often breaks several rules, and most of them are consequences of one mistake. `diagnose` picks the finding that
best explains a failure, and `find_broken_rule` picks one to mention when a submission passes anyway. Both take
`commits`, which says whether the task requires servers to commit entries.
"""

from consensus_book.challenges.raft.monitor import Finding, Monitor
from consensus_book.challenges.raft.observations import IGNORE_OLD_REPLIES, Severity
from consensus_book.grading.outcome import ENDLESS, Outcome
from consensus_lab import Run
from consensus_lab.protocols.raft import AppendEntriesReply

COMMIT_PROPERTIES = {"LeaderCompleteness", "StateMachineSafety"}
# The kinds of finding, from the likeliest cause to the least likely.
CAUSES_OF_VIOLATION = (Severity.SAFETY, Severity.MINOR, Severity.WASTE, Severity.PROGRESS)
CAUSES_OF_STALL = (Severity.SAFETY, Severity.PROGRESS, Severity.MINOR, Severity.WASTE)
ENDLESS_HINT = (
    "Which handler answers a reply with another request? A server does that only if it has something new to send, "
    "such as earlier entries after a rejection. Otherwise it waits for its timer."
)


def diagnose(outcome: Outcome, commits: bool) -> str:
    """Name the broken rule that best explains a failed outcome, or return ""."""
    run = next(iter(outcome.runs.values()))
    violated = outcome.results.counterexamples.keys()
    if "Assertion" in violated:
        return _explain_bad_index(run, commits) if outcome.why.startswith("IndexError") else ""

    monitor = Monitor(run, commits, checks_commit_rules=bool(violated & COMMIT_PROPERTIES))
    if outcome.headline == ENDLESS:
        return _explain_endless_exchange(monitor, start=outcome.step or 0)

    findings = list(monitor.scan())
    for severity in CAUSES_OF_VIOLATION if violated else CAUSES_OF_STALL:
        for finding in findings:
            if finding.severity == severity:
                return finding.text
    return "" if violated else _explain_split_votes(monitor)


def find_broken_rule(run: Run, commits: bool) -> Finding | None:
    """Return the most serious rule that a passing run breaks, if any. A wasteful request isn't worth mentioning."""
    findings = Monitor(run, commits, checks_commit_rules=commits).scan()
    return min((finding for finding in findings if finding.severity != Severity.WASTE), default=None)


def _explain_bad_index(run: Run, commits: bool) -> str:
    """Name the stale reply that may have put an index out of range in the last step of a run, or return ""."""
    if not any(isinstance(record.envelope.message, AppendEntriesReply) for record in run.message_records):
        return ""
    before_error = run.rewind(len(run) - 1)
    for finding in Monitor(before_error, commits, checks_commit_rules=False).scan():
        if IGNORE_OLD_REPLIES in finding.text:
            return finding.text
    return ""


def _explain_endless_exchange(monitor: Monitor, start: int) -> str:
    """Explain messages that never stop after step `start`. Only a rule that they break themselves can be the cause."""
    for finding in monitor.scan():
        if finding.step > start and finding.severity != Severity.MINOR:
            return finding.text
    return ENDLESS_HINT


def _explain_split_votes(monitor: Monitor) -> str:
    """Blame a fixed election timeout if a run, which `monitor` has scanned, has several elections. Else return ""."""
    run = monitor.run
    # A timer that is set at the start is set at time 0, so the time at which it is due is also its length.
    first_timeouts = {timer.due for timer in run.timer_records if timer.set_at == 0 and timer.name == "election"}
    timeouts = monitor.election_timeouts | first_timeouts
    # At most one vote is recorded per server and term, so this many votes take at least three terms.
    has_several_elections = len(monitor.elections.votes) > 2 * run.system.n
    if len(timeouts) != 1 or not has_several_elections:
        return ""
    return (
        f"Every election timeout in this run is {timeouts.pop():g}, so the servers keep splitting the "
        "vote. Each election timeout must be chosen at random."
    )
