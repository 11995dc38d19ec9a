"""List the commands that a reader can propose in a run.

A reader can type only strings, and "Add 100" is not ``Add(100)``. So if a run proposes anything else, the reader
chooses among its proposals. The scene's run carries them along, since a fork may begin before they are made.
"""

from collections.abc import Sequence

from consensus_lab.model.events import Propose
from consensus_lab.model.run import Run
from consensus_lab.model.values import Value
from consensus_lab.model.values.text import show
from consensus_lab.protocols.replication.clients import Client


def collect_commands(run: Run, inherited: Sequence[Value] = ()) -> dict[str, Value]:
    """Return the `inherited` commands and the run's own by label, or nothing if it proposes only strings."""
    proposals = list(run.system.proposals.items())
    proposals += [(event.node, event.value) for event in run.events if isinstance(event, Propose)]
    if not inherited and all(type(value) is str for _, value in proposals):
        return {}
    commands = [*inherited, *(command for node, value in proposals for command in split_proposal(run, node, value))]
    return {show(command): command for command in commands}


def split_proposal(run: Run, node: int, value: Value) -> Sequence[Value]:
    """Return the commands in a node's proposal. Only a client's tuple is several."""
    return value if type(value) is tuple and issubclass(run.system.classes[node], Client) else [value]
