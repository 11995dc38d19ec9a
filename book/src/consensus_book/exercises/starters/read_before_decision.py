from consensus_lab import Message
from consensus_lab.protocols import Coordinator
from consensus_lab.protocols.voting import Final, bully


class Ask(Message):
    caption = "what is it right now?"


class Curious(Coordinator):
    """The chapter's coordinator, which the other nodes query on startup."""

    def start(self):
        if self.id != bully(self.nodes):
            self.send(bully(self.nodes), Ask())

    def receive(self, sender, message):
        if message == Ask():
            self.send(sender, Final(self.value or "pending"))
        else:
            super().receive(sender, message)
