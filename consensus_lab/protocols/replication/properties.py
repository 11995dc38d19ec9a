"""The safety property of a replicated state machine: applying the same log leads to the same state."""

from consensus_lab import Configuration, Property
from consensus_lab.model.properties.definitions import CheckResult
from consensus_lab.model.values.text import show


class SameStates(Property):
    """Servers that have applied the same slots are in the same state."""

    def check(self, configuration: Configuration) -> CheckResult:
        names = configuration.system.names
        first_seen = {}  # the number of slots applied -> the first server with that number, and its state
        for server in configuration.system.servers:
            if server in configuration.crashed:
                continue
            fields = configuration.state(server)
            if "last_applied" not in fields:
                continue
            applied = fields["last_applied"]
            state = fields["state"]
            first, first_state = first_seen.setdefault(applied, (server, state))
            if state != first_state:
                return (first, server), (
                    f"after slot {applied}, {names[first]} is in state {_show_state(first_state)}, "
                    f"and {names[server]} in {_show_state(state)}"
                )
        return None


def _show_state(state: tuple) -> str:
    """Format the state of a machine without its client sessions."""
    machine_state, _sessions = state
    return show(machine_state)
