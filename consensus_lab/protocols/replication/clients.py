"""Clients of a replicated state machine.

A client has one command outstanding at a time. Without a reply, it cannot tell whether the server crashed, is slow, or
ran the command and the reply was lost, so it retries with another server. To make retries safe it numbers its commands,
and servers apply each number once (`state_machines.ExactlyOnce`).
"""

from dataclasses import is_dataclass

from consensus_lab import Message, Node, NodeId, ProtocolError
from consensus_lab.model.values.text import Phrase


class Request(Message):
    """A client's command and its serial number, starting at 1."""

    serial: int
    command: object

    caption = "my request {serial}: {command}"
    label = "{command}"


class Answer(Message):
    """A server's reply to the request with this serial number."""

    serial: int
    answer: object

    caption = "the answer to your request {serial}: {answer}"
    label = "{answer}"


def split_commands(proposal: object) -> tuple:
    """Return the commands in a client's proposal. Raise ProtocolError for a list that seems to hold several."""
    if isinstance(proposal, list) and proposal:
        has_message = any(isinstance(item, Message) for item in proposal)
        if has_message or all(is_dataclass(item) or isinstance(item, tuple) for item in proposal):
            fix = "use tuple(commands), or (command,) if the list is one command"
            raise ProtocolError(f"a client's commands must be a tuple, got the list {proposal!r:.80}; {fix}")
    return proposal if type(proposal) is tuple else (proposal,)  # A named tuple is one command.


class Client(Node):
    """A client that sends commands one at a time, and tries the next server after a timeout.

    A proposal is a command or a tuple of commands, so a command that is a plain tuple must be inside another. List
    clients after the servers: ``System([MultiPaxos] * 3 + [Client] * 2, ...)``.

    References
    ----------
    Birrell and Nelson, Implementing remote procedure calls (1984), https://doi.org/10.1145/2080.357392.
    """

    queue: tuple = ()  # the commands without an answer; the first is outstanding
    answers: tuple = ()  # (serial, command, answer) for each completed command, in order
    server: NodeId | None = None  # the server to contact: the last to reply, initially chosen by client ID

    client = True
    decides = False
    durable = ("queue", "answers")
    card_fields = ("queue", "answers")
    retry_timeout = 20.0  # how long to wait for an answer

    def propose(self, value):
        idle = not self.queue
        self.queue += split_commands(value)
        if idle:
            self.send_request()

    def restart(self):
        self.send_request()

    def timeout(self, name):
        if self.server is not None:
            self.server = (self.server + 1) % len(self.nodes)
        self.send_request()

    def send_request(self):
        """Send the outstanding command and start the retry timer."""
        if self.queue:
            if self.server is None:
                self.server = self.id % len(self.nodes)
            self.send(self.server, Request(self.serial, self.queue[0]))
            self.set_timer("retry", after=self.retry_timeout)

    @property
    def serial(self):
        """The number of the outstanding command."""
        return len(self.answers) + 1

    def receive(self, sender, message):
        match message:
            case Answer(serial, answer) if serial == self.serial and self.queue:
                self.answers += ((serial, self.queue[0], answer),)
                self.queue, self.server = self.queue[1:], sender
                self.clear_timer("retry")
                self.send_request()

    @staticmethod
    def diff_records(before, after):
        """Yield the responses and invocations in one step, derived from the client's fields (see `RecordingNode`)."""
        old_count, count = len(before["answers"]), len(after["answers"])
        for number, (_, _, answer) in enumerate(after["answers"][old_count:], old_count + 1):
            yield "return", number, answer
        if after["queue"] and (count > old_count or not before["queue"]):
            yield "call", count + 1, after["queue"][0]

    @staticmethod
    def format_field(name, value):
        """Show `answers` without serial numbers."""
        return [Phrase((command, "→", answer)) for _, command, answer in value] if name == "answers" else value


Client._splits_tuples = True  # This is set here to keep it out of the code that figures show.
