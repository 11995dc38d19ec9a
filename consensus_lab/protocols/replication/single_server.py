"""An unreplicated state machine on a single coordinator, as a baseline for comparison.

The state exists only on the coordinator's disk, so the service is unavailable while the coordinator is down.
"""

from consensus_lab import Message, Node
from consensus_lab.protocols.replication.clients import Answer, Request
from consensus_lab.protocols.state_machines import Entry, ExactlyOnce, KeyValue, format_state, get_session
from consensus_lab.protocols.voting.coordinator import bully


class Redirect(Message):
    """A client's request, passed on to the coordinator."""

    entry: Entry

    caption = "please do {entry}"


class CoordinatedMachine(Node):
    """Every server forwards requests to the coordinator, which executes them."""

    state: tuple = ()  # the machine state, including client sessions (see ExactlyOnce)

    decides = False
    durable = ("state",)
    machine = KeyValue()

    def start(self):
        self.state = ExactlyOnce(self.machine).initial

    def receive(self, sender, message):
        match message:
            case Request(serial, command):
                self.send(bully(self.nodes), Redirect(Entry(sender, serial, command)))
            case Redirect(entry):
                self.state, _ = ExactlyOnce(self.machine).apply(self.state, entry)
                serial, answer = get_session(self.state[1], entry.client)
                self.send(entry.client, Answer(serial, answer))

    @staticmethod
    def format_field(name, value):
        """Show `state` without the client sessions."""
        return format_state(value[0]) if name == "state" and type(value) is tuple else value
