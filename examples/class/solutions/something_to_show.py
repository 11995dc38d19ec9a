# Something to show
#
# Where the task says to press Check, run: consensus-lab grade something_to_show.py
#
# The product manager wants the order page to show something right away, so each server
# asks the coordinator when it starts. Which property does that violate, and after how
# many events? Try to find the run in your head, then press Check.
#
# Then fix the class. The servers must still ask.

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
