"""Check that every live node has finished by the end of a run."""

from collections.abc import Callable

from consensus_book.exercises.outcome import Outcome
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.properties import Termination
from consensus_lab.model.run import Run
from consensus_lab.model.text import join_words


def find_undecided(configuration: Configuration) -> tuple[int, ...]:
    """Return the live nodes that should decide but haven't."""
    return Termination().undecided(configuration)


def check_progress(run: Run, find_waiting: Callable[[Configuration], tuple[int, ...]], scenario: str) -> Outcome | None:
    """Return a failure if any node is still waiting at the end. `scenario` describes the run's faults."""
    nodes = find_waiting(run.last)
    if not nodes:
        return None
    names = join_words([run.system.names[i] for i in nodes])
    why = f"{scenario} Much later, {names} {'is' if len(nodes) == 1 else 'are'} still waiting."
    return Outcome("never", "A node waits forever", why, runs={"A simulated run": run})
